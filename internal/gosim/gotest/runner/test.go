// Package runner runs one test under one schedule: it starts and watches the processes, and counts what they cost.
package runner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/workload"
	"gyre/internal/gosim/overlay"
)

// A Test is a test function, fuzz test or example. Its own fields say what is run.
type Test struct {
	Package  *build.Package
	Name     string
	Sub      string   // the subtests to run, as in -run; empty for all
	Specs    []string // the specs to run, if it is a Ginkgo suite; nil for all
	Apart    []Part   // the parts that alone need real time, and that its other runs leave out
	After    string   // the earlier tests whose side effects it needs, as in -run; they run first in its process
	Together []string // the tests that run in its process as under go test, itself included; nil if it runs alone
	Input    Input

	Options
	Summary
}

// Options say how a test is run, and what counts as its failure.
type Options struct {
	WholeProcess  bool // the test opens no synctest bubble, so its whole process is simulated
	RealTime      bool // the test cannot be simulated, and runs in real time
	Plain         bool // it runs in real time and with the other tests, as under go test
	Count         int  // the value of -test.count in that run
	SeesInternals bool // it counts goroutines or reaches into the runtime, so its runs have overlay.VaryInternals

	Setting   *Setting // that in which a saved schedule has failed; nil for the one that the user has given
	IdleLimit uint64   // see hang.go; 0 for none
	isPatient bool

	RapidShrinks bool   // package rapid may shrink the input of a property that fails
	rapidDir     string // if it is set, the test runs there, and package rapid may write to it

	Focus       string             // the name of the symptom that is being investigated; see Outcome.symptom
	FailOnLeak  bool               // a leak is a failure even if it occurs under every schedule
	AlwaysLeaks bool               // the test leaks goroutines under every schedule, which is tolerated
	Leaked      []diagnose.Leak    // where those goroutines are blocked
	IdleWaits   diagnose.IdleWaits `json:"-"` // those of its first runs that have not hung
	// Obstructed means that the test needs something that Gyre does not offer, and so has no verdict. Only the failures
	// that cannot be due to that count: those before it, and those of its other subtests.
	Obstructed bool
}

// A Summary is what the search has learned about a test. No run depends on it.
type Summary struct {
	RealTimeReason string                   // how it fails in virtual time
	Serial         []string                 // the names of the symptoms that it shows only for lack of real parallelism
	Workload       workload.Summary         // see Covered
	LeftoverTicks  uint64                   // how many timers fire soon after its end, under the default schedule
	LockInversions []diagnose.LockInversion // seen under the default schedule
	Refusal        Refusal                  // the parts that it skips because of the sandbox
	RawLog         string                   // the output under the default schedule, if that passed; see Log

	Nondeterministic bool          // the same seed gave different runs
	Deterministic    bool          // its run under the default schedule has met nothing that a seed could decide
	Unaffected       bool          // the change cannot affect it, so it gets no seeds
	Exhaustive       proof         // the result of the exhaustive search; nil without Config.All
	Seeds            uint64        // the number of seeds that it has completed
	Interleavings    int           // the number of distinct interleavings that its seeds have had
	Took             time.Duration // the time that workers have spent on it
}

// A Refusal says what a test skips because it has been refused something. That has no verdict.
type Refusal struct {
	Skips  []string // the names of the subtests, or that of the test
	Detail string   // a few words for the report
}

// Checks returns a line for each skip by which a waiver names it, and a message for each.
func (r Refusal) Checks() (checks, messages []string) {
	for _, name := range r.Skips {
		checks, messages = append(checks, "skip of "+name), append(messages, r.Detail)
	}
	return checks, messages
}

// A proof is what an exhaustive search has shown about a test in which it found no failure.
type proof interface {
	// Proven reports whether every interleaving of the test passes.
	Proven() bool
	fmt.Stringer
}

// TestsOf returns the selected tests of a package, or nil if it does not build.
func TestsOf(p *build.Package) (tests []Test) {
	if p.Binary == "" {
		return nil
	}
	for _, name := range p.Selected {
		// A test that does not use testing/synctest has its whole process simulated.
		wholeProcess := !p.OpensBubble[name] || p.Generators[name] != nil
		tests = append(tests, Test{
			Package: p, Name: name, Sub: p.Subtests[name], Options: Options{WholeProcess: wholeProcess},
		})
	}
	return tests
}

// IsRepeatable reports whether -test.count can run the test many times in one process, each time under a new schedule.
// That excludes examples, fuzz tests, Ginkgo suites, generated tests, and a test whose obstacle would end the process.
func (t Test) IsRepeatable() bool {
	return strings.HasPrefix(t.Name, "Test") && !t.IsSuite() && !t.Obstructed
}

