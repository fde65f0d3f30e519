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
}

// sameAs reports whether the same goroutine does the same thing in both events.
func (e event) sameAs(o event) bool { return e.number == o.number && e.action == o.action }

// row returns the event as a row of a table.
func (e event) row(side source.Side) source.Row {
	r := source.Row{Who: source.GoroutineName(e.id), Side: side, Location: e.at}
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

// maxSimilarSchedules is how many schedules are tried to find one that is like a failing one, but passes.
const maxSimilarSchedules = 8

// RecordTraces stores in f a trace of the failing run and one of a similar run that passes, so that the report can
// compare the two. It records nothing if a replay does not reproduce the failure, or cannot be relied on to do so
// because the test runs in real time.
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
	f.lockWaits, f.failingTrace = diagnose.LockWaits(steps), events(&t.Package.Tree, steps)
	switch {
	case len(f.Switches) > 0:
		traceWithoutOneSwitch(w, t, f, schedule)
	case !f.Stopped(): // the failing process has exited by itself
		tracePassingSeed(w, t, f)
	}
}

// traceWithoutOneSwitch looks for a passing run that lacks one of the last scheduling decisions (switches) of f, and
// stores its trace in f. schedule is the failing one, with tracing on.
func traceWithoutOneSwitch(w *runner.Worker, t runner.Test, f *Failure, schedule overlay.RunConfig) {
	for i := len(f.Switches) - 1; i >= max(0, len(f.Switches)-maxSimilarSchedules); i-- {
		schedule.Switches = slices.Delete(slices.Clone(f.Switches), i, i+1)
		if o := w.Run(t, schedule); !o.Failed && !o.OutOfTime {
			f.passingTrace = events(&t.Package.Tree, w.Board.Trace())
			return
		}
	}
}

// tracePassingSeed looks among the first seeds for one that passes, replays it with tracing on, and stores the trace in
// f.
func tracePassingSeed(w *runner.Worker, t runner.Test, f *Failure) {
	for seed := uint64(1); seed <= maxSimilarSchedules; seed++ {
		schedule := t.SeededSchedule(seed)
		if o := w.Run(t, schedule); !o.Failed && !o.OutOfTime {
			schedule.Replay, schedule.Switches = true, o.Switches // repeat the scheduling choices of that run
			schedule.Trace = true
			if traced := w.Run(t, schedule); !traced.Failed {
				f.passingTrace = events(&t.Package.Tree, w.Board.Trace())
			}
			return
		}
	}
}

// events converts the steps that the runtime recorded into the trace that reports show. It attributes each step to its
// innermost frame in the module under test, and drops steps that have none. Consecutive operations of a goroutine on
// one line become one event.
//
// A timer takes three steps: its duration is announced, it is set, and it fires. The firing is attributed to the line
// that set the timer, and is dropped if that is not known.
func events(p *source.Tree, steps []overlay.Step) (trace []event) {
	timers := map[uint64]action{}             // the action for the firing of each timer, by its address
	nextTimeout := map[string]time.Duration{} // of the timer that each goroutine is about to set
	for _, s := range steps {
		e := event{number: s.Number, id: s.ID}
		moduleFrame := slices.IndexFunc(s.At, p.InModule)
		switch {
		case s.Event == overlay.EventTimerFire:
			firing, ok := timers[s.Object]
			if !ok {
				continue
			}
			e.action = firing
		case s.Event == overlay.EventDuration:
			nextTimeout[s.Number] = s.After
			continue
		// The runtime records the exit of a goroutine as blocking without a reason.
		case s.Event == overlay.EventBlock && s.Why == "":
			e.kind = eventExit
		case moduleFrame < 0:
			continue
		default:
			e.at = p.Locate(s.At[moduleFrame])
			e.blocks = s.Event == overlay.EventBlock
			timeout := nextTimeout[s.Number] // 0 for the timer of a sleep, whose firing is not shown
			if s.Event == overlay.EventTimerSet && timeout > 0 {
				timers[s.Object] = action{eventTimer, e.at, roundTimeout(timeout)}
				delete(nextTimeout, s.Number)
			}
		}
		trace = appendOrMergeEvent(trace, e)
	}
	return trace
}

// appendOrMergeEvent appends e to trace, or merges it into the last event if it repeats that.
func appendOrMergeEvent(trace []event, e event) []event {
	if last := len(trace) - 1; last >= 0 && trace[last].sameAs(e) {
		trace[last].blocks = trace[last].blocks || e.blocks
		return trace
	}
	return append(trace, e)
}

// roundTimeout removes from a timer's duration the nanoseconds that passed while it was computed from a deadline.
func roundTimeout(d time.Duration) time.Duration {
	if d < time.Millisecond/2 {
		return d
	}
	return d.Round(10 * time.Microsecond)
}

// Divergence says where the failing run departs from a passing one, or returns nil if no passing run is known. Each
// difference is a pair of rows, one for each run. Timers come first: those that fire more often in the failing run or,
// if there are none, one that fires earlier. Then come the goroutines that take a different path, in the order in which
// they do so, until there are three differences.
func (f *Failure) Divergence() (rows []source.Row) {
	if len(f.passingTrace) == 0 {
		return nil
	}
	rows = f.extraTimers()
	if len(rows) == 0 {
		rows = f.earlyTimer()
	}
	return f.appendDivergingGoroutines(rows)
}

