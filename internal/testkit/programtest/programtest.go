// Package programtest has what the tests of real programs share.
package programtest

import (
	"strings"
	"testing"

	"gyre/sim"
)

// TimeOf parses a time, such as 1500ms.
func TimeOf(text string) sim.Time {
	d, err := sim.ParseDuration(text)
	if err != nil {
		panic(err)
	}
	return sim.Time(d)
}

// WantList compares a list with its elements joined by semicolons.
func WantList(t *testing.T, what string, list []string, want string) {
	t.Helper()
	if got := strings.Join(list, "; "); got != want {
		t.Errorf("%s:\nhave %s\nwant %s", what, got, want)
	}
}
