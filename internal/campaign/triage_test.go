package campaign

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/longtest"
)

func TestFrequentFailureIsShrunkOnceForEachCause(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(0, 1, 2, 4, 5, 7), needs: "crash"}, bug{name: "a", seeds: on(3, 6), needs: "cut"})
	s.expect(cli.Violated, "a[crash]: new, a[cut]: new", workers(8))
	s.expectFiles("a[crash] 0 true, a[cut] 3 true")
	if s.shrinks != 2 || len(s.found) != 2 {
		t.Errorf("%d failures were shrunk, and %v shown", s.shrinks, s.found)
	}
}

func TestEachTestThatFailsUnderGoTestIsShown(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(0, 1), test: "TestA"}, bug{name: "a", seeds: on(2), test: "TestB"})
	s.onRun = func(_ uint64, r *Result[trial]) {
		for _, f := range r.Failures {
			f.UnderGoTest = true
		}
	}
	if s.expect(cli.Violated, "a: new"); len(s.found) != 2 {
		t.Errorf("%v are shown", s.found)
	}
}

func TestAcceptedCauseDoesNotCoverItsSymptom(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"})
	s.run(accept)
	s.bugs = append(s.bugs, bug{name: "a", seeds: on(9), needs: "cut"})
	s.onShrink = func(context.Context, *Failure[trial], func()) bool { return false }
	s.expect(cli.Inconclusive, "a[crash]: known")
	if len(s.committed) != 9 {
		t.Errorf("a resumed campaign must repeat seed 9, but %v are committed", s.committed)
	}
	s.onShrink = nil
	s.expect(cli.Violated, "a[cut]: new, a[crash]: known")
}

func TestFailureThatCannotBeShrunkIsSavedButNotAccepted(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"})
	s.onShrink = func(context.Context, *Failure[trial], func()) bool { return false }
	s.expect(cli.BadUsage, "a [not shrunk]: new", accept)
	s.seeds, s.onShrink = 0, nil
	s.expect(cli.Violated, "a[crash]: still failing")
	s.expectFiles("a[crash] 1 true")
}

func TestDraftIsOnDiskWhileItIsShrunk(t *testing.T) {
	for needs, want := range map[string][2]string{
		"":      {"a 1 true", "a 1 true"},
		"crash": {"a [not shrunk] 1 true", "a[crash] 1 true"},
	} {
		s := newFake(t, bug{name: "a", seeds: on(1, 2), needs: needs})
		s.onShrink = func(_ context.Context, f *Failure[trial], checkpoint func()) bool {
			f.Case.small = true
			checkpoint()
			s.expectFiles(want[0])
			return true
		}
		s.run(drafts)
		s.expectFiles(want[1])
	}
}

func TestDraftOfAnIgnoredFailureIsRemoved(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "slow", delay: time.Second})
	s.expect(cli.Holds, "", drafts, timing(finding.TimingOff))
	s.expectFiles("")
}

func TestRunIsCommittedInOrderOnceItsFailuresAreSaved(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(2, 5)}, bug{name: "b", seeds: on(5), needs: "crash"})
	s.onRun = func(seed uint64, r *Result[trial]) {
		commit := r.Commit
		r.Commit = func() error {
			if saved := len(s.paths()); seed >= 2 && saved < 1 || seed >= 5 && saved < 2 {
				t.Errorf("seed %d is committed with %d files", seed, saved)
			}
			return commit()
		}
	}
	s.run(workers(8))
	if len(s.committed) != 20 || !slices.IsSorted(s.committed) {
		t.Errorf("got %v", s.committed)
	}
}

func TestFailureThatCannotBeSavedIsNotLost(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(2)})
	s.dir = s.write("file", "")
	r := s.expect(cli.Violated, "a: new")
	if len(r.SaveErrors) != 1 || r.Failures[0].UnsavedText == "" || len(s.committed) != 2 {
		t.Errorf("got %v and %+v, and %v are committed", r.SaveErrors, r.Failures[0], s.committed)
	}
	s.expect(cli.BadUsage, "a: new", accept)
}

