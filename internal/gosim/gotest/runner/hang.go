package runner

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
)

// A test that waits for ever is not idle for good while a ticker runs beside it, and simulating the ticks until that is
// beyond doubt takes seconds. So a run is cut short once it has waited for far more timers than the default schedule
// does. The first run that is cut at some place is repeated with much more patience. Only if that hangs too, such runs
// count as hangs.

// IdleLimitAfter returns the Test.IdleLimit for a test whose default schedule has had the outcome o.
func IdleLimitAfter(o *diagnose.Outcome) uint64 {
	const factor, margin = 8, 1000
	if o.Crash == diagnose.CrashHang || o.Stopped() || o.OutOfTime {
		return 0
	}
	return factor*o.Idles + margin
}

// Patient returns t with an IdleLimit that proves a hang.
func (t Test) Patient() Test {
	const least, factor = 1 << 19, 64
	if !t.isPatient {
		t.IdleLimit, t.isPatient = max(least, factor*t.IdleLimit), true
	}
	return t
}

// WasCutShort reports whether a run has been aborted at its IdleLimit.
func WasCutShort(o *diagnose.Outcome) bool { return o.Failed && o.Uses.Has(overlay.UsedAllIdles) }

// runProcess is runOnce, but does not take a run that was cut short for a hang without proof.
func (w *Worker) runProcess(t Test, schedule overlay.RunConfig, args ...string) diagnose.Outcome {
	if g := t.generator(); g != nil {
		return g.Run(process{t, w}, t.Input.Calls, schedule, args...)
	}
	o := w.runOnce(t, schedule, args...)
	if !WasCutShort(&o) || t.isPatient {
		return o
	}
	proven, name := &w.Pool.dirOf(t.Package).hangs, o.Symptoms[0].Name
	if _, ok := proven.Load(name); ok {
		return o
	}
	long := w.proveHang(t, schedule, args...)
	if long.OutOfTime && t.Focus == "" { // Otherwise another failure is being investigated, with schedules of its own.
		w.Pool.dirOf(t.Package).unproven.Store(name, UnprovenHang{t, schedule.Seed, o.Symptoms[0].At})
	}
	if long.Crash != diagnose.CrashHang {
		return long
	}
	proven.Store(name, true)
	defer w.Confirming()()
	return w.runOnce(t, schedule, args...) // Callers compare runs, and read their logs.
}

// proveHang repeats a run with patience. A limit on CPU time must not hide a hang, which uses it up. But the proof may
// take long, so it keeps to the deadlines.
func (w *Worker) proveHang(t Test, schedule overlay.RunConfig, args ...string) diagnose.Outcome {
	overBudget, confirming := w.OverBudget, w.confirming
	defer func() { w.OverBudget, w.confirming = overBudget, confirming }()
	w.OverBudget, w.confirming = nil, false
	return w.runOnce(t.Patient(), schedule, args...)
}

// An UnprovenHang is a run that was cut short, and for whose proof there was no time. Its test has no verdict.
type UnprovenHang struct {
	Test Test
	Seed uint64
	At   string // where it waits, or empty
}

// UnprovenHangs returns those of a package, except where another run has proven the hang.
func (p *Pool) UnprovenHangs(pkg *build.Package) (hangs []UnprovenHang) {
	dir := p.dirOf(pkg)
	for name, hang := range dir.unproven.Range {
		if _, isProven := dir.hangs.Load(name); !isProven {
			hangs = append(hangs, hang.(UnprovenHang))
		}
	}
	slices.SortFunc(hangs, func(a, b UnprovenHang) int {
		return cmp.Or(cmp.Compare(a.Test.Name, b.Test.Name), cmp.Compare(a.At, b.At))
	})
	return hangs
}
