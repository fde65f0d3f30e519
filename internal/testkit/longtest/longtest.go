// Package longtest lets a test say when it runs: always, before a merge, at night, or weekly.
//
// A test that does not use this package always runs. A slow one calls [BeforeMerge], [AtNight] or [Weekly] first, or
// chooses the size of its sample with [Or] or [Every]. Each stage includes the earlier ones, and the environment
// selects it:
//
//	go test ./...
//	GYRE_TESTS=merge go test ./...
//	GYRE_TESTS=night go test ./...
//	GYRE_TESTS=week go test ./...
//
// For a single package, the flag -gyre.long is the same as GYRE_TESTS=week. In CI, the command noskip fails if a test
// is skipped for any other reason than that its stage has not come.
//
// Tests that would take hours are spread over several nights with [Tonight].
//
// Importing this package also makes the garbage collector trade memory for speed.
package longtest

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
)

// OlderGo is an earlier patch release of the supported Go, for tests that change the toolchain.
const OlderGo = "go1.27.3"

// Variable is the environment variable that selects the stage.
const Variable = "GYRE_TESTS"

// NightVariable is the environment variable in which .ci/nightly and .ci/weekly give the number of the night.
const NightVariable = "GYRE_NIGHT"

// A Stage says how many of the tests run.
type Stage int

// The stages, in order.
const (
	Always Stage = iota
	Merge
	Night
	Week
)

// String returns the value of [Variable] that selects s.
func (s Stage) String() string { return [...]string{"", "merge", "night", "week"}[s] }

func init() {
	flag.BoolFunc("gyre.long", "run all tests in full, as "+Variable+"=week does", func(string) error {
		return os.Setenv(Variable, Week.String())
	})
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // as the command does: runs are small and allocate much
	}
}

// Current returns the stage that is selected. It reads the environment each time, since the cache of go test notices
// only what a running test reads.
func Current() Stage {
	value := os.Getenv(Variable)
	for s := Always; s <= Week; s++ {
		if value == s.String() {
			return s
		}
	}
	panic(fmt.Sprintf("%s is %q: write merge, night or week, or leave it empty", Variable, value))
}

// BeforeMerge skips a test in a plain go test. why says what is slow, or which other test runs a sample.
func BeforeMerge(t testing.TB, why string) {
	t.Helper()
	skipUntil(t, Merge, why)
}

// AtNight skips a test in a plain go test and before a merge.
func AtNight(t testing.TB, why string) {
	t.Helper()
	skipUntil(t, Night, why)
}

// Weekly skips a test except in the last stage. It is for mutation testing, load, and other systems and toolchains, and
// for what does not fit into the 90 CPU minutes of a night.
func Weekly(t testing.TB, why string) {
	t.Helper()
	skipUntil(t, Week, why)
}

func skipUntil(t testing.TB, s Stage, why string) {
	t.Helper()
	if Current() < s {
		t.Skip(why + s.hint())
	}
}

func (s Stage) hint() string { return "; it runs with " + Variable + "=" + s.String() }

// Postponed reports whether the last line of a skipped test says that it runs at a later stage than the current one.
func Postponed(line string) bool {
	for s := Current() + 1; s <= Week; s++ {
		if strings.HasSuffix(strings.TrimSpace(line), s.hint()) {
			return true
		}
	}
	return false
}

// On reports whether tests run in full, and not only a sample. They do from the merge on.
func On() bool { return Current() >= Merge }

// IsNight reports whether the slowest variants of a test run too.
func IsNight() bool { return Current() >= Night }

// Or returns few for the sample, and all from the merge on.
func Or[T any](few, all T) T {
	if On() {
		return all
	}
	return few
}

// OrAtNight returns few, and all from the night on.
func OrAtNight[T any](few, all T) T {
	if IsNight() {
		return all
	}
	return few
}

// Every returns every n-th element of a list, beginning with the first, or all of them from the merge on.
func Every[T any](n int, list []T) []T {
	var some []T
	for i := 0; i < len(list); i += Or(n, 1) {
		some = append(some, list[i])
	}
	return some
}

// NightNumber returns a number that grows by one each night, and whether the tests run as part of .ci/nightly or
// .ci/weekly.
func NightNumber() (n int, ok bool) {
	value := os.Getenv(NightVariable)
	if value == "" {
		return 0, false
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < 0 {
		panic(fmt.Sprintf("%s is %q: write a number, or leave it empty", NightVariable, value))
	}
	return n, true
}

// Tonight returns tonight's share of a list, so that each element has its turn once in so many nights, or weeks in
// the weekly stage. Outside of .ci/nightly and .ci/weekly it returns the whole list.
func Tonight[T any](nights int, list []T) []T {
	night, ok := NightNumber()
	if !ok {
		return list
	}
	if Current() == Week {
		night /= 7 // In steps of seven, most of 7 or 14 elements would never have a turn.
	}
	var share []T
	nights = max(1, min(nights, len(list))) // No night is without an element.
	for i := night % nights; i < len(list); i += nights {
		share = append(share, list[i])
	}
	return share
}
