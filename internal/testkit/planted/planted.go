// Package planted checks that rapid's property tests can fail. A test of a test plants a mistake into the code under
// test, and rapid must find it within its usual number of examples. A property that holds means nothing if no mistake
// breaks it.
package planted

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
)

// Found fails the test unless rapid finds the mistake that was planted into a property. Found neither shrinks nor saves
// the examples.
func Found(t *testing.T, mistake string, property func(*rapid.T)) {
	t.Run(mistake, func(t *testing.T) {
		line, _, _ := strings.Cut(mustFail(t, "0s", property), "\n")
		t.Log(line)
	})
}

// Shrunk is like Found, but lets rapid shrink the counterexample. Rapid ends by running the property on the smallest
// one, so the caller can save that counterexample during the property's last failing call.
func Shrunk(t *testing.T, property func(*rapid.T)) {
	t.Helper()
	// Shrinking must end because nothing smaller fails, and not because the machine is slow.
	mustFail(t, "1h", property)
}

// mustFail checks a property with a planted mistake, and returns rapid's message. The examples are the same in every
// run, whatever the flags say, since fewer or other examples may miss the mistake.
func mustFail(t *testing.T, shrinkTime string, property func(*rapid.T)) string {
	t.Helper()
	setFlag(t, "rapid.seed", "1")
	setFlag(t, "rapid.failfile", "")
	setFlag(t, "rapid.nofailfile", "true")
	setFlag(t, "rapid.shrinktime", shrinkTime)
	if isGiven("rapid.checks") {
		setFlag(t, "rapid.checks", "1000") // No test needs more, and rapid stops at the first failure.
	}
	if isGiven("rapid.steps") {
		setFlag(t, "rapid.steps", "30") // This is rapid's default.
	}
	undoShortMode(t)
	text, failed := Check(t, property)
	if !failed {
		t.Fatalf("rapid found no counterexample: %s", text)
	}
	return text
}

// FixSeed makes rapid try the same examples in every run of the test, unless -rapid.seed asks for others. Each night
// has examples of its own.
func FixSeed(t *testing.T) { SetDefault(t, "rapid.seed", seedOfNight()) }

// seedOfNight is 1 by day. Rapid counts upwards from its seed, so those of two nights are far apart. .ci/nightly
// computes the same.
func seedOfNight() string {
	night, _ := longtest.NightNumber()
	return strconv.FormatUint(uint64(night)<<32+1, 10)
}

// NoFailFile keeps rapid from saving a failure of the test, for a test that saves it in another way.
func NoFailFile(t *testing.T) { SetDefault(t, "rapid.nofailfile", "true") }

// SetDefault changes a flag of rapid for the duration of a test, unless the user has given it.
func SetDefault(t testing.TB, name, value string) {
	if !isGiven(name) {
		setFlag(t, name, value)
	}
}

// isGiven reports whether the user has set a flag of rapid, on the command line or by its environment variable.
func isGiven(name string) (given bool) {
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	return given || os.Getenv(strings.ToUpper(strings.ReplaceAll(name, ".", "_"))) != ""
}

// setFlag changes a flag for the duration of a test. Unlike flag.Set, it does not mark the flag as given.
func setFlag(t testing.TB, name, value string) {
	v := flag.Lookup(name).Value
	before := v.String()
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
	setFlag(t, name, strconv.Itoa(n*by))
}

// recordingTB is a testing.TB that records a failure instead of reporting it.
type recordingTB struct {
	test   *testing.T
	failed bool
	text   string // the message of the failure, or else the last one
}

func (v *recordingTB) record(text string) {
	if !v.failed {
		v.text = text
	}
	if flag.Lookup("rapid.v").Value.String() == "true" {
		v.test.Log(text)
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

// Check is rapid.Check for a test that describes a failure itself. It returns rapid's description of the failure. With
// -rapid.v, it also passes rapid's log on to t.
func Check(t *testing.T, property func(*rapid.T)) (text string, failed bool) {
	result := recordingTB{test: t}
	rapid.Check(&result, property)
	return result.text, result.failed
}
