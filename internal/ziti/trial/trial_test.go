package trial

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const restart = "cluster controllers=1 routers=1\nservice web on rtr1\n10s restart rtr1\nsettle 40m\n"

func quick(t *testing.T, algorithm string) play.Options {
	t.Helper()
	return play.Options{Algorithm: plantest.Algorithm(t, algorithm), Seed: new(sim.Seed(1)), Lean: true, Hush: true}
}

func mustRun(t *testing.T, run RunFunc, p *plan.Plan, options play.Options) *play.Outcome {
	t.Helper()
	o, err := run(p, options)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func countingCache() (c *Cache, runs *int) {
	runs = new(int)
	return NewCache(func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		*runs++
		return play.Run(p, o)
	}), runs
}

// checkUnconsulted turns on all switches that a run has not consulted, and compares the runs.
func checkUnconsulted(t *testing.T, p *plan.Plan, a model.Algorithm) {
	t.Helper()
	if p.Plays(a) != nil {
		return
	}
	short := mustRun(t, play.Run, p, play.Options{Algorithm: a, Lean: true, NoDigest: true, Hush: true})
	long := mustRun(t, play.Run, p, play.Options{Algorithm: a, Lean: true, NoDigest: true})
	if missed := long.Consulted.Minus(short.Consulted); !missed.Empty() {
		t.Errorf("%s: only the idle end consults %s", p.Name, missed)
	}
	// A hash covers the state of the nodes, and some switches decide what belongs to that.
	want := mustRun(t, play.Run, p, play.Options{Algorithm: a, Lean: true})
	changed, consulted := a, want.Consulted
	for _, row := range model.SwitchTable(model.KnownBug, model.UpstreamFix, model.SuspectFix, model.ProposedFix) {
		if more, err := changed.WithSwitches(changed.Switches().With(row.Switch)); err == nil && !consulted.Has(row.Switch) {
			changed = more
		}
	}
	if a.Release == model.Ziti210 && changed == a {
		t.Fatalf("%s has consulted every switch", p.Name)
	}
	got := mustRun(t, play.Run, p, play.Options{Algorithm: changed, Lean: true})
	if diff := cmp.Diff(want.Report.Verdicts, got.Report.Verdicts); diff != "" || got.Digest != want.Digest {
		t.Errorf("%s: %s has the hash %x, and %s has %x\n%s", p.Name, changed.Name, got.Digest, a.Name, want.Digest, diff)
	}
}

func TestUnconsultedSwitchesChangeNoGeneratedRun(t *testing.T) {
	releases := []string{"ziti-2.1.0", "ziti-1.8.0", "ziti-2.1.0", "ziti-1.4.0", "ziti-2.1.0"}
	for seed := range longtest.OrAtNight(1, 60) {
		p := generate.Plan(sim.Seed(seed), generate.Config{Controllers: 3, Routers: 2, SDKs: seed%2 == 0})
		checkUnconsulted(t, p, plantest.Algorithm(t, releases[seed%len(releases)]))
	}
}

// The scenario of a bug depends on its switch, so this fails if a node reads one without leaving a record.
func TestScenarioOfEachBugConsultsIt(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the scenarios of all bugs")
	for _, bug := range model.Catalogue() {
		if bug.Scenario == "" || bug.Releases == nil {
			continue
		}
		options := play.Options{Lean: true, Hush: true, NoDigest: true, StopAt: "no-storm"}
		if o := plantest.Play(t, plantest.Builtin(t, bug.Scenario), bug.ShownIn(), options); !o.Consulted.Has(bug.Bug) {
			t.Errorf("%s has not consulted %s", bug.Scenario, bug.Bug)
		}
	}
}

