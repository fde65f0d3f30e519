package baseline

import (
	"slices"
	"testing"

	"gyre/internal/ziti/campaign/drill"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// edited returns a meter for a model with an edit, which is imitated by a change of each run.
func edited(edit func(p *plan.Plan, o *play.Options)) Meter {
	return Meter{Algorithm: model.Newest(), Run: func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		p = p.Clone()
		edit(p, &o)
		return play.Run(p, o)
	}}
}

func unedited(*plan.Plan, *play.Options) {}

// earlierTimers imitates timers that come earlier, by delaying the steps.
func earlierTimers(by sim.Duration) func(*plan.Plan, *play.Options) {
	return func(p *plan.Plan, _ *play.Options) { *p = *drill.ShiftSteps(p, 0, by) }
}

func slowSettling(p *plan.Plan, _ *play.Options) {
	p.Settings = append(p.Settings, plan.Setting{Name: "settle-time", Value: "50s"})
}

const recordedSeeds = 64

// recordSeeds returns a scenario with the given steps, and an entry for it that has no variations.
func recordSeeds(t *testing.T, steps string) (Scenario, *Entry) {
	t.Helper()
	p, err := plan.Parse("test", "cluster controllers=1 routers=1\nservice web on rtr1\n"+steps+"\nsettle 45m\n")
	if err != nil {
		t.Fatal(err)
	}
	s, m := NewScenario("test", p), edited(unedited)
	e := &Entry{Name: s.Name, Hash: s.Hash}
	if e.Seeds, e.Usual, err = recordGroup(m.read, recordedSeeds, s.seeded); err == nil && s.shifted(0) != nil {
		e.Shifted, e.ShiftedUsual, err = recordGroup(m.read, shiftedRuns, s.shifted)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s, e
}

func TestRiseHasToHoldWithShiftedSteps(t *testing.T) {
	// A router hears of no change from the end of its first lease, just after 5m, until it renews that at 5m30s.
	for name, c := range map[string]struct {
		steps       string
		edit        func(*plan.Plan, *play.Options)
		isDismissed bool
	}{
		"that gap has moved to the step": {"2m host api on rtr1", earlierTimers(190 * sim.Second), true},
		"the model is slower":            {"2m host api on rtr1", slowSettling, false},
		"the model is slower at one time, as it never was": {"20s host api on rtr1", func(p *plan.Plan, o *play.Options) {
			if p.Steps[0].At == sim.Time(20*sim.Second) {
				slowSettling(p, o)
			}
		}, false},
	} {
		s, e := recordSeeds(t, c.steps)
		got, err := edited(c.edit).Check(s, e)
		if err != nil || (got.Rises == nil) != c.isDismissed || (got.Dismissed != nil) != c.isDismissed {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

func TestUnexplainedViolationIsARiseAtAnyTime(t *testing.T) {
	s, e := recordSeeds(t, "1m host api on rtr1")
	c, err := edited(func(p *plan.Plan, _ *play.Options) {
		if p.Steps[0].At == s.Plan.Steps[0].At {
			p.Settings = append(p.Settings, plan.Setting{Name: "reachable-within", Value: "1ms"})
			p.Steps = append(p.Steps, stepsOf(t, "2m cut rtr1<->ctl1\n4m heal")...)
		}
	}).Check(s, e)
	if err != nil || !slices.ContainsFunc(c.Rises, func(r Rise) bool { return r.Sign == "reachable" }) {
		t.Errorf("%+v, %v", c, err)
	}
}

// A new race may need one moment too, and the fix of a documented bug may cover it.
func TestLastingHarmAtOneTimeIsARise(t *testing.T) {
	s, e := recordSeeds(t, "1m host api on rtr1")
	c, err := edited(func(p *plan.Plan, _ *play.Options) {
		if p.Steps[0].At == s.Plan.Steps[0].At {
			p.Steps = append(p.Steps, stepsOf(t, "2m delete web on rtr1")...) // S03
		}
	}).Check(s, e)
	if err != nil || c.Dismissed != nil || !slices.ContainsFunc(c.Rises, func(r Rise) bool { return r.Sign == "no-missing" }) {
		t.Errorf("%+v, %v", c, err)
	}
}

func stepsOf(t *testing.T, text string) []plan.Directive {
	t.Helper()
	p, err := plan.Parse("test", "cluster controllers=1 routers=1\nservice web on rtr1\n"+text+"\nsettle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	return p.Steps
}

func TestViolationThatHasOnlyMovedHasNotFallen(t *testing.T) {
	s, e := recordSeeds(t, "2m delete web on rtr1") // S03
	if e.Seeds.Hits["no-missing"] != recordedSeeds {
		t.Fatalf("the scenario lacks its bug: %+v", e)
	}
	cureIf := func(applies func(*plan.Plan) bool) Meter {
		return edited(func(p *plan.Plan, _ *play.Options) {
			if applies(p) {
				p.Steps = nil
			}
		})
	}
	c, err := cureIf(func(p *plan.Plan) bool { return p.Steps[0].At == s.Plan.Steps[0].At }).Check(s, e)
	if err != nil || c.Fallen != nil || c.Dismissed == nil {
		t.Errorf("a bug that has moved: %+v, %v", c, err)
	}
	if c, err := cureIf(func(*plan.Plan) bool { return true }).Check(s, e); err != nil || c.Fallen == nil {
		t.Errorf("a bug that is gone: %+v, %v", c, err)
	}
}

func TestFailureOfADrillHasToHoldWithShiftedSteps(t *testing.T) {
	p, err := plan.Parse("drill", "cluster controllers=1 routers=1\nseed 1\n1m host api on rtr1\nsettle 45m\n")
	if err != nil {
		t.Fatal(err)
	}
	d, err := drill.Parse(p, "recovery=6s longest=6s")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name        string
		isSlow      func(*plan.Plan) bool
		isDismissed bool
	}{
		{"at one time", func(q *plan.Plan) bool { return q.Steps[0].At == p.Steps[0].At }, true},
		{"always", func(*plan.Plan) bool { return true }, false},
		{"in a part of each minute", func(q *plan.Plan) bool { return q.Steps[0].At.Sub(0)%sim.Minute < 10*sim.Second }, false},
		{"in one run", func(q *plan.Plan) bool { return q.Steps[0].At == p.Steps[0].At && q.Seed == p.Seed }, false},
	} {
		why, err := edited(func(q *plan.Plan, o *play.Options) {
			if c.isSlow(q) {
				slowSettling(q, o)
			}
		}).DismissDrill(d, "recovers-in-time")
		if err != nil || (why != "") != c.isDismissed {
			t.Errorf("slow %s: %q, %v", c.name, why, err)
		}
	}
}
