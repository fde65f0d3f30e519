package runner

import (
	"sync"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
)

// A generated test runs programs of a type's methods; see package calls. A program that crashes or hangs in a
// sequential order too is a misuse of the type, and no failure. The test cannot say so once it has crashed, so this
// file does.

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

// blameOnlyConcurrency is runOnce for a generated test. A run passes if a sequential order of its program fails too.
func (w *Worker) blameOnlyConcurrency(t Test, schedule overlay.RunConfig, args []string) diagnose.Outcome {
	o := w.runOnce(t, schedule, args...)
	calls := o.Reports.Calls
	if o.Failed && calls.Phase != overlay.PhaseConcurrent { // That has ended the process.
		calls.Counts.Discarded++
	}
	if !schedule.Replay {
		w.Pool.countPrograms(t, schedule.Seed, 1, calls.Counts)
	}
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
		given := t
		given.Input.Calls = calls.Program
		sequential := w.runOnce(given, t.DefaultSchedule(), "-test.gyre.orders")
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
	return w.runOnce(t, schedule, args...) // Callers read the log of the last run.
}

// generatedPrograms is what the workers have learned about the programs of one test.
type generatedPrograms struct {
	orders sync.Map // CallReports.Orders, by program

	mu      sync.Mutex
	counts  overlay.ProgramCounts
	counted map[uint64]uint64 // a bit for each seed, in words of 64
}

func (p *Pool) programsOf(t Test) *generatedPrograms {
	programs, _ := p.dirOf(t.Package).programs.LoadOrStore(t.Name, &generatedPrograms{counted: map[uint64]uint64{}})
	return programs.(*generatedPrograms)
}

// countPrograms adds the programs of n seeds, unless those are repeated.
func (p *Pool) countPrograms(t Test, from, n uint64, counts overlay.ProgramCounts) {
	g := p.programsOf(t)
	g.mu.Lock()
	defer g.mu.Unlock()
	if t.Input.Calls != "" || n == 0 || g.counted[from/64]>>(from%64)&1 != 0 {
		return
	}
	g.counts.Add(counts)
	for i := range n {
		g.counted[(from+i)/64] |= 1 << ((from + i) % 64)
	}
}

// Programs returns how many programs a generated test has had.
func (p *Pool) Programs(t Test) overlay.ProgramCounts {
	g := p.programsOf(t)
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.counts
}
