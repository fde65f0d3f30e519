package diagnose

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/redact"
)

// A Symptom is one thing that went wrong in a run.
type Symptom struct {
	// Cause lacks only whether the failure needs a delay, which takes shrinking to tell.
	Cause finding.Cause
	Test  string // the test or subtest in which it happened
	// FormerTest is the Test that goes with Cause.Former.
	FormerTest string
	// Name stands for cause and test together. Two runs fail in the same way if they have a symptom of the same name.
	// It may have credentials, and is never shown.
	Name string

	Rank        finding.Rank // Crash or Violation
	At          string       // the first place of the cause as file:line; empty if it is not in the module under test
	stacks      [][]string   // for each place of the cause, its position and those of its callers
	Message     string       // one line for people
	MayBeTiming bool         // it is a check of the test, which a delay alone can make fail
	// Consequence means that it is a hang in the cleanup of a test that has given up, and so no finding of its own.
	Consequence bool
	// Obstructed means that it may be due to an earlier attempt to use something that Gyre does not offer.
	Obstructed bool

	// These are set by Test.Revise.
	Input     Input
	OnlyWarns bool     // see finding.Occurrence
	Note      string   // likewise
	Deciding  []string // what it shares with the other symptoms of its bug, if that is known without an explanation

	specReport string // what Ginkgo has printed about the spec that has failed
	raceReport string // what the race detector has printed about it
}

// The kinds of causes.
const (
	KindFailure  = "failure"
	KindPanic    = "panic"
	KindDeadlock = "deadlock"
	KindLeak     = "goroutine leak"
	KindRace     = "data race"
	KindHang     = "hang"
	KindResults  = "wrong results" // of generated calls
)

// newSymptom returns a symptom in the named test or subtest, or in t if the name is empty. Each stack has the positions
// of a place and its callers, innermost first, of which those in the module under test count. Without any, the test
// itself is the place.
func (t Test) newSymptom(kind, test, message string, stacks ...[]string) Symptom {
	p := t.Package
	s := Symptom{
		Cause: finding.Cause{Notation: finding.OfTest, Kind: kind}, Test: cmp.Or(test, t.Name), Rank: finding.Crash,
		Message: redact.Text(message), MayBeTiming: kind == KindFailure,
	}
	if kind == KindFailure || kind == KindLeak {
		s.Rank = finding.Violation
	}
	// The message of the other kinds only says how the runtime has noticed them.
	if kind == KindFailure || kind == KindPanic {
		s.Cause.SetMessage(rapidCause(message), withoutData)
	}
	for _, stack := range stacks {
		if own := p.OwnPositions(stack); len(own) > 0 {
			s.stacks = append(s.stacks, own)
		}
	}
	// The order of two places must not depend on which was reached first.
	text := func(stack []string) string { return p.PlaceAt(stack).String() }
	slices.SortStableFunc(s.stacks, func(a, b []string) int { return strings.Compare(text(a), text(b)) })
	s.stacks = slices.CompactFunc(s.stacks, func(a, b []string) bool { return text(a) == text(b) })
	for _, stack := range s.stacks {
		s.Cause.Places = append(s.Cause.Places, p.PlaceAt(stack))
	}
	if len(s.stacks) > 0 {
		s.At = s.stacks[0][0]
	} else {
		name := source.TopLevel(s.Test)
		s.Cause.Places = []finding.Place{{Function: p.Name + "." + name, Legacy: p.Path + "." + name}}
	}
	s.SetCause(s.Cause)
	return s
}

// symptomsOf returns the distinct symptoms of a failed run, of which there is at least one. What has ended the process
// comes first, unless it is a consequence.
func (t Test) symptomsOf(o *Outcome) (all []Symptom) {
	switch {
	case o.Stopped():
		all = append(all, t.newSymptom(KindHang, "", "Gyre stopped the test: "+o.StopReason.Error()))
	case o.Crash != NoCrash:
		all = append(all, t.crashSymptom(o))
	}
	if t.Ginkgo {
		all = append(all, t.ginkgoSymptoms(o)...)
	}
	checks := t.checkSymptoms(o)
	markObstructed(all, o, len(o.Reports.Failures))
	all = append(all, checks...)
	if len(checks) > 0 && !o.Stopped() && t.hangsInCleanup(o) {
		all[0].Consequence = true
		all = append(all[1:], all[0])
	}
	known := len(all)
	if o.DataRace {
		all = append(all, t.raceSymptoms(o)...)
	}
	// A process may also exit in the middle of a test, after some checks have failed.
	if len(all) == 0 || o.ExitErr != nil && o.Crash == NoCrash && !o.DataRace {
		all = append(all, t.guessSymptom(o))
	}
	markObstructed(all[known:], o, len(o.Reports.Failures))
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(s Symptom) bool {
		repeated := seen[s.Name]
		seen[s.Name] = true
		return repeated
	})
}

