package search

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// choosing is a test that passes, and meets these choices itself and in its setup.
func choosing(own, setup overlay.Choices) fakebin.Behavior {
	return fakebin.Always(fakebin.Result{Deterministic: true, Record: overlay.Record{Choices: own, SetupChoices: setup}})
}

func TestTestGetsSeedsOnlyForWhatTheyDecide(t *testing.T) {
	byDefault := Config{First: 1, Count: 300, Budget: time.Minute}
	for name, c := range map[string]struct {
		config   Config
		behavior fakebin.Behavior
		seeds    uint64
	}{
		"nothing":                {byDefault, choosing(0, 0), 0},
		"nothing, for some time": {Config{First: 1, For: time.Hour}, choosing(0, 0), 0},
		"nothing, named seeds":   {Config{First: 1, Count: 5}, choosing(0, 0), 5},
		"nothing, repeated":      {Config{First: 1, Count: 300, Budget: time.Minute, Repeat: 3}, choosing(0, 0), 1},
		"the order of a map":     {byDefault, choosing(overlay.ChoseOrder, 0), firstBatch + 3},
		"a random number":        {byDefault, choosing(overlay.ChoseRandom, 0), 300},
		"only in the setup":      {Config{First: 1, Count: 5, Budget: time.Minute}, choosing(0, overlay.ChoseRandom), 5},
	} {
		s := searchOn(fakerun.New(t, c.behavior), c.config, "TestA")
		runAll(s, t)
		s.Conclude()
		test := s.tests[0]
		check.Equal(t, name+": seeds", test.Seeds, c.seeds)
		check.Equal(t, name+": deterministic", test.Deterministic, strings.HasPrefix(name, "nothing") && c.seeds < 5)
		check.Equal(t, name+": cut short", s.WasCutByTime(test), false)
	}
}

func TestGroupVariesTheSetupForItsMembers(t *testing.T) {
	for setup, want := range map[overlay.Choices]string{
		0:                   "replay replay replay real",
		overlay.ChoseRandom: "replay replay replay 1 2 3 real",
	} {
		f := fakerun.New(t, choosing(0, setup))
		runAll(searchOn(f, Config{First: 1, Count: 3, Budget: time.Minute}, "TestA", "TestB"), t)
		check.Equal(t, "processes", f.History(), want)
	}
}

func TestGroupSharesProcessesAfterItsFirstSeeds(t *testing.T) {
	s, group := oneTest(Config{}, usage{freshSeeds: ampleSeeds - 1})
	group.Name, group.Together = runner.GroupName, []string{"TestA", "TestB"}
	check.Equal(t, "at first", s.nextJobKind(group), freshSeeds)
	group.freshSeeds++
	check.Equal(t, "later", s.nextJobKind(group), sharedSeeds)
}

func TestSeedsSinceTheLastNewInterleavingAreCounted(t *testing.T) {
	_, test := oneTest(Config{}, usage{})
	run := func(from uint64, hashes ...uint64) {
		var seen runner.Observations
		for i, hash := range hashes {
			seen.Interleavings = append(seen.Interleavings, runner.Interleaving{Seed: from + uint64(i), Hash: hash})
		}
		test.explore(&seen)
	}
	run(1, 10, 11, 12, 13)
	check.Equal(t, "all are new", test.sinceNew, 0)
	run(1, 10, 11)
	check.Equal(t, "a seed that is run again says nothing", test.sinceNew, 0)
	run(5, 10, 11, 12, 13)
	check.Equal(t, "none is new", []uint64{test.sinceNew, uint64(test.distinct)}, []uint64{4, 4})
}

func TestGoroutineOfARarePathMakesATestConcurrent(t *testing.T) {
	_, test := oneTest(Config{}, usage{leftovers: leftoverNone, exploration: exploration{sequential: true}})
	test.explore(&runner.Observations{Choices: overlay.ChoseGoroutine})
	check.Equal(t, "sequential, and what is known of leftovers", []any{test.sequential, test.leftovers},
		[]any{false, leftoverUnknown})
}

func TestInvestigationOfAPackageWithoutTestsGetsTime(t *testing.T) {
	s := readyTests(Config{For: time.Hour, Workers: 1}, 0)
	deadline := time.Now().Add(time.Hour)
	s.ends.Store(new(func() time.Time { return deadline }))
	if end := s.PlanInvestigation(time.Hour).ShrinkEnd; time.Until(end) < time.Minute || end.After(deadline) {
		t.Errorf("shrinking ends at %v, and the search at %v", end, deadline)
	}
}

func TestInvestigationEndsWithinTheTimeLimit(t *testing.T) {
	const limit = 100 * time.Hour
	s := readyTests(Config{For: limit, Workers: 1}, 1)
	for _, left := range []time.Duration{limit, limit / 2, 0, -limit / 10} {
		deadline := time.Now().Add(left)
		s.ends.Store(new(func() time.Time { return deadline }))
		plan := s.PlanInvestigation(10 * limit)
		inOrder := plan.ShrinkEnd.Before(plan.SaveCutoff) && plan.SaveCutoff.Before(plan.ExplainCutoff)
		if !inOrder || plan.ExplainCutoff.After(deadline.Add(limit/5)) || !plan.ExplainCutoff.After(deadline) {
			t.Errorf("with %s left: %+v", left, plan)
		}
	}
	// The search has had a part of the overtime, so the investigation gets that much less.
	s.Extension = func() time.Duration { return limit / 8 }
	s.ends.Store(new(func() time.Time { return time.Now() }))
	if left := time.Until(s.PlanInvestigation(10 * limit).ExplainCutoff); left > limit/5-limit/8 {
		t.Errorf("after an extension, a failure gets %s", left)
	}
	s.ends.Store(nil)
	s.spentEarly.Store(int64(limit / 4))
	if left := time.Until(s.PlanInvestigation(10 * limit).ExplainCutoff); left > limit/4 {
		t.Errorf("the failure of a first run gets %s", left)
	}
}
