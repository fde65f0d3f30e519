// Package longtest lets slow tests run a sample by default, and everything with -gyre.long. Importing it also
// makes the garbage collector trade memory for speed.
package longtest

import (
	"flag"
	"os"
	"runtime/debug"
	"testing"
)

var long = flag.Bool("gyre.long", false, "run the slow tests in full, not a sample")

func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // as the command does: runs are small and allocate much
	}
}

// On reports whether -gyre.long is given.
func On() bool { return *long }

// Only skips the test unless -gyre.long is given. why says what is slow, or which other test runs a sample.
func Only(t testing.TB, why string) {
	t.Helper()
	if !*long {
		t.Skip(why + ": run it with -gyre.long")
	}
}

// Or returns few for the sample, and all with -gyre.long.
func Or[T any](few, all T) T {
	if *long {
		return all
	}
	return few
}

// Every returns every n-th element of a list, beginning with the first, or all of them with -gyre.long.
func Every[T any](n int, list []T) []T {
	var some []T
	for i := 0; i < len(list); i += Or(n, 1) {
		some = append(some, list[i])
	}
	return some
}
