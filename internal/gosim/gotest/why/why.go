// Package why finds the operations whose order decides whether a test fails, by rerunning it with small changes to a
// failing schedule. The idea is that of Choi and Zeller, "Isolating failure-inducing thread schedules" (ISSTA 2002).
//
// The searches in order.go, wakeup.go, delay.go, timer.go, clock.go and choice.go only propose claims. Each goes
// through search.confirm, which drops it unless its passing run can be repeated.
//
// Gyre moves a failing and a passing schedule towards each other until they differ in the order of two operations. It
// then puts the later operations back into their old order, to see that the test still passes. So it does not blame a
// goroutine that only wakes another, or the lock of a logger.
//
// For a race it names the two operations, or up to six if a goroutine must run between two steps of another. For a
// delay it names the last operation that may not be late, and the operation or timer that overtakes it, or the two
// uses of the clock between which the delay must fall. Otherwise it names the select, the map or the random number
// whose other choice passes.
//
// For a lost wake-up it names the signal and the Wait that comes after it, and for a deadlock of nested locks the order
// in which they were taken.
//
// An explanation takes at most 60 reruns. If it has more than 20 frames and notes, outer frames are left out. A
// stress test is searched again with preemptions only near its failure, and explained there.
package why

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"gyre/internal/explain"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/overlay"
)

// MaxReruns is the most runs that Explain makes.
const MaxReruns = 60

// maxClaims keeps an explanation to the steps that fit on explain.MaxLines lines.
const maxClaims = 3

// Evidence is a pair of schedules that differ in what one claim of an explanation names.
type Evidence struct {
	// In the failing run the step with the number Early comes first, and in the passing run Late does. Late is 0 if the
	// claim is that Early makes another random choice, or that a delay comes after Early and not before it.
	Early, Late      int
	Failing, Passing schedule.Schedule
	// InBetween is for a claim that takes a delay. It means that the test also passes if the operation to which Late
	// belongs comes wholly after Early.
	InBetween bool
}

// Explain says why t shows the symptom under a schedule whose switches are listed, and returns the evidence for each
// claim. It returns nil if it can confirm none. It starts no run once outOfTime reports true.
func Explain(
	w *runner.Worker, t runner.Test, failing schedule.Schedule, symptom string, outOfTime func() bool,
) (*explain.Explanation, []Evidence) {
	const fromWaits = true
	return explainFailure(w, t, failing, symptom, outOfTime, fromWaits)
}

// ExplainRaces is like Explain, but does not start from lost wake-ups and cycles of locks. Releases up to 4ebbdf26
// have recorded the functions of such an explanation in their acceptances.
func ExplainRaces(
	w *runner.Worker, t runner.Test, failing schedule.Schedule, symptom string, outOfTime func() bool,
) *explain.Explanation {
	const fromWaits = false
	e, _ := explainFailure(w, t, failing, symptom, outOfTime, fromWaits)
	return e
}

func explainFailure(
	w *runner.Worker, t runner.Test, failing schedule.Schedule, symptom string, outOfTime func() bool, fromWaits bool,
) (*explain.Explanation, []Evidence) {
	if t.RealTime || failing.FromSeed {
		return nil, nil
	}
	t.Focus = symptom
	s := &search{worker: w, test: t, outOfTime: outOfTime, catalog: newCatalog(&t.Package.Tree)}
	if !s.begin(failing) {
		return nil, nil
	}
	if fromWaits {
		s.cycle = s.searchLockCycle()
	}
	s.searchDelays()
	// The time at which a timer fires or the clock is read cannot be put in order with the steps of other claims, so its
	// claim stands alone. If the failure also needs a race between two lines of the module, that says more.
	var ofTime []claim
	if len(s.claims) > 0 && (s.claims[0].timer != nil || s.claims[0].clock) {
		ofTime, s.claims = s.claims, nil
	}
	if fromWaits && s.delay == 0 {
		s.searchLostWakeup()
	}
	if len(s.claims) == 0 || !s.claims[0].isLostWakeup {
		s.searchSwitches()
	}
	if len(ofTime) > 0 && !slices.ContainsFunc(s.claims, claim.isInModule) {
		s.claims = ofTime
	}
	for _, search := range []func(){s.searchWaits, s.searchChoices, s.searchRandomly} {
		if len(s.claims) == 0 && s.cycle == nil {
			search()
		}
	}
	// A claim about a delay stays, since it says whether the failure is a timing assumption.
	if s.cycle != nil && !s.cycle.isShownBy(s.claims) && (s.delay == 0 || len(s.claims) == 0) {
		return s.explainLockCycle(s.cycle)
	}
	if len(s.claims) == 0 {
		return nil, nil
	}
	return s.explanation()
}

