package gotest

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/finding"
)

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
	test    Test         // the test as it was run, with the subtests that the schedule names
	failure *failedRun   // the run that failed, if the verdict is replayReproduced
	others  []*failedRun // a run for each other way in which the test has failed meanwhile
	refused string       // what one of the runs was refused because it ran offline
	detail  string       // for replayPasses and replayNotFollowed, a clause that tells the user why

	// outdated is set if the failure was reproduced, but the file does not fit the code exactly or has an earlier format.
	// The file should then be refreshed with what formatSchedule returns for the shrunk failure.
	outdated bool
	searched bool // the failure is that of a schedule near the saved one
	renamed  bool // its cause is not the saved one, but probably has become of that by an edit
}

// replayFile replays a saved schedule, and returns whether its failure still occurs, perhaps under another name.
func (w *worker) replayFile(t Test, file *scheduleFile) (r replayResult) {
	t.Together = file.schedule.together
	// The schedule cannot be followed if a test that shared its process is gone.
	for _, name := range t.Together {
		if !slices.Contains(t.Package.testNames, name) {
			return replayResult{verdict: replayNotFollowed, test: t, detail: "the package has no test " + printable(name)}
		}
	}
	saved := file.Cause
	isSaved := func(s symptom) bool { return saved.IsZero() || saved.SameSymptom(s.cause) }
	inScope := func(s symptom) bool {
		return isSaved(s) && slices.ContainsFunc(file.Scope, func(scope finding.Scope) bool { return scope.Test == s.test })
	}
	// If the saved line is gone, any failure of its kind may be the saved one, and so rules out "fixed".
	mayHaveReplaced := func(s symptom) bool { return t.Package.mayHaveReplaced(s, saved) }
	mayBeSaved := func(o *Outcome) bool {
		return o.focusOn(inScope) || o.focusOn(isSaved) || !saved.IsLegacy() && o.focusOn(mayHaveReplaced)
	}
	switch {
	case file.schedule.process == processPlain:
		r = w.replayPlainly(t, mayBeSaved)
	case slices.ContainsFunc(t.Together, t.Package.cannotShareProcess):
		r = replayResult{verdict: replayNotFollowed, test: t, detail: "its tests can no longer be simulated together"}
	case t.RealTime:
		r = w.replayInRealTime(t, file.schedule.Seed, mayBeSaved)
		r.searched = true // real time follows no schedule, so any failure counts as found by a search
	default:
		r = w.replaySaved(t, file.schedule, mayBeSaved)
	}

	if r.failure != nil && !isSaved(r.failure.outcome.described()) {
		r.renamed, r.outdated = t.Package.isRenamed(r.failure.outcome.described(), saved, r.searched), true
		if !r.renamed {
			r = replayResult{verdict: replayNotFollowed, test: r.test, others: append(r.others, r.failure)}
		}
	}
	r.outdated = r.outdated || saved.IsZero()
	mayBeIt := func(other *failedRun) bool { return slices.ContainsFunc(other.outcome.symptoms, mayHaveReplaced) }
	if r.verdict == replayPasses && slices.ContainsFunc(r.others, mayBeIt) {
		r.verdict, r.detail = replayNotFollowed, "it passes, but a schedule near it fails in a similar way"
	}
	// What the simulation itself may have caused is left to the search with seeds, which looks into that.
	r.others = slices.DeleteFunc(r.others, func(other *failedRun) bool {
		r.refused = cmp.Or(r.refused, other.outcome.refused)
		other.outcome = w.confirmAlone(r.test, other.schedule, other.outcome)
		return !other.outcome.Failed || w.mayBeArtifact(r.test, other)
	})
	return r
}

// replaySaved runs a test under a saved schedule. If that passes, it searches the schedules near it.
//
// A run reproduces the failure only if sameCause accepts its outcome, so that another bug of the test is not taken for
// this one. sameCause may focus the outcome on a symptom.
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
		f := w.newFollower(t, s)
		result = f.replay(s, sameCause)
		result.others = f.otherFailures(result.failure)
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
	if madeAllSteps := closest.lost == nil; madeAllSteps && sameCause(&closest.outcome) {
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

// otherFailures returns a run of the follower for each symptom that the run shown, which may be nil, does not have.
func (f *follower) otherFailures(shown *failedRun) (others []*failedRun) {
	var seen []symptom
	if shown != nil {
		seen = slices.Clone(shown.outcome.symptoms)
	}
	isNew := func(s symptom) bool {
		return !slices.ContainsFunc(seen, func(old symptom) bool { return old.name == s.name })
	}
	for _, r := range f.runs {
		if slices.ContainsFunc(r.outcome.symptoms, isNew) {
			others = append(others, &failedRun{schedule: r.schedule.runConfig(), outcome: r.outcome})
			seen = append(seen, r.outcome.symptoms...)
		}
	}
	return others
}

// judgePass decides whether the failure of the saved schedule s is fixed, given that neither closest, the run that
// followed s best, nor any run near it has reproduced the failure. That proves a fix only if s still fits the code.
func (f *follower) judgePass(s savedSchedule, closest followedRun) replayResult {
	result := replayResult{verdict: replayNotFollowed, test: f.test}
	switch {
	case f.worker.outOfTime():
		result.verdict = replayOutOfTime
	case closest.outcome.Failed: // That may have cut the run short.
		result.detail = "the test fails in another way under it"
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
