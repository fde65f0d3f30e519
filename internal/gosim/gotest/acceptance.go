package gotest

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
)

// Two bugs can fail one check, and then have one symptom. This file keeps the acceptance of one from excusing the
// other. A file records the functions that decide its failure. Once the code has changed, a failure with its symptom
// that is decided elsewhere gets a finding.Cause.Variant, and so is a finding with a file of its own. The search passes
// on only the first failure with a symptom, and otherbugs.go examines the rest.

// A bug is one reason for a symptom that has been accepted.
type bug struct {
	cause finding.Cause // with Variant and DecidedIn
	test  string
	file  *schedule.File // nil if this search has found it
	// present has the symptoms with which the code is known to show it. The cause in a file of an earlier release can
	// stand for several, such as all hangs beside one idle worker. It is guarded by subject.mu.
	present []string
	example *investigate.Failure // a short run that shows it in the present code, or nil; likewise guarded
	locus   investigate.Locus    // that of the example
}

// noteSavedBug remembers the bug of a saved schedule that is accepted, or was told apart from an accepted one.
func (s *subject) noteSavedBug(c *testCase) {
	cause, p := c.file.Cause, s.of(c.test.Package)
	if !cause.IsZero() && !cause.IsLegacy() && c.file.Accepted+cause.Variant != "" {
		if len(cause.DecidedIn) == 0 {
			cause.DecidedIn = functionsOf(cause.Variant)
		}
		c.bug = &bug{cause: cause, test: c.test.Name, file: c.file}
		p.bugs = append(p.bugs, c.bug)
	}
}

// functionsOf returns the functions that a finding.Cause.Variant names.
func functionsOf(variant string) []string {
	if variant == "" {
		return nil
	}
	return strings.Split(variant, ", ")
}

// hasSchedule reports whether a failed run can be repeated and varied at little cost.
func hasSchedule(t runner.Test, r *runner.FailedRun) bool {
	return !t.RealTime && !t.IsGenerated() && !r.Outcome.Stopped()
}

// needsLocus reports whether an explanation can tell the failure of a run from others with its symptom. The symptom of
// a data race has both accesses already.
func needsLocus(t runner.Test, r *runner.FailedRun) bool {
	return hasSchedule(t, r) && !r.Constant && r.Outcome.Described().Cause.Kind != diagnose.KindRace
}

// isUnchanged reports whether the code is the one with which a file was saved.
func isUnchanged(t runner.Test, file *schedule.File) bool {
	then := file.Surroundings
	return then != nil && then.Code != "" && then.Code == t.Package.Code(context.Background())
}

// existing returns those of the functions that the code around the failure of a run still has.
func existing(t runner.Test, r *runner.FailedRun, functions []string) []string {
	positions := slices.Concat(r.Outcome.Described().Stacks()...)
	for _, stop := range r.Outcome.Stops {
		for _, frame := range stop.Stopped.Frames {
			positions = append(positions, frame.At)
		}
	}
	code := t.Package.Around(t.Package.OwnPositions(positions), &t.Package.Tree)
	isGone := func(function string) bool { return !code.Has(finding.Place{Function: function}) }
	return slices.DeleteFunc(slices.Clone(functions), isGone)
}

// hasWindow reports whether the functions of b are known to be those of its window. Otherwise they come from an
// explanation, and may be callers or helpers of these.
func (b *bug) hasWindow() bool { return len(b.cause.Window) > 0 }

// mayExplain reports whether b may be why the run r fails, which is decided at l. If the file of b records no
// functions, as those of earlier releases do not, the steps of its schedule stand for them.
func (b *bug) mayExplain(t runner.Test, r *runner.FailedRun, l investigate.Locus) bool {
	switch known := b.cause.DecidedIn; {
	case len(l.Functions) == 0 || investigate.Overlap(known, l.Functions):
		return true
	case l.HasWindow() && b.hasWindow():
		return false
	case l.HasWindow() && len(known) > 0: // A caller of the window is no reason to take it for this bug.
		return investigate.Overlap(known, l.Within)
	case len(known) > 0:
		return investigate.Overlap(known, l.Stacks)
	}
	interrupted := existing(t, r, b.file.Schedule.Interrupted())
	return len(interrupted) == 0 || investigate.Overlap(interrupted, l.Involved)
}

// hasMovedTo reports whether the lines of b have moved into a helper of their function, given that a replay of its
// file is decided at l. If the file records no window, the lines at which its schedule interrupts stand for that.
func (b *bug) hasMovedTo(l investigate.Locus) bool {
	if !l.HasWindow() || !investigate.Overlap(b.cause.DecidedIn, l.Stacks) {
		return false
	}
	if b.hasWindow() {
		return investigate.Overlap(b.cause.Window, l.Window)
	}
	return slices.ContainsFunc(l.Interrupted, b.file.Schedule.InterruptsAt)
}

