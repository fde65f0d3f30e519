package program

import (
	"errors"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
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
	*expect.Violation
	After, State int // as in unplug n1 after=2 state=3
}

// ErrPower says that a plan has no loss of power.
var ErrPower = errors.New("the scenario has no power loss (write 10s unplug n1 for=1s)")

// Recover tests crash consistency. For each unplug directive it reruns the plan with up to limit disk states:
// those possible at the directive's time, then during the next disk operation, the one after that, and so on.
// progress is called after each run.
func Recover(p *scenario.Plan, limit int, progress func()) ([]Recovery, error) {
	var all []Recovery
	for i, d := range p.Steps {
		if d.Verb != "unplug" {
			continue
		}
		r := Recovery{What: d.At.String() + " " + scenario.UsageOf("unplug").Print(&d)}
		if err := exploreCrashStates(p, i, limit, progress, &r); err != nil {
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
func exploreCrashStates(p *scenario.Plan, step, limit int, progress func(), result *Recovery) error {
	const batchSize = 8               // crash points that are run in parallel
	batchStart := p.Steps[step].Count // the directive's after=N, a number of disk operations
	for result.Tried < limit {
		result.All = false
		batch, err := runFirstStates(p, step, batchStart, min(batchSize, limit-result.Tried), progress, result)
		if err != nil {
			return err
		}
		withinLimit := batch.untried[:min(len(batch.untried), limit-result.Tried)]
		result.All = batch.isLast && len(withinLimit) == len(batch.untried)
		if err := runOtherStates(p, step, withinLimit, progress, result); err != nil {
			return err
		}
		if result.All || batch.points == 0 {
			break
		}
		batchStart += batch.points
	}
	return nil
}

// A crashBatch is what the runs of state 0 have revealed about consecutive crash points.
type crashBatch struct {
	points  int       // how many of the crash points exist
	isLast  bool      // no crash point follows them
	untried []Failure // their other states; only After and State are set
}

// runFirstStates begins to explore the power loss at p.Steps[step] for up to count crash points, from start on. A crash
// point is the number of the disk operation during which the power fails. Each can leave the disk in several states,
// and only a run tells how many. So it runs state 0 of each point, adds those runs to result, and returns the other
// states as a batch that remains to be tried. It stops at the first point that the program does not reach.
func runFirstStates(p *scenario.Plan, step, start, count int, progress func(), result *Recovery) (crashBatch, error) {
	var batch crashBatch
	runPoint := func(k int) runResult { return runCrashState(p, step, start+k, 0) }
	for run := range parallel.Each(count, runPoint) {
		progress()
		if run.err != nil {
			return batch, run.err
		}
		point := start + batch.points
		stateCount, operationNeverCame := crashStateCount(run.Outcome, step)
		// The point that the scenario itself names is explored even if its disk operation never came.
		isLaterThanWritten := point > p.Steps[step].Count
		powerNeverFailed := stateCount == 0
		if operationNeverCame && isLaterThanWritten || powerNeverFailed {
			batch.isLast = true
			break
		}
		result.add(run, point, 0)
		for state := 1; state < stateCount; state++ {
			batch.untried = append(batch.untried, Failure{After: point, State: state})
		}
		batch.points++
	}
	return batch, nil
}

// runOtherStates runs the given variants of the power loss at p.Steps[step], and adds the runs to result.
func runOtherStates(p *scenario.Plan, step int, variants []Failure, progress func(), result *Recovery) error {
	runVariant := func(k int) runResult { return runCrashState(p, step, variants[k].After, variants[k].State) }
	done := 0
	for run := range parallel.Each(len(variants), runVariant) {
		progress()
		if run.err != nil {
			return run.err
		}
		result.add(run, variants[done].After, variants[done].State)
		done++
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
	*expect.Outcome
	err error
}

// runCrashState runs a copy of the plan in which the unplug at index step has the given after= and state= options.
func runCrashState(p *scenario.Plan, step, after, state int) runResult {
	other := p.Clone()
	other.CountCrashStates = true
	other.Steps[step].Count, other.Steps[step].State = after, state
	o, err := Run(other)
	return runResult{o, err}
}

// crashStateCount returns how many disk states the unplug at index step could leave, and whether the power failed
// only because the fault ended before the awaited disk operation.
func crashStateCount(o *expect.Outcome, step int) (states int, late bool) {
	late = true
	for _, l := range o.Losses {
		if l.Step == step {
			states, late = max(states, l.States), late && l.Late
		}
	}
	return states, late
}
