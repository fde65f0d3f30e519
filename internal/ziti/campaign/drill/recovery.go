package drill

import (
	"slices"

	"gyre/internal/display"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file checks the limit recovers-again. A fixed limit has to allow for the slowest timer that a move can involve,
// which would cover a backoff that is never reset. So the limit comes from a control: the last round alone.

// A stage is a part of a recovery. Each is timed separately, so that a slow one does not hide the delay of another.
type stage int

const (
	elected stage = iota
	connected
	bound
	converged
	stages
)

func (s stage) String() string {
	return [stages]string{
		"the controllers had a leader", "the routers had reconnected", "the programs had bound", "the terminators were right",
	}[s]
}

// A recovery says how long after the last step of a run each stage ended.
type recovery [stages]sim.Duration

func recoveryOf(o *play.Outcome, w *watch) (r recovery) {
	reached := w.reached
	reached[converged] = o.Report.Recovered
	for s, at := range reached {
		r[s] = max(0, at.Sub(o.Report.Quiet))
	}
	return r
}

// A stage is slower if, in so many pairs of runs, slowRuns are clearly slower than every control. If the earlier rounds
// make no difference, the probability of that is at most C(16,10)/C(32,10), or 1 in 8,000.
const pairs, slowRuns = 16, 10

// isClearlySlower allows for small lasting differences, such as the controller that a node prefers.
func isClearlySlower(took, control sim.Duration) bool { return took > control*5/4+2*sim.Second }

// CheckLastRecovery compares the recovery from the last round of a repeated drill with and without the earlier rounds.
// The drill's own run only decides whether more runs are worth their time. Other drills always pass.
func (d *Drill) CheckLastRecovery(own *Observed, run trial.RunFunc) (*Failure, error) {
	a, first := own.Algorithm, own.recovery
	if d.lastRound == 0 || !d.checks("recovers-again") || !isClearlySlower(slices.Max(first[:]), 0) {
		return nil, nil
	}
	o, w, err := d.observe(run, a, d.variant(0, false), d.Plan.Seed)
	if err != nil {
		return nil, err
	}
	if _, slow := slowestStage([]recovery{first}, recoveryOf(o, w)); len(slow) == 0 {
		return nil, nil
	}
	fixed, err := a.WithSwitches(a.Switches().Union(d.provokes))
	if err != nil {
		return nil, err
	}
	return d.compareRecoveries(run, fixed)
}

// compareRecoveries runs the pairs. It ends early once too few of the runs so far are slow.
func (d *Drill) compareRecoveries(run trial.RunFunc, a model.Algorithm) (*Failure, error) {
	// A restart shifts the phase of a node's periodic timers, so each pair has its last round at another time.
	const shift = 11_300 * sim.Millisecond
	var runs []recovery
	var control recovery // the slowest of each stage
	for n := range pairs {
		var pair [2]recovery
		for i := range pair {
			o, w, err := d.observe(run, a, d.variant(sim.Duration(n)*shift, i == 0), d.Plan.Seed+sim.Seed(n+1))
			if err != nil {
				return nil, err
			}
			pair[i] = recoveryOf(o, w)
		}
		runs = append(runs, pair[0])
		for s := range control {
			control[s] = max(control[s], pair[1][s])
		}
		if _, slow := slowestStage(runs, control); len(slow) < len(runs)/2 {
			return nil, nil
		}
	}
	s, slow := slowestStage(runs, control)
	if len(slow) < slowRuns {
		return nil, nil
	}
	round := func(span sim.Duration) string { return display.Time(span / sim.Millisecond * sim.Millisecond) }
	return failure("recovers-again",
		"%v %s to %s after the last step in %d of %d runs, but always within %s without the steps before %s",
		s, round(slices.Min(slow)), round(slices.Max(slow)), len(slow), pairs, round(control[s]),
		display.Time(d.lastRound)), nil
}

// slowestStage returns the stage in which the most runs are clearly slower than the control, and their times.
func slowestStage(runs []recovery, control recovery) (slowest stage, times []sim.Duration) {
	for s := range stages {
		var slow []sim.Duration
		for _, r := range runs {
			if isClearlySlower(r[s], control[s]) {
				slow = append(slow, r[s])
			}
		}
		if len(slow) > len(times) {
			slowest, times = s, slow
		}
	}
	return slowest, times
}

// variant returns the scenario with its last round delayed, and with or without the earlier steps.
func (d *Drill) variant(delay sim.Duration, withEarlier bool) *plan.Plan {
	p := d.Plan.Clone()
	p.Steps = slices.DeleteFunc(p.Steps, func(s plan.Directive) bool { return s.At < d.lastRound && !withEarlier })
	for i, step := range p.Steps {
		if step.At >= d.lastRound {
			p.Steps[i].At = step.At.Add(delay)
		}
	}
	return p
}
