package play

import (
	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/sim"
)

// Linearizable is the name of the property whose violations CrossCheck confirms.
const Linearizable = "linearizable"

// CrossCheck lets porcupine, an independent checker, confirm a violation of linearizable. It returns a copy of the
// outcome with porcupine's ruling, or the outcome itself if there is no such violation. If porcupine finds the history
// linearizable, one of the two checkers is wrong, and the copy has a Fault. Unless the run had Options.Record,
// CrossCheck has to repeat it.
func (o *Outcome) CrossCheck() *Outcome {
	if o.Fault != nil || o.options.NoChecks {
		return o
	}
	v := o.Report.Verdict(Linearizable)
	if v.Status != verdict.Violated {
		return o
	}
	checked := *o
	subject := linear.About{Service: v.Subject.Service, Term: v.Subject.Term}
	checked.Porcupine = o.history().Confirm(subject, linear.Steps)
	if checked.Porcupine == linear.Legal {
		checked.Fault = &sim.Fault{Text: "porcupine finds the history linearizable, but Gyre's checker says: " + v.Text}
	}
	return &checked
}

// history returns the operations of the run. If they were not recorded, it repeats the run.
func (o *Outcome) history() *linear.Recorder {
	if o.Recorder != nil {
		return o.Recorder
	}
	options := o.options
	options.Record, options.Reconfirm, options.Measure, options.Forks = true, false, false, 0
	options.Observers, options.After = nil, nil
	again, err := Run(o.Plan, options)
	sim.Assert(err == nil, "a scenario that ran cannot be run again: %v", err)
	return again.Recorder
}
