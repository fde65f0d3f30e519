package campaign

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"gyre/internal/campaign/rate"
	"gyre/internal/campaign/rerun"
	"gyre/internal/cli"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

// A fakeBase fails at given rates, independently on the base and on the change.
type fakeBase struct {
	change, base float64
	reproduces   bool
	panics       bool          // in the runs that would pass
	lacks        string        // a test that cannot be opened
	err          error         // of Sample
	cost         time.Duration // of a seed, by the clock
	work         time.Duration // of a seed
	seed         uint64
}

func (b fakeBase) Open(_ context.Context, f *Failure[trial]) (change, base rerun.Version, err error) {
	if b.lacks != "" && b.lacks == f.Scope.Test {
		return nil, nil, errors.New("it has no test " + b.lacks)
	}
	return b.version(0), b.version(1), nil
}

type fakeVersion struct {
	fakeBase
	side  int  // 0 for the change, and 1 for the base
	seeds *int // that it has run
}

func (b fakeBase) version(side int) fakeVersion { return fakeVersion{b, side, new(int)} }

func (v fakeVersion) Work() time.Duration { return time.Duration(*v.seeds) * v.work }

func (v fakeVersion) outcome(fails bool) rerun.Outcome {
	switch {
	case fails:
		return rerun.Fail
	case v.panics:
		return rerun.Unresolved
	}
	return rerun.Pass
}

func (v fakeVersion) Replay(context.Context) (rerun.Outcome, error) { return v.outcome(false), nil }
func (v fakeVersion) Around(context.Context) (rerun.Outcome, error) {
	return v.outcome(v.reproduces), nil
}

func (v fakeVersion) Sample(ctx context.Context, from, to int) (rerun.Tally, error) {
	return rerun.Each(ctx, from, to, func(n int) (rerun.Outcome, error) {
		time.Sleep(v.cost)
		*v.seeds++
		random := rand.New(rand.NewPCG(v.seed, uint64(n)))
		return v.outcome([]bool{random.Float64() < v.change, random.Float64() < v.base}[v.side]), v.err
	})
}

func against(b fakeBase) option { return func(c *Campaign[trial]) { c.Base = b } }

var sameBase = fakeBase{change: 0.2, base: 0.2, reproduces: true}

func TestPreexistingFindingIsShownButNotSaved(t *testing.T) {
	for _, options := range [][]option{{}, {drafts}, {accept}, {stopAtFirst}} {
		s := newFake(t, bug{name: "a", seeds: on(1, 2, 9), needs: "crash"})
		s.expect(cli.Holds, "a[crash]: pre-existing", append(options, against(sameBase))...)
		s.expectFiles("")
		if len(s.found) != 1 || len(s.committed) != 20 {
			t.Errorf("%v are shown, and %v committed", s.found, s.committed)
		}
	}
	s := newFake(t, bug{name: "a", seeds: on(1, 2), delay: time.Second})
	s.expect(cli.Holds, "a[delay]: pre-existing", against(sameBase), deferTiming, stopAtFirst)
	s = newFake(t, bug{name: "a", seeds: on(1, 2), needs: "delay"})
	s.onShrink = func(context.Context, *Failure[trial], func()) bool { return false }
	s.expect(cli.Holds, "a [not shrunk]: pre-existing", against(sameBase))
}

func TestFindingStaysNewUnlessTheBaseHasItAsOften(t *testing.T) {
	for note, b := range map[string]fakeBase{
		"it fails in every run":     {change: 0.5, base: 1, reproduces: true},
		"does not fail in this way": {change: 0.2},
		"fails in another way":      {change: 0.2, panics: true},
		"clearly less often":        {change: 0.5, base: 0.01, reproduces: true},
		"it has no test TestA/2":    {change: 0.2, base: 0.2, reproduces: true, lacks: "TestA/2"},
		"it does not start":         {reproduces: true, err: errors.New("it does not start")},
	} {
		s := newFake(t, bug{name: "a", seeds: on(1), test: "TestA/1"}, bug{name: "a", seeds: on(2), test: "TestA/2"})
		if r := s.expect(cli.Violated, "a: new", against(b)); !strings.Contains(r.Findings[0].Notes[0], note) {
			t.Errorf("got %q, want %q", r.Findings[0].Notes, note)
		}
		s.expect(cli.Violated, "a: still failing", against(sameBase))
	}
}

