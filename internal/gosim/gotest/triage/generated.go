package triage

import (
	"cmp"

	"gyre/internal/gosim/gotest/runner"
)

// survey is the first run of a generated test. It only makes an instance, and finds out which methods can be called.
func (w *Triager) survey(t runner.Test) *Result {
	const usualSteps = 10_000 // of a seed
	before := w.CPU
	o := w.Survey(t)
	calls := o.Reports.Calls
	t.RawLog, t.Constructor, t.Methods, t.LeftOut = o.Verbose, calls.Constructor, calls.Methods, calls.LeftOut
	r := &Result{Test: t, OutOfTime: o.OutOfTime, Cpu: w.CPU - before, Quick: true, FirstSteps: usualSteps}
	switch {
	case o.OutOfTime:
	case o.Skipped(t.Name):
		r.Skipped = &SkippedTest{Test: t, Reason: SkipsItself}
	case o.Failed && t.IsGuessed():
		r.Skipped = &SkippedTest{Test: t, Reason: HasNoCalls, Detail: cmp.Or(calls.Refusal, o.Described().Message)}
	case o.Failed:
		r.Failure = &runner.FailedRun{Schedule: t.DefaultSchedule(), Outcome: o, ByDefault: true, Constant: true}
	case len(calls.Methods) == 0:
		r.Skipped = &SkippedTest{Test: t, Reason: HasNoCalls, Detail: "none of its methods can be called"}
	}
	return r
}