// locateWork limits the work of locating one failure.
const locateWork = 5 * time.Second

// locate shrinks a failed run, and finds where it is decided. It does only as much as it takes to tell whether that is
// the bug b.
func (b *bug) locate(w *runner.Worker, t runner.Test, r *runner.FailedRun) (*investigate.Failure, investigate.Locus) {
	t.Focus = r.Outcome.Symptom
	isOver := workLimit(w, locateWork)
	f := investigate.Shrink(w, t, r, isOver)
	isClear := func(l investigate.Locus) bool {
		return l.HasWindow() && b.hasWindow() || len(l.Functions) > 0 && len(b.cause.DecidedIn) > 0 && b.mayExplain(t, r, l)
	}
	l := f.Locate(w, isClear, isOver)
	if f.Explanation != nil && !b.hasWindow() && !b.mayExplain(t, r, l) {
		l = f.WithRaces(w, l, isOver)
	}
	return f, l
}

// locateReplay is locate for the replay of the file of b. It makes no run if that stops a goroutine where the file says
// that the bug is.
func (b *bug) locateReplay(w *runner.Worker, r *schedule.Result) (*investigate.Failure, investigate.Locus) {
	t, saved := r.Test, *r.Failure
	t.Focus, saved.Saved = saved.Outcome.Symptom, true
	f := investigate.NewFailure(t, &saved)
	if l, ok := f.InRecordedWindow(b.cause.DecidedIn, b.cause.Window); ok && !r.Searched {
		return f, l
	}
	if l := f.Locus(); !b.hasWindow() && !r.Outdated && investigate.Overlap(b.cause.DecidedIn, l.Stacks) {
		return f, l
	}
	return b.locate(w, t, &saved)
}

// workLimit returns a function that reports whether w has done so much work since this call.
func workLimit(w *runner.Worker, work time.Duration) func() bool {
	before := w.Steps
	return func() bool { return w.OutOfTime() || search.WorkOf(w.Steps-before) >= work }
}

// bugsWith returns the bugs that have the symptom of a run in its test, and the first that is known to be present.
func (s *subject) bugsWith(t runner.Test, r *runner.FailedRun) (all []*bug, present *bug) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sym := r.Outcome.Described()
	for _, b := range s.of(t.Package).bugs {
		if b.cause.SameSymptom(sym.Cause) && diagnose.AreNested(b.test, sym.Test) {
			all = append(all, b)
			if slices.Contains(b.present, sym.Cause.Symptom()) || b.file != nil && isUnchanged(t, b.file) {
				present = cmp.Or(present, b)
			}
		}
	}
	return all, present
}