// appendDivergingGoroutines appends a pair of rows for the first event in which each goroutine differs between the
// failing and the passing run. It follows the order of the failing run, and stops when rows has three pairs.
func (f *Failure) appendDivergingGoroutines(rows []source.Row) []source.Row {
	const maxRows = 2 * 3
	listBlocked := len(f.Blocked()) == 0 // otherwise the report lists the blocked goroutines already
	failing, passing := pathsByGoroutine(f.failingTrace), pathsByGoroutine(f.passingTrace)
	compared := map[string]int{} // how many events of each goroutine have been compared
	reported := map[string]bool{}
	for _, e := range f.failingTrace {
		goroutine := e.number
		if e.kind == eventTimer || reported[goroutine] || len(rows) >= maxRows {
			continue
		}
		i := compared[goroutine]
		// An operation in which the goroutine was preempted is in the trace twice, but counts once.
		if resumes := i > 0 && failing[goroutine][i-1].action == e.action; resumes {
			continue
		}
		compared[goroutine]++
		if pair := divergeAt(failing[goroutine], passing[goroutine], i, listBlocked); pair != nil {
			reported[goroutine] = true
			rows = append(rows, pair...)
		}
	}
	return rows
}

// extraTimers returns a pair of rows for each timer that fires more often in the failing run than in the passing one.
// The pair shows the first firing that the passing run lacks.
func (f *Failure) extraTimers() (rows []source.Row) {
	passing := timerFirings(f.passingTrace)
	fired := map[action]int{} // so far in the failing run
	for _, e := range f.failingTrace {
		if e.kind != eventTimer {
			continue
		}
		fired[e.action]++
		if isFirstExtra := fired[e.action] == len(passing[e.action])+1; isFirstExtra {
			rows = append(rows, e.row(source.FailingRun), source.Row{Side: source.PassingRun, Note: "does not fire"})
		}
	}
	return rows
}

// earlyTimer returns a pair of rows for the first timer that overtakes a goroutine: in the failing run it fires before
// an operation that precedes it in the passing run. It returns nil if there is none among the first hundred timers.
func (f *Failure) earlyTimer() []source.Row {
	const maxTimers = 100
	// The nth firing of a timer in the failing run is compared with its nth in the passing run. unmatched has the indices
	// in the passing trace of the firings that have not been compared yet.
	unmatched, examined := timerFirings(f.passingTrace), 0
	done := map[event]bool{} // what the failing run has executed so far
	identity := func(e event) event { return event{action: e.action, number: e.number} }
	isOvertaken := func(e event) bool { return e.kind == eventOperation && !done[identity(e)] }
	for _, e := range f.failingTrace {
		done[identity(e)] = true
		if e.kind != eventTimer || len(unmatched[e.action]) == 0 || examined == maxTimers {
			continue
		}
		beforeFiring := f.passingTrace[:unmatched[e.action][0]]
		if i := slices.IndexFunc(beforeFiring, isOvertaken); i >= 0 {
			o := beforeFiring[i]
			overtaken := source.Row{Side: source.PassingRun, Location: o.at,
				Note: source.GoroutineName(o.id) + " gets here before it fires"}
			return []source.Row{e.row(source.FailingRun), overtaken}
		}
		unmatched[e.action] = unmatched[e.action][1:]
		examined++
	}
	return nil
}

// timerFirings returns, for each timer, the indices in trace at which it fires.
func timerFirings(trace []event) map[action][]int {
	firings := map[action][]int{}
	for i, e := range trace {
		if e.kind == eventTimer {
			firings[e.action] = append(firings[e.action], i)
		}
	}
	return firings
}

// pathsByGoroutine splits a trace into the events of each goroutine, without timers. An operation that appears twice in
// a row, because the goroutine was preempted in it, counts once.
func pathsByGoroutine(trace []event) map[string][]event {
	paths := map[string][]event{}
	for _, e := range trace {
		switch path := paths[e.number]; {
		case e.kind == eventTimer:
		case len(path) > 0 && path[len(path)-1].action == e.action:
			path[len(path)-1].blocks = e.blocks
		default:
			paths[e.number] = append(path, e)
		}
	}
	return paths
}

// divergeAt compares the paths of one goroutine in the failing and the passing run at index i. It returns a pair of
// rows if they differ there, and otherwise nil. With listBlocked, it also returns a pair if the failing path ends there
// with the goroutine blocked while the passing one continues.
func divergeAt(failing, passing []event, i int, listBlocked bool) []source.Row {
	if i >= len(passing) {
		return nil
	}
	here := failing[i].row(source.FailingRun)
	if failing[i].action == passing[i].action {
		// The operations are equal, so only a goroutine that blocks here for good is a difference.
		staysBlocked, passingGoesOn := failing[i].blocks && i+1 == len(failing), i+1 < len(passing)
		if !listBlocked || !staysBlocked || !passingGoesOn {
			return nil
		}
		here.Note = "stays blocked"
		i++ // Show what the goroutine does next in the passing run.
	}
	there := passing[i].row(source.PassingRun)
	// The second row does not repeat the goroutine's name.
	there.Who = ""
	return []source.Row{here, there}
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
