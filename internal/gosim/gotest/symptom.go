package gotest

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/overlay"
)

// A symptom is one thing that went wrong in a run.
type symptom struct {
	// cause lacks only whether the failure needs a delay, which takes shrinking to tell.
	cause finding.Cause
	test  string // the test or subtest in which it happened
	// name stands for cause and test together. Two runs fail in the same way if they have a symptom of the same name.
	name string

	rank        finding.Rank // Crash or Violation
	at          string       // the first place of the cause as file:line; empty if it is not in the module under test
	stacks      [][]string   // for each place of the cause, its position and those of its callers
	message     string       // one line for people
	mayBeTiming bool         // it is a check of the test, which a delay alone can make fail
}

// The kinds of causes.
const (
	kindFailure  = "failure"
	kindPanic    = "panic"
	kindDeadlock = "deadlock"
	kindLeak     = "goroutine leak"
	kindRace     = "data race"
	kindHang     = "hang"
)

// described returns the symptom by which the run is compared with others, or the zero symptom if it did not fail.
func (o *Outcome) described() symptom {
	if i := slices.IndexFunc(o.symptoms, func(s symptom) bool { return s.name == o.symptom }); i >= 0 {
		return o.symptoms[i]
	}
	return symptom{}
}

// focusOn makes the first symptom that matches the one by which the run is compared, and reports whether there is one.
func (o *Outcome) focusOn(matches func(symptom) bool) bool {
	i := slices.IndexFunc(o.symptoms, matches)
	if i >= 0 {
		o.symptom = o.symptoms[i].name
	}
	return i >= 0
}

// newSymptom returns a symptom in the named test or subtest, or in t if the name is empty. Each stack has the positions
// of a place and its callers, innermost first, of which those in the module under test count. Without any, the test
// itself is the place.
func (t Test) newSymptom(kind, test, message string, stacks ...[]string) symptom {
	p := t.Package
	s := symptom{
		cause: finding.Cause{Notation: finding.OfTest, Kind: kind}, test: cmp.Or(test, t.Name), rank: finding.Crash,
		message: message, mayBeTiming: kind == kindFailure,
	}
	if kind == kindFailure || kind == kindLeak {
		s.rank = finding.Violation
	}
	// The message of the other kinds only says how the runtime has noticed them.
	if kind == kindFailure || kind == kindPanic {
		s.cause.Message = withoutData(message)
	}
	for _, stack := range stacks {
		if own := p.ownPositions(stack); len(own) > 0 {
			s.stacks = append(s.stacks, own)
		}
	}
	// The order of two places must not depend on which was reached first.
	text := func(stack []string) string { return p.placeAt(stack).String() }
	slices.SortStableFunc(s.stacks, func(a, b []string) int { return strings.Compare(text(a), text(b)) })
	s.stacks = slices.CompactFunc(s.stacks, func(a, b []string) bool { return text(a) == text(b) })
	for _, stack := range s.stacks {
		s.cause.Places = append(s.cause.Places, p.placeAt(stack))
	}
	if len(s.stacks) > 0 {
		s.at = s.stacks[0][0]
	} else {
		name := topLevel(s.test)
		s.cause.Places = []finding.Place{{Function: p.name + "." + name, Legacy: p.Path + "." + name}}
	}
	s.name = s.cause.Symptom() + " in " + s.test
	return s
}

// topLevel returns the name of the test function to which a test or subtest belongs.
func topLevel(test string) string {
	name, _, _ := strings.Cut(test, "/")
	return name
}

// ownPositions returns those of the positions that are in the module under test.
func (p *Package) ownPositions(positions []string) []string {
	return slices.DeleteFunc(slices.Clone(positions), func(at string) bool { return !p.inModule(at) })
}

// symptomsOf returns the distinct symptoms of a failed run, of which there is at least one. What has ended the process
// comes first.
func (t Test) symptomsOf(o *Outcome) (all []symptom) {
	switch {
	case o.stopped():
		all = append(all, t.newSymptom(kindHang, "", "Gyre stopped the test: "+o.stopReason.Error()))
	case o.crash != noCrash:
		all = append(all, t.crashSymptom(o))
	}
	if t.Package.ginkgo {
		all = append(all, t.ginkgoSymptoms(o)...)
	} else {
		all = append(all, t.checkSymptoms(o)...)
	}
	if o.DataRace {
		all = append(all, t.raceSymptoms(o)...)
	}
	// A process may also exit in the middle of a test, after some checks have failed.
	if len(all) == 0 || o.exitErr != nil && o.crash == noCrash && !o.DataRace {
		all = append(all, t.guessSymptom(o))
	}
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(s symptom) bool {
		repeated := seen[s.name]
		seen[s.name] = true
		return repeated
	})
}

// checkSymptoms returns a symptom for each failed check, that is, for each call of t.Error or the like.
func (t Test) checkSymptoms(o *Outcome) (all []symptom) {
	failedBefore := map[string]bool{}
	for _, f := range o.reports.Failures {
		if f.Consequence || !t.runs(f.Test) {
			continue
		}
		// Assertion libraries and testing/synctest follow a failure with FailNow, which adds nothing.
		if f.Message != "" || !failedBefore[f.Test] || t.Package.callsDirectly(f.Stack) {
			all = append(all, t.checkSymptom(f))
		}
		failedBefore[f.Test] = true
	}
	return all
}

// callsDirectly reports whether the module under test has itself called the methods of package testing with which a
// stack begins.
func (p *Package) callsDirectly(stack []string) bool {
	i := slices.IndexFunc(stack, func(at string) bool { return !strings.Contains(at, "testing/testing.go:") })
	return i >= 0 && p.inModule(stack[i])
}

