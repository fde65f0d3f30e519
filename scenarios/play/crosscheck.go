package play

import (
	"math"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/steering"
	"gyre/sim"
)

// Linearizable is the name of the property whose verdict CrossCheck checks.
const Linearizable = "linearizable"

// CrossCheck lets porcupine, an independent checker, check the verdict on linearizable. It returns a copy of the
// outcome with porcupine's ruling. If the two checkers disagree, one of them is wrong, and the copy has a Fault.
//
// Unless the run had Options.Record, CrossCheck repeats it for a violation, and returns any other outcome unchanged.
func (o *Outcome) CrossCheck() *Outcome {
	v, checked := o.Report.Verdict(Linearizable), *o
	var overlooked *linear.History
	switch {
	case o.Fault != nil:
		return o
	case v.Status == verdict.Violated:
		checked.Recorder = o.history()
		_, checked.Porcupine = checked.counterexample()
		isContradicted := checked.Porcupine == linear.Legal
		if !o.Report.IllegalLifeCycle {
			overlooked = checked.Recorder.VerifyLifeCycles()
		} else if answers := &o.Report.Answers; answers.Status == verdict.Violated && !isContradicted {
			isContradicted = checked.Recorder.Confirm(linear.About(answers.Subject), linear.Steps) == linear.Legal
		}
		if isContradicted {
			checked.Fault = &sim.Fault{Text: "porcupine finds the history linearizable, but Gyre's checker says: " + v.Text}
		}
	case v.Status == verdict.Holds && o.Recorder != nil:
		overlooked, checked.Porcupine = o.Recorder.Verify(int(min(stepsPerEvent*o.Events, math.MaxInt32)))
	default:
		return o
	}
	if overlooked != nil {
		checked.Fault = &sim.Fault{Text: "porcupine finds that the history of " + overlooked.Name(o.Names) +
			" is not linearizable, but Gyre's checker says: " + v.Text}
	}
	return &checked
}

// stepsPerEvent keeps porcupine's work on a run that has passed in proportion to the run.
const stepsPerEvent = 10

// Contradiction returns the few operations that violate linearizable. It returns nil unless CrossCheck has confirmed
// such a violation. If a terminator spins, they are its creates and deletes.
func (o *Outcome) Contradiction() *linear.History {
	if o.Porcupine != linear.Illegal || o.Fault != nil || o.Recorder == nil {
		return nil
	}
	if spin := o.Report.Verdict("no-spin"); spin.Status == verdict.Violated {
		if illegal, _ := o.Recorder.Oscillation(linear.About(spin.Subject), linear.Steps); illegal != nil {
			return illegal.Contradiction()
		}
	}
	illegal, _ := o.counterexample()
	return illegal.Contradiction()
}

// counterexample lets porcupine check the histories that a violation of linearizable is about. An illegal life cycle
// comes before a wrong answer.
func (o *Outcome) counterexample() (*linear.History, linear.Ruling) {
	if o.Report.IllegalLifeCycle {
		return o.Recorder.Oscillation(linear.About(o.Report.LifeCycles.Subject), linear.Steps)
	}
	return o.Recorder.Counterexample(linear.About(o.Report.Verdict(Linearizable).Subject), linear.Steps)
}

// history returns the operations of the run. If they were not recorded, it repeats the run.
func (o *Outcome) history() *linear.Recorder {
	if o.Recorder != nil {
		return o.Recorder
	}
	options := o.options
	options.Record, options.Reconfirm, options.Measure, options.Forks = true, false, false, 0
	options.Observers, steering.Of(&options).After, options.Checks = nil, nil, nil
	again, err := Run(o.Plan, options)
	sim.Assert(err == nil, "a scenario that ran cannot be run again: %v", err)
	return again.Recorder
}