func TestStopAtFirstCountsAllFailuresOfThatRun(t *testing.T) {
	for _, options := range [][]option{{workers(1)}, {workers(8)}, {workers(8), drafts}} {
		s := newFake(t, bug{name: "known", seeds: on(1)})
		s.run(accept)
		s.bugs = append(s.bugs, bug{name: "a", seeds: on(4)}, bug{name: "b", seeds: on(4), needs: "crash"},
			bug{name: "later", seeds: on(5)})
		s.expect(cli.Violated, "a: new, b[crash]: new, known: known", append(options, stopAtFirst)...)
		if !slices.Equal(s.committed, on(0, 1, 2, 3, 4)) {
			t.Errorf("%v are committed", s.committed)
		}
	}
}

func TestStopDoesNotExcuseTheReplaysThatItPrevents(t *testing.T) {
	for _, n := range []int{1, 8} {
		s := newFake(t, bug{name: "a", seeds: on(1)}, bug{name: "b", seeds: on(9)})
		s.run()
		if r := s.run(workers(n), stopAtFirst, accept); r.Outcome() != cli.Inconclusive {
			t.Errorf("%d workers: got %s with %s", n, r.Outcome(), states(r))
		}
	}
}

func TestSearchThatEndsAtAnExcusedFailureIsNotGreen(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1)})
	s.run(accept)
	s.bugs = append(s.bugs, bug{name: "a", seeds: on(4), delay: time.Second}, bug{name: "b", seeds: on(15)})
	s.expect(cli.Inconclusive, "a: known", deferTiming, stopAtFirst)
}

func TestTimingAssumptionIsNoFindingIfItsSymptomNeedsNoDelay(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), delay: time.Second}, bug{name: "a", seeds: on(9)},
		bug{name: "b", seeds: on(2), delay: time.Second})
	s.expect(cli.Violated, "a: new, b[delay]: new", deferTiming)
	s.expectFiles("a 9 true, b[delay] 2 true")
	s.expect(cli.Violated, "a: still failing, b[delay]: still failing", deferTiming, timing(finding.TimingWarn))
	s.bugs = s.bugs[2:]
	s.expect(cli.Holds, "b[delay]: still failing, a: fixed", deferTiming, timing(finding.TimingWarn))
	s.expect(cli.Holds, "a: fixed", deferTiming, timing(finding.TimingOff))
}

func TestSearchThatGivesUpIsNotGreen(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1)}, bug{name: "b", seeds: on(2)}, bug{name: "c", seeds: on(3)})
	s.expect(cli.Inconclusive, "a: known, b: known", accept, func(c *Campaign[trial]) { c.MaxNew = 2 })
}

func TestTimeLimitDoesNotCutWhatIsOwed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFake(t, bug{name: "a", seeds: on(15)})
		s.run()
		s.first, s.seeds, s.bugs = 5, Unlimited, append(s.bugs, bug{name: "b", seeds: on(4)})
		s.onRun = func(uint64, *Result[trial]) { time.Sleep(time.Second) }
		s.onReplay = func(*Result[trial]) { time.Sleep(time.Second) }
		s.expect(cli.Violated, "b: new, a: still failing", workers(1), func(c *Campaign[trial]) { c.For = time.Millisecond })
	})
}

func TestAftermathAndGraceEndTheCampaign(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFake(t, bug{name: "a", seeds: on(1)}, bug{name: "b", seeds: on(5)}, bug{name: "c", seeds: on(50)})
		s.seeds, s.onRun = Unlimited, func(uint64, *Result[trial]) { time.Sleep(time.Second) }
		s.expect(cli.Violated, "a: new, b: new", workers(1), func(c *Campaign[trial]) { c.Aftermath = 10 * time.Second })

		s = newFake(t, bug{name: "a", seeds: on(1), needs: "crash"})
		s.onShrink = func(ctx context.Context, _ *Failure[trial], _ func()) bool { <-ctx.Done(); return false }
		s.expect(cli.Violated, "a [not shrunk]: new", func(c *Campaign[trial]) { c.For, c.Grace = time.Second, time.Second })
	})
}

