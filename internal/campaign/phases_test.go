package campaign

import (
	"cmp"
	"context"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
)

// likeGoTests sets the options with which Go tests are searched.
func likeGoTests(c *Campaign[trial]) {
	c.Drafts, c.Refresh, c.DeferTiming, c.OneAtATime = true, true, true, true
}

// likePrograms sets the options with which programs are searched by default. Their runs are journaled.
func likePrograms(c *Campaign[trial]) { c.Drafts, c.MaxNew, c.Aftermath = true, 100, time.Hour }

func limit(search, grace time.Duration) option {
	return func(c *Campaign[trial]) { c.For, c.Grace, c.Workers = search, grace, 1 }
}

// countRuns makes each run of the search take some time, and counts the runs. They are committed only if journaled.
func (s *fake) countRuns(each time.Duration, journaled bool) *int {
	runs := new(int)
	s.onRun = func(_ uint64, r *Result[trial]) {
		time.Sleep(each)
		s.mu.Lock()
		defer s.mu.Unlock()
		*runs++
		if !journaled {
			r.Commit = nil
		}
	}
	return runs
}

// shrinkFor makes shrinking take some time.
func (s *fake) shrinkFor(d time.Duration) {
	s.onShrink = func(ctx context.Context, _ *Failure[trial], _ func()) bool {
		select {
		case <-ctx.Done():
			return false
		case <-time.After(d):
			return true
		}
	}
}

func TestEachFailureIsSavedAndEachSeedRunBeforeAnyIsShrunk(t *testing.T) {
	for name, options := range map[string][]option{"alone": nil, "with a base": {against(fakeBase{change: 0.2})}} {
		s := newFake(t, bug{name: "a", seeds: on(1, 2), test: "TestA"}, bug{name: "a", seeds: on(3), test: "TestB"},
			bug{name: "b", seeds: on(4, 5), test: "TestA", needs: "crash"})
		runs := s.countRuns(0, false)
		s.onShrink = func(context.Context, *Failure[trial], func()) bool {
			if s.shrinks == 1 {
				check.Equal(t, name+": the runs so far", *runs, 20)
				s.expectFiles("a 1 false, a 3 false, b [not shrunk] 4 false")
			}
			return true
		}
		s.expect(cli.Violated, "a: new, b[crash]: new", append(options, likeGoTests)...)
		s.expectFiles("a 1 true, a 3 true, b[crash] 4 true")
		check.Equal(t, name+": shrunk failures", s.shrinks, 3)
	}
}

func TestJournalGoesOnWhileAFailureWaits(t *testing.T) {
	for _, options := range [][]option{{drafts}, {drafts, against(fakeBase{change: 0.2})}} {
		s := newFake(t, bug{name: "a", seeds: on(1, 2)})
		s.onShrink = func(context.Context, *Failure[trial], func()) bool {
			check.Equal(t, "the runs that are committed", len(s.committed), 20)
			s.expectFiles("a 1 false")
			return true
		}
		s.expect(cli.Violated, "a: new", options...)
	}
}

func TestWhenAJournaledFailureIsShrunk(t *testing.T) {
	base := against(fakeBase{change: 0.2})
	grace := func(c *Campaign[trial]) { c.For, c.Grace = 100*time.Second, time.Hour }
	for name, c := range map[string]struct {
		options []option
		urgent  bool
		seeds   uint64
		want    int // the runs before the first shrinking
	}{
		"after the search":                   {nil, false, 20, 20},
		"also with a base":                   {[]option{base}, false, 20, 20},
		"also with a time limit":             {[]option{grace}, false, 20, 20},
		"but not with both":                  {[]option{base, grace}, false, 20, 2},
		"nor if it is to be accepted":        {[]option{accept, grace}, false, 20, 2},
		"nor if its subject cannot wait":     {nil, true, 20, 2},
		"before the journal lags far behind": {nil, false, 1000, 1 + maxOpenRuns},
		"once there may be too many":         {[]option{func(c *Campaign[trial]) { c.MaxNew = 2 }}, false, 20, 6},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newFake(t, bug{name: "a", seeds: on(1, 2), needs: "crash"}, bug{name: "b", seeds: on(5), needs: "cut"})
			runs, first := 0, 0
			s.seeds, s.onRun = c.seeds, func(_ uint64, r *Result[trial]) {
				runs++
				for _, f := range r.Failures {
					f.Urgent = c.urgent
				}
			}
			s.onShrink = func(context.Context, *Failure[trial], func()) bool {
				first = cmp.Or(first, runs)
				check.Equal(t, name+": it has been saved", len(s.paths()) > 0, true)
				return true
			}
			s.run(append([]option{likePrograms, workers(1)}, c.options...)...)
			check.Equal(t, name, first, c.want)
			check.Equal(t, name+": files", len(s.paths()), 2)
		})
	}
}

