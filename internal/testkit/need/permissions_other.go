//go:build !linux

package need

import (
	"os"
	"testing"
)

// FilePermissions skips the test where the permissions of files do not stop it: as root, and on Windows.
func FilePermissions(t *testing.T) {
	t.Helper()
	if os.Geteuid() <= 0 { // It is -1 on Windows.
		t.Skip("the permissions of files do not apply to this user")
	}
}