func TestSavedFindingIsComparedAgainUntilItIsCommitted(t *testing.T) {
	need.Programs(t, "git")
	s := newFake(t, bug{name: "a", seeds: on(1), test: "TestA/1"}, bug{name: "a", seeds: on(2), test: "TestA/2"})
	t.Chdir(s.dir)
	git := func(args ...string) {
		if out, err := exec.Command("git", args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	git("init")
	s.expect(cli.Violated, "a: new", against(fakeBase{err: errors.New("the clone is shallow")}))
	s.expect(cli.Holds, "a: pre-existing", against(sameBase))
	s.expect(cli.Violated, "a: still failing", against(fakeBase{change: 0.2}))
	s.expect(cli.Violated, "a: still failing", against(fakeBase{change: 0.2, base: 0.2, lacks: "TestA/2"}))
	s.expect(cli.Violated, "a: still failing")
	git("add", "--force", ".")
	s.expect(cli.Violated, "a: still failing", against(sameBase))
}

func TestBaseDoesNotExcuseWhatFailsUnderGoTest(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(1, 9), test: "TestA"})
	s.onRun = func(seed uint64, r *Result[trial]) {
		if seed == 9 {
			r.Failures[0].UnderGoTest = true
		}
	}
	s.expect(cli.Violated, "a: new", against(sameBase))
	s.expectFiles("a 9 true")
}

func TestPValueIsThatOfFishersExactTest(t *testing.T) {
	for r, want := range map[rates]float64{
		{seeds: 4, change: 4, base: 0}:  1.0 / 70, // Fisher's cups of tea
		{seeds: 4, change: 3, base: 1}:  17.0 / 70,
		{seeds: 4, change: 2, base: 2}:  53.0 / 70,
		{seeds: 12, change: 9, base: 1}: (220.0*12 + 66) / 1961256,
		{seeds: 25, change: 0, base: 9}: 1,
		{seeds: 1600}:                   1,
		{1600, 1600, 1600, 0}:           1,
		{seeds: 1600, change: 2}:        1599.0 / (2 * 3199),
	} {
		if got := r.ofChange().PValue(r.ofBase()); math.Abs(got-want) > 1e-9 {
			t.Errorf("%+v: got %g, want %g", r, got, want)
		}
	}
}

func TestComparisonRarelyErrs(t *testing.T) {
	longtest.BeforeMerge(t, "it makes ten thousand comparisons")
	const comparisons = 1000
	for _, c := range []struct{ change, base, least, most float64 }{ // the last two bound the share of alarms
		{0.002, 0.002, 0, rate.Significance},
		{0.02, 0.02, 0, rate.Significance},
		{0.2, 0.2, 0, rate.Significance},
		{0.6, 0.6, 0, rate.Significance},
		{0.01, 0.1, 0, 0},
		{0.03, 0.002, 0.99, 1},
		{0.2, 0.02, 0.99, 1}, {0.1, 0.02, 0.95, 1}, {0.25, 0.12, 0, 0.05},
		{1, 0.3, 0.99, 1},
	} {
		alarms := 0.0
		for seed := range uint64(comparisons) {
			b := fakeBase{change: c.change, base: c.base, reproduces: true, seed: seed}
			if _, preexisting := compareWithBase(t.Context(), b, &Failure[trial]{}); !preexisting {
				alarms++
			}
		}
		if share := alarms / comparisons; share < c.least || share > c.most {
			t.Errorf("%+v: the share of alarms is %g", c, share)
		}
	}
}

func TestSlowComparisonStillTakesItsFirstLook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := fakeBase{change: 0.1, base: 0.1, cost: time.Minute}
		if r, err := sampleRates(t.Context(), b.version(0), b.version(1), true); r.seeds != minSeeds || err != nil {
			t.Errorf("got %+v, %v", r, err)
		}
	})
}

func TestBusyMachineComparesAsManySeeds(t *testing.T) {
	for _, cost := range []time.Duration{0, 100 * time.Millisecond, 900 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			b := fakeBase{cost: cost, work: 100 * time.Millisecond}
			if r, err := sampleRates(t.Context(), b.version(0), b.version(1), false); r.seeds != 151 || err != nil {
				t.Errorf("if a seed takes %v, got %+v, %v", cost, r, err)
			}
		})
	}
}

func TestInterruptedComparisonExcusesNothing(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if evidence, preexisting := compareWithBase(ctx, sameBase, &Failure[trial]{}); preexisting {
		t.Error(evidence)
	}
}