func TestAftermathComesBeforeTheInvestigation(t *testing.T) {
	for outcome, want := range map[cli.Outcome]struct {
		base fakeBase
		runs int
	}{cli.Violated: {fakeBase{change: 0.2}, 12}, cli.Holds: {sameBase, 20}} {
		synctest.Test(t, func(t *testing.T) {
			s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"})
			runs := s.countRuns(time.Second, true)
			s.onShrink = func(context.Context, *Failure[trial], func()) bool {
				check.Equal(t, "the runs before shrinking", *runs, 12)
				return true
			}
			r := s.run(drafts, against(want.base), workers(1), func(c *Campaign[trial]) { c.Aftermath = 10 * time.Second })
			check.Equal(t, "outcome and runs", []any{r.Outcome(), *runs}, []any{outcome, want.runs})
		})
	}
}

func TestDraftOfAPreexistingFailureLeavesNothingBehind(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), test: "TestA"}, bug{name: "a", seeds: on(2), test: "TestB"})
	root := s.dir
	s.dir = filepath.Join(root, "testdata", "gyre")
	s.countRuns(0, false)
	r := s.expect(cli.Holds, "a: pre-existing", likeGoTests, against(sameBase))
	left, err := os.ReadDir(root)
	check.Must(t, err)
	check.Equal(t, "entries on disk, and files in the report", []int{len(left), len(r.Findings[0].Files)}, []int{0, 0})
}

func TestOldBugTakesNoSeed(t *testing.T) {
	slowBase := sameBase
	slowBase.cost = time.Second
	for name, options := range map[string][]option{
		"Go tests": {likeGoTests}, "stop at first": {likeGoTests, stopAtFirst}, "journaled": {drafts},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newFake(t, bug{name: "old", seeds: on(1), needs: "crash"})
			s.seeds = Unlimited
			runs := s.countRuns(time.Second, name == "journaled")
			s.shrinkFor(2 * time.Second)
			s.expect(cli.Holds, "old[crash]: pre-existing",
				append(options, against(slowBase), limit(19500*time.Millisecond, 4*time.Second))...)
			check.Equal(t, name+": runs", *runs, 20)
		})
	}
}

// A slowExplainer is a fake whose explanations take as long as they may.
type slowExplainer struct{ *fake }

func (slowExplainer) Explain(ctx context.Context, _ *Failure[trial]) { <-ctx.Done() }

func TestOldBugsDoNotProlongACampaign(t *testing.T) {
	const search, grace, perRun = 60 * time.Second, 12 * time.Second, 100 * time.Millisecond
	// The search gets eight seconds back, which the first bug takes. The shrinking of the other two is its loss.
	for shrinking, leastRuns := range map[time.Duration]int{time.Second: 580, 5 * time.Second: 500, 30 * time.Second: 1} {
		synctest.Test(t, func(t *testing.T) {
			s, start := newFake(t), time.Now()
			s.bugs = []bug{{name: "a", seeds: on(1)}, {name: "b", seeds: on(2)}, {name: "c", seeds: on(3)}}
			s.seeds = Unlimited
			runs := s.countRuns(perRun, false)
			s.shrinkFor(shrinking)
			s.expect(cli.Holds, "a: pre-existing, b: pre-existing, c: pre-existing", likeGoTests, stopAtFirst,
				against(sameBase), limit(search, grace), func(c *Campaign[trial]) { c.Subject = slowExplainer{s} })
			if took := time.Since(start); took > search+grace || *runs < leastRuns {
				t.Errorf("if shrinking takes %v, there are %d runs in %v", shrinking, *runs, took)
			}
		})
	}
}

