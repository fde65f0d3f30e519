package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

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
	// Unknown has the first variant whose run has no verdict, with the reason, or is empty.
	Unknown string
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
// progress is called after each run. When ctx ends, it returns the results so far.
func Recover(ctx context.Context, p *scenario.Plan, limit int, progress func()) ([]Recovery, error) {
	var all []Recovery
	for i, d := range p.Steps {
		if d.Verb != "unplug" || ctx.Err() != nil && len(all) > 0 {
			continue
		}
		r := Recovery{What: d.At.String() + " " + scenario.UsageOf("unplug").Print(&d)}
		if err := exploreCrashStates(ctx, p, i, limit, progress, &r); err != nil {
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
func exploreCrashStates(
	ctx context.Context, p *scenario.Plan, step, limit int, progress func(), result *Recovery,
) error {
	const batchSize = 8            // crash points that are run in parallel
	written := p.Steps[step].Count // the directive's after=N, a number of disk operations
	next, isLast := written, false
	var queue []Failure // the variants that are known and have not been run; only After and State are set
	for result.Tried < limit && !result.All {
		if len(queue) == 0 {
			for range batchSize {
				queue = append(queue, Failure{After: next})
				next++
			}
		}
		batch := queue[:min(len(queue), limit-result.Tried)]
		run := func(i int) (*expect.Outcome, error) { return runCrashState(p, step, batch[i]) }
		for o, err := range parallel.Try(len(batch), run) {
			progress()
			if ctx.Err() != nil { // The signal may have reached the programs too, so this run says nothing.
				result.Unknown = cmp.Or(result.Unknown, "it was interrupted")
				return nil
			}
			if err != nil {
				return err
			}
			variant := queue[0]
			queue = queue[1:]
			if variant.State == 0 {
				// The point that the scenario itself names is explored even if its disk operation never came.
				states, operationNeverCame := crashStateCount(o, step)
				isLast = states == 0 || operationNeverCame && variant.After > written
				if isLast {
					queue = slices.DeleteFunc(slices.Clone(queue), func(later Failure) bool { return later.State == 0 })
					break
				}
				for state := 1; state < states; state++ {
					queue = append(queue, Failure{After: variant.After, State: state})
				}
			}
			result.add(variant, o)
		}
		result.All = isLast && len(queue) == 0
	}
	return nil
}

// add counts the run of a variant, and records it as a failure if it has a violation.
func (r *Recovery) add(variant Failure, o *expect.Outcome) {
	r.Tried++
	r.After = max(r.After, variant.After)
	if o.Violation != nil {
		r.Failed = append(r.Failed, Failure{o.Violation, variant.After, variant.State})
	} else if why := o.Unknown(); why != "" && r.Unknown == "" {
		r.Unknown = fmt.Sprintf("after=%d state=%d has no verdict: %s", variant.After, variant.State, why)
	}
}

// runCrashState runs a copy of the plan in which the unplug at index step has the after= and state= of a variant.
func runCrashState(p *scenario.Plan, step int, variant Failure) (*expect.Outcome, error) {
	other := p.Clone()
	other.CountCrashStates = true
	other.Steps[step].Count, other.Steps[step].State = variant.After, variant.State
	return Run(other)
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