// markObstructed sets Obstructed for symptoms that have come after so many failed checks of the run.
func markObstructed(symptoms []Symptom, o *Outcome, checks int) {
	for i, s := range symptoms {
		symptoms[i].Obstructed = slices.ContainsFunc(o.Reports.Obstacles, func(obstacle overlay.Obstacle) bool {
			return obstacle.After <= checks && concerns(obstacle, s.Test)
		})
	}
}

// AreNested reports whether two tests are the same, or one is a subtest of the other.
func AreNested(a, b string) bool {
	return strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/")
}

// Stacks returns the positions of each place of the cause and of its callers, as far as they are in the module.
func (s Symptom) Stacks() [][]string { return s.stacks }

// Check returns the kind and the line of the symptom, which stay the same if another obstacle leads to it.
func (s Symptom) Check() string {
	check := finding.Cause{Kind: s.Cause.Kind}
	for _, p := range s.Cause.Places {
		check.Places = append(check.Places, finding.Place{Function: p.Function, Code: p.Code})
	}
	return check.String()
}

// checkSymptoms returns a symptom for each failed check, that is, for each call of t.Error or the like.
func (t Test) checkSymptoms(o *Outcome) (all []Symptom) {
	previous := map[string]*overlay.TestFailure{} // the latest failure of each test
	for i, f := range o.Reports.Failures {
		earlier := previous[f.Test]
		previous[f.Test] = &f
		// A suite fails its test at its end, without a message.
		if f.Consequence || !t.runs(f.Test) || t.Ginkgo && f.Message == "" && slices.ContainsFunc(f.Stack, isInRunSpecs) {
			continue
		}
		// Assertion libraries, testing/synctest and tests themselves follow a failure with FailNow, which adds nothing.
		addsNothing := f.Message == "" && earlier != nil &&
			(!callsDirectly(t.Package, f.Stack) || followsAtOnce(t.Package, earlier.Stack, f.Stack))
		if !addsNothing {
			all = append(all, t.checkSymptom(f))
			markObstructed(all[len(all)-1:], o, i)
		}
	}
	return all
}

// followsAtOnce reports whether the test fails at the stack later only because it has failed at the stack earlier.
func followsAtOnce(p *source.Tree, earlier, later []string) bool {
	at := p.OwnPositions(later)[0]
	return p.IsConditionalOnFailure(at) ||
		slices.ContainsFunc(p.OwnPositions(earlier), func(before string) bool { return p.FollowsInBlock(before, at) })
}

// callsDirectly reports whether the module under test has itself called the methods of package testing with which a
// stack begins.
func callsDirectly(p *source.Tree, stack []string) bool {
	i := slices.IndexFunc(stack, func(at string) bool { return !strings.Contains(at, "testing/testing.go:") })
	return i >= 0 && p.InModule(stack[i])
}

// checkSymptom returns the symptom of a failed check. Its place is the line under which package testing has logged the
// message, and so respects t.Helper. Without a message it is the innermost line in the module under test.
func (t Test) checkSymptom(f overlay.TestFailure) Symptom {
	stack := t.Package.OwnPositions(f.Stack)
	position, message := cutLogPosition(RapidMessage(f.Message))
	isLogged := func(at string) bool { return filepath.Base(at) == filepath.Base(position) }
	stack = stack[max(0, slices.IndexFunc(stack, isLogged)):]
	s := t.newSymptom(KindFailure, f.Test, cmp.Or(message, "the test fails"), stack)
	if message := formerMessage(RapidMessage(f.Message)); message != "" {
		s.Cause.Former, s.FormerTest = new(t.newSymptom(KindFailure, f.Test, message, stack).Cause), s.Test
	}
	return s
}