func TestInvestigationsShareOnlyTheLastQuarterOfTheTimeLimit(t *testing.T) {
	for shrinking, want := range map[time.Duration]struct {
		finding string
		runs    int
		took    time.Duration
	}{
		2 * time.Second: {"a[crash]: new", 18, 20 * time.Second},
		time.Hour:       {"a [not shrunk]: new", 15, 23500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			s, start := newFake(t, bug{name: "a", seeds: on(0), needs: "crash"}), time.Now()
			s.seeds = Unlimited
			runs := s.countRuns(time.Second, false)
			s.shrinkFor(shrinking)
			s.expect(cli.Violated, want.finding, likeGoTests, limit(19500*time.Millisecond, 4*time.Second))
			check.Equal(t, "runs and time", []any{*runs, time.Since(start)}, []any{want.runs, want.took})
		})
	}
}

func TestLongSearchInvestigatesEarlyButWithinItsShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, start := newFake(t), time.Now()
		for seed := range uint64(4) {
			s.bugs = append(s.bugs, bug{name: strings.Repeat("a", int(seed)+1), seeds: on(seed)})
		}
		s.seeds = Unlimited
		s.countRuns(10*time.Second, false)
		var began []time.Duration
		s.onShrink = func(context.Context, *Failure[trial], func()) bool {
			began = append(began, time.Since(start))
			time.Sleep(time.Minute)
			return true
		}
		s.run(likeGoTests, limit(7*time.Minute+5*time.Second, time.Hour))
		const second = time.Second
		check.Equal(t, "shrinking begins", began, []time.Duration{10 * second, 80 * second, 430 * second, 490 * second})
	})
}

func TestFailuresThatThereIsNoTimeToShrinkShareOneFile(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1, 2, 3), needs: "crash"})
	s.countRuns(0, false)
	s.onShrink = func(context.Context, *Failure[trial], func()) bool { return false }
	s.expect(cli.Violated, "a [not shrunk]: new", likeGoTests)
	s.expectFiles("a [not shrunk] 1 false")
}

func TestStopAtFirstDoesNotWaitForTheSearch(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"})
	runs := s.countRuns(0, false)
	s.expect(cli.Violated, "a[crash]: new", likeGoTests, stopAtFirst, workers(1))
	check.Equal(t, "runs", *runs, 2)
}

// A learner is a fake with a last round that needs the results of the investigations.
type learner struct {
	*fake
	last func()
}

func (s learner) Rounds(ctx context.Context) iter.Seq[Round[trial]] {
	last := Round[trial]{Count: 1, AfterInvestigations: true, Run: func(uint64) Result[trial] {
		s.last()
		return Result[trial]{}
	}}
	return slices.Values(append(slices.Collect(s.fake.Rounds(ctx)), last))
}

func TestRoundCanAskForTheResultsOfInvestigations(t *testing.T) {
	s, shown := newFake(t, bug{name: "a", seeds: on(1)}, bug{name: "b", seeds: on(2)}), 0
	s.countRuns(0, false)
	s.run(likeGoTests, func(c *Campaign[trial]) { c.Subject = learner{s, func() { shown = len(s.found) }} })
	check.Equal(t, "the findings before that round", shown, 2)
}

func TestInterruptedSearchKeepsTheFailuresThatWait(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"}, bug{name: "b", seeds: on(2)})
	s.onRun = func(seed uint64, r *Result[trial]) {
		r.Commit = nil
		if seed == 9 {
			cancel()
		}
	}
	s.onShrink = func(ctx context.Context, _ *Failure[trial], _ func()) bool { return ctx.Err() == nil }
	r, err := s.campaign(likeGoTests, workers(1)).Run(ctx)
	check.Must(t, err)
	check.Equal(t, "findings", states(r), "a [not shrunk]: new, b: new")
	s.onRun = nil
	s.expect(cli.Violated, "a[crash]: still failing, b: still failing", likeGoTests)
}

