package investigate

import (
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// An eventKind says what happens in an event.
type eventKind int

const (
	eventOperation eventKind = iota // a goroutine executes a synchronizing operation
	eventExit                       // a goroutine exits
	eventTimer                      // a timer fires
)

// An action is the part of an event that can be compared between two runs.
type action struct {
	kind    eventKind
	at      source.Location // the operation, or the line that set the timer
	timeout time.Duration   // the duration of the timer
}

// An event is one entry of a trace, in terms of the source code of the module under test.
type event struct {
	action
	number string // the goroutine's number in the schedule, which is the same in both of two compared runs
	id     string // the goroutine's ID in tracebacks
	blocks bool   // the goroutine blocks in the operation

	preempted bool // another goroutine runs before this one executes the operation
}

// sameAs reports whether the same goroutine does the same thing in both events.
func (e event) sameAs(o event) bool { return e.number == o.number && e.action == o.action }

// row returns the event as a row of a table.
func (e event) row(side source.Side) source.Row {
	r := source.Row{Who: source.GoroutineName(e.id), Side: side, Location: e.at, Preempted: e.preempted}
	switch {
	case e.kind == eventTimer:
		r.Who, r.Note = "timer", fmt.Sprintf("fires after %s", e.timeout)
	case e.kind == eventExit:
		r.Note = "exits"
	case e.blocks:
		r.Note = "blocks"
	}
	return r
}

// RecordTraces stores in f a trace of the failing run and, if f has evidence, of the nearest run that passes. It
// records nothing if a replay does not reproduce the failure, or cannot be relied on to do so because the test runs in
// real time.
func RecordTraces(w *runner.Worker, t runner.Test, f *Failure) {
	if t.RealTime {
		return
	}
	schedule := f.RunConfig()
	schedule.Trace = true
	if o := w.Run(t, schedule); o.Symptom != f.Symptom {
		return
	}
	// The test process has left its trace in the worker's shared memory.
	steps := w.Board.Trace()
	f.failingTrace = events(&t.Package.Tree, steps)
	f.recordWaits(steps)
	if len(f.Evidence) == 0 {
		return
	}
	schedule = f.Evidence[0].Passing.RunConfig()
	schedule.Trace = true
	if o := w.Run(t, schedule); !o.Failed && !o.OutOfTime {
		f.passingTrace = events(&t.Package.Tree, w.Board.Trace())
	}
}

// events converts the steps that the runtime recorded into the trace that reports show. It attributes each step to its
// innermost frame in the module under test, and drops steps that have none. Consecutive operations of a goroutine on
// one line become one event.
//
// The firing of a timer is attributed to the line that set it. That of a sleep or of a timer outside the module is not
// shown.
func events(p *source.Tree, steps []overlay.Step) (trace []event) {
	timers := map[int]action{} // by the step at which they fire
	for _, f := range diagnose.Firings(steps) {
		if at := diagnose.Innermost(p.OwnPositions(steps[f.Set].At)); at != "" && f.Length > 0 {
			timers[f.Fired] = action{eventTimer, p.Locate(at), diagnose.RoundTimeout(f.Length)}
		}
	}
	for i, s := range steps {
		e := event{number: s.Number, id: s.ID}
		moduleFrame := slices.IndexFunc(s.At, p.InModule)
		switch {
		case s.Event == overlay.EventTimerFire:
			firing, ok := timers[i]
			if !ok {
				continue
			}
			e.action = firing
		// The runtime records the exit of a goroutine as blocking without a reason.
		case s.Event == overlay.EventBlock && s.Why == "":
			e.kind = eventExit
		case moduleFrame < 0 || s.Event == overlay.EventDuration:
			continue
		default:
			e.at = p.Locate(s.At[moduleFrame])
			e.blocks = s.Event == overlay.EventBlock
			// The runtime records each time that a goroutine blocks, so any other end of its turn is a preemption.
			e.preempted = s.Event == overlay.EventOperation && i+1 < len(steps) && steps[i+1].Number != s.Number
		}
		trace = appendOrMergeEvent(trace, e)
	}
	return trace
}

// appendOrMergeEvent appends e to trace, or merges it into the last event if it repeats that.
func appendOrMergeEvent(trace []event, e event) []event {
	if last := len(trace) - 1; last >= 0 && trace[last].sameAs(e) {
		trace[last].blocks, trace[last].preempted = trace[last].blocks || e.blocks, e.preempted
		return trace
	}
	return append(trace, e)
}

// HasTrace reports whether a trace of the failing run was recorded.
func (f *Failure) HasTrace() bool { return len(f.failingTrace) > 0 }

// Trace returns the events of the failing run, merged with those of a passing run as in a unified diff. If no passing
// run is known, it returns the events of the failing run, and marks none as a difference.
func (f *Failure) Trace() (rows []source.Row) {
	failing, passing := f.failingTrace, f.passingTrace
	if len(passing) == 0 {
		for _, e := range failing {
			rows = append(rows, e.row(source.Both))
		}
		return rows
	}
	for len(failing) > 0 || len(passing) > 0 {
		switch {
		case len(failing) > 0 && len(passing) > 0 && failing[0].sameAs(passing[0]):
			rows = append(rows, failing[0].row(source.Both))
			failing, passing = failing[1:], passing[1:]
		case len(failing) > 0 && !slices.ContainsFunc(passing, failing[0].sameAs): // the passing run never gets there
			rows = append(rows, failing[0].row(source.FailingRun))
			failing = failing[1:]
		default: // Let the passing run catch up.
			rows = append(rows, passing[0].row(source.PassingRun))
			passing = passing[1:]
		}
	}
	return rows
}
