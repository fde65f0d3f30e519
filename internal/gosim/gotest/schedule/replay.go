package schedule

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// A Verdict says what became of a saved schedule.
type Verdict int

// The verdicts of a replay.
const (
	Reproduced  Verdict = iota // the test fails under the schedule, or under one near it
	Passes                     // the schedule was followed and passes, and so do those near it
	NotFollowed                // the schedule does not fit the code, and those near it pass
	OutOfTime                  // the worker's deadline passed before there was an answer
)

// A Result is the result of ReplaySaved.
type Result struct {
	Verdict Verdict
	Test    runner.Test         // the test as it was run, with the subtests that the schedule names
	Failure *runner.FailedRun   // the run that failed, if the verdict is Reproduced
	Others  []*runner.FailedRun // a run for each other way in which the test has failed meanwhile
	Closest *diagnose.Outcome   // without a Failure, that of the run that came closest to the schedule, if any
	Refused string              // what one of the runs was refused because it ran offline
	Detail  string              // for Passes and NotFollowed, a clause that tells the user why

	// Outdated is set if the failure was reproduced, but the file does not fit the code exactly or has an earlier format.
	// The file should then be refreshed with what Format returns for the shrunk failure.
	Outdated bool
	Searched bool // the failure is that of a schedule near the saved one
	Renamed  bool // its cause is not the saved one, but probably has become of that by an edit
}

// ReplayFile replays a saved schedule, and returns whether its failure still occurs, perhaps under another name.
// cannotShareProcess reports whether a test is known not to be simulated as the members of a group are.
func ReplayFile(w *runner.Worker, t runner.Test, file *File, cannotShareProcess func(test string) bool) (r Result) {
	t.Together = file.Schedule.together
	// The schedule cannot be followed if a test that shared its process is gone.
	for _, name := range t.Together {
		if !slices.Contains(t.Package.TestNames, name) {
			return Result{Verdict: NotFollowed, Test: t, Detail: "the package has no test " + source.Printable(name)}
		}
	}
	saved := t.Package.FollowMoves(file.Cause, t.Name)
	isSaved := func(s diagnose.Symptom) bool { return saved.IsZero() || saved.SameSymptom(s.Cause) }
	inScope := func(s diagnose.Symptom) bool {
		return isSaved(s) && slices.ContainsFunc(file.Scope, func(scope finding.Scope) bool { return scope.Names(s.Test) })
	}
	// If the saved line is gone, any failure of its kind may be the saved one, and so rules out "fixed".
	mayHaveReplaced := func(s diagnose.Symptom) bool { return diagnose.MayHaveReplaced(&t.Package.Tree, s, saved) }
	mayBeSaved := func(o *diagnose.Outcome) bool {
		return o.FocusOn(inScope) || o.FocusOn(isSaved) || !saved.IsLegacy() && o.FocusOn(mayHaveReplaced)
	}
	switch {
	case file.Schedule.process == processPlain:
		r = replayPlainly(w, t, mayBeSaved)
	case slices.ContainsFunc(t.Together, cannotShareProcess):
		r = Result{Verdict: NotFollowed, Test: t, Detail: "its tests can no longer be simulated together"}
	case t.RealTime:
		r = ReplayInRealTime(w, t, file.Schedule.Seed, mayBeSaved)
		r.Searched = true // real time follows no schedule, so any failure counts as found by a search
	case len(t.Apart) > 0 && file.Schedule.FromSeed: // It was probably saved in real time.
		r = ReplayInRealTime(w, t.RealTimeParts(), file.Schedule.Seed, mayBeSaved)
		r.Searched = true
	default:
		r = ReplaySaved(w, t, file.Schedule, mayBeSaved)
		mayNeedEarlierRuntime := file.Surroundings == nil && (t.Package.DetectsRaces() || saved.IsKind(diagnose.KindLeak))
		if r.Failure == nil && mayNeedEarlierRuntime {
			r = replayWithEarlierRuntime(w, r, file.Schedule, mayBeSaved)
		}
	}

	if r.Failure != nil && !isSaved(r.Failure.Outcome.Described()) {
		r.Renamed, r.Outdated = diagnose.IsRenamed(&t.Package.Tree, r.Failure.Outcome.Described(), saved, r.Searched), true
		if !r.Renamed {
			r = Result{Verdict: NotFollowed, Test: r.Test, Others: append(r.Others, r.Failure)}
		}
	}
	r.Outdated = r.Outdated || saved.IsZero()
	mayBeIt := func(other *runner.FailedRun) bool {
		return slices.ContainsFunc(other.Outcome.Symptoms, mayHaveReplaced)
	}
	if r.Verdict == Passes && slices.ContainsFunc(r.Others, mayBeIt) {
		r.Verdict, r.Detail = NotFollowed, "it passes, but a schedule near it fails in a similar way"
	}
	// What the simulation itself may have caused is left to the search with seeds, which looks into that.
	r.Others = slices.DeleteFunc(r.Others, func(other *runner.FailedRun) bool {
		r.Refused = cmp.Or(r.Refused, other.Outcome.Refused)
		other.Outcome = w.ConfirmAlone(r.Test, other.Schedule, other.Outcome)
		return !other.Outcome.Failed || triage.MayBeArtifact(w, r.Test, other)
	})
	return r
}