// IsSuite reports whether the test may run a Ginkgo suite.
func (t Test) IsSuite() bool {
	return t.Package.Ginkgo && !t.Package.Ordinary[t.Name] && !t.IsGenerated()
}

// GroupName stands for the tests of a package that run together.
const GroupName = "(together)"

// IsGroup reports whether t stands for several tests that run together.
func (t Test) IsGroup() bool { return len(t.Together) > 0 }

// Companions returns the other tests that must run in the same process for t to fail.
func (t Test) Companions() []string {
	return slices.DeleteFunc(slices.Clone(t.Together), func(name string) bool { return name == t.Name })
}

// Target describes t for reading its output.
func (t Test) Target() diagnose.Test {
	p := t.Package
	target := diagnose.Test{
		Package: &p.Tree, Name: t.Name, After: t.After, Together: t.Together, Plain: t.Plain, Focus: t.Focus,
		Ginkgo: t.IsSuite() || t.IsGroup() && p.Ginkgo, DetectsRaces: p.DetectsRaces(), Obstructed: t.Obstructed,
		AlwaysLeaks: t.AlwaysLeaks, Leaked: t.Leaked, IdleWaits: t.IdleWaits,
	}
	if g := t.generator(); g != nil {
		target.Revise = g.Revise
	}
	return target
}

// AsVictim returns a group under the name of the member that has failed in the run o.
func (t Test) AsVictim(o *diagnose.Outcome) Test {
	t.Name = t.Target().Victim(o)
	return t
}

// Log returns what the test and its subtests printed under the default schedule, if that was kept. The lines with which
// the test itself begins and ends are left out.
func (t Test) Log() []diagnose.LogLine { return t.Target().ParseLog(t.RawLog) }

// MatchedNothing reports whether -run has asked for subtests that the test does not have.
func (t Test) MatchedNothing() bool {
	return t.Sub != "" && strings.Contains(t.RawLog, "testing: warning: no tests to run\n")
}

// Declaration returns the file, as it is printed, and the line at which the test is declared. If there is no such
// function, as when a saved schedule has outlived its test, the file is empty.
func (t Test) Declaration() (file string, line int) {
	file, line = source.SplitPosition(t.Package.PositionOfTest(t.Name))
	return t.Package.DisplayPath(file), line
}

// EarlierTests returns the selected tests that go test runs before t, separated by | as in a -run pattern.
func (t Test) EarlierTests() string { return TestsBefore(t.Name, t.Package.Selected) }

// TestsBefore returns the tests that precede the named one, separated by | as in a -run pattern.
func TestsBefore(name string, tests []string) string {
	return strings.Join(tests[:max(0, slices.Index(tests, name))], "|")
}

// RunPattern returns the -run pattern that selects the test, with its subtests or the other tests that it needs.
func (t Test) RunPattern() string {
	switch {
	case t.IsGroup():
		return patternFor(t.Package, t.Together)
	case t.After != "":
		return "^(" + t.After + "|" + t.Name + ")$"
	case t.Sub != "":
		return "^" + t.Name + "$/" + t.Sub
	}
	return "^" + t.Name + "$"
}

// patternFor returns the -run pattern that selects some tests, or those of their subtests that the user has selected.
func patternFor(p *build.Package, tests []string) string {
	var whole, partial []string
	for _, name := range tests {
		if sub := p.Subtests[name]; sub != "" {
			partial = append(partial, "^"+name+"$/"+sub)
		} else {
			whole = append(whole, name)
		}
	}
	// The names of thousands of tests could exceed the system's limit on the length of an argument.
	const manyTests = 500
	if len(whole) == len(p.TestNames) && len(whole) > manyTests {
		return "."
	}
	return strings.Join(append([]string{"^(" + strings.Join(whole, "|") + ")$"}, partial...), "|")
}

// A FailedRun is a run of a test that failed, with what is needed to repeat it.
type FailedRun struct {
	Schedule    overlay.RunConfig
	Outcome     diagnose.Outcome
	Saved       bool // the schedule came from a file
	ByDefault   bool // it is the first run of the test, under the default schedule
	Constant    bool // the test has failed with every seed, too
	UnderGoTest bool // the test fails under plain go test too
	Hinted      bool // the schedule came from a hint
	Starved     bool // it came from starveGoroutines
	Pinned      bool // another bug may have its symptom, so shrinking must not start afresh from other seeds
}
