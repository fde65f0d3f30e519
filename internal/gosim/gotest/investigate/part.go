package investigate

import (
	"strings"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/triage"
)

// ShrinkPart is like Shrink, but first looks for the subtest or spec that fails in the same way by itself. If there is
// one, the test of the result runs only that.
func ShrinkPart(w *runner.Worker, t runner.Test, r *runner.FailedRun, outOfTime func() bool) *Failure {
	if r.Pinned { // A part has other schedules.
		return Shrink(w, t, r, outOfTime)
	}
	// Of a test that always fails, the report shows all subtests, as go test does.
	if t.RealTime || t.IsGroup() || t.After != "" || r.Outcome.Stopped() || r.UnderGoTest && r.Constant && !t.IsSuite() {
		return Shrink(w, t, r, outOfTime)
	}
	s := shrinker{w, outOfTime}
	failsAlike := func(o *diagnose.Outcome) bool { return o.Symptom == r.Outcome.Symptom }
	var parts []runner.Test
	for _, part := range s.failedParts(t, r) {
		// The user may have selected still less than a subtest, or only some of its subtests.
		if alone := t.Only(part); t.Selects(alone, nil) {
			if alone, ok := triage.StandsAlone(w, t, alone, failsAlike); ok {
				parts = append(parts, alone)
			}
		}
	}
	for _, part := range parts {
		if found := s.findInPart(part, r); found != nil && isSameBug(w, part, r, found) {
			return Shrink(w, part, found, outOfTime)
		}
	}
	// Seeds may not find a rare failure again. But once its schedule is short, that can be followed in the part.
	whole := Shrink(w, t, r, outOfTime)
	if len(parts) == 0 || len(whole.Switches) == 0 || outOfTime() {
		return whole
	}
	found := followIn(w, parts[0], whole)
	if found == nil || !isSameBug(w, parts[0], r, found) {
		return whole
	}
	return Shrink(w, parts[0], found, outOfTime)
}

// followIn follows the short schedule of f in t, which has more or fewer parts, and tries the schedules near it. It
// returns a run that fails as f does, or nil.
func followIn(w *runner.Worker, t runner.Test, f *Failure) *runner.FailedRun {
	saved, err := schedule.Parse(schedule.Format(w, WithMargin(w, f.Test, f).Reproducer()))
	if err != nil {
		return nil
	}
	saved.Sub, saved.Specs = "", nil
	return schedule.ReplaySaved(w, t, saved, func(o *diagnose.Outcome) bool { return o.Symptom == f.Symptom }).Failure
}

// OccursInWhole reports whether it has found the failure of r, a run of part, in the test from which Gyre has selected
// that part. Both tests have its symptom as their Focus.
func OccursInWhole(w *runner.Worker, whole, part runner.Test, r *runner.FailedRun, outOfTime func() bool) bool {
	s, q := shrinker{w, outOfTime}, manySeedsAfter(whole, r, 4*maxPartSteps)
	if s.runFor(q, r.Schedule) != nil {
		return true
	}
	if r.Outcome.Stopped() { // Each further run could take as long as the timeout.
		return false
	}
	if short := Shrink(w, part, r, outOfTime); followIn(w, whole, short) != nil {
		return true
	}
	return s.findAgain(q) != nil
}

// failedParts returns the parts of t that may suffice for the failure r, the smallest first.
func (s shrinker) failedParts(t runner.Test, r *runner.FailedRun) (parts []runner.Part) {
	symptom := r.Outcome.Described()
	for name := symptom.Test; strings.Contains(name, "/"); name = name[:strings.LastIndex(name, "/")] {
		parts = append(parts, runner.Part{Subtest: strings.TrimPrefix(name, t.Name+"/")})
	}
	if len(parts) > 0 || !t.IsSuite() || len(t.Specs) > 0 {
		return parts
	}
	specs := s.w.ListSpecs(t)
	i := specs.OfSymptom(symptom)
	if i < 0 && specs != nil && r.Outcome.Crash != diagnose.NoCrash && !r.Outcome.OnlyLeaked() {
		i = s.crashingSpec(t, r, specs)
	}
	if i < 0 {
		return nil
	}
	upTo, _ := specs.Ordered(i)
	return []runner.Part{{Specs: upTo}}
}

// crashingSpec returns the index of the spec during which the process of r has ended, or -1. Ginkgo has had no chance
// to report it, so the failure must be found again in a run that names each spec beforehand.
func (s shrinker) crashingSpec(t runner.Test, r *runner.FailedRun, specs diagnose.Specs) int {
	const maxSeeds = 30
	q := seedSearch{
		test: t, symptom: r.Outcome.Symptom, args: []string{runner.NameSpecs},
		from: r.Schedule.Seed, seeds: maxSeeds, steps: maxPartSteps,
	}
	found := s.runFor(q, NewFailure(t, r).RunConfig())
	if found == nil {
		found = s.findAgain(q)
	}
	if found == nil {
		return -1
	}
	return specs.Running(&found.Outcome)
}

// maxPartSteps limits the cost of finding a failure again in one part.
const maxPartSteps = 8_000_000

// findInPart looks for a run of part that fails as r, a run of the whole test, does. It returns nil if it finds none.
func (s shrinker) findInPart(part runner.Test, r *runner.FailedRun) *runner.FailedRun {
	switch o := s.w.Run(part, r.Schedule); {
	case o.Symptom == r.Outcome.Symptom:
		return &runner.FailedRun{Schedule: r.Schedule, Outcome: o}
	case o.RanNothing(), r.ByDefault: // A subtest whose name is random cannot be selected.
		return nil
	}
	return s.findAgain(manySeedsAfter(part, r, maxPartSteps))
}

// manySeedsAfter is seedsAfter with as many seeds as the steps allow.
func manySeedsAfter(t runner.Test, r *runner.FailedRun, steps uint64) seedSearch {
	const maxSeeds, seedsPerProcess = 1000, 20
	q := seedsAfter(t, r, maxSeeds)
	q.steps = steps
	// The first seeds have a process each, because a failure may need one in which nothing has run before.
	if t.IsRepeatable() {
		q.batch, q.alone = seedsPerProcess, seedsPerProcess
	}
	return q
}

// isSameBug reports whether found, a run of part, fails for the reason for which the whole test does in r. A part that
// relies on an earlier one can fail the same check without it, but then under every schedule.
func isSameBug(w *runner.Worker, part runner.Test, r, found *runner.FailedRun) bool {
	symptom := found.Outcome.Described()
	if r.Constant {
		return symptom.Message == r.Outcome.Described().Message
	}
	return triage.SomeSeedAvoids(w, part, []diagnose.Symptom{symptom})
}