func TestCacheRerunsOnlyWhatCanDiffer(t *testing.T) {
	p := plantest.Parse(t, restart)
	for name, c := range map[string]struct {
		first, second string
		change        func(*play.Options)
		runs          int
	}{
		"the same":            {runs: 1},
		"a fix for programs":  {second: "-S41", runs: 1},
		"a consulted fix":     {second: "-S06", runs: 2},
		"a fix taken back":    {first: "-S06", runs: 2},
		"a longer idle end":   {second: "+B38", runs: 2},
		"another unused bug":  {first: "+B42", second: "+B38", runs: 1},
		"a witness not found": {change: func(o *play.Options) { o.StopAt = "no-storm" }, runs: 1},
		"a seed":              {change: func(o *play.Options) { *o.Seed++ }, runs: 2},
		"a setting":           {change: func(o *play.Options) { o.Set = []string{"latency=1ms"} }, runs: 2},
		"a limit":             {change: func(o *play.Options) { o.Events = 10 }, runs: 2},
		"an assumption":       {change: func(o *play.Options) { o.Supposed.SlowStart = true }, runs: 2},
		"a recording":         {change: func(o *play.Options) { o.Record = true }, runs: 2},
		"no shortcut":         {change: func(o *play.Options) { o.Hush = false }, runs: 2},
		"a longer run":        {change: func(o *play.Options) { o.Settle = sim.Hour }, runs: 2},
		"an unlisted option":  {change: func(o *play.Options) { o.Measure = true }, runs: 2},
	} {
		cache, runs := countingCache()
		mustRun(t, cache.Run, p, quick(t, "ziti-2.1.0"+c.first))
		options := quick(t, "ziti-2.1.0"+c.second)
		if c.change != nil {
			c.change(&options)
		}
		got, want := mustRun(t, cache.Run, p, options), mustRun(t, play.Run, p, options)
		if *runs != c.runs || got.Digest != want.Digest || got.Algorithm != want.Algorithm {
			t.Errorf("%s: %d runs, hash %x of %s; want %d, %x of %s", name, *runs, got.Digest, got.Algorithm.Name, c.runs,
				want.Digest, want.Algorithm.Name)
		}
	}
}

func TestStoppedTrialAnswersOnlyForItsProperty(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservices 3 on rtr1\n1m touch-identity rtr1\n"+
		"1m40ms read-only on\n4m read-only off\nsettle 45m\n")
	cache, runs := countingCache()
	options := quick(t, "ziti-2.1.0")
	options.StopAt = "no-storm"
	mustRun(t, cache.Run, p, options)
	stopped := mustRun(t, cache.Run, p, options)
	options.StopAt = "converges"
	whole := mustRun(t, cache.Run, p, options)
	if *runs != 2 || whole.Stopped || !whole.Breaks("no-storm") || stopped.Events > whole.Events/2 {
		t.Errorf("%d runs with %d and %d events, violating %v", *runs, stopped.Events, whole.Events, whole.Violated())
	}
	for _, v := range stopped.Report.Verdicts {
		want := verdict.Unknown
		if v.Property == "no-storm" {
			want = verdict.Violated
		}
		if v.Status != want {
			t.Errorf("%s is %s in the stopped run, want %s", v.Property, v.Status, want)
		}
	}
}

func TestCacheForgetsItsOldestRun(t *testing.T) {
	p, options, runs := plantest.Parse(t, restart), quick(t, "reference"), uint64(0)
	cache := NewCache(func(*plan.Plan, play.Options) (*play.Outcome, error) {
		runs++
		return &play.Outcome{Events: runs}, nil
	})
	numberOf := func(seed sim.Seed) uint64 {
		options.Seed = &seed
		return mustRun(t, cache.Run, p, options).Events
	}
	for seed := range sim.Seed(capacity + 1) {
		numberOf(seed)
	}
	if second, first := numberOf(1), numberOf(0); second != 2 || first != capacity+2 {
		t.Errorf("the runs %d and %d have answered", second, first)
	}
}

func TestBudgetIsExhaustedOnceItRefusesATrial(t *testing.T) {
	b := NewBudget(&play.Outcome{Events: 1}, func(*plan.Plan, play.Options) (*play.Outcome, error) {
		return &play.Outcome{Events: baseEvents}, nil
	})
	var got []bool
	for range 3 {
		_, err := b.Run(nil, play.Options{})
		got = append(got, errors.Is(err, ErrExhausted), b.Exhausted())
	}
	if want := "[false false false false true true]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestCacheKeepsVersionsApartWhoseSurplusBugsDiffer(t *testing.T) {
	p := plantest.Parse(t, restart)
	cache, runs := countingCache()
	if slices.Equal(model.SurplusBugs("1.6.20"), model.SurplusBugs("1.6.19")) {
		t.Fatal("both versions have the same surplus bugs")
	}
	for _, version := range []string{"1.6.20", "1.6.19", "1.6.20"} {
		options := quick(t, "ziti-1.8.0")
		options.Algorithm.Version = version
		mustRun(t, cache.Run, p, options)
	}
	if *runs != 2 {
		t.Errorf("there were %d runs, want 2", *runs)
	}
}
