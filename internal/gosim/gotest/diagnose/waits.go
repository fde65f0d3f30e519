package diagnose

import (
	"maps"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
)

// This file reads from a trace which goroutines are blocked, and who holds the locks for which they wait.

// A Wait is a goroutine that cannot run.
type Wait struct {
	At      []string // its stack, innermost first
	Reason  waitReason
	Holders []LockRequest // of the lock for which it waits; they are several if they read
	Since   int           // the index of the step with which it has blocked
	// ForChild means that it waits to receive in the very call that has started another goroutine, as in t.Run.
	ForChild bool

	reads bool // it waits for a read lock
}

// IsBehindWriter reports whether the goroutine wants to read and only readers hold the lock. It then waits for a writer
// that waits for them.
func (w Wait) IsBehindWriter() bool { return w.reads && len(w.Holders) > 0 && w.Holders[0].reads }

// Waits returns the goroutines that are blocked or have exited at the end of a trace, by their ID in tracebacks.
//
// A trace shows requests for locks, but not when they are granted. So a goroutine that has requested a lock counts as
// its holder, unless it is still blocked on that request.
func Waits(steps []overlay.Step) map[string]Wait {
	waits := map[string]Wait{}
	requests := map[uint64][]*LockRequest{} // for each lock, those that have not been released, oldest first
	latest := map[string]*LockRequest{}     // for each goroutine
	started := map[string][]string{}        // the stack with which each has last started a goroutine
	isGranted := func(r *LockRequest) bool { return waits[r.Goroutine].Reason != WaitLock || latest[r.Goroutine] != r }
	for i, s := range steps {
		delete(waits, s.ID) // Any step of a goroutine ends its wait.
		switch s.Event {
		case overlay.EventLock, overlay.EventRLock:
			reads := s.Event == overlay.EventRLock
			latest[s.ID] = &LockRequest{lock: s.Object, At: Innermost(s.At), reads: reads, Goroutine: s.ID}
			requests[s.Object] = append(requests[s.Object], latest[s.ID])
		case overlay.EventUnlock:
			all := requests[s.Object]
			released := slices.IndexFunc(all, func(r *LockRequest) bool { return r.Goroutine == s.ID })
			if released < 0 { // A goroutine may unlock what another one has locked.
				released = slices.IndexFunc(all, isGranted)
			}
			if released >= 0 {
				requests[s.Object] = slices.Delete(all, released, released+1)
			}
		case overlay.EventGo:
			started[s.ID] = s.At
		case overlay.EventBlock:
			w := Wait{At: s.At, Reason: reasonOfBlock(steps, i), Since: i}
			w.ForChild = w.Reason == WaitReceive && slices.Equal(s.At, started[s.ID])
			// The trace lacks the requests for locks that are on a stack.
			if r := latest[s.ID]; r != nil && w.Reason == WaitLock && r.At != Innermost(s.At) {
				delete(latest, s.ID)
			}
			waits[s.ID] = w
		}
	}
	for id, w := range waits {
		if wanted := latest[id]; wanted != nil && w.Reason == WaitLock {
			w.reads = wanted.reads
			for _, r := range requests[wanted.lock] {
				if isGranted(r) {
					w.Holders = append(w.Holders, *r)
				}
			}
			waits[id] = w
		}
	}
	return waits
}

// reasonOfBlock returns why the goroutine blocks in step i.
func reasonOfBlock(steps []overlay.Step, i int) waitReason {
	s := steps[i]
	switch {
	case s.Why == "":
		return WaitExited
	case i > 0 && steps[i-1].Event == overlay.EventTimerSet && SetsDelay(steps, i-1):
		return WaitDelay
	case slices.ContainsFunc(s.At, simulatedNetFile.occursIn):
		return WaitNetwork
	}
	return parseWaitReason(stateDetails.ReplaceAllString(s.Why, ""))
}

// SetsSleep reports whether the timer that step i sets is that of a sleep.
func SetsSleep(steps []overlay.Step, i int) bool {
	return i+1 < len(steps) && steps[i+1].Why == "sleep"
}

