package catalogue

import (
	"fmt"
	"slices"

	"gyre/checker/gauge"
	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/compare"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Demonstration is the scenario of a bug, run in the last version that has it, without the bug's fix and with it.
type Demonstration struct {
	Bug          *OpenBug
	Buggy, Fixed *play.Outcome
	HasOtherSeed bool // than the scenario has

	starts map[*play.Outcome]*gauge.Reading // what each run had cost before its first step
}

// Demonstrate runs the scenario of a bug whose Shows is set. It returns an error unless its seed or a nearby one shows
// the bug, and that the fix removes it.
func Demonstrate(bug *OpenBug) (*Demonstration, error) {
	p, err := bug.Plan()
	if err != nil {
		return nil, err
	}
	fix, err := model.ParseSwitches(bug.FixName(), model.SuspectFix)
	if err != nil {
		return nil, err
	}
	d := &Demonstration{Bug: bug}
	const nearbySeeds = 64
	for n := 0; ; n, p.Seed = n+1, p.Seed+1 {
		if d.Buggy, err = d.run(p, model.Switches{}); err != nil {
			return nil, err
		}
		if d.Fixed, err = d.run(p, fix); err != nil {
			return nil, err
		}
		switch err := d.check(fix); {
		case err == nil:
			d.HasOtherSeed = n > 0
			return d, d.measureStarts(p, fix)
		case n == nearbySeeds:
			return nil, fmt.Errorf("%s, in %s, with its seed and the next %d: %w", bug.Name, bug.Scenario, n, err)
		}
	}
}

// measureStarts runs the scenario up to its first step, unless the start of the cluster is what shows the bug.
func (d *Demonstration) measureStarts(p *plan.Plan, fix model.Switches) error {
	first := slices.IndexFunc(p.Steps, func(s plan.Directive) bool { return s.Verb != "elect" })
	const startTakes = sim.Time(15 * sim.Second)
	if _, harmed := d.Harm(); first < 0 || p.Steps[first].At < startTakes || harmed < p.Steps[first].At {
		return nil
	}
	start := p.Clone()
	start.Steps, start.SettleAt, start.Settle = start.Steps[:first], p.Steps[first].At-sim.Time(sim.Second), sim.Second
	d.starts = map[*play.Outcome]*gauge.Reading{}
	for run, fixes := range map[*play.Outcome]model.Switches{d.Buggy: {}, d.Fixed: fix} {
		o, err := d.run(start, fixes)
		if err != nil {
			return err
		}
		d.starts[run] = o.Reading
	}
	return nil
}

// SkipsStart reports whether Cost leaves out what was counted before the first step of the scenario.
func (d *Demonstration) SkipsStart() bool { return d.starts != nil }

// Cost returns a cost of d.Buggy or d.Fixed.
func (d *Demonstration) Cost(cost *compare.Cost, run *play.Outcome) uint64 {
	amount := cost.Of(run.Reading)
	if cost.Span == nil && d.SkipsStart() {
		amount -= min(amount, cost.Of(d.starts[run]))
	}
	return amount
}

func (d *Demonstration) run(p *plan.Plan, fixes model.Switches) (*play.Outcome, error) {
	version := d.Bug.LastVersion()
	released, _, _ := model.ForVersion(version)
	a, err := released.Variant(fixes)
	if err != nil {
		return nil, err
	}
	return runToEnd(p, play.Options{Algorithm: a, Set: model.SettingsOf(version), Measure: true, Lean: true})
}

// check verifies that the bug does its harm, and that the harm goes away because the fix acts.
func (d *Demonstration) check(fix model.Switches) error {
	shows := d.Bug.Shows
	if cost := compare.CostNamed(shows); cost != nil {
		// Chance moves a cost by a few percent, so the fix has to save a third.
		buggy, fixed := cost.Of(d.Buggy.Reading), cost.Of(d.Fixed.Reading)
		if buggy == 0 || 3*fixed > 2*buggy {
			return fmt.Errorf("the %s is %s, and %s with the fix", cost.Title, cost.Format(buggy), cost.Format(fixed))
		}
	} else {
		buggy, fixed := d.Buggy.Report.Verdict(shows).Status, d.Fixed.Report.Verdict(shows).Status
		if buggy != verdict.Violated || fixed != verdict.Holds {
			return fmt.Errorf("the verdict on %s is %s, and %s with the fix", shows, buggy, fixed)
		}
	}
	if d.Fixed.Acted.Intersect(fix).Empty() {
		return fmt.Errorf("the fix for %s has not acted", fix)
	}
	return nil
}

// Harm returns the terminator that the bug harms, and a time at which it does so.
func (d *Demonstration) Harm() (verdict.Subject, sim.Time) {
	if cost := compare.CostNamed(d.Bug.Shows); cost != nil && cost.Span != nil {
		span := cost.Span(d.Buggy.Reading)
		return verdict.Subject{Router: span.Router, Service: span.Service}, span.From
	}
	v := d.Buggy.Report.Verdict(d.Bug.Shows)
	return v.Subject, v.At
}