// A search looks for the explanation of one failure.
type search struct {
	worker    *runner.Worker
	test      runner.Test
	outOfTime func() bool
	catalog   *catalog

	logging overlay.PointLogging
	window  overlay.Window // the part of a long run that is explained, or zero
	reruns  int
	failure *run          // the run that is explained
	traced  *run          // the same with a trace
	delay   time.Duration // the total of its delays, before any margin was added
	claims  []claim
	cycle   *lockCycle        // the deadlock with which the failing run ends, or nil
	runs    map[*actor]string // see nameActors
}

// A claim says that the test passes if late comes before early. In a claim about a choice, late is nil, and the test
// passes if early chooses otherwise. In a claim about the clock, it passes unless the delay falls between the two.
type claim struct {
	early, late      *step
	timer            *timer // if set, it stands in the place of early
	clock            bool   // early and late are uses of the clock
	delayed          bool   // it takes a delay for early to come first
	inBetween        bool   // see Evidence
	isLostWakeup     bool   // early signals a sync.Cond, and late waits for that for ever
	failing, passing *run
}

// begin records the failing run, and reports whether it fails and can be explained.
func (s *search) begin(failing schedule.Schedule) bool {
	s.delay = runner.TotalDelay(failing.Switches)
	// The default schedule shows which goroutines a test always leaves behind. If that fails, any leak may be usual.
	if len(failing.Switches) == 0 && !s.test.FailOnLeak {
		unchecked := failing
		unchecked.Modes &^= overlay.CheckLeaks
		if unchecked.Modes != failing.Modes && s.runTraced(unchecked).fails() {
			failing = unchecked
		}
	}
	s.record(failing)
	if s.failure.tooLong { // Explain the steps around the last switch, or else those before the end.
		const before = 2000
		at := cmp.Or(s.failure.lastSwitchAt, s.failure.points)
		s.window = overlay.Window{From: at - min(at, before), To: at + pointsAfterFailure}
		s.record(failing)
	}
	if !s.failure.fails() {
		return false
	}
	s.failure = s.addMargin(s.refine(s.failure))
	s.traced = s.runTraced(s.failure.schedule)
	s.failure.nameGoroutines(s.traced.trace)
	return s.traced.fails() && s.traced.hash == s.failure.hash
}

// record runs the failing schedule, with as fine a log as fits. Plain accesses make the steps finer, but a test that
// computes much has too many of them.
func (s *search) record(failing schedule.Schedule) {
	s.logging = overlay.LogAllPoints
	s.failure = s.run(failing)
	if s.failure.tooLong && (s.failure.points <= maxPoints || s.hasWindow()) {
		s.logging = overlay.LogSyncPoints
		s.failure = s.run(failing)
	}
}

// mayChange reports whether the search may drop or move a switch of the failing schedule. Steps are counted from the
// start of the window, so all runs must be the same up to there.
func (s *search) mayChange(sw overlay.Switch) bool {
	isThere := func(st step) bool { return isAt(sw, st.decision) || isAt(sw, st.at) }
	return !s.hasWindow() || slices.ContainsFunc(s.failure.steps, isThere)
}

func (s *search) hasWindow() bool { return s.window != overlay.Window{} }

// spent reports whether the search must end. One run is kept back, to confirm what it has found by then.
func (s *search) spent() bool { return s.reruns >= MaxReruns-1 || s.outOfTime() }

// done reports whether there is no use in looking for another claim.
func (s *search) done() bool { return s.spent() || len(s.claims) == maxClaims }

// confirm adds c to the claims if it is new, if it describes the run that is explained, and if its passing run passes
// again with the same interleaving.
func (s *search) confirm(c claim) {
	if !c.failing.fails() || !c.passing.passes() || slices.ContainsFunc(s.claims, c.repeats) {
		return
	}
	if c.early != nil && c.late != nil && !c.clock &&
		!(s.failure.precedes(c.early, c.late) && c.failing.precedes(c.early, c.late) && c.passing.precedes(c.late, c.early)) {
		return
	}
	if s.reruns == MaxReruns || s.outOfTime() {
		return
	}
	if again := s.execute(c.passing.schedule, overlay.LogNoPoints); again.passes() && again.hash == c.passing.hash {
		c.passing.nameGoroutines(again.trace)
		s.claims = append(s.claims, c)
	}
}

func (c claim) isInModule() bool { return len(c.early.shown().own) > 0 && len(c.late.shown().own) > 0 }

// repeats reports whether c and other name the same lines in the same goroutines, as the rounds of a loop do.
func (c claim) repeats(other claim) bool {
	same := func(a, b *step) bool { return a != nil && b != nil && a.actor == b.actor && a.shown() == b.shown() }
	return same(c.early, other.early) && same(c.late, other.late)
}

// bisect returns an index i in [-1, n) such that holds(i) is true and holds(i+1) is false. It takes holds(-1) for true
// and holds(n) for false. The last true and the last false result of holds are those for i and i+1.
func bisect(n int, holds func(i int) bool) int {
	return n - 1 - sort.Search(n, func(fromEnd int) bool { return holds(n - 1 - fromEnd) })
}
