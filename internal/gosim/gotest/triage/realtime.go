package triage

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// tryRealTime finds out whether the simulation is to blame for o, the failure of test t, by running t with the real
// clock and scheduler. If t passes there, the result marks it to run in real time from then on. A nil result means that
// the failure stands.
func tryRealTime(w *runner.Worker, t runner.Test, o *diagnose.Outcome) *Result {
	switch {
	case IsDefiniteBug(o, t), len(o.FailuresBeforeStop()) > 0: // A pass in real time would not excuse it.
		return nil
	case sandbox.Offline(): // Without a sandbox, a test that needs real time is skipped rather than marked.
		return skipIfNeedsRealMachine(w, t, o)
	case o.NeedsRemoteHost() && !sandbox.HasNetwork(): // It cannot reach that host in real time either.
		return nil
	}
	t.RealTime, t.RealTimeReason = true, SimulationProblem(o, t)
	t.Apart = nil
	// Leaks are not checked in real time.
	t.AlwaysLeaks, t.Leaked = false, nil
	start := time.Now()
	again := w.RunInRealTime(t, 0, RealTimeLimit(w, o))
	switch {
	case t.Obstructed && !again.OutOfTime && !again.Shows(o.Symptom): // It fails in real time anyway, for its obstacle.
		return &Result{Test: t, Skipped: skip(t, FailsOnlyInGyre, t.RealTimeReason, o)}
	case !again.Failed:
		return &Result{Test: t, OutOfTime: again.OutOfTime, Waits: time.Since(start)}
	}
	return nil
}

// skipIfNeedsRealMachine is tryRealTime for an offline search. It returns a result that skips the test if there is
// evidence that the failure o is no fault of the test: it was refused something, or it passes in real time. That one
// run is offline too. Without evidence it returns nil, so that a broken test never goes unnoticed.
func skipIfNeedsRealMachine(w *runner.Worker, t runner.Test, o *diagnose.Outcome) *Result {
	needs := func(what string) *Result {
		return &Result{Test: t, Skipped: skip(t, NeedsRealMachine, "it needs "+source.Printable(what), o)}
	}
	switch {
	case o.Refused != "":
		return needs(o.Refused)
	case len(o.Unsupported) > 0:
		return needs(strings.Join(o.Unsupported, ", "))
	}
	switch again := w.RunInRealTime(t, 0, RealTimeLimit(w, o)); {
	case again.OutOfTime:
		return &Result{Test: t, OutOfTime: true}
	case !again.Failed:
		return needs("real time (" + SimulationProblem(o, t) + ")")
	case again.Refused != "" && o.MayNeedNetwork(): // a bubble does not note what it could not reach
		return needs(again.Refused)
	}
	return nil
}

// SimulationProblem says in a few words why the test fails in virtual time.
func SimulationProblem(o *diagnose.Outcome, t runner.Test) string {
	switch {
	case o.MayTalkToChild():
		return runner.ErrChildSockets.Error()
	case len(o.Unsupported) > 0:
		return "it needs " + strings.Join(o.Unsupported, ", ")
	case len(o.FailuresBeforeStop()) > 0:
		return source.Printable(fmt.Sprintf("%v, after it had failed: %.150s", o.StopReason,
			o.FailuresBeforeStop()[0].Message))
	case o.Stopped():
		return o.StopReason.Error()
	case o.ExitErr != nil && o.Crash == diagnose.NoCrash:
		return strings.TrimSuffix(o.ExitErr.Error()+": "+source.FirstError(o.Output), ": ")
	}
	first := source.FirstError(o.Output)
	// The output of a suite begins with a banner, and a message of testify with an empty line.
	if s := o.Described(); s.At != "" && o.Crash == diagnose.NoCrash && (t.IsSuite() || strings.HasSuffix(first, ":")) {
		return source.Printable(fmt.Sprintf("%s: %.150s", t.Package.DisplayPath(s.At), s.Message))
	}
	return t.Package.RewritePaths(first)
}

// MayBeArtifact reports whether the simulation itself, and not the schedule, may have caused a failure that only
// some schedules show.
func MayBeArtifact(w *runner.Worker, t runner.Test, r *runner.FailedRun) bool {
	switch o := &r.Outcome; {
	case t.RealTime, t.IsGenerated():
		return false
	case o.Refused != "": // the test was denied something because it ran offline
		return true
	case o.LongSocketPath: // the temporary directory has a longer name under Gyre
		return true
	// A goroutine that spins while others could run is an artifact, since Go's own scheduler would have preempted it.
	case o.Stopped():
		return errors.Is(o.StopReason, runner.ErrSpins) && o.OthersRunnable && len(o.FailuresBeforeStop()) == 0
	case o.Uses.Has(overlay.UsedChild): // a child process runs in real time, which the schedule does not control
		return !IsDefiniteBug(o, t) && mayNoticeRealChild(o) && !scheduleDecides(w, t, r)
	}
	return false
}

// ConfirmFailure returns the result for a failed run. That is the failure itself, unless it may be an artifact of
// the simulation and the test passes in real time.
func ConfirmFailure(w *runner.Worker, t runner.Test, first *runner.FailedRun) *Result {
	if MayBeArtifact(w, t, first) {
		if r := tryRealTime(w, t, &first.Outcome); r != nil {
			return r
		}
	}
	return &Result{Test: t, Failure: first}
}
