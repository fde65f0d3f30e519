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
// that is decided elsewhere gets a finding.Cause.Variant, and so is a finding with a file of its own.

// A bug is one reason for a symptom that has been accepted.
type bug struct {
	cause finding.Cause // with Variant and DecidedIn
	test  string
	file  *schedule.File // nil if this search has found it
	// present has the symptoms with which the code is known to show it. The cause in a file of an earlier release can
	// stand for several, such as all hangs beside one idle worker. It is guarded by subject.mu.
	present []string
}

// noteSavedBug remembers the bug of a saved schedule that is accepted, or was told apart from an accepted one.
func (s *subject) noteSavedBug(c *testCase) {
	cause, p := c.file.Cause, s.of(c.test.Package)
	if !cause.IsZero() && !cause.IsLegacy() && c.file.Accepted+cause.Variant != "" {
		c.bug = &bug{cause: cause, test: c.test.Name, file: c.file}
		p.bugs = append(p.bugs, c.bug)
	}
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

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(name string) bool { return slices.Contains(b, name) })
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

// mayExplain reports whether b may be why the run r fails, which is decided at l. If the file of b records no
// functions, as those of earlier releases do not, the steps of its schedule stand for them.
func (b *bug) mayExplain(t runner.Test, r *runner.FailedRun, l investigate.Locus) bool {
	switch {
	case len(l.Functions) == 0:
		return true
	case len(b.cause.DecidedIn) > 0:
		return overlap(b.cause.DecidedIn, l.Stacks)
	}
	interrupted := existing(t, r, b.file.Schedule.Interrupted())
	return len(interrupted) == 0 || overlap(interrupted, l.Involved)
}

// locate finds where the failure of a run is decided.
func locate(w *runner.Worker, t runner.Test, r *runner.FailedRun, known []string) investigate.Locus {
	return investigate.Locate(w, t, r, known, workLimit(w, locateWork))
}

// These limit the work for one accepted failure. Accepting it samples more, so that no later run gets further.
const (
	locateWork = 5 * time.Second
	sampleWork = 2 * time.Second
	acceptWork = 2 * sampleWork
)

// sampleLimit returns sampleWork, or less under a short time limit, since these seeds are a search too.
func (s *subject) sampleLimit() time.Duration {
	if s.For > 0 {
		return min(sampleWork, s.For/2)
	}
	return sampleWork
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
// known to be present stands for them. See sampleOtherBugs for the bugs that this would hide.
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
		l = locate(w, c.test, c.run, all[0].cause.DecidedIn)
		release()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.IndexFunc(all, func(b *bug) bool { return b.mayExplain(c.test, c.run, l) }); i >= 0 {
		found = all[i]
	} else {
		found = &bug{cause: all[0].cause, test: all[0].test}
		found.cause.Variant, found.cause.DecidedIn = strings.Join(l.Functions, ", "), l.Functions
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

// vetReplay checks that the failure in r, the replay of c, is still the saved bug, and otherwise removes it from r. It
// returns the runs in which other bugs have the saved symptom.
func (s *subject) vetReplay(w *runner.Worker, c *testCase, r *schedule.Result) (others []locatedRun) {
	b, t := c.bug, r.Test
	if b == nil || r.Failure == nil || r.Renamed {
		return nil
	}
	known := b.cause.DecidedIn
	if needsLocus(t, r.Failure) && !isUnchanged(t, c.file) {
		defer func(account *runner.Account) { w.Account = account }(w.Account)
		w.Account = new(runner.Account) // These runs must take no seeds from the search.
		saved := *r.Failure
		saved.Saved = true
		switch l := locate(w, t, &saved, known); {
		case len(known) == 0 && (!r.Outdated || b.mayExplain(t, r.Failure, l)): // The replay shows what the file lacks.
			known, c.decidedIn = l.Functions, l.Functions
			others = sampleOtherBugs(w, t, r.Failure.Outcome.Symptom, known, s.sampleLimit())
		case b.mayExplain(t, r.Failure, l):
			others = sampleOtherBugs(w, t, r.Failure.Outcome.Symptom, known, s.sampleLimit())
		case len(known) > 0 && !r.Searched && len(existing(t, r.Failure, known)) == 0: // The functions have been renamed.
			c.decidedIn, r.Outdated = l.Functions, true
		default:
			others = append(others, locatedRun{r.Failure, l})
			r.Failure, r.Verdict, r.Detail = nil, schedule.NotFollowed, "its check now fails because of other functions"
			return others
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	b.present, b.cause.DecidedIn = append(b.present, r.Failure.Outcome.Described().Cause.Symptom()), known
	return others
}

// sampleOtherBugs locates the first few failures that seeds without delays give a symptom, and returns one for each bug
// that none of the known functions takes part in. An acceptance records the result for the same seeds, so an edit that
// leaves the schedules as they are finds nothing here.
func sampleOtherBugs(
	w *runner.Worker, t runner.Test, symptom string, known []string, work time.Duration,
) (all []locatedRun) {
	const maxSeeds, maxFailures = 60, 8
	t.Focus = symptom
	isOver, failures := workLimit(w, work), 0
	for seed := uint64(1); len(known) > 0 && seed <= maxSeeds && failures < maxFailures && !isOver(); seed++ {
		r := &runner.FailedRun{Schedule: t.SeededSchedule(seed)}
		r.Schedule.Modes &^= runner.DelayModes
		r.Outcome = w.Run(t, r.Schedule)
		if r.Outcome.Stopped() {
			break
		}
		if r.Outcome.Symptom != symptom {
			continue
		}
		failures++
		l := investigate.Locate(w, t, r, known, isOver)
		if len(l.Functions) > 0 && !overlap(known, l.Involved) && !isOver() {
			all, known = append(all, locatedRun{r, l}), slices.Concat(known, l.Functions)
		}
	}
	return all
}

// limitAcceptance sets the functions that the file of f records, if f has been explained and is about to be accepted.
func (s *subject) limitAcceptance(f *runFailure) {
	c := f.Case
	if !needsLocus(c.test, c.run) || c.file != nil && c.file.Accepted != "" || s.Accept == "" {
		return
	}
	c.decidedIn = c.failure.Locus().Functions
	f.Outdated = f.Outdated || len(c.decidedIn) > 0
	if f.Rank == finding.Timing || c.variant != "" {
		return
	}
	w, release := s.search.AcquireOutsideBudget(c.state)
	defer release()
	for _, other := range sampleOtherBugs(w, c.failure.Test, c.failure.Symptom, c.decidedIn, acceptWork) {
		c.decidedIn = append(c.decidedIn, other.Functions...)
	}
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
		o.Cause.Places, o.Cause.Message, o.Scope.Test = sym.Cause.Former.Places, sym.Cause.Former.Message, sym.FormerTest
	}
	return o
}
