package gyretest

import (
	"slices"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/longtest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// The router adds the notes that a custom registry leaves out. It must add none to those of a release, or no run would
// be like the control.
func TestReleaseRunsTheSameAsACustomRegistry(t *testing.T) {
	longtest.BeforeMerge(t, "it runs the scenarios in each generation of registries")
	for _, release := range []string{"ziti-1.0.0", "ziti-1.4.0", "ziti-2.1.0", "reference"} {
		s, err := newHostingSearch(Hosting{Release: release, Seeds: 5}, hosting.New)
		if err != nil {
			t.Fatal(err)
		}
		s.builtin, s.options.Events = s.builtin[:10], 20_000
		control := s.options
		control.Registry = nil
		for p := range s.scenarios() {
			custom, err := play.Run(p, s.options)
			if own, _ := play.Run(p, control); err == nil && custom.Digest != own.Digest {
				t.Errorf("%s runs differently in %s", p.Name, release)
			}
		}
	}
}

// A custom registry has no method by which the fix for S03 could tell it of an operator's delete.
func TestOperatorsDeleteIsABugOfTheRelease(t *testing.T) {
	s, err := newHostingSearch(Hosting{}, func(r model.Release, env hosting.Env) hosting.Registry {
		return busy{hosting.New(r, env), env}
	})
	const text = "# One.\n\ncluster controllers=1 routers=1\nservice web on rtr1\n\n1m delete web on rtr1\nsettle 20m"
	p, parseErr := plan.Parse("delete", text)
	if err != nil || parseErr != nil {
		t.Fatal(err, parseErr)
	}
	r, err := s.review(p)
	if err != nil || len(r.Counting()) > 0 || len(r.Known()) == 0 || r.Known()[0].Bug != "S03" {
		t.Errorf("the registry is blamed for %v, and the release for %v (%v)", r.Counting(), r.Known(), err)
	}
}

// A slowStarter is the release's registry with random ids. After a restart it waits before it hosts.
type slowStarter struct {
	hosting.Registry
	env  hosting.Env
	wait sim.Duration
	key  hosting.Key
}

const startTimer = 30 // The release's registry does not use it.

func (r *slowStarter) Host(key hosting.Key) {
	if r.key = key; r.env.Life() == 1 {
		r.Registry.Host(key)
		return
	}
	r.env.Arm(startTimer, r.wait)
}

func (r *slowStarter) Expire(timer uint32) {
	if timer == startTimer {
		r.Registry.Host(r.key)
		return
	}
	r.Registry.Expire(timer)
}

func TestLookupAfterARestartIsExcusedUnlessOnlyTheRegistryIsLate(t *testing.T) {
	const restart = "# One.\n\ncluster controllers=3 routers=1\nservice web on rtr1\n\n" +
		"9s lookup web at ctl2\n10s restart rtr1 down=1s\n"
	for name, c := range map[string]struct {
		steps     string
		wait      sim.Duration
		isExcused bool
	}{
		"two rows":            {"11s crash ctl1\n30s lookup web at ctl2", sim.Millisecond, true},
		"no row, as in 2.1.0": {"12s lookup web at ctl2", 30 * sim.Second, true},
		"no row for minutes":  {"15m lookup web at ctl2", 15 * sim.Minute, false},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := newHostingSearch(Hosting{}, func(r model.Release, env hosting.Env) hosting.Registry {
				return &slowStarter{Registry: hosting.New(r, struct{ hosting.Env }{env}), env: env, wait: c.wait}
			})
			p, parseErr := plan.Parse("restart", restart+c.steps+"\nsettle 1m")
			if err != nil || parseErr != nil {
				t.Fatal(err, parseErr)
			}
			r, err := s.review(p)
			for ; err == nil && !r.Outcome.Breaks("linearizable") && p.Seed < 50; r, err = s.review(p) {
				p.Seed++
			}
			if err != nil || !r.Outcome.Breaks("linearizable") {
				t.Fatalf("the lookup is right with every seed (%v)", err)
			}
			if isExcused := r.Counted(verdict.Bucket{Property: "linearizable"}) == nil; isExcused != c.isExcused {
				t.Errorf("the registry is blamed for %v, and the release for %v", r.Counting(), r.Known())
			}
		})
	}
}

// A registry that keeps a row at an edit cannot know that the row has an old cost.
func TestOnlyTheReleasesRegistryGetsUpdatesOfValues(t *testing.T) {
	for _, maker := range []router.Maker{nil, hosting.New} {
		s, err := newScenarioSearch(Scenario{Registry: maker, Seeds: 200})
		if err != nil {
			t.Fatal(err)
		}
		hasUpdate := false
		for p := range s.scenarios() {
			hasUpdate = hasUpdate || slices.ContainsFunc(p.Steps, func(step plan.Directive) bool {
				return step.Verb == "cost" || step.Verb == "precedence"
			})
		}
		if isCustom := maker != nil; hasUpdate == isCustom {
			t.Errorf("custom registry: %t, updates in its scenarios: %t", isCustom, hasUpdate)
		}
	}
}

func TestRegistryOwesAVerdictUnlessNoRepairIsPossible(t *testing.T) {
	const head = "cluster controllers=3 routers=1\nservice web on rtr1\n"
	s, err := newHostingSearch(Hosting{}, func(r model.Release, env hosting.Env) hosting.Registry {
		return &slowStarter{Registry: hosting.New(r, struct{ hosting.Env }{env}), env: env, wait: 10 * sim.Minute}
	})
	if err != nil {
		t.Fatal(err)
	}
	for steps, isOwed := range map[string]bool{
		"1m restart rtr1\nsettle 8m": true,
		"20s disconnect rtr1->ctl3\n30s leave ctl1\n30s crash ctl2\n40s restart rtr1\nsettle 45m": false,
	} {
		unknown := 0
		for seed := sim.Seed(1); seed <= 5; seed++ {
			p, err := plan.Parse("unknown", head+steps)
			if err != nil {
				t.Fatal(err)
			}
			p.Seed = seed
			r, err := s.review(p)
			if err != nil {
				t.Fatal(err)
			}
			if unknown += len(r.Open); len(r.Open) > 0 && len(r.Owed()) > 0 != isOwed {
				t.Errorf("%s\nleaves %d verdicts open with seed %d, and owes %d", steps, len(r.Open), seed, len(r.Owed()))
			}
		}
		if unknown == 0 {
			t.Errorf("%s\nhas all its verdicts", steps)
		}
	}
}