// replayWithEarlierRuntime follows a schedule that has not failed in the result r once more, as earlier releases would
// have. It returns r unless that fails. The files of those releases record no surroundings.
func replayWithEarlierRuntime(w *runner.Worker, r Result, s Saved, sameCause func(*diagnose.Outcome) bool) Result {
	s.Modes |= overlay.EarlierRuntime
	if run := newFollower(w, r.Test, s).follow(s.Schedule, s.steps, detour{}); sameCause(&run.outcome) {
		failure := &runner.FailedRun{Schedule: run.schedule.RunConfig(), Outcome: run.outcome}
		return Result{Verdict: Reproduced, Test: r.Test, Failure: failure, Others: r.Others}
	}
	return r
}

// ReplaySaved runs a test under a saved schedule. If that passes, it searches the schedules near it.
//
// A run reproduces the failure only if sameCause accepts its outcome, so that another bug of the test is not taken for
// this one. sameCause may focus the outcome on a symptom.
func ReplaySaved(w *runner.Worker, t runner.Test, s Saved, sameCause func(*diagnose.Outcome) bool) (r Result) {
	for i, unmasked := range s.unmasked(w, t) {
		next := replayUnmasked(w, t, unmasked, sameCause)
		if next.Verdict == Reproduced {
			return next
		} else if i == 0 || r.Verdict == Passes {
			r = next
		}
	}
	return r
}

// replayUnmasked is ReplaySaved for a schedule that has the real names of its subtests and specs.
func replayUnmasked(w *runner.Worker, t runner.Test, s Saved, sameCause func(*diagnose.Outcome) bool) Result {
	whole := t
	t = s.selectParts(t)
	t.Input, whole.Input = s.Input, s.Input
	// Gyre simulates either the synctest bubble of a test or, if it opens none, its whole process. The source can suggest
	// a bubble where there is none, so unless the schedule was saved for a bubble, run the test once to see.
	if !t.WholeProcess && s.process != processBubble {
		o := w.Run(t, t.DefaultSchedule())
		t.WholeProcess = o.Bubbles == 0 && !o.OutOfTime
	}
	result := Result{Test: t}
	switch {
	case w.OutOfTime():
		result.Verdict = OutOfTime
	case s.process != processUnknown && s.process != processOf(t):
		// The schedule was saved for the other kind of simulation. Its delays could break a test that relies on the exact
		// clock of a bubble.
		result.Verdict, result.Detail = NotFollowed, "the test has begun or ceased to use testing/synctest"
	default:
		whole.WholeProcess = t.WholeProcess
		f, whyWhole := followerOfPart(w, whole, t, s, sameCause)
		result = f.replay(s, sameCause)
		if whyWhole != "" {
			result.Outdated = result.Failure != nil
			if result.Verdict == Passes {
				result.Verdict, result.Detail = NotFollowed, whyWhole
			}
		}
		result.Others = f.otherFailures(result.Failure)
	}
	return result
}

