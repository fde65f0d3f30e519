package search

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
)

// A test with some costly subtests or specs can afford only a few seeds, and its cheap ones would get no more than
// that. So those also run without the others, with a share of the budget of their own.

const (
	partsShare     = 6   // the cheap parts of all tests get at most one part in so many of their package's steps
	cheapPartShare = 4   // the cheap parts of a test cost at most one part in so many of the whole, together
	maxParts       = 100 // for one process, whose arguments name them
)

// A weighedPart is a subtest that has none of its own, or some specs, with its cost in any unit.
type weighedPart struct {
	runner.Part
	cost uint64
}

// cheapPartRuns returns the round that searches the cheap parts of each test that cannot afford enough seeds. A search
// without a budget runs only the seeds that the user has named.
func (s *Search) cheapPartRuns(ctx context.Context) Round {
	sharers := map[*build.Package]uint64{}
	tests := slices.DeleteFunc(slices.Clone(s.tests), func(t *State) bool {
		hasParts := len(cheapParts(t.subtests)) > 0 || t.IsSuite()
		isSearched := s.Budget > 0 && t.IsReady() && !t.IsStopped() && !t.Current().RealTime && !s.NeedsNoSeeds(t)
		isCostly := s.enoughSeeds()*t.stepsPerSeed() > firstAllotment*t.allowance
		return !hasParts || !isSearched || !isCostly || t.After != ""
	})
	for _, t := range tests {
		sharers[t.Package]++
	}
	return Round{Count: uint64(len(tests)), Run: func(n uint64) Step {
		t := tests[n]
		w, release := s.Acquire(t, s.Deadline())
		defer release()
		w.OverBudget = func(running time.Duration) bool { return s.packageExceedsBudget(t.Package, running) }
		start, stepsBefore := time.Now(), w.Steps
		jobs := s.searchCheapParts(ctx, w, t, stepsBefore+s.packageSteps()/partsShare/sharers[t.Package])
		steps, took := w.Steps-stepsBefore, time.Since(start)
		return Step{Merge: func() (failures []Failure) {
			for _, job := range jobs {
				failures = append(failures, s.collect(t, job)...)
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			s.of(t.Package).partSteps += steps
			t.took += took
			return failures
		}}
	}}
}

// searchCheapParts runs seeds of the cheap parts of t until w has used end steps, and returns the jobs. If some of
// those are again far cheaper than the rest, they get a part of the steps for themselves.
func (s *Search) searchCheapParts(ctx context.Context, w *runner.Worker, t *State, end uint64) (jobs []*jobResult) {
	const maxTiers = 3
	all := t.subtests
	if t.IsSuite() {
		all = weighSpecs(w, t, end)
	}
	var tiers [][]weighedPart
	for tier := cheapParts(all); len(tier) > 0 && len(tiers) < maxTiers; tier = cheapParts(tier) {
		tiers = append(tiers, tier)
	}
	for i, tier := range tiers {
		part := runAlone(w, t, tier, all)
		if part == nil {
			continue
		}
		sharers := uint64(len(tiers) - i)
		isLast := w.Steps+part.stepsToReach(s.enoughSeeds()) <= end // The cheaper ones get enough seeds with these.
		if isLast {
			sharers = 1
		}
		jobs = append(jobs, s.searchPart(ctx, w, part, w.Steps+(end-min(end, w.Steps))/sharers)...)
		if isLast {
			break
		}
	}
	return jobs
}

// weighSubtests returns the innermost subtests of a test that have run, in the order of their names.
func weighSubtests(test string, results map[string]overlay.TestResult) (parts []weighedPart) {
	isParent := map[string]bool{}
	for name := range results {
		for _, parent := range parentsOf(name) {
			isParent[parent] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(results)) {
		if subtest, ok := strings.CutPrefix(name, test+"/"); ok && !isParent[name] && !results[name].Skipped {
			parts = append(parts, weighedPart{runner.Part{Subtest: subtest}, results[name].Work})
		}
	}
	return parts
}

// parentsOf returns the names of the tests that contain a subtest, the outermost first.
func parentsOf(name string) (parents []string) {
	for i := range len(name) {
		if name[i] == '/' {
			parents = append(parents, name[:i])
		}
	}
	return parents
}

// weighSpecs runs each spec of a suite alone, and returns those that pass. It returns nil if that would take more than
// half of the steps that w has left until end.
func weighSpecs(w *runner.Worker, t *State, end uint64) (parts []weighedPart) {
	specs, process := w.SpecsOf(t.Test), t.processSteps()
	if len(specs) < 2 || w.Steps+2*(uint64(len(specs))*process+t.firstSteps) > end {
		return nil
	}
	for _, p := range specs {
		alone, before := t.Only(p), w.Steps
		if before > end || w.OutOfTime() {
			return nil
		}
		if o := w.Run(alone, alone.DefaultSchedule()); hasPassed(&o) {
			parts = append(parts, weighedPart{p, w.Steps - before})
		}
	}
	return parts
}

func hasPassed(o *diagnose.Outcome) bool { return !o.Failed && !o.OutOfTime && !o.RanNothing() }

// cheapParts returns the parts that gain much from running without the others, the cheapest first.
func cheapParts(parts []weighedPart) []weighedPart {
	total := uint64(0)
	for _, p := range parts {
		total += p.cost
	}
	parts = slices.Clone(parts)
	slices.SortStableFunc(parts, func(a, b weighedPart) int { return cmp.Compare(a.cost, b.cost) })
	sum := uint64(0)
	for i, p := range parts {
		sum += p.cost
		isNearAverage := 2*p.cost*uint64(len(parts)) >= total
		if sum > total/cheapPartShare || isNearAverage {
			return parts[:i]
		}
	}
	return nil
}

// selection returns the fewest parts that select the chosen ones among all, and no others, up to maxParts.
func selection(chosen, all []weighedPart) (parts []runner.Part) {
	isChosen, hasOthers := map[string]bool{}, map[string]bool{}
	for _, p := range chosen {
		isChosen[p.Subtest] = true
	}
	for _, p := range all {
		for _, parent := range parentsOf(p.Subtest) {
			hasOthers[parent] = hasOthers[parent] || !isChosen[p.Subtest]
		}
	}
	for _, p := range chosen {
		parents := parentsOf(p.Subtest)
		if i := slices.IndexFunc(parents, func(name string) bool { return !hasOthers[name] }); i >= 0 {
			p.Subtest = parents[i]
		}
		isListed := func(other runner.Part) bool { return p.Subtest != "" && other.Subtest == p.Subtest }
		if len(parts) < maxParts && !slices.ContainsFunc(parts, isListed) {
			parts = append(parts, p.Part)
		}
	}
	return parts
}

// runAlone runs the chosen parts of t under the default schedule, and returns them as a test, or nil if they do not
// pass. A subtest that fails there relies on one that is left out, or has been reported, and is left out as well.
func runAlone(w *runner.Worker, t *State, chosen, all []weighedPart) *State {
	for range 2 {
		parts := selection(chosen, all)
		// The user may have selected only some of the subtests of a parent.
		if slices.ContainsFunc(parts, func(p runner.Part) bool { return !t.Selects(t.Only(p), nil) }) {
			return nil
		}
		if len(parts) == 0 {
			return nil
		}
		part, before := &State{Test: t.Only(parts...), quick: true}, w.Steps
		o := w.Run(part.Test, part.DefaultSchedule())
		if hasPassed(&o) {
			part.setupSteps = t.setupSteps
			part.firstSteps = max(w.Steps-before, t.processSteps()+1) - t.processSteps()
			return part
		}
		chosen = slices.DeleteFunc(slices.Clone(chosen), func(p weighedPart) bool {
			return o.Reports.Results[t.Name+"/"+p.Subtest].Failed
		})
	}
	return nil
}

// searchPart runs seeds of a part until w has used end steps, and returns the jobs. Seeds that pass prove nothing about
// the whole test, so they are previews.
func (s *Search) searchPart(ctx context.Context, w *runner.Worker, part *State, end uint64) (jobs []*jobResult) {
	// The first batch is small, because seeds may cost far more than the default schedule.
	const firstBatch, maxGrowth = 16, 16
	start, perSeed := w.Steps, part.firstSteps
	for done := uint64(0); done < s.Count && w.Steps < end && ctx.Err() == nil && !w.OutOfTime(); {
		job := seedJob{test: part, kind: freshSeeds, from: s.First + done, n: 1}
		if part.canBatch() {
			job.kind = previewSeeds
			job.n = min(s.Count-done, max(maxGrowth*done, firstBatch), roundDown((end-w.Steps)/perSeed))
		}
		r := runJob(w, ctx, job)
		r.seedFailures = slices.DeleteFunc(r.seedFailures, func(f *runner.FailedRun) bool {
			return triage.MayBeArtifact(w, r.test, f)
		})
		jobs, done = append(jobs, r), done+r.seeds
		perSeed = max((w.Steps-start)/max(done, 1), 1)
		if r.hangs || part.canBatch() && w.Steps+2*part.processSteps() > end {
			break
		}
	}
	return jobs
}
