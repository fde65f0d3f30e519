//go:build unix

package need

import (
	"os"
	"syscall"
	"testing"
)

// NonRoot makes the process act as the user nobody until the test ends, if it runs as root, whom file
// permissions do not stop. The test must not be parallel.
func NonRoot(t *testing.T) {
	t.Helper()
	if os.Geteuid() != 0 {
		return
	}
	const nobody = 65534
	if err := syscall.Seteuid(nobody); err != nil {
		t.Skip("permissions do not stop root, and there is no other user: ", err)
	}
	t.Cleanup(func() {
		if err := syscall.Seteuid(0); err != nil {
			t.Fatal(err)
		}
	})
}