// followerOfPart returns a follower for part, which s selects from whole. If the runs of part would say nothing about
// the test as it is written, it returns one for whole, and the reason.
func followerOfPart(
	w *runner.Worker, whole, part runner.Test, s Saved, sameCause func(*diagnose.Outcome) bool,
) (_ *follower, whyWhole string) {
	f := newFollower(w, part, s)
	if s.Sub == "" && len(s.Specs) == 0 && part.RunsSameParts(whole) {
		return f, ""
	}
	first := f.run(s.Schedule).outcome
	if first.RanNothing() { // A subtest or spec may have been renamed, and a run of nothing must not pass for a fix.
		return newFollower(w, whole, s), "its subtest or spec no longer runs"
	}
	if !first.Failed || part.RunsSameParts(whole) {
		return f, ""
	}
	part, ok := triage.StandsAlone(w, whole, part, sameCause)
	if !ok {
		return newFollower(w, whole, s), "its subtest or spec no longer passes without the others"
	}
	return newFollower(w, part, s), ""
}

// selectParts returns t, limited to the subtests or specs that the schedule was saved for.
func (s Saved) selectParts(t runner.Test) runner.Test {
	t.Sub = cmp.Or(s.Sub, t.Sub)
	if t.IsSuite() && len(s.Specs) > 0 {
		t.Specs = s.Specs
	}
	if len(s.apart) > 0 && (t.IsSuite() || s.apart[0].Subtest != "") {
		t.Apart = s.apart
	}
	return t
}

// replay finds out whether the failure of the saved schedule s still occurs. The code may have changed since, so it
// makes each step of s where the present code best matches the step's anchor, its saved source location. If that run
// does not reproduce the failure, it tries similar schedules, whose failures count only if sameCause accepts them. If
// none fails, the result says whether the pass can be trusted.
func (f *follower) replay(s Saved, sameCause func(*diagnose.Outcome) bool) Result {
	reproduced := func(r *anchoredRun, outdated bool) Result {
		failure := &runner.FailedRun{Schedule: r.schedule.RunConfig(), Outcome: r.outcome}
		return Result{Verdict: Reproduced, Test: f.test, Failure: failure, Outdated: outdated}
	}
	closest := f.follow(s.Schedule, s.steps, detour{})
	if madeAllSteps := closest.lost == nil; madeAllSteps && sameCause(&closest.outcome) {
		outdated := !closest.exact || s.version < currentVersion // a step has moved, or the file's format is old
		return reproduced(closest.anchoredRun, outdated)
	}
	if found := f.searchNear(s, closest.anchoredRun, sameCause); found != nil {
		const outdated = true // It took another schedule than the saved one.
		result := reproduced(found, outdated)
		result.Searched = true
		return result
	}
	return f.judgePass(s, closest)
}

// otherFailures returns a run of the follower for each symptom that the run shown, which may be nil, does not have.
func (f *follower) otherFailures(shown *runner.FailedRun) (others []*runner.FailedRun) {
	var seen []diagnose.Symptom
	if shown != nil {
		seen = slices.Clone(shown.Outcome.Symptoms)
	}
	isNew := func(s diagnose.Symptom) bool {
		return !slices.ContainsFunc(seen, func(old diagnose.Symptom) bool { return old.Name == s.Name })
	}
	for _, r := range f.failed {
		if slices.ContainsFunc(r.outcome.Symptoms, isNew) {
			others = append(others, &runner.FailedRun{Schedule: r.schedule.RunConfig(), Outcome: r.outcome})
			seen = append(seen, r.outcome.Symptoms...)
		}
	}
	return others
}

