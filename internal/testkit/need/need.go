// Package need skips the tests for which a machine lacks something, and says what. In CI such a skip is a failure.
package need

import (
	"os/exec"
	"testing"
)

// Programs skips the test unless PATH has all the programs.
func Programs(t testing.TB, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			t.Skip("it needs the program ", name)
		}
	}
}
