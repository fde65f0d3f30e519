package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
)

// This file examines the failed runs of a search that have the symptom of an accepted bug, for bugs that this hides.
// Each run is repeated and compared with those that have been explained: by where its goroutines are blocked or, if
// none is, by whether it has a preemption that triggers a known bug. The experiments go first to the runs that differ.

// These limit the work for one symptom in one test, and the number of its runs that are shrunk. Accepting it examines
// twice as much, so that a later run seldom gets further. The verdict depends on the runs that are unlike all that have
// been explained, so those get unlikeFactor times the work. Comparing the runs has no limit.
const (
	examineWork  = 2 * time.Second
	maxLocated   = 8
	unlikeFactor = 10
)

// notePassedOn remembers a failure that the search or a replay has passed on, and that a bug may only stand for.
func (s *subject) notePassedOn(c *testCase) {
	if needsLocus(c.test, c.run) && !c.test.IsGroup() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.passedOn = append(s.passedOn, c)
	}
}

// Conclude implements campaign.Concluder. It returns a failure for each bug that has the symptom of an accepted one.
func (s *subject) Conclude(ctx context.Context) (result runResult) {
	// The order in which workers have passed the failures on must not matter.
	cases := slices.SortedStableFunc(slices.Values(s.passedOn), func(a, b *testCase) int {
		return cmp.Or(cmp.Compare(a.test.Package.Dir, b.test.Package.Dir), cmp.Compare(a.test.Focus, b.test.Focus))
	})
	filters := map[string]*investigate.Filter{} // One bug often fails several checks.
	for len(cases) > 0 && ctx.Err() == nil {
		first, n := cases[0], 1
		for n < len(cases) && cases[n].test.Package == first.test.Package && cases[n].test.Focus == first.test.Focus {
			n++
		}
		if filter := s.filterFor(first); filter != nil {
			key := fmt.Sprint(first.test.Package.Dir, slices.Compact(slices.Sorted(slices.Values(filter.Functions))))
			filter.Share(filters[key])
			bugs := len(filter.Functions)
			result.Failures = append(result.Failures, s.findOtherBugs(ctx, filter, cases[:n])...)
			if len(filter.Functions) == bugs {
				filters[key] = filter
			}
		}
		cases = cases[n:]
	}
	return result
}

// filterFor returns a filter for the bugs that are present with the symptom of c. It returns nil if none is
// accepted, if the code is the one for which they were, or if nothing could tell another bug from them.
func (s *subject) filterFor(c *testCase) *investigate.Filter {
	bugs, _ := s.bugsWith(c.test, c.run)
	filter, isDue := new(investigate.Filter), false
	for _, b := range bugs {
		switch {
		case slices.Contains(b.cause.Needs, finding.NeedsDelay): // It excuses no failure that needs none.
			continue
		case len(b.present) == 0: // If it occurs after all, it passes the filter, and is recognized then.
		case len(b.cause.DecidedIn) == 0:
			return nil
		default:
			filter.Add(b.cause.DecidedIn, b.example, b.locus)
		}
		isAccepted := b.file != nil && b.file.Accepted != ""
		isDue = isDue || isAccepted && !isUnchanged(c.test, b.file) || !isAccepted && s.Accept != ""
	}
	if !isDue || len(filter.Functions) == 0 {
		return nil
	}
	return filter
}

// A suspect is a failed run that has yet to be examined.
type suspect struct {
	state  *search.State
	test   runner.Test
	run    *runner.FailedRun
	places []string             // see investigate.BlockedPlaces
	replay *investigate.Failure // nil until it has been repeated with its switches
	locus  investigate.Locus    // where it is decided, if it shows another bug

	hasDelays bool
	isErratic bool // it has not failed again
	isTried   bool // an experiment has been made with it
	isSettled bool // its reason is known
}

// suspectsOf returns the failed runs with the symptom that the cases share.
func suspectsOf(cases []*testCase) (all []*suspect) {
	var states []*search.State
	for _, c := range cases {
		if c.run.Schedule.Replay && !c.run.Saved {
			all = append(all, &suspect{state: c.state, test: c.test, run: c.run})
		}
		if slices.Contains(states, c.state) {
			continue
		}
		states = append(states, c.state)
		t := c.state.Current()
		t.Focus = c.test.Focus
		for _, r := range c.state.SeedsThatShow(t.Focus) {
			all = append(all, &suspect{state: c.state, test: t, run: r})
		}
	}
	return all
}

