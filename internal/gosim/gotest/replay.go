package gotest

import "fmt"

// A replayVerdict says what became of a saved schedule.
type replayVerdict int

const (
	replayReproduced  replayVerdict = iota // the test fails under the schedule, or under one near it
	replayPasses                           // the schedule was followed and passes, and so do those near it
	replayNotFollowed                      // the schedule does not fit the code, and those near it pass
	replayOutOfTime                        // the worker's deadline passed before there was an answer
)

// A replayResult is the result of replaySaved.
type replayResult struct {
	verdict replayVerdict
	test    Test       // the test as it was run, with the subtests that the schedule names
	failure *failedRun // the run that failed, if the verdict is replayReproduced; the caller sets its file
	detail  string     // for replayPasses and replayNotFollowed, a clause that tells the user why

	// outdated is set if the failure was reproduced, but the file does not fit the code exactly or has an earlier format.
	// The file should then be refreshed with what formatSchedule returns for the shrunk failure.
	outdated bool
	searched bool // the failure is that of a schedule near the saved one
}

// replaySaved runs a test under a saved schedule. If that passes, it searches the schedules near it.
//
// If the schedule itself fails, that run is the result, whatever its cause. A run near it counts only if sameCause
// accepts its outcome, so that another bug of the test is not taken for this one.
func (w *worker) replaySaved(t Test, s savedSchedule, sameCause func(*Outcome) bool) replayResult {
	if s.Sub != "" {
		t.Sub = s.Sub
	}
	// Gyre simulates either the synctest bubble of a test or, if it opens none, its whole process. The source can suggest
	// a bubble where there is none, so unless the schedule was saved for a bubble, run the test once to see.
	if !t.WholeProcess && s.process != processBubble {
		o := w.run(t, t.defaultSchedule())
		t.WholeProcess = o.Bubbles == 0 && !o.outOfTime
	}
	result := replayResult{test: t}
	switch {
	case w.outOfTime():
		result.verdict = replayOutOfTime
	case s.process != processUnknown && s.process != processOf(t):
		// The schedule was saved for the other kind of simulation. Its delays could break a test that relies on the exact
		// clock of a bubble.
		result.verdict, result.detail = replayNotFollowed, "the test has begun or ceased to use testing/synctest"
	default:
		result = w.newFollower(t, s).replay(s, sameCause)
	}
	return result
}

// replay finds out whether the failure of the saved schedule s still occurs. The code may have changed since, so it
// makes each step of s where the present code best matches the step's anchor, its saved source location. If that run
// does not reproduce the failure, it tries similar schedules, whose failures count only if sameCause accepts them. If
// none fails, the result says whether the pass can be trusted.
func (f *follower) replay(s savedSchedule, sameCause func(*Outcome) bool) replayResult {
	reproduced := func(r *anchoredRun, outdated bool) replayResult {
		failure := &failedRun{schedule: r.schedule.runConfig(), outcome: r.outcome}
		return replayResult{verdict: replayReproduced, test: f.test, failure: failure, outdated: outdated}
	}
	closest := f.follow(s.Schedule, s.steps, detour{})
	if madeAllSteps := closest.lost == nil; closest.outcome.Failed && madeAllSteps {
		outdated := !closest.exact || s.version < currentVersion // a step has moved, or the file's format is old
		return reproduced(closest.anchoredRun, outdated)
	}
	if found := f.searchNear(s, closest.anchoredRun, sameCause); found != nil {
		const outdated = true // It took another schedule than the saved one.
		result := reproduced(found, outdated)
		result.searched = true
		return result
	}
	return f.judgePass(s, closest)
}

// judgePass decides whether the failure of the saved schedule s is fixed, given that neither closest, the run that
// followed s best, nor any run near it has reproduced the failure. That proves a fix only if s still fits the code.
func (f *follower) judgePass(s savedSchedule, closest followedRun) replayResult {
	result := replayResult{verdict: replayNotFollowed, test: f.test}
	switch {
	case f.worker.outOfTime():
		result.verdict = replayOutOfTime
	case !s.anchored:
		result.detail = "it passes, but has no anchors that show whether it still fits the code"
	case s.fragile:
		result.detail = "it passes, but the failure hung on the exact time or on random values that any edit can change"
	case s.goVersion != "" && s.goVersion != f.test.Package.goVersion():
		result.detail = "it passes, but the failure needed random values that " + s.goVersion + " may use differently"
	case closest.lost != nil: // a step could not be made
		result.detail = closest.lost.describeLoss(f.origins)
	default:
		result.verdict = replayPasses
		result.detail = fmt.Sprintf("it was followed and passes, and so do %d schedules near it", len(f.runs)-1)
	}
	return result
}

// describeLoss tells the user that the present code has no place for the step.
func (st step) describeLoss(origins map[string]anchor) string {
	if st.at.function == "" {
		return "the goroutines that it names no longer meet"
	}
	if origin := origins[st.goroutine]; origin.code != "" {
		return fmt.Sprintf("no goroutine from %s gets to its step in %s any more", origin.function, st.at.function)
	}
	return fmt.Sprintf("the test no longer gets to its step in %s", st.at.function)
}
