package cli

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

// The go command stamps no commit on a test binary. So this test runs copies of itself in which it has overwritten the
// build settings, which the binary holds as text.
func TestVersionIsTheCommitAndSaysIfItWasModified(t *testing.T) {
	const printVersion = "GYRE_TEST_PRINT_VERSION"
	if os.Getenv(printVersion) != "" {
		fmt.Println(Version())
		return
	}
	info, _ := debug.ReadBuildInfo()
	if got := Version(); got != info.Main.Version {
		t.Errorf("without a commit: %q, want the module's version %q", got, info.Main.Version)
	}

	binary, err := os.ReadFile("/proc/self/exe")
	if err != nil {
		t.Fatal(err)
	}
	_, settings, _ := strings.Cut(info.String(), "\nbuild\t")
	for modified, want := range map[bool]string{false: "0123456789ab", true: "0123456789ab, modified"} {
		stamp := fmt.Sprintf("vcs.revision=0123456789abcdef\nbuild\tvcs.modified=%t\nbuild\t-race=true\n", modified)
		stamp += strings.Repeat("\n", len(settings)-len(stamp))
		stamped := filepath.Join(t.TempDir(), "stamped")
		if err := os.WriteFile(stamped, bytes.ReplaceAll(binary, []byte(settings), []byte(stamp)), 0o700); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(stamped, "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), printVersion+"=1")
		out, err := cmd.Output()
		if got, _, _ := strings.Cut(string(out), "\n"); err != nil || got != want {
			t.Errorf("have %q, %v; want %q", got, err, want)
		}
	}
}
