package triage

import (
	"gyre/internal/gosim/gotest/runner"
)

// survey is the first run of a test whose input is generated. It only finds out whether there is any.
func (w *Triager) survey(t runner.Test) *Result {
	const usualSteps = 10_000 // of a seed
	before := w.CPU
	o, obstacle := w.Survey(t)
	t.RawLog = o.Verbose
	if obstacle != "" {
		t.Workload = t.Covered()
	}
	r := &Result{Test: t, OutOfTime: o.OutOfTime, Cpu: w.CPU - before, Quick: true, FirstSteps: usualSteps}
	switch {
	case o.OutOfTime:
	case o.Skipped(t.Name):
		return w.judgeSkips(r, &o)
	case obstacle != "":
		r.Skipped = &SkippedTest{Test: t, Reason: HasNoCalls, Detail: obstacle}
	case o.Failed:
		r.Failure = &runner.FailedRun{Schedule: t.DefaultSchedule(), Outcome: o, ByDefault: true, Constant: true}
	}
	return r
}