// guessSymptom returns the symptom of a failure of which package testing has reported no stack, as in an example or
// after a call of os.Exit.
func (t Test) guessSymptom(o *Outcome) Symptom {
	if o.ExitErr == nil {
		return t.newSymptom(KindFailure, "", cmp.Or(exampleOutput(o.Output), source.FirstError(o.Output), "the test fails"))
	}
	message := strings.TrimSuffix("the test process ended: "+o.ExitErr.Error()+": "+lastLine(o.Output), ": ")
	return t.newSymptom(KindFailure, "", message)
}

// crashSymptom returns the symptom of a run that the runtime has ended. Tracebacks before that were only logged.
func (t Test) crashSymptom(o *Outcome) Symptom {
	_, stacks := SplitStacks(o.Ending)
	kind, message, culprit := KindPanic, o.crashLine, (*stack)(nil)
	switch {
	case o.Crash == CrashLeak:
		stacks = slices.DeleteFunc(stacks, func(s stack) bool { return Tolerates(t.Leaked, s.asLeak(t.Package)) })
		kind, message, culprit = KindLeak, KindLeak, blockedCulprit(t.Package, stacks)
	case o.Crash == CrashHang:
		kind, culprit = KindDeadlock, blockedCulprit(t.Package, withoutBystanders(stacks, o))
		// A run that is cut short has waited for less time than the one that the report shows.
		if strings.HasSuffix(message, onlyTimers) {
			message = "the test does not end, " + onlyTimers
		}
	case len(stacks) > 0:
		culprit = &stacks[0] // The runtime prints the goroutine that panicked first.
	}
	if culprit == nil {
		return t.newSymptom(kind, "", message)
	}
	symptomAt := func(culprit *stack) Symptom {
		return t.newSymptom(kind, t.testOf(culprit, o), message, positionsOf(t.Package, culprit))
	}
	s := symptomAt(culprit)
	former := s
	switch {
	case t.Revise != nil: // The generator of the test decides about its causes.
	case o.UsedAfterEnd:
		s.SetCause(t.causeOfLateUse(s))
	case o.Crash == CrashHang:
		s = symptomAt(cmp.Or(blockedCulprit(t.Package, t.withoutIdleWorkers(withoutBystanders(stacks, o))), culprit))
	}
	if s.Cause.Symptom() != former.Cause.Symptom() {
		s.Cause.Former, s.FormerTest = &former.Cause, former.Test
	}
	return s
}

// causeOfLateUse returns the cause for s, in which a goroutine has used its test after the end. The flaw is that the
// test does not wait for the goroutine, so the cause has its outermost function, and not what it happened to log.
func (t Test) causeOfLateUse(s Symptom) finding.Cause {
	cause := s.Cause
	cause.Message, cause.Unmasked = "a goroutine uses its test after the end", ""
	if len(s.stacks) > 0 {
		outermost, _ := t.Package.PlaceOfLine(s.stacks[0][len(s.stacks[0])-1])
		outermost.Code = ""
		cause.Places = []finding.Place{outermost}
	}
	return cause
}

// onlyTimers ends the runtime's message about a test that hangs beside a ticker.
const onlyTimers = "and only timers keep it running"

// withoutBystanders returns the stacks of a hang without the goroutines of tests that had ended by then, and without
// those that merely tick in the background.
func withoutBystanders(stacks []stack, o *Outcome) []stack {
	running := map[string]bool{}
	for _, s := range stacks {
		for _, id := range s.Ids {
			if s.createdBy.hasPrefix("testing.") {
				running[source.TopLevel(o.Reports.TestOf[id])] = true
			}
		}
	}
	isLeftover := func(id string) bool {
		test := source.TopLevel(o.Reports.TestOf[id])
		return len(running) > 0 && test != "" && !running[test]
	}
	var rest []stack
	for _, s := range stacks {
		s.Ids = slices.DeleteFunc(slices.Clone(s.Ids), func(id string) bool {
			return isLeftover(id) || slices.Contains(o.Reports.Ticking, id) && !s.createdBy.hasPrefix("testing")
		})
		if len(s.Ids) > 0 {
			rest = append(rest, s)
		}
	}
	return rest
}

