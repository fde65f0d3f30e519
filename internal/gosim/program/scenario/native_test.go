package scenario

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

func TestOnlyCCodeThatSyncsKeepsItsDisk(t *testing.T) {
	longtest.BeforeMerge(t, "it needs a C compiler")
	if _, err := os.Stat("/proc/self/exe"); err != nil {
		t.Skip("it needs Linux")
	}
	check.Equal(t, "a Go program", maySyncInC("/proc/self/exe"), false)
	for call, want := range map[string]bool{"fdatasync(1)": true, "close(1)": false} {
		program := filepath.Join(t.TempDir(), "program")
		cc := exec.Command("cc", "-x", "c", "-o", program, "-")
		cc.Stdin = strings.NewReader("#include <unistd.h>\nint main(void) { return " + call + "; }")
		if out, err := cc.CombinedOutput(); err != nil {
			t.Skipf("it needs a C compiler: %v %s", err, out)
		}
		check.Equal(t, call, maySyncInC(program), want)
	}
}
