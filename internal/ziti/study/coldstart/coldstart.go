// Package coldstart finds the failures that have begun before the first step of a scenario.
//
// A run begins with all processes starting at once, and some versions of OpenZiti take minutes to get over that. A step
// in those minutes would be blamed for what it has not done. So the scenario is run again without any step, which is
// the same run up to the first one.
package coldstart

import (
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Failure is one that a run has without its steps, too, and that was under way at the first of them.
type Failure struct {
	FirstStep sim.Time
	What      string       // as in "no client could reach web"
	From      sim.Time     // when it began
	Until     sim.Time     // when it ends without the steps; sim.Never if it does not
	Bug       model.Switch // the documented bug behind it, or nil if none was found
}

// startTime is how long an ordinary start takes, with its election. A service that is reachable by then has not failed.
const startTime = 10 * sim.Second

// Of returns the failure from before the first step that the violation v of run o belongs to, or nil.
func Of(o *play.Outcome, v *verdict.Verdict) *Failure {
	if v.Status != verdict.Violated || o.Fault != nil || o.Plan == nil || len(o.Plan.Steps) == 0 {
		return nil
	}
	if o.Plan.Manual {
		return nil // Its steps are what connects the routers, so a run without them shows nothing.
	}
	firstStep := sim.Never
	for i := range o.Plan.Steps {
		firstStep = min(firstStep, o.Plan.Steps[i].At)
	}
	if v.At < firstStep {
		return violatedEarlier(o, v, firstStep)
	}
	return unreachableFromStart(o, v, firstStep)
}

// violatedEarlier describes a violation whose own time is before the first step.
func violatedEarlier(o *play.Outcome, v *verdict.Verdict, firstStep sim.Time) *Failure {
	if f := unreachableFromStart(o, v, firstStep); f != nil && v.Property == "reachable" {
		return f
	}
	control := withoutSteps(o, o.Algorithm)
	if control == nil || !control.Breaks(v.Property) {
		return nil
	}
	alone := control.Report.Verdict(v.Property)
	f := &Failure{FirstStep: firstStep, What: v.Property + " was violated", From: v.At, Until: sim.Never}
	if alone.Length > 0 && !alone.Going {
		f.Until = alone.At.Add(alone.Length)
	}
	f.Bug = switchBehind(o, func(other *play.Outcome) bool { return !other.Breaks(v.Property) })
	if f.Bug == nil && control.BeginsWithStaleAnswer(v.Property) {
		f.Bug = model.B01 // No release can switch it off. It is the belief in such an answer.
	}
	return f
}

// unreachableFromStart returns a failure if no client has reached the service of v from the start until the violation,
// and if none does at the first step without the steps either.
func unreachableFromStart(o *play.Outcome, v *verdict.Verdict, firstStep sim.Time) *Failure {
	service := v.Subject.Service
	if service == 0 {
		return nil
	}
	if run := watchStart(o, service, v.At); !run.wanted || run.reachedAt != sim.Never {
		return nil
	}
	control := withoutSteps(o, o.Algorithm)
	if control == nil {
		return nil
	}
	alone := watchStart(control, service, sim.Never)
	if alone.reachedAt <= max(firstStep, sim.Time(startTime)) {
		return nil
	}
	f := &Failure{FirstStep: firstStep, What: "no client could reach " + o.Names.Services[service], Until: alone.reachedAt}
	// Most releases cannot switch B39 off. It is this very answer: a final failure for want of a leader.
	if alone.failedWithoutLeader && hasBug(o.Algorithm, model.B39) {
		f.Bug = model.B39
		return f
	}
	f.Bug = switchBehind(o, func(other *play.Outcome) bool {
		return watchStart(other, service, firstStep).reachedAt != sim.Never
	})
	return f
}

// withoutSteps runs the scenario of o in an algorithm, with an empty timeline. It returns nil if that fails.
func withoutSteps(o *play.Outcome, a model.Algorithm) *play.Outcome {
	other := *o
	other.Plan, other.Algorithm = o.Plan.Clone(), a
	other.Plan.Steps, other.Plan.SettleAt = nil, 0
	other.Plan.Settle = max(o.Plan.Settle, min(o.Virtual, sim.Hour)) // A shrunk scenario may settle for only a second.
	control, err := other.Supposing(play.Supposed{})
	if err != nil || control.Fault != nil {
		return nil
	}
	return control
}

// switchBehind returns the first known bug of o's algorithm without which a run that has no steps is well, or nil.
func switchBehind(o *play.Outcome, isWell func(*play.Outcome) bool) model.Switch {
	on := o.Algorithm.Switches()
	for _, bug := range on.OfKind(model.KnownBug).List() {
		without, _ := o.Algorithm.WithSwitches(on.Without(bug)) // Turning a switch off cannot fail.
		if other := withoutSteps(o, without); other != nil && isWell(other) {
			return bug
		}
	}
	return nil
}

func hasBug(a model.Algorithm, b model.Bug) bool {
	return a.Switches().Has(b) || slices.Contains(b.Info().Inherent, a.Release)
}

// String says in sentences what has failed from when and why, and what to do about it.
func (f *Failure) String() string {
	from := "the start of the cluster"
	if f.From > 0 {
		from = display.Time(sim.Duration(f.From) / sim.Millisecond * sim.Millisecond)
	}
	text := fmt.Sprintf("This began before the first step (which is at %s): %s from %s%s. ",
		display.Time(sim.Duration(f.FirstStep)), f.What, from, f.describeBug())
	if f.Until == sim.Never {
		return text + "It happens without any step, too."
	}
	if f.Until <= f.FirstStep {
		return text + fmt.Sprintf("It is over by %s, so the steps have no part in it.", display.Time(roundUp(f.Until)))
	}
	return text + fmt.Sprintf("Without any step it ends at %s, so put the steps after that.",
		display.Time(roundUp(f.Until)))
}

func (f *Failure) describeBug() string {
	if f.Bug == nil {
		return ""
	}
	name := f.Bug.String()
	if issue := facts.Of(name).Issue; issue != "" && issue != "none" {
		name += " (" + issue + ")"
	}
	if f.Bug == model.B39 {
		return ", because its first create found no leader, and was repeated only minutes later: " + name
	}
	return ", through the bug " + name
}

func roundUp(t sim.Time) sim.Duration {
	return (sim.Duration(t) + sim.Second - 1) / sim.Second * sim.Second
}