// SetsDelay reports whether it is that of a delay, which is a sleep at a scheduling point.
func SetsDelay(steps []overlay.Step, i int) bool {
	return SetsSleep(steps, i) && i > 0 && steps[i-1].Event == overlay.EventOperation &&
		slices.Equal(steps[i-1].At, steps[i].At)
}

// HasLockCycle reports whether, at the end of a trace, a goroutine waits for a lock that it holds, or whose holder
// waits for it, directly or through others.
func HasLockCycle(steps []overlay.Step) bool {
	// Remove the goroutines that wait for none of the others. What remains is in a cycle, or leads to one.
	waits := Waits(steps)
	remains := func(holder LockRequest) bool { return waits[holder.Goroutine].Holders != nil }
	for before := -1; len(waits) != before; {
		before = len(waits)
		maps.DeleteFunc(waits, func(_ string, w Wait) bool { return !slices.ContainsFunc(w.Holders, remains) })
	}
	return len(waits) > 0
}

// StepOfFailure returns the index of the step at which the check of the run's symptom fails, or the length of the trace
// if it has no such step. Package testing takes a lock there, and the trace has the stack of that.
func (o *Outcome) StepOfFailure(steps []overlay.Step) int {
	at := o.Described().At
	i := slices.IndexFunc(o.Reports.Failures, func(f overlay.TestFailure) bool { return slices.Contains(f.Stack, at) })
	if i < 0 || o.Described().Cause.Kind != KindFailure {
		return len(steps)
	}
	isElsewhere := func(at string) bool { return !slices.Contains(o.Reports.Failures[i].Stack, at) }
	for n, s := range steps {
		if s.Event == overlay.EventLock && len(s.At) > 0 && !slices.ContainsFunc(s.At, isElsewhere) {
			return n
		}
	}
	return len(steps)
}

// A Firing is a timer that has fired, or the end of a sleep or a delay.
type Firing struct {
	Set, Fired int           // indices of steps
	Length     time.Duration // as its goroutine has announced it; 0 for a sleep or a delay
}

// Firings pairs each timer that fires in a trace with the step that has set it, if the trace has that step.
func Firings(steps []overlay.Step) (firings []Firing) {
	pending := map[uint64]Firing{}        // by the address of the timer
	lengths := map[string]time.Duration{} // of the timer that each goroutine is about to set
	for i, s := range steps {
		switch {
		case s.Event == overlay.EventDuration:
			lengths[s.Number] = s.After
		case s.Event == overlay.EventTimerSet && SetsSleep(steps, i):
			pending[s.Object] = Firing{Set: i}
		case s.Event == overlay.EventTimerSet:
			pending[s.Object] = Firing{Set: i, Length: lengths[s.Number]}
			delete(lengths, s.Number)
		case s.Event == overlay.EventTimerFire:
			if f, ok := pending[s.Object]; ok {
				firings = append(firings, Firing{f.Set, i, f.Length})
			}
		}
	}
	return firings
}

// RoundTimeout removes from a timer's duration the nanoseconds that passed while it was computed from a deadline.
func RoundTimeout(d time.Duration) time.Duration {
	if d < time.Millisecond/2 {
		return d
	}
	return d.Round(10 * time.Microsecond)
}

// LastTimers returns the index of the step with which the clock has last advanced, or 0 if it never has. Nothing could
// run then. If a timer of the test itself has fired at that moment, other than a sleep, it returns that too.
func LastTimers(p *source.Tree, steps []overlay.Step) (advance int, timeout *Firing) {
	for i, s := range steps {
		if s.Event == overlay.EventTimerFire && (i == 0 || steps[i-1].Number != s.Number) {
			advance = i
		}
	}
	for _, f := range Firings(steps) {
		if f.Fired >= advance && !SetsSleep(steps, f.Set) &&
			strings.Contains(Innermost(p.OwnPositions(steps[f.Set].At)), "_test.go:") {
			timeout = &f
		}
	}
	return advance, timeout
}