func TestUnshrunkFailureIsListedWithItsShrunkForm(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"}, bug{name: "a", seeds: on(2)})
	s.onShrink = func(_ context.Context, f *Failure[trial], _ func()) bool { return f.Case.seed == 2 }
	r := s.expect(cli.Violated, "a: new", drafts)
	check.Equal(t, "files", len(r.Findings[0].Files), 2)
}

func TestFindingKeepsItsIDWhenALaterCampaignShrinksIt(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1), needs: "crash"})
	s.onShrink = func(context.Context, *Failure[trial], func()) bool { return false }
	id := s.expect(cli.Violated, "a [not shrunk]: new", drafts).Findings[0].ID
	s.onShrink, s.bugs[0].seeds = nil, on(1, 9)
	for range 2 {
		check.Equal(t, "shrunk", s.expect(cli.Violated, "a[crash]: still failing", drafts).Findings[0].ID, id)
	}
	for _, options := range [][]option{{drafts, accept}, {drafts}, {replayOnly}} {
		check.Equal(t, "accepted", s.expect(cli.Holds, "a[crash]: known", options...).Findings[0].ID, id)
	}
	s.bugs = nil
	check.Equal(t, "fixed", s.expect(cli.Holds, "a[crash]: fixed", drafts).Findings[0].ID, id)
}

func TestFirstIDNeverJoinsOrRenamesOtherFindings(t *testing.T) {
	crash, cut := bug{name: "a", seeds: on(1), needs: "crash"}, bug{name: "a", seeds: on(2), needs: "cut"}
	unshrunk := crash.cause()
	unshrunk.Needs, unshrunk.Unshrunk = nil, true
	draft := func(seed string) string { return finding.Record{Cause: unshrunk}.Insert(seed + " false\n") }

	s := newFake(t, crash, cut)
	s.write("1.txt", draft("1"))
	s.write("2.txt", draft("2"))
	s.expect(cli.Violated, "a[crash]: still failing, a[cut]: still failing", drafts)

	s = newFake(t, crash)
	s.run(drafts)
	s.write("1.txt", draft("1"))
	r := s.expect(cli.Violated, "a[crash]: still failing", drafts)
	check.Equal(t, "the ID of a finding that was shrunk before", r.Findings[0].ID, crash.cause().ID())
}

func TestLikelyBugsAreInvestigatedFirst(t *testing.T) {
	s := newFake(t, bug{name: "late", seeds: on(1), delay: time.Second}, bug{name: "check", seeds: on(2, 3)},
		bug{name: "panic", seeds: on(9)})
	s.onRun = func(seed uint64, r *Result[trial]) {
		r.Commit = nil
		if seed == 9 {
			r.Failures[0].Rank = finding.Crash
		}
	}
	var order []string
	s.onShrink = func(_ context.Context, f *Failure[trial], _ func()) bool {
		order = append(order, f.Cause.Kind)
		return true
	}
	s.run(likeGoTests)
	check.Equal(t, "the order", order, []string{"panic", "check", "late"})
	s.expectFiles("check 2 true, late[delay] 1 true, panic 9 true")
}

func TestInterruptionLeavesNoDraftThatTheBaseMayExcuse(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1)}, bug{name: "b", seeds: on(2), needs: "crash"})
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	s.countRuns(0, false)
	s.onShrink = func(context.Context, *Failure[trial], func()) bool {
		interrupt()
		return false
	}
	c := s.campaign(likeGoTests, against(sameBase))
	c.DropsUncompared = true
	report, err := c.Run(ctx)
	check.Must(t, err)
	check.Equal(t, "the outcome", report.Outcome(), cli.Violated)
	s.expectFiles("")
}
