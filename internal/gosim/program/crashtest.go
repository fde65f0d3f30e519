package program

import (
	"errors"

	"gyre/internal/parallel"
)

// Recovery says from which states of the disks the programs do not recover, after one loss of power.
type Recovery struct {
	What   string // the directive, with its time
	Tried  int    // states of the disk
	After  int    // so many operations later was the last loss that was tried
	All    bool   // nothing is left to try
	Failed []Failure
}

// Failure is a run that violates an expectation because of what a loss of power has left.
type Failure struct {
	*Violation
	After, State int // as in unplug n1 after=2 state=3
}

// ErrPower says that a plan has no loss of power.
var ErrPower = errors.New("no host loses its power (write 10s unplug n1 for=1s)")

// Recover plays a plan again for each state in which its losses of power can leave the disks: at their time, in the
// middle of the next operation on the disk, of the one after that, and so on. For each loss it tries at most so many
// states. played hears of each run.
func (p *Plan) Recover(most int, played func()) ([]Recovery, error) {
	var all []Recovery
	for i, d := range p.Steps {
		if d.Verb != unplug().Usage.Verb() {
			continue
		}
		r := Recovery{What: d.At.String() + " " + unplug().Usage.Print(&d)}
		if err := p.recover(i, most, played, &r); err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	if len(all) == 0 {
		return nil, ErrPower
	}
	return all, nil
}

// recover tries the states after one loss of power.
func (p *Plan) recover(step, most int, played func(), r *Recovery) error {
	const block = 8 // operations, looked at together to use all cores
	first := p.Steps[step].Count
	for r.Tried < most {
		r.All = false
		var states []Failure // still to be tried, in the middle of these operations
		after := first
		for o := range parallel.Each(min(block, most-r.Tried), func(k int) result { return p.lose(step, first+k, 0) }) {
			played()
			if o.err != nil {
				return o.err
			}
			n, late := o.losses(step)
			if late && after > p.Steps[step].Count || n == 0 {
				r.All = true
				break
			}
			r.add(o, after, 0)
			for state := 1; state < n; state++ {
				states = append(states, Failure{After: after, State: state})
			}
			after++
		}
		left := len(states)
		states = states[:min(left, most-r.Tried)]
		r.All = r.All && len(states) == left
		k := 0
		play := func(k int) result { return p.lose(step, states[k].After, states[k].State) }
		for o := range parallel.Each(len(states), play) {
			played()
			if o.err != nil {
				return o.err
			}
			r.add(o, states[k].After, states[k].State)
			k++
		}
		if r.All || after == first {
			break
		}
		first = after
	}
	return nil
}

// add takes the result of a run.
func (r *Recovery) add(o result, after, state int) {
	r.Tried++
	r.After = max(r.After, after)
	if o.Violation != nil {
		r.Failed = append(r.Failed, Failure{o.Violation, after, state})
	}
}

// result is what came of a run.
type result struct {
	*Outcome
	err error
}

// lose plays the plan with another state after a loss of power.
func (p *Plan) lose(step, after, state int) result {
	other := p.clone()
	other.states = true
	other.Steps[step].Count, other.Steps[step].State = after, state
	o, err := Run(other)
	return result{o, err}
}

// losses returns in how many states a step could leave the disks, and whether the power failed only because the fault
// was over.
func (o *Outcome) losses(step int) (states int, late bool) {
	late = true
	for _, l := range o.Losses {
		if l.Step == step {
			states, late = max(states, l.States), late && l.Late
		}
	}
	return states, late
}
