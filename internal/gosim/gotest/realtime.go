package gotest

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/sandbox"
)

// A test that cannot be simulated runs in real time, with the machine's clock, sockets and scheduler. A seed then only
// injects delays, and does not reproduce a run.

// runInRealTime runs a test once with the real clock, sockets and scheduler. The seed only injects short delays.
// No other test of the package runs meanwhile, because they may use the same ports.
func (w *worker) runInRealTime(t Test, seed uint64, timeout time.Duration) Outcome {
	const exclusive = true
	_, unlock := t.Package.lockDir(exclusive)
	defer unlock()
	w.runs.Add(1)
	output, err := w.runBinary(t, t.Package.binary, timeout, overlay.RealDelayEnv(seed), gorace+os.Getenv("GORACE"),
		"GINKGO_NO_COLOR=1")
	if !exitedByItself(err) {
		if w.outOfTime() {
			return Outcome{outOfTime: true}
		}
		// The process was stopped by a signal. Drop the register dump that came with its stacks.
		output = registers.ReplaceAllString(output, "")
	}
	o := t.newOutcome(output, err)
	o.alone = true
	return o
}

// replayInRealTime repeats the seed of a saved failure. In real time no schedule can be followed, so runs that pass
// never show that the failure is fixed.
func (w *worker) replayInRealTime(t Test, seed uint64, sameCause func(*Outcome) bool) replayResult {
	const maxRuns, maxTime = 20, 5 * time.Second
	for n, start := 0, time.Now(); n < maxRuns && time.Since(start) < maxTime; n++ {
		switch o := w.runInRealTime(t, seed, w.timeout); {
		case o.outOfTime:
			return replayResult{verdict: replayOutOfTime, test: t}
		case o.Failed && sameCause(&o):
			failure := &failedRun{schedule: t.seededSchedule(seed), outcome: o}
			return replayResult{verdict: replayReproduced, test: t, failure: failure}
		}
	}
	return replayResult{verdict: replayNotFollowed, test: t, detail: "the test runs in real time"}
}

// registers matches the signal and register dump that a process prints along with its stacks.
var registers = regexp.MustCompile(`(?m)^(SIG\w+: .*|PC=.*|\w+ +0x[0-9a-f]+)\n`)

// tryRealTime finds out whether the simulation is to blame for o, the failure of test t, by running t with the real
// clock and scheduler. If t passes there, the result marks it to run in real time from then on. A nil result means that
// the failure stands.
func (w *worker) tryRealTime(t Test, o *Outcome) *jobResult {
	switch {
	case o.isDefiniteBug(t): // A pass in real time would not excuse it.
		return nil
	case sandbox.Offline(): // Without a sandbox, a test that needs real time is skipped rather than marked.
		return w.skipIfNeedsRealMachine(t, o)
	case o.needsRemoteHost() && !sandbox.HasNetwork(): // It cannot reach that host in real time either.
		return nil
	}
	t.RealTime, t.RealTimeReason = true, o.simulationProblem(t)
	// Leaks are not checked in real time.
	t.AlwaysLeaks, t.Leaked = false, nil
	start := time.Now()
	if again := w.runInRealTime(t, 0, w.realTimeLimit(o)); !again.Failed {
		return &jobResult{test: t, outOfTime: again.outOfTime, waits: time.Since(start)}
	}
	return nil
}

// skipIfNeedsRealMachine is tryRealTime for an offline search. It returns a result that skips the test if there is
// evidence that the failure o is no fault of the test: it was refused something, or it passes in real time. That one
// run is offline too. Without evidence it returns nil, so that a broken test never goes unnoticed.
func (w *worker) skipIfNeedsRealMachine(t Test, o *Outcome) *jobResult {
	skip := func(needs string) *jobResult {
		return &jobResult{test: t, skipped: &SkippedTest{t, NeedsRealMachine, "it needs " + printable(needs)}}
	}
	switch {
	case o.refused != "":
		return skip(o.refused)
	case len(o.Unsupported) > 0:
		return skip(strings.Join(o.Unsupported, ", "))
	}
	switch again := w.runInRealTime(t, 0, w.realTimeLimit(o)); {
	case again.outOfTime:
		return &jobResult{test: t, outOfTime: true}
	case !again.Failed:
		return skip("real time (" + o.simulationProblem(t) + ")")
	case again.refused != "" && networkError.MatchString(o.Output): // a bubble does not note what it could not reach
		return skip(again.refused)
	}
	return nil
}

// needsRemoteHost reports whether the test addressed another host.
func (o *Outcome) needsRemoteHost() bool {
	return slices.ContainsFunc(o.notes, func(n note) bool { return n.kind == noteRemoteHost })
}

// mayTalkToChild reports whether the test used both a child process and sockets. A child cannot reach simulated
// sockets.
func (o *Outcome) mayTalkToChild() bool { return o.Uses.Has(overlay.UsedChild | overlay.UsedPort) }

// stoppedAsSlow reports whether the run was stopped to see if real time is faster, as it is for a test that
// computes until a second has passed.
func (o *Outcome) stoppedAsSlow() bool { return errors.Is(o.stopReason, errSlow) }

// simulationProblem says in a few words why the test fails in virtual time.
func (o *Outcome) simulationProblem(t Test) string {
	switch {
	case o.mayTalkToChild():
		return errChildSockets.Error()
	case len(o.Unsupported) > 0:
		return "it needs " + strings.Join(o.Unsupported, ", ")
	case o.stopped():
		return o.stopReason.Error()
	case o.exitErr != nil && o.crash == noCrash:
		return strings.TrimSuffix(o.exitErr.Error()+": "+firstError(o.Output), ": ")
	}
	return t.Package.rewritePaths(firstError(o.Output))
}

// mayBeArtifact reports whether the simulation itself, and not the schedule, may have caused a failure that only
// some schedules show.
func (w *worker) mayBeArtifact(t Test, r *failedRun) bool {
	switch o := &r.outcome; {
	case t.RealTime:
		return false
	case o.refused != "": // the test was denied something because it ran offline
		return true
	case o.longSocketPath: // the temporary directory has a longer name under Gyre
		return true
	// A goroutine that spins while others could run is an artifact, since Go's own scheduler would have preempted it.
	case o.stopped():
		return errors.Is(o.stopReason, errSpins) && o.othersRunnable
	case o.Uses.Has(overlay.UsedChild): // a child process runs in real time, which the schedule does not control
		return !w.scheduleDecides(t, r.schedule)
	}
	return false
}

// scheduleDecides reports whether, several times in a row, t fails under the given schedule and passes with the same
// seed but no preemptions or delays.
func (w *worker) scheduleDecides(t Test, failing overlay.RunConfig) bool {
	const repetitions = 3
	undisturbed := overlay.RunConfig{Seed: failing.Seed, Modes: failing.Modes, Replay: true}
	for range repetitions {
		if w.run(t, undisturbed).Failed || !w.run(t, failing).Failed {
			return false
		}
	}
	return true
}

// confirmFailure returns the result for a failed run. That is the failure itself, unless it may be an artifact of
// the simulation and the test passes in real time.
func (w *worker) confirmFailure(t Test, first *failedRun) *jobResult {
	if w.mayBeArtifact(t, first) {
		if r := w.tryRealTime(t, &first.outcome); r != nil {
			return r
		}
	}
	return &jobResult{test: t, failure: first}
}