func TestInterruptedCampaignIsNotGreen(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	s := newFake(t)
	s.onRun = func(uint64, *Result[trial]) { cancel() }
	if r, err := s.campaign().Run(ctx); r.Outcome() != cli.Interrupted || err != nil {
		t.Errorf("got %s, %v", r.Outcome(), err)
	}
}

func TestErrorOfTheSubjectEndsTheCampaign(t *testing.T) {
	for _, edit := range []func(*Result[trial]){
		func(r *Result[trial]) { r.Err = os.ErrClosed },
		func(r *Result[trial]) { r.Merge = func(*Result[trial]) error { return os.ErrClosed } },
		func(r *Result[trial]) { r.Commit = func() error { return os.ErrClosed } },
	} {
		s := newFake(t)
		s.onRun = func(seed uint64, r *Result[trial]) {
			if seed == 3 {
				edit(r)
			}
		}
		if _, err := s.campaign().Run(t.Context()); !errors.Is(err, os.ErrClosed) || len(s.committed) != 3 {
			t.Errorf("got %v, and %v are committed", err, s.committed)
		}
	}
}

// randomBugs returns bugs that share symptoms, seeds and tests.
func randomBugs(random *rand.Rand) (bugs []bug) {
	pick := func(values ...string) string { return values[random.IntN(len(values))] }
	taken := map[string]bool{} // A run has each symptom at most once in a test.
	tests := [][]string{{""}, {"TestA/1", "TestA/2", "TestB"}}[random.IntN(2)]
	for range 6 {
		b := bug{name: pick("a", "b", "c"), needs: pick("", "crash", "cut"), test: pick(tests...)}
		for range 1 + random.IntN(4) {
			seed := random.Uint64N(20)
			if key := fmt.Sprint(b.name, b.test, seed); !taken[key] {
				b.seeds, taken[key] = append(b.seeds, seed), true
			}
		}
		bugs = append(bugs, b)
	}
	return bugs
}

func TestResultDoesNotDependOnTheWorkers(t *testing.T) {
	for seed := range longtest.OrAtNight[uint64](40, 600) {
		random := rand.New(rand.NewPCG(seed, 0))
		bugs, options := randomBugs(random), [][]option{{}, {drafts}, {refresh}, {stopAtFirst}, {likeGoTests}}[seed%5]
		var results []string
		for _, n := range []int{1, 8} {
			s := newFake(t, bugs[:2]...)
			s.run(workers(1), accept)
			s.bugs, s.first = bugs, seed%3
			s.countRuns(0, seed%5 < 4)
			r := s.run(append(options, workers(n))...)
			results = append(results, fmt.Sprint(r.Outcome(), states(r), s.files(), s.committed))
		}
		if results[0] != results[1] {
			t.Errorf("seed %d, %v: 1 and 8 workers give\n%s\n%s", seed, bugs, results[0], results[1])
		}
	}
}

func TestOneAcceptExcusesAllThatWasSeenAndNoMore(t *testing.T) {
	for seed := range longtest.OrAtNight[uint64](30, 600) {
		bugs, options := randomBugs(rand.New(rand.NewPCG(seed, 1))), [][]option{{}, {drafts}, {refresh}, {likeGoTests}}[seed/4%4]
		s := newFake(t, bugs[:5]...)
		s.countRuns(0, seed/4%4 < 3)
		s.first = seed % 2
		if seed%4 < 2 {
			s.run(options...)
		}
		for _, r := range []*Report[trial]{s.run(append(options, accept)...), s.run(options...)} {
			if r.Outcome() != cli.Holds {
				t.Fatalf("seed %d, %v: got %s, %v", seed, bugs, states(r), r.AcceptErr)
			}
		}
		last := bugs[5]
		isOld := len(last.seeds) == 0 || slices.ContainsFunc(bugs[:5], func(b bug) bool {
			return b.cause().Covers(last.cause()) && b.test == last.test && len(b.seeds) > 0
		})
		s.bugs = bugs
		if r := s.run(options...); (r.Outcome() == cli.Holds) != isOld {
			t.Errorf("seed %d, %v: the last bug gives %s", seed, bugs, states(r))
		}
	}
}
