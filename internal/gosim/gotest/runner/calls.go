package runner

import (
	"sync"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
)

// A generated test runs programs of a type's methods; see package calls. A program that crashes or hangs in a sequential
// order too is a misuse of the type, and no failure. The test cannot say so once it has crashed, so this file does.

// An Input is what a run takes besides its schedule. It is empty if the seed decides that.
type Input struct {
	Calls string // the program of a generated test
	Rapid string // the random numbers of a property of package rapid, as the words of its fail file
}

// IsGenerated reports whether Gyre generates the calls of the test.
func (t Test) IsGenerated() bool { return t.Package != nil && t.Package.GeneratedTest(t.Name) != nil }

// IsGuessed reports whether nobody has written even the constructor of the test.
func (t Test) IsGuessed() bool { return t.IsGenerated() && t.Package.OnlyTypes }

// Survey runs the constructor of a generated test, which reports the methods that can be called.
func (w *Worker) Survey(t Test) diagnose.Outcome {
	return w.runOnce(t, t.DefaultSchedule(), "-test.gyre.survey", "-test.v")
}

// blameOnlyConcurrency returns o, the outcome of a generated test, unless a sequential order fails too. again repeats the
// run.
func (w *Worker) blameOnlyConcurrency(t Test, o diagnose.Outcome, again func() diagnose.Outcome) diagnose.Outcome {
	calls := o.Reports.Calls
	w.Pool.programsOf(t).add(t, calls)
	if !o.Failed || calls.Phase == "" {
		return o
	}
	passed := diagnose.Outcome{Record: o.Record, Reports: o.Reports, Output: o.Output}
	passed.Reports.Calls.Unfit = "its calls now fail in a sequential order too"
	if calls.Phase != overlay.PhaseConcurrent {
		return passed
	}
	known := &w.Pool.programsOf(t).orders
	orders, isKnown := known.Load(calls.Program)
	if !isKnown {
		t.Input.Calls = calls.Program
		sequential := w.runOnce(t, t.DefaultSchedule(), "-test.gyre.orders")
		if sequential.OutOfTime {
			return sequential
		}
		orders = sequential.Reports.Calls.Orders
		known.Store(calls.Program, orders)
	}
	switch {
	case orders == "", orders == overlay.OrdersLeak && o.Described().Cause.Kind == diagnose.KindLeak:
		return passed
	case isKnown:
		return o
	}
	return again() // Callers read the log of the last run.
}

// generatedPrograms is what the workers have learned about the programs of one test.
type generatedPrograms struct {
	orders sync.Map // CallReports.Orders, by program

	mu     sync.Mutex
	counts overlay.ProgramCounts
}

func (p *Pool) programsOf(t Test) *generatedPrograms {
	programs, _ := p.dirOf(t.Package).programs.LoadOrStore(t.Name, new(generatedPrograms))
	return programs.(*generatedPrograms)
}

func (g *generatedPrograms) add(t Test, r overlay.CallReports) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if t.Input.Calls == "" {
		g.counts.Add(r.Counts)
	}
}

// Programs returns how many programs a generated test has had.
func (p *Pool) Programs(t Test) overlay.ProgramCounts {
	g := p.programsOf(t)
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.counts
}
