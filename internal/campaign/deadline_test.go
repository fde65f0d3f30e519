package campaign

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/cli"
)

// Every subject leaves its time limit to the campaign. The options are those that the subjects use.
func TestFailureThatWasSeenIsNeverAPassWhereverTimeEnds(t *testing.T) {
	oneAtATime := func(c *Campaign[trial]) { c.OneAtATime = true }
	for name, options := range map[string][]option{
		"plain": nil, "drafts": {drafts}, "stop at first": {drafts, stopAtFirst},
		"programs": {likePrograms}, "Go tests": {drafts, refresh, deferTiming, oneAtATime},
	} {
		for _, besideAccepted := range []bool{false, true} {
			outcomes := map[cli.Outcome]int{}
			for limit := time.Second / 4; limit < 9*time.Second; limit += time.Second / 2 {
				seen, outcome := runUntil(t, limit, besideAccepted, options)
				outcomes[outcome]++
				if seen == (outcome == cli.Holds) {
					t.Errorf("%s, beside an accepted finding %t, after %v: seen %t, %s", name, besideAccepted, limit, seen, outcome)
				}
			}
			if outcomes[cli.Holds] == 0 || outcomes[cli.Violated] == 0 {
				t.Errorf("%s: the limits miss the time before or after the failure: %v", name, outcomes)
			}
		}
	}
}

// runUntil runs a campaign in which a seed takes a second, the sixth fails, and shrinking takes three seconds. An
// accepted finding, if there is one, has the same symptom. seen reports whether the sixth seed has run.
func runUntil(t *testing.T, limit time.Duration, besideAccepted bool, options []option) (seen bool, outcome cli.Outcome) {
	synctest.Test(t, func(t *testing.T) {
		s := newFake(t)
		if besideAccepted {
			s.bugs = []bug{{name: "lost write", seeds: on(0), needs: "unplug"}}
			s.run(accept)
		}
		s.bugs = append(s.bugs, bug{name: "lost write", seeds: on(5), needs: "crash"})
		var hasRun atomic.Bool
		s.onRun = func(seed uint64, _ *Result[trial]) {
			time.Sleep(time.Second)
			hasRun.CompareAndSwap(false, seed == 5)
		}
		s.onShrink = func(ctx context.Context, _ *Failure[trial], _ func()) bool {
			select {
			case <-ctx.Done():
				return false
			case <-time.After(3 * time.Second):
				return true
			}
		}
		outcome = s.run(append(options, workers(2), func(c *Campaign[trial]) { c.For, c.Grace = limit, limit/5 })...).Outcome()
		seen = hasRun.Load()
	})
	return seen, outcome
}

func TestFailuresOfAPackageCanBeInvestigatedInTurn(t *testing.T) {
	for inTurn, want := range map[bool]time.Duration{false: time.Second, true: 2 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			s, start := newFake(t, bug{name: "a", seeds: on(1)}, bug{name: "b", seeds: on(2)}), time.Now()
			s.onShrink = func(context.Context, *Failure[trial], func()) bool {
				time.Sleep(time.Second)
				return true
			}
			s.expect(cli.Violated, "a: new, b: new", func(c *Campaign[trial]) { c.OneAtATime = inTurn })
			if took := time.Since(start); took != want {
				t.Errorf("in turn %t: shrinking two failures took %v, want %v", inTurn, took, want)
			}
		})
	}
}
