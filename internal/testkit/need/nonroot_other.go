//go:build !unix

package need

import "testing"

// NonRoot skips the test, since this system does not have the permissions of Unix.
func NonRoot(t *testing.T) {
	t.Helper()
	t.Skip("it needs the file permissions of Unix")
}