// attribute sets the variant of a failure. The search passes on few of the runs that have one symptom, so a bug that is
// known to be present stands for them. See Conclude for the bugs that this would hide.
// l is zero unless the failure has been located.
func (s *subject) attribute(c *testCase, l investigate.Locus) {
	all, found := s.bugsWith(c.test, c.run)
	isLocated := len(l.Functions) > 0
	if len(all) == 0 {
		return
	}
	if found != nil && !isLocated {
		c.variant = found.cause.Variant
		return
	}
	if !isLocated && needsLocus(c.test, c.run) {
		w, release := s.search.AcquireOutsideBudget(c.state)
		_, l = all[0].locate(w, c.test, c.run)
		release()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	variant := strings.Join(l.Functions, ", ")
	isIt := func(b *bug) bool { // A run that comes located has been shown not to need the bugs that are present.
		return b.cause.Variant == variant && isLocated || !(isLocated && len(b.present) > 0) && b.mayExplain(c.test, c.run, l)
	}
	if i := slices.IndexFunc(all, isIt); i >= 0 {
		found = all[i]
	} else {
		found = &bug{cause: all[0].cause, test: all[0].test}
		found.cause.Variant, found.cause.DecidedIn, found.cause.Window = variant, l.Functions, l.Window
		c.decidedIn, c.window = l.Functions, l.Window
		s.of(c.test.Package).bugs = append(s.of(c.test.Package).bugs, found)
	}
	hasLocus := len(found.cause.DecidedIn) > 0 || needsLocus(c.test, c.run) && len(found.file.Schedule.Interrupted()) > 0
	c.variant, c.unlocated = found.cause.Variant, len(l.Functions) == 0 && hasLocus
	if !c.unlocated {
		found.present = append(found.present, c.run.Outcome.Described().Cause.Symptom())
	}
}

// withVariant returns the occurrence of c with its variant, and with a note that explains it.
func (c *testCase) withVariant(o finding.Occurrence) finding.Occurrence {
	o.Cause.Variant = c.variant
	switch {
	case c.variant != "":
		o.Note = "it looks like a failure that was accepted, but is decided in " + c.variant
	case c.unlocated:
		o.Base = "it is not known whether the same functions decide it as when it was accepted"
	}
	return o
}

// A locatedRun is a failed run, and where its symptom is decided.
type locatedRun struct {
	run *runner.FailedRun
	investigate.Locus
}

// vetReplay checks that the failure in r, the replay of c, is still the saved bug. Otherwise it removes the failure
// from r, and returns it.
func (s *subject) vetReplay(w *runner.Worker, c *testCase, r *schedule.Result) (other *locatedRun) {
	b, t := c.bug, r.Test
	if b == nil || r.Failure == nil || r.Renamed {
		return nil
	}
	r.Failure.Pinned = true
	known, example, l := b.cause.DecidedIn, (*investigate.Failure)(nil), investigate.Locus{}
	if needsLocus(t, r.Failure) && !isUnchanged(t, c.file) {
		defer func(account *runner.Account) { w.Account = account }(w.Account)
		w.Account = new(runner.Account) // These runs must take no seeds from the search.
		example, l = b.locateReplay(w, r)
		switch {
		case len(known) == 0 && (!r.Outdated || b.mayExplain(t, r.Failure, l)): // The replay shows what the file lacks.
			known, c.decidedIn, c.window = l.Functions, l.Functions, l.Window
		case b.mayExplain(t, r.Failure, l):
			if l.HasWindow() || example.Explanation != nil { // The file may name other functions of the same bug.
				known = slices.Concat(known, l.Functions)
			}
			if b.hasWindow() {
				c.window = l.Window
			}
		case b.hasMovedTo(l):
			known = l.Replace(known)
			c.decidedIn, c.window, r.Outdated = known, l.Window, true
		case len(known) > 0 && !r.Searched && len(existing(t, r.Failure, known)) == 0: // The functions have been renamed.
			known, c.decidedIn, c.window, r.Outdated = l.Functions, l.Functions, l.Window, true
		default:
			other = &locatedRun{r.Failure, l}
			r.Failure, r.Verdict, r.Detail = nil, schedule.NotFollowed, "its check now fails because of other functions"
			return other
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	b.present, b.cause.DecidedIn = append(b.present, r.Failure.Outcome.Described().Cause.Symptom()), known
	b.example, b.locus = example, l
	return nil
}

// limitAcceptance sets the functions that the file of f records, if f has been explained and is about to be accepted.
func (s *subject) limitAcceptance(f *runFailure) {
	c := f.Case
	if !needsLocus(c.test, c.run) || c.file != nil && c.file.Accepted != "" || s.Accept == "" || c.variant != "" {
		return
	}
	l := c.failure.Locus()
	c.decidedIn, c.window = l.Functions, l.Window
	f.Outdated = f.Outdated || len(c.decidedIn) > 0
	if f.Rank == finding.Timing || len(c.decidedIn) == 0 {
		return
	}
	sym := c.failure.Described()
	b := &bug{cause: f.Cause, test: sym.Test, present: []string{sym.Cause.Symptom()}, example: new(*c.failure), locus: l}
	b.cause.DecidedIn, b.cause.Window = c.decidedIn, c.window
	s.mu.Lock()
	defer s.mu.Unlock()
	s.of(c.test.Package).bugs = append(s.of(c.test.Package).bugs, b)
}

// asRecorded gives a failure the cause and the test that an earlier release gave it, if a saved file has that cause.
// Its finding then keeps its ID and its acceptance.
func (s *subject) asRecorded(o finding.Occurrence, t runner.Test, sym diagnose.Symptom) finding.Occurrence {
	if o.Cause.Former == nil {
		return o
	}
	p := s.of(t.Package)
	isSaved := func(cause finding.Cause) bool {
		return slices.ContainsFunc(p.savedCauses, func(saved finding.Cause) bool { return saved.SameSymptom(cause) })
	}
	o.Cause.Former = nil
	if isSaved(o.Cause) {
		return o
	}
	if isSaved(*sym.Cause.Former) {
		p.formerSymptoms.Store(sym.Name, sym)
	}
	if stored, ok := p.formerSymptoms.Load(sym.Name); ok {
		sym = stored.(diagnose.Symptom)
		former := sym.Cause.Former
		o.Cause.Places = former.Places
		o.Cause.CopyMessage(*former)
		o.Scope.Test = sym.FormerTest
	}
	return o
}