// compare repeats the run, and notes what it is compared by. It may be called concurrently for different suspects.
func (s *suspect) compare(w *runner.Worker, filter *investigate.Filter, mayBeExamined bool) {
	o, places := investigate.BlockedPlaces(w, s.test, s.run.Schedule)
	if o.Symptom != s.test.Focus {
		// As in the search, a seed does not count if it fails only in a shared process, which reports no switches.
		s.isErratic = o.OutOfTime || len(s.run.Outcome.Switches) > 0 || s.run.Schedule.Replay
		s.isSettled = !s.isErratic
		return
	}
	s.places, s.hasDelays = places, runner.TotalDelay(o.Switches) > 0
	if len(places) > 0 {
		return
	}
	s.replay = investigate.Replay(w, s.test, &runner.FailedRun{Schedule: s.run.Schedule, Outcome: o})
	if s.replay != nil && !mayBeExamined && s.hasKnownReason(w, filter) {
		s.replay, s.isSettled = nil, true // A long search has too many runs to keep them all.
	}
}

// hasKnownReason reports whether the replay has a trigger of a known bug, or needs a delay.
func (s *suspect) hasKnownReason(w *runner.Worker, filter *investigate.Filter) bool {
	return filter.MayFilterOut(s.replay) || s.replay.NeedsDelays(w)
}

// repeat sets the replay of the run, unless it has one, and reports whether that has failed again.
func (s *suspect) repeat(w *runner.Worker) bool {
	if s.replay == nil && !s.isErratic {
		if o := w.Run(s.test, s.run.Schedule); o.Symptom == s.test.Focus {
			s.replay = investigate.Replay(w, s.test, &runner.FailedRun{Schedule: s.run.Schedule, Outcome: o})
		}
	}
	return s.replay != nil
}

// compareAll compares the suspects on all workers, and returns those that are not settled by that. Those without delays
// come first, since they take less work.
func (s *subject) compareAll(ctx context.Context, filter *investigate.Filter, all []*suspect) []*suspect {
	const maxKept = 1000
	var next atomic.Int64
	var wg sync.WaitGroup
	for range min(s.Workers, len(all)) {
		wg.Go(func() {
			w, release := s.search.AcquireOutsideBudget(all[0].state)
			defer release()
			for i := next.Add(1) - 1; i < int64(len(all)) && ctx.Err() == nil; i = next.Add(1) - 1 {
				all[i].compare(w, filter, i < maxKept)
			}
		})
	}
	wg.Wait()
	var plain, delayed []*suspect
	for _, next := range all {
		switch {
		case next.isSettled:
		case next.hasDelays:
			delayed = append(delayed, next)
		default:
			plain = append(plain, next)
		}
	}
	return append(plain, delayed...)
}

// An examination looks for other bugs among the runs with one symptom.
type examination struct {
	w         *runner.Worker
	filter    *investigate.Filter
	suspects  []*suspect
	explained [][]string // the distinct places of the runs whose reason is known
	others    []*suspect // one for each bug that has passed the filter
}

// explain notes that the reason of a run with these places is known.
func (e *examination) explain(places []string) {
	if len(places) > 0 && !e.isExplained(places) {
		e.explained = append(e.explained, places)
	}
}

func (e *examination) isExplained(places []string) bool {
	return slices.ContainsFunc(e.explained, func(other []string) bool { return slices.Equal(other, places) })
}

// isUnlike reports whether a run is blocked at a place that no explained run has, or lacks one that they all have.
// Bystanders can combine their places in more ways than could be examined, but this holds for only a few runs.
func (e *examination) isUnlike(places []string) bool {
	count := map[string]int{}
	for _, place := range slices.Concat(e.explained...) {
		count[place]++
	}
	for place, n := range count {
		if n == len(e.explained) && !slices.Contains(places, place) {
			return true
		}
	}
	return slices.ContainsFunc(places, func(place string) bool { return count[place] == 0 })
}

