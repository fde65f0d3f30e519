package program

import (
	"errors"

	"gyre/internal/parallel"
)

// Recovery is the result of crash-consistency testing for one power loss.
type Recovery struct {
	What   string // the directive, with its time
	Tried  int    // states of the disk
	After  int    // the largest after=N that was tried
	All    bool   // nothing is left to try
	Failed []Failure
}

// Failure is a run that violates an expectation because of what a loss of power has left.
type Failure struct {
	*Violation
	After, State int // as in unplug n1 after=2 state=3
}

// ErrPower says that a plan has no loss of power.
var ErrPower = errors.New("the scenario has no power loss (write 10s unplug n1 for=1s)")

// Recover tests crash consistency. For each unplug directive it reruns the plan with up to limit disk states:
// those possible at the directive's time, then during the next disk operation, the one after that, and so on.
// progress is called after each run.
func (p *Plan) Recover(limit int, progress func()) ([]Recovery, error) {
	var all []Recovery
	for i, d := range p.Steps {
		if d.Verb != unplugDirective().Usage.Verb() {
			continue
		}
		r := Recovery{What: d.At.String() + " " + unplugDirective().Usage.Print(&d)}
		if err := p.exploreCrashStates(i, limit, progress, &r); err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	if len(all) == 0 {
		return nil, ErrPower
	}
	return all, nil
}

// exploreCrashStates runs up to limit variants of the power loss at p.Steps[step] and collects the results in result. A
// variant is a crash point (the disk operation during which the power fails) and a state (which unsynced changes
// survive). For a batch of crash points it first runs state 0, which reveals how many states each point has, and then
// the other states. It stops when the program performs no further disk operation.
func (p *Plan) exploreCrashStates(step, limit int, progress func(), result *Recovery) error {
	const batchSize = 8               // crash points that are run in parallel
	firstPoint := p.Steps[step].Count // the directive's after=N, a number of disk operations
	batchStart := firstPoint
	for result.Tried < limit {
		result.All = false
		var pending []Failure // the variants of this batch that remain to be run
		after := batchStart   // the crash point of the next result
		runPoint := func(k int) runResult { return p.runCrashState(step, batchStart+k, 0) }
		for run := range parallel.Each(min(batchSize, limit-result.Tried), runPoint) {
			progress()
			if run.err != nil {
				return run.err
			}
			stateCount, late := run.crashStateCount(step)
			// late means that the program never reached this disk operation, so all crash points are covered.
			pastLastOperation := late && after > firstPoint
			if pastLastOperation || stateCount == 0 {
				result.All = true
				break
			}
			result.add(run, after, 0)
			for state := 1; state < stateCount; state++ {
				pending = append(pending, Failure{After: after, State: state})
			}
			after++
		}

		// Run the other states, as far as the limit allows. result.All says that no variant is left untried.
		total := len(pending)
		pending = pending[:min(total, limit-result.Tried)]
		result.All = result.All && len(pending) == total
		k := 0
		runState := func(k int) runResult { return p.runCrashState(step, pending[k].After, pending[k].State) }
		for run := range parallel.Each(len(pending), runState) {
			progress()
			if run.err != nil {
				return run.err
			}
			result.add(run, pending[k].After, pending[k].State)
			k++
		}
		if emptyBatch := after == batchStart; result.All || emptyBatch {
			break
		}
		batchStart = after
	}
	return nil
}

// add counts one run, and records it as a failure if it has a violation.
func (r *Recovery) add(o runResult, after, state int) {
	r.Tried++
	r.After = max(r.After, after)
	if o.Violation != nil {
		r.Failed = append(r.Failed, Failure{o.Violation, after, state})
	}
}

// runResult is the outcome of a run, or the error that prevented one.
type runResult struct {
	*Outcome
	err error
}

// runCrashState runs a copy of the plan in which the unplug at index step has the given after= and state= options.
func (p *Plan) runCrashState(step, after, state int) runResult {
	other := p.clone()
	other.countCrashStates = true
	other.Steps[step].Count, other.Steps[step].State = after, state
	o, err := Run(other)
	return runResult{o, err}
}

// crashStateCount returns how many disk states the unplug at index step could leave, and whether the power failed
// only because the fault ended before the awaited disk operation.
func (o *Outcome) crashStateCount(step int) (states int, late bool) {
	late = true
	for _, l := range o.Losses {
		if l.Step == step {
			states, late = max(states, l.States), late && l.Late
		}
	}
	return states, late
}
