package need

import (
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

// FilePermissions makes the permissions of files apply to the test's goroutine, even if it runs as root.
func FilePermissions(t *testing.T) {
	t.Helper()
	runtime.LockOSThread() // Capabilities belong to a thread. This one stays locked, and so ends with the test.
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData
	if err := unix.Capget(&header, &sets[0]); err != nil {
		t.Fatal(err)
	}
	sets[0].Effective &^= 1<<unix.CAP_DAC_OVERRIDE | 1<<unix.CAP_DAC_READ_SEARCH
	if err := unix.Capset(&header, &sets[0]); err != nil {
		t.Fatal(err)
	}
}