// hangsInCleanup reports whether the run has ended in a hang after a test had called FailNow, in that test's deferred
// calls or cleanup functions. If a goroutine waits for a lock, the hang may rather be why the test has failed.
func (t Test) hangsInCleanup(o *Outcome) bool {
	if o.Crash != CrashHang {
		return false
	}
	_, stacks := SplitStacks(o.Ending)
	hasGivenUp := func(s stack) bool {
		return slices.ContainsFunc(s.frames, func(f frame) bool { return f.hasPrefix("testing.(*common).FailNow") })
	}
	return slices.ContainsFunc(stacks, hasGivenUp) &&
		!slices.ContainsFunc(stacks, func(s stack) bool { return s.Reason == WaitLock })
}

// testOf returns the test or subtest that has started the goroutines of a stack, or "" if that is not known.
func (t Test) testOf(s *stack, o *Outcome) string {
	var tests []string
	for _, id := range s.Ids {
		if test := o.Reports.TestOf[id]; t.runs(test) {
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
func positionsOf(p *source.Tree, s *stack) (positions []string) {
	for _, f := range s.frames {
		positions = append(positions, f.at)
	}
	if own := p.OwnPositions(positions); len(own) > 0 {
		return own
	}
	return p.OwnPositions([]string{s.createdBy.at})
}

// blockedCulprit chooses the goroutine that stands for a deadlock or a leak: the one that most likely caused it, or nil
// if there is none. The set of all blocked goroutines would not do, because it varies with what bystanders happened to
// be doing.
func blockedCulprit(p *source.Tree, stacks []stack) *stack {
	stacks = slices.DeleteFunc(slices.Clone(stacks), func(s stack) bool { return len(positionsOf(p, &s)) == 0 })
	if len(stacks) == 0 {
		return nil
	}
	// Take the most suspicious one. Names break ties, for a stable result. Earlier releases ignored the callers.
	return new(slices.MinFunc(stacks, func(a, b stack) int {
		x, y := p.PlaceAt(positionsOf(p, &a)), p.PlaceAt(positionsOf(p, &b))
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
	switch s.Reason {
	case WaitLock:
		return stuckOnLock
	case WaitSend, WaitCond:
		return stuckOnSendOrCond
	case WaitGroup:
		return victim
	case WaitOther, WaitSleep:
		return unrelated
	}
	// It receives, selects or waits for the network. That is normal for a worker, and less so for a test's goroutine.
	if s.createdBy.hasPrefix("testing.") {
		return waitingTest
	}
	return idleWorker
}

// raceSymptoms returns a symptom for each report of the race detector. Its cause has the places of both accesses.
func (t Test) raceSymptoms(o *Outcome) (all []Symptom) {
	// Package testing blames the test that was running when it noticed the first report.
	test := ""
	if i := slices.IndexFunc(o.Reports.Failures, func(f overlay.TestFailure) bool {
		return f.Consequence && f.Message != "" && t.runs(f.Test)
	}); i >= 0 {
		test = o.Reports.Failures[i].Test
	}
	for _, report := range raceReport.FindAllString(o.Output, -1) {
		accesses := parseRaceReport(report)
		s := t.newSymptom(KindRace, test, KindRace, accesses[0], accesses[1])
		s.raceReport = report
		if len(s.stacks) > 1 && s.stacks[1][0] != s.At {
			s.Message += " with " + t.Package.DisplayPath(s.stacks[1][0])
		}
		all = append(all, s)
	}
	return all
}

// WithoutOtherRaces returns the output of a run without the reports of the race detector, except the first one about s.
// The others repeat that, or are findings of their own, and a stress test may print thousands.
func (s Symptom) WithoutOtherRaces(output string) string {
	wanted := s.raceReport
	return raceReport.ReplaceAllStringFunc(output, func(report string) string {
		if report != wanted {
			return ""
		}
		wanted = ""
		return report
	})
}

// RaceAt returns the data race of the run that has an access at the place of s, which is s itself if that is one.
func (o *Outcome) RaceAt(s Symptom) (race Symptom, ok bool) {
	if s.Cause.Kind == KindRace {
		return s, true
	}
	for _, race := range o.Symptoms {
		isThere := func(stack []string) bool { return stack[0] == s.At }
		if race.Cause.Kind == KindRace && s.Cause.Kind == KindPanic && slices.ContainsFunc(race.stacks, isThere) {
			return race, true
		}
	}
	return Symptom{}, false
}
