package need

import (
	"errors"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
)

const ownMountsVariable = "GYRE_TEST_HAS_OWN_MOUNTS"

// environment is that with which the tests were started, before a TestMain has changed it.
var environment = os.Environ()

// RanWithOwnMounts runs a top-level test again in a user and a mount namespace of its own, where any user may mount a
// tmpfs, and passes its result on. It returns false in that second process, which does the test's work.
func RanWithOwnMounts(t *testing.T) bool {
	t.Helper()
	if os.Getenv(ownMountsVariable) == t.Name() {
		return false
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "-test.v", "-test.run=^"+regexp.QuoteMeta(t.Name())+"$")
	cmd.Env = append(slices.Clip(environment), ownMountsVariable+"="+t.Name())
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	output, err := cmd.CombinedOutput()
	if _, hasStarted := errors.AsType[*exec.ExitError](err); err != nil && !hasStarted {
		t.Skip("it needs a user namespace: ", err)
	}
	if err != nil || !strings.Contains(string(output), "--- PASS: "+t.Name()) {
		t.Errorf("in its own namespaces: %v\n%s", err, output)
	}
	return true
}
