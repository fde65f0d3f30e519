package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/investigate"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
)

// This file examines the failed runs of a search that have the symptom of an accepted bug, for bugs that this hides.

// These limit the work for one symptom in one test, and the number of its runs that are shrunk. Accepting it examines
// twice as much, so that a later run seldom gets further.
const (
	examineWork = 2 * time.Second
	maxLocated  = 8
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
	replay *investigate.Failure // nil until it has been repeated
	locus  investigate.Locus    // where it is decided, if it shows another bug
}

// suspectsOf returns the failed runs with the symptom that the cases share. Those without delays come first, since they
// take less work.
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
	delays := func(s *suspect) time.Duration { return min(runner.TotalDelay(s.run.Outcome.Switches), 1) }
	slices.SortStableFunc(all, func(a, b *suspect) int { return cmp.Compare(delays(a), delays(b)) })
	return all
}

// repeat sets the replay of the run, and reports whether that has failed again.
func (s *suspect) repeat(w *runner.Worker) bool {
	if len(s.run.Outcome.Switches) > 0 || s.run.Schedule.Replay {
		s.replay = investigate.Replay(w, s.test, s.run)
	}
	if s.replay != nil || s.run.Schedule.Replay {
		return s.replay != nil
	}
	// Its switches were not kept. A process that several seeds share reports none.
	if o := w.Run(s.test, s.run.Schedule); o.Symptom == s.test.Focus {
		s.replay = investigate.Replay(w, s.test, &runner.FailedRun{Schedule: s.run.Schedule, Outcome: o})
	}
	return s.replay != nil
}

// findOtherBugs returns a failure for each bug that passes the filter in the runs with the symptom of the cases. If
// some of these runs remain unresolved, it notes that for the list of findings.
func (s *subject) findOtherBugs(
	ctx context.Context, filter *investigate.Filter, cases []*testCase,
) (found []*runFailure) {
	work, mayLocate := examineWork, maxLocated
	switch {
	case s.Accept != "":
		work, mayLocate = 2*work, 2*mayLocate
	case s.For > 0:
		work = min(work, s.For/2)
	}
	w, release := s.search.AcquireOutsideBudget(cases[0].state)
	isSpent := workLimit(w, work)
	isOver := func() bool { return isSpent() || ctx.Err() != nil }
	queue := suspectsOf(cases)
	total, resolved := len(queue), 0
	var others []*suspect
	for ; len(queue) > 0 && !isOver() && filter.Located < mayLocate; queue = queue[1:] {
		next := queue[0]
		if next.replay == nil {
			if !next.repeat(w) {
				continue
			}
			if filter.MayFilterOut(next.replay) { // A run without a trigger of the known bugs is more likely to be new.
				queue = append(queue, next)
				continue
			}
		}
		attribution, short, l := filter.Apply(w, next.replay, isOver)
		if attribution != investigate.Unresolved {
			resolved++
		}
		if attribution == investigate.Wanted {
			filter.Add(l.Functions, short, l)
			next.replay, next.locus, others = short, l, append(others, next)
		}
	}
	release()
	for _, left := range queue {
		if left.replay != nil { // It has a trigger of a known bug, which explains its failure.
			resolved++
		}
	}
	for _, other := range others {
		r := other.replay.Run()
		r.Outcome.Symptoms = []diagnose.Symptom{r.Outcome.Described()} // The search has reported any others.
		found = append(found, s.failuresAt(other.state, other.test, locatedRun{r, other.locus})...)
	}
	if resolved < total {
		const note = "for %d of its %d failed runs it is not known whether another bug causes them"
		s.of(cases[0].test.Package).unresolved.Store(cases[0].test.Focus, fmt.Sprintf(note, total-resolved, total))
	}
	return found
}