// try makes the experiments for one run.
func (e *examination) try(s *suspect, isUnlike bool, isOver func() bool) {
	s.isTried = true
	if !s.repeat(e.w) {
		return
	}
	apply := e.filter.Apply
	if isUnlike {
		apply = e.filter.ApplyToUnlike
	}
	attribution, short, l := apply(e.w, s.replay, isOver)
	s.isSettled = attribution != investigate.Unresolved
	if s.isSettled {
		e.explain(s.places)
	}
	if attribution == investigate.Wanted {
		e.filter.Add(l.Functions, short, l)
		s.replay, s.locus, e.others = short, l, append(e.others, s)
	}
}

// tryBlocked examines the runs that are blocked elsewhere than the examples of the known bugs. Shrinking a run that has
// met two bugs can lose either, so it tries a few with the same places.
func (e *examination) tryBlocked(isOver func() bool, onlyUnlike bool, known [][]string) {
	const maxTries = 3
	tries := map[string]int{}
	for _, places := range known {
		tries[fmt.Sprint(places)] = maxTries
	}
	for round := range maxTries {
		for _, s := range e.suspects {
			key := fmt.Sprint(s.places)
			if s.isTried || len(s.places) == 0 || tries[key] > round || onlyUnlike && !e.isUnlike(s.places) || isOver() {
				continue
			}
			tries[key]++
			e.try(s, true, isOver)
		}
	}
}

// tryRest examines the runs that nothing sets apart, since two bugs can also end alike.
func (e *examination) tryRest(isOver func() bool, mayLocate int) {
	mayLocate += e.filter.Located
	for _, mayHaveTrigger := range []bool{false, true} { // A run without a trigger is more likely to be new.
		for _, s := range e.suspects {
			if isOver() || e.filter.Located >= mayLocate {
				return
			}
			if !s.isTried && s.repeat(e.w) && (mayHaveTrigger || !e.filter.MayFilterOut(s.replay)) {
				e.try(s, false, isOver)
			}
		}
	}
}

// unresolved examines the remaining runs that have neither places nor a known reason, and returns all runs that differ
// from the explained ones.
func (e *examination) unresolved(isOver func() bool) []*suspect {
	isAlike := func(s *suspect) bool {
		if len(s.places) > 0 {
			return s.isSettled || !e.isUnlike(s.places)
		}
		return s.isSettled || s.replay != nil && s.hasKnownReason(e.w, e.filter)
	}
	left := slices.DeleteFunc(slices.Clone(e.suspects), func(s *suspect) bool {
		if isAlike(s) {
			return true
		}
		if len(s.places) == 0 && !isOver() {
			e.try(s, false, isOver)
		}
		return s.isSettled
	})
	return slices.DeleteFunc(left, isAlike) // Later runs may have taught the filter their triggers.
}

// findOtherBugs returns a failure for each bug that passes the filter in the runs with the symptom of the cases. If
// some of these runs remain unresolved, their test has no verdict.
func (s *subject) findOtherBugs(
	ctx context.Context, filter *investigate.Filter, cases []*testCase,
) (found []*runFailure) {
	work, mayLocate := examineWork, maxLocated
	if s.Accept != "" {
		work, mayLocate = 2*work, 2*mayLocate
	}
	unlikeWork := unlikeFactor * work
	if s.Accept == "" && s.For > 0 {
		work = min(work, s.For/2)
	}
	all := suspectsOf(cases)
	e := &examination{filter: filter, suspects: s.compareAll(ctx, filter, all)}
	w, release := s.search.AcquireOutsideBudget(cases[0].state)
	e.w = w
	for _, f := range filter.Examples() {
		_, places := investigate.BlockedPlaces(w, f.Test, f.RunConfig())
		e.explain(places)
	}
	known := slices.Clone(e.explained)
	e.tryBlocked(workLimit(w, unlikeWork), true, known)
	e.tryBlocked(workLimit(w, work), false, known)
	e.tryRest(workLimit(w, work), mayLocate)
	left := e.unresolved(workLimit(w, unlikeWork))
	release()
	for _, other := range e.others {
		r := other.replay.Run()
		r.Outcome.Symptoms = []diagnose.Symptom{r.Outcome.Described()} // The search has reported any others.
		found = append(found, s.failuresAt(other.state, other.test, locatedRun{r, other.locus})...)
	}
	if len(left) > 0 && ctx.Err() == nil {
		detail := fmt.Sprintf("%d of %d failed runs, such as seed %d", len(left), len(all), left[0].run.Schedule.Seed)
		s.addProblem(cases[0].test, unexamined, detail)
	}
	return found
}