// checkSymptom returns the symptom of a failed check. Its place is the line under which package testing has logged the
// message, and so respects t.Helper. Without a message it is the innermost line in the module under test.
func (t Test) checkSymptom(f overlay.TestFailure) symptom {
	stack := t.Package.ownPositions(f.Stack)
	position, message := cutLogPosition(f.Message)
	isLogged := func(at string) bool { return filepath.Base(at) == filepath.Base(position) }
	stack = stack[max(0, slices.IndexFunc(stack, isLogged)):]
	return t.newSymptom(kindFailure, f.Test, cmp.Or(message, "the test fails"), stack)
}

// ginkgoSymptoms returns a symptom for each spec that has failed. A suite fails its test only once, at its end.
func (t Test) ginkgoSymptoms(o *Outcome) (all []symptom) {
	for _, f := range ginkgoFailures(o.Output) {
		all = append(all, t.newSymptom(kindFailure, "", f.message, []string{f.at}))
	}
	return all
}

// guessSymptom returns the symptom of a failure of which package testing has reported no stack, as in an example or
// after a call of os.Exit.
func (t Test) guessSymptom(o *Outcome) symptom {
	if o.exitErr == nil {
		return t.newSymptom(kindFailure, "", cmp.Or(exampleOutput(o.Output), firstError(o.Output), "the test fails"))
	}
	message := strings.TrimSuffix("the test process ended: "+o.exitErr.Error()+": "+lastLine(o.Output), ": ")
	return t.newSymptom(kindFailure, "", message)
}

// crashSymptom returns the symptom of a run that the runtime has ended. Tracebacks before that were only logged.
func (t Test) crashSymptom(o *Outcome) symptom {
	_, stacks := splitStacks(o.ending)
	kind, message, culprit := kindPanic, o.crashLine, (*stack)(nil)
	switch {
	case o.crash == crashLeak:
		kind, message, culprit = kindLeak, kindLeak, t.Package.blockedCulprit(stacks)
	case o.crash == crashHang:
		kind, culprit = kindDeadlock, t.Package.blockedCulprit(stacks)
	case len(stacks) > 0:
		culprit = &stacks[0] // The runtime prints the goroutine that panicked first.
	}
	if culprit == nil {
		return t.newSymptom(kind, "", message)
	}
	return t.newSymptom(kind, t.testOf(culprit, o), message, t.Package.positionsOf(culprit))
}

// testOf returns the test or subtest that has started the goroutines of a stack, or "" if that is not known.
func (t Test) testOf(s *stack, o *Outcome) string {
	var tests []string
	for _, id := range s.ids {
		if test := o.reports.TestOf[id]; t.runs(test) {
			tests = append(tests, test)
		}
	}
	if len(tests) == 0 {
		return ""
	}
	return slices.Min(tests)
}

// positionsOf returns the positions of a stack in the module under test, innermost first. If there are none, as after
// go mu.Lock(), the go statement takes their place.
func (p *Package) positionsOf(s *stack) (positions []string) {
	for _, f := range s.frames {
		positions = append(positions, f.at)
	}
	if own := p.ownPositions(positions); len(own) > 0 {
		return own
	}
	return p.ownPositions([]string{s.createdBy.at})
}

// blockedCulprit chooses the goroutine that stands for a deadlock or a leak: the one that most likely caused it, or nil
// if there is none. The set of all blocked goroutines would not do, because it varies with what bystanders happened to
// be doing.
func (p *Package) blockedCulprit(stacks []stack) *stack {
	stacks = slices.DeleteFunc(slices.Clone(stacks), func(s stack) bool { return len(p.positionsOf(&s)) == 0 })
	if len(stacks) == 0 {
		return nil
	}
	// Take the most suspicious one. Names break ties, for a stable result. Earlier releases ignored the callers.
	return new(slices.MinFunc(stacks, func(a, b stack) int {
		x, y := p.placeAt(p.positionsOf(&a)), p.placeAt(p.positionsOf(&b))
		return cmp.Or(b.suspicion()-a.suspicion(), strings.Compare(x.Function+": "+x.Code, y.Function+": "+y.Code),
			slices.Compare(x.Callers, y.Callers))
	}))
}

// suspicion ranks a goroutine by how likely it is to be the cause of a deadlock or a leak. Higher is likelier.
func (s *stack) suspicion() int {
	const (
		unrelated = iota
		victim    // it only waits for other goroutines to finish
		idleWorker
		waitingTest
		stuckOnSendOrCond
		stuckOnLock
	)
	switch s.reason {
	case waitLock:
		return stuckOnLock
	case waitSend, waitCond:
		return stuckOnSendOrCond
	case waitGroup:
		return victim
	case waitOther, waitSleep:
		return unrelated
	}
	// It receives, selects or waits for the network. That is normal for a worker, and less so for a test's goroutine.
	if s.createdBy.hasPrefix("testing.") {
		return waitingTest
	}
	return idleWorker
}

// raceSymptoms returns a symptom for each report of the race detector. Its cause has the places of both accesses.
func (t Test) raceSymptoms(o *Outcome) (all []symptom) {
	// Package testing blames the test that was running when it noticed the first report.
	test := ""
	if i := slices.IndexFunc(o.reports.Failures, func(f overlay.TestFailure) bool {
		return f.Consequence && f.Message != "" && t.runs(f.Test)
	}); i >= 0 {
		test = o.reports.Failures[i].Test
	}
	for _, accesses := range parseRaceReports(o.Output) {
		s := t.newSymptom(kindRace, test, kindRace, accesses[0], accesses[1])
		if len(s.stacks) > 1 && s.stacks[1][0] != s.at {
			s.message += " with " + t.Package.displayPath(s.stacks[1][0])
		}
		all = append(all, s)
	}
	return all
}
