// Package planted checks that rapid's property tests can fail. A test of a test plants a mistake into the code under
// test, and rapid must find it within its usual number of examples. A property that holds means nothing if no mistake
// breaks it.
package planted

import (
	"flag"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
)

// Found fails the test unless rapid finds the mistake that was planted into a property. The examples are the same in
// every run, unless -rapid.seed asks for others. Found neither shrinks nor saves them.
func Found(t *testing.T, mistake string, property func(*rapid.T)) {
	t.Run(mistake, func(t *testing.T) {
		fixSeedOfMistake(t)
		setFlagIfDefault(t, "rapid.nofailfile", "false", "true")
		setFlagIfDefault(t, "rapid.shrinktime", flag.Lookup("rapid.shrinktime").DefValue, "0s")
		undoShortMode(t)
		var result recordingTB
		rapid.Check(&result, property)
		if !result.failed {
			t.Fatalf("rapid found no counterexample: %s", result.text)
		}
		line, _, _ := strings.Cut(result.text, "\n")
		t.Log(line)
	})
}

// Shrunk is like Found, but lets rapid shrink the counterexample. Rapid ends by running the property on the smallest
// one, so the caller can save that counterexample during the property's last failing call.
func Shrunk(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	fixSeedOfMistake(t)
	setFlagIfDefault(t, "rapid.nofailfile", "false", "true")
	// Shrinking must end because nothing smaller fails, and not because the machine is slow.
	setFlagIfDefault(t, "rapid.shrinktime", flag.Lookup("rapid.shrinktime").DefValue, "1h")
	undoShortMode(t)
	var result recordingTB
	rapid.Check(&result, property)
	if !result.failed {
		t.Fatalf("rapid found no counterexample: %s", result.text)
	}
}

// FixSeed makes rapid try the same examples in every run of the test, unless -rapid.seed asks for others. Each night
// has examples of its own.
func FixSeed(t *testing.T) { setFlagIfDefault(t, "rapid.seed", "0", seedOfNight()) }

// seedOfNight is 1 by day. Rapid counts upwards from its seed, so those of two nights are far apart. .ci/nightly
// computes the same.
func seedOfNight() string {
	night, _ := longtest.NightNumber()
	return strconv.FormatUint(uint64(night)<<32+1, 10)
}

// fixSeedOfMistake is like FixSeed, but keeps the examples at night too, since others may miss a planted mistake.
func fixSeedOfMistake(t *testing.T) {
	FixSeed(t)
	setFlagIfDefault(t, "rapid.seed", seedOfNight(), "1")
}

// NoFailFile keeps rapid from saving a failure of the test, for a test that saves it in another way.
func NoFailFile(t *testing.T) { setFlagIfDefault(t, "rapid.nofailfile", "false", "true") }

// setFlagIfDefault changes a flag for the duration of a test, unless the user has changed it.
func setFlagIfDefault(t *testing.T, name, usual, value string) {
	v := flag.Lookup(name).Value
	before := v.String()
	if before != usual {
		return
	}
	if err := v.Set(value); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = v.Set(before) }) // cannot fail: the flag had this value before
}

// undoShortMode makes up for the examples that rapid leaves out under -short. The rest are too few to find a mistake.
func undoShortMode(t *testing.T) {
	if testing.Short() {
		multiplyFlag(t, "rapid.checks", 5)
		multiplyFlag(t, "rapid.steps", 2)
	}
}

// multiplyFlag multiplies a flag for the duration of a test.
func multiplyFlag(t *testing.T, name string, by int) {
	value := flag.Lookup(name).Value.String()
	n, err := strconv.Atoi(value)
	if err != nil {
		t.Fatal(err)
	}
	setFlagIfDefault(t, name, value, strconv.Itoa(n*by))
}

// recordingTB is a testing.TB that records a failure instead of reporting it.
type recordingTB struct {
	failed bool
	text   string // the first message
}

func (v *recordingTB) record(text string) {
	if v.text == "" {
		v.text = text
	}
}

// The methods that rapid calls to report. The test continues after each; it ends when the property returns.

func (v *recordingTB) Helper()                           {}
func (v *recordingTB) Name() string                      { return "planted" }
func (v *recordingTB) Logf(format string, args ...any)   { v.record(fmt.Sprintf(format, args...)) }
func (v *recordingTB) Log(args ...any)                   { v.record(fmt.Sprint(args...)) }
func (v *recordingTB) Skipf(format string, args ...any)  { v.record(fmt.Sprintf(format, args...)) }
func (v *recordingTB) Skip(args ...any)                  { v.record(fmt.Sprint(args...)) }
func (v *recordingTB) SkipNow()                          {}
func (v *recordingTB) Errorf(format string, args ...any) { v.Logf(format, args...); v.Fail() }
func (v *recordingTB) Error(args ...any)                 { v.Log(args...); v.Fail() }
func (v *recordingTB) Fatalf(format string, args ...any) { v.Errorf(format, args...) }
func (v *recordingTB) Fatal(args ...any)                 { v.Error(args...) }
func (v *recordingTB) FailNow()                          { v.Fail() }
func (v *recordingTB) Fail()                             { v.failed = true }
func (v *recordingTB) Failed() bool                      { return v.failed }

// Check is rapid.Check for a test that describes a failure itself. It returns what rapid would have printed.
func Check(property func(*rapid.T)) (text string, failed bool) {
	var result recordingTB
	rapid.Check(&result, property)
	return result.text, result.failed
}
