package triage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// Integration tests often skip themselves if they cannot reach their database, or their TestMain returns. Such a test
// has passed only if go test would skip it too, so this file finds out whether Gyre has caused a skip.

// judgeSkips completes r, the result of a test that has passed or skipped itself in its first run o. What only the
// simulation skips runs in real time from now on. What the sandbox has made it skip has no verdict.
func (w *Triager) judgeSkips(r *Result, o *diagnose.Outcome) *Result {
	t := r.Test
	skips := t.Target().Skips(o)
	isWhole := slices.Contains(skips, t.Name)
	if isWhole {
		r.Skipped = &SkippedTest{Test: t, Reason: SkipsItself}
	} else if t.Target().SkipsSpecs(o) && len(t.Apart) == 0 && t.Specs == nil {
		skips = append(skips, t.Name)
	}
	// A run in real time may take long, so parts get one only if they may have met the network.
	usesRealSockets := !t.WholeProcess || o.Uses.Has(overlay.UsedChild)
	if len(skips) == 0 || t.Obstructed || !isWhole && !usesRealSockets && !slices.ContainsFunc(skips, o.MetObstacle) {
		return r
	}
	unreachable := false
	if !sandbox.Offline() && !t.IsGenerated() {
		var again diagnose.Outcome
		again, unreachable = w.runSkipped(t)
		if again.OutOfTime {
			return &Result{Test: t, OutOfTime: true}
		}
		if real := w.unskipped(t, o, &again); real != nil {
			return real
		}
		if sandbox.HasNetwork() && !again.Stopped() {
			return r
		}
	}
	skips = slices.DeleteFunc(skips, func(name string) bool {
		// The runtime reports what simulated sockets are refused. Only the kernel knows of the others.
		return !o.MetObstacle(name) && !(unreachable && (isWhole || usesRealSockets && w.isUnreachableIn(t, name)))
	})
	if len(skips) == 0 {
		return r
	}
	refusal := runner.Refusal{Skips: skips, Detail: describeSkip(t, o, skips)}
	if !isWhole {
		r.Test.Refusal = refusal
		return r
	}
	r.Skipped.Reason, r.Skipped.Detail = NeedsUnavailable, refusal.Detail
	r.Skipped.Fails, r.Skipped.Messages = refusal.Checks()
	if sandbox.Offline() {
		r.Skipped.Reason = NeedsRealMachine
	}
	return r
}

// runSkipped runs a test in real time, with -test.v. unreachable reports whether it addresses something that is not in
// the sandbox. The count of such attempts includes those of concurrent tests, so it must rise in several runs.
func (w *Triager) runSkipped(t runner.Test) (o diagnose.Outcome, unreachable bool) {
	limit := w.Timeout
	if !sandbox.HasNetwork() { // The test may wait in vain.
		limit = min(limit, 5*time.Second)
	}
	t.RealTime, t.Plain, t.AlwaysLeaks, t.Leaked = true, true, false, nil
	for range PlainRunRepeats {
		before := sandbox.FailedConnections()
		o = w.RunInRealTime(t, 0, limit)
		unreachable = sandbox.FailedConnections() > before
		if !unreachable || o.Stopped() || o.OutOfTime {
			break
		}
	}
	return o, unreachable
}

// isUnreachableIn reports whether the named subtest of t, or t itself, addresses something that is not in the sandbox.
func (w *Triager) isUnreachableIn(t runner.Test, name string) bool {
	if subtest, ok := strings.CutPrefix(name, t.Name+"/"); ok {
		t = t.Only(runner.Part{Subtest: subtest})
	}
	_, unreachable := w.runSkipped(t)
	return unreachable
}

// unskipped returns the result for a test of which the run real, in real time, has run more than the simulated run o.
// Otherwise it returns nil.
func (w *Triager) unskipped(t runner.Test, o, real *diagnose.Outcome) *Result {
	target := t.Target()
	before, after := target.Skips(o), target.Skips(real)
	hasRun := slices.DeleteFunc(slices.Clone(before), func(name string) bool {
		return slices.ContainsFunc(after, func(skipped string) bool { return strings.HasPrefix(name+"/", skipped+"/") }) ||
			slices.ContainsFunc(t.Apart, func(p runner.Part) bool { return t.Name+"/"+p.Subtest == name })
	})
	hasRunSpecs := target.SkipsSpecs(o) && !target.SkipsSpecs(real) && len(t.Apart) == 0 && t.Specs == nil
	if real.Stopped() || len(hasRun) == 0 && !hasRunSpecs {
		return nil
	}
	t.RealTimeReason = cmp.Or(t.RealTimeReason, "it skips itself in virtual time")
	if !hasRunSpecs && !slices.Contains(hasRun, t.Name) { // The other subtests stay simulated.
		t.Apart = slices.Clone(t.Apart)
		for _, name := range hasRun {
			t.Apart = append(t.Apart, runner.Part{Subtest: strings.TrimPrefix(name, t.Name+"/")})
		}
		return w.runUnseeded(t, true)
	}
	t.RealTime, t.Apart, t.AlwaysLeaks, t.Leaked, t.RawLog = true, nil, false, nil, ""
	r := &Result{Test: t}
	if real.Failed {
		r.Failure = &runner.FailedRun{Schedule: t.DefaultSchedule(), Outcome: *real}
	}
	return r
}

// describeSkip says what the run o has skipped, and what it had asked for.
func describeSkip(t runner.Test, o *diagnose.Outcome, skips []string) string {
	what := "it skips " + strings.Join(skips, ", ")
	switch {
	case t.Target().NeverStarted(o):
		what = "TestMain does not start it"
	case o.Skipped(t.Name):
		what = "it skips itself"
	case slices.Contains(skips, t.Name):
		what = "it skips specs"
	}
	needs := strings.Join(slices.Compact(slices.Clone(o.Unsupported)), ", ")
	return source.Printable(what + " without " + cmp.Or(o.Refused, needs, "a host or service outside the sandbox"))
}