// judgePass decides whether the failure of the saved schedule s is fixed, given that neither closest, the run that
// followed s best, nor any run near it has reproduced the failure. That proves a fix only if s still fits the code.
func (f *follower) judgePass(s Saved, closest followedRun) Result {
	result := Result{Verdict: NotFollowed, Test: f.test, Closest: &closest.outcome}
	switch {
	case f.worker.OutOfTime():
		result.Verdict = OutOfTime
	case closest.outcome.Unfit != "":
		result.Detail = source.Printable(closest.outcome.Unfit)
	case closest.outcome.Failed: // That may have cut the run short.
		result.Detail = "the test fails in another way under it"
	case !s.Anchored:
		result.Detail = "it passes, but has no anchors that show whether it still fits the code"
	case s.fragile:
		result.Detail = "it passes, but the failure hung on the exact time or on random values that any edit can change"
	case s.goVersion != "" && s.goVersion != f.test.Package.GoVersion():
		result.Detail = "it passes, but the failure needed random values that " + s.goVersion + " may use differently"
	case closest.lost != nil: // a step could not be made
		result.Detail = closest.lost.describeLoss(f.origins)
	default:
		result.Verdict = Passes
		result.Detail = fmt.Sprintf("it was followed and passes, and so do %d schedules near it", f.runs-1)
	}
	return result
}

// describeLoss tells the user that the present code has no place for the step.
func (st step) describeLoss(origins map[string]anchor) string {
	if st.at.Function == "" {
		return "the goroutines that it names no longer meet"
	}
	if origin := origins[st.goroutine]; origin.Code != "" {
		return fmt.Sprintf("no goroutine from %s gets to its step in %s any more", origin.Function, st.at.Function)
	}
	return fmt.Sprintf("the test no longer gets to its step in %s", st.at.Function)
}

// ReplayInRealTime repeats the seed of a saved failure. In real time no schedule can be followed, so runs that pass
// never show that the failure is fixed.
func ReplayInRealTime(w *runner.Worker, t runner.Test, seed uint64, sameCause func(*diagnose.Outcome) bool) Result {
	const maxRuns, maxTime = 20, 5 * time.Second
	var o diagnose.Outcome
	for n, start := 0, time.Now(); n < maxRuns && time.Since(start) < maxTime; n++ {
		o = w.RunInRealTime(t, seed, w.Timeout)
		switch {
		case o.OutOfTime:
			return Result{Verdict: OutOfTime, Test: t}
		case o.Failed && sameCause(&o):
			failure := &runner.FailedRun{Schedule: t.SeededSchedule(seed), Outcome: o}
			return Result{Verdict: Reproduced, Test: t, Failure: failure}
		}
	}
	return Result{Verdict: NotFollowed, Test: t, Closest: &o, Detail: "the test runs in real time"}
}

// replayPlainly repeats a plain run that has failed. Such a failure occurs every time, so one run tells.
func replayPlainly(w *runner.Worker, t runner.Test, sameCause func(*diagnose.Outcome) bool) Result {
	t.RealTime, t.Plain, t.Count = true, true, w.Repeat
	r := Result{Verdict: NotFollowed, Test: t}
	switch o := w.RunInRealTime(t, 0, w.Timeout); {
	case !o.Failed:
		r.Verdict, r.Detail = Passes, "it passes in real time"
	case sameCause(&o):
		r.Verdict, r.Failure = Reproduced, &runner.FailedRun{Schedule: t.SeededSchedule(0), Outcome: o, UnderGoTest: true}
	}
	return r
}

// AppliesTo reports whether replaying the file in t can tell anything about its finding. That is not so for a data race
// without the race detector, or if the schedule needs tests, subtests or specs that the user has excluded. args are the
// arguments for the test binary.
func (file *File) AppliesTo(t runner.Test, args []string) bool {
	p := t.Package
	lacksDetector := file.NeedsRace() && !p.DetectsRaces()
	otherSubtests := !t.Selects(runner.Test{Sub: file.Schedule.Sub, Specs: file.Schedule.Specs}, args)
	skipsCompanion := slices.ContainsFunc(file.Schedule.together, func(name string) bool {
		return slices.Contains(p.Skipped, name)
	})
	return !lacksDetector && !otherSubtests && !skipsCompanion
}
