package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/sim"
)

// These are the types with which a subject answers the campaign.
type (
	caseRound  = campaign.Round[*Case]
	caseResult = campaign.Result[*Case]
	failure    = campaign.Failure[*Case]
)

// Rounds implements campaign.Searcher. The first run has no faults. It shows where faults are likely to matter and
// which operations a test program offers. The second is the scenario as written, whose faults the generated plans do
// not have. The time limit applies to both, since a scenario can be of any length.
func (s *Subject) Rounds(ctx context.Context) iter.Seq[caseRound] {
	once := func(run func(context.Context) caseResult) caseRound {
		return caseRound{Count: 1, Run: func(uint64) caseResult { return run(ctx) }}
	}
	s.failsAnyway = s.repeatsFailingCause
	rounds := []caseRound{once(s.runWithoutFaults)}
	if s.kind().HasTimeline(s.Base) {
		rounds = append(rounds, once(s.runAsWritten))
	}
	// A finding of the resumed seeds may have no file, as when it was pre-existing. It must occur again to be counted.
	failed := s.failedEarlier
	rounds = append(rounds, caseRound{Count: uint64(len(failed)), Run: func(n uint64) caseResult {
		return s.runAgain(ctx, failed[n])
	}})
	seeds := caseRound{From: s.result.Seeds, Count: s.Shard.Size(s.Count), Run: func(n uint64) caseResult {
		return s.runSeed(ctx, s.Shard.Seed(s.First, n))
	}}
	return func(yield func(caseRound) bool) {
		for _, round := range rounds {
			if !yield(round) {
				return
			}
		}
		s.began = true // The campaign stops asking for rounds when ctx ends, so these have run to their end.
		yield(seeds)
	}
}

func (s *Subject) runWithoutFaults(ctx context.Context) caseResult {
	var t trial
	draft, err := s.dryRun(ctx)
	if err == nil {
		t, err = s.runBaseline(ctx)
	}
	if errors.Is(err, world.ErrCanceled) {
		return caseResult{}
	}
	if err == nil {
		err = s.checkBaseline(t)
	}
	if err != nil {
		return caseResult{Err: err}
	}
	return caseResult{Failures: s.failuresOf(ctx, t), Merge: func(*caseResult) error {
		s.draft, s.withoutFaults = draft, t
		if t.err == nil {
			s.ops = t.Ops
			s.addUnjudged(t.Unjudged)
			s.merge(t.Asserts, t.Missing)
			s.gaps = append(s.gaps, gapsOfSearch(t.Outcome)...)
		}
		// Without a timeline this run is the scenario as written, unless a test waits to be told its operations.
		if !s.kind().HasTimeline(s.Base) && len(s.ops) == 0 && ctx.Err() == nil {
			s.gaps = append(s.gaps, s.gapsAsWritten(t)...)
		} else if t.err == nil {
			s.gaps = append(s.gaps, t.unsupported("the run without faults")...)
		}
		return nil
	}}
}

func (s *Subject) runAsWritten(ctx context.Context) caseResult {
	t := s.tryProvisionally(ctx, s.Base.Clone(), asWritten)
	return caseResult{Failures: s.failuresOf(ctx, t), Merge: func(*caseResult) error {
		if ctx.Err() == nil {
			s.gaps = append(s.gaps, s.gapsAsWritten(t)...)
		}
		if t.err == nil {
			s.kind().Tally(t.Outcome)
			s.outlasted = expect.AddOutlasted(s.outlasted, t.Outlasted...)
			s.merge(t.Asserts, t.Missing)
		}
		return t.fatal()
	}}
}

const asWritten = "the scenario as written"

// gapsOfSearch returns what the scenario asks of a search, and what its run without faults shows to be impossible.
func gapsOfSearch(baseline *expect.Outcome) (gaps []gap) {
	for _, o := range baseline.Omissions {
		if o.Kind == expect.NoTarget || o.Kind == expect.NoVariation {
			gaps = append(gaps, gap{o.Kind, asWritten, o.Why})
		}
	}
	return gaps
}

// gapsAsWritten returns the gaps of the run of the scenario as written. Unlike a generated run, it owes all its lines.
func (s *Subject) gapsAsWritten(t trial) []gap {
	gaps := t.gaps(asWritten)
	if t.err != nil {
		return gaps
	}
	for _, o := range t.Omitted(s.Base) {
		switch base := s.withoutFaults; {
		case o.Kind == expect.Uncompared && base.failed(): // That failure is a finding, which may be accepted.
		case o.Kind == expect.ShortRun && base.err == nil && !slices.Contains(base.Omissions, o): // Seeds are as long.
		default:
			gaps = append(gaps, gap{o.Kind, asWritten, o.Why})
		}
	}
	return gaps
}

// runAgain runs a seed that the totals of a resumed campaign have already.
func (s *Subject) runAgain(ctx context.Context, seed sim.Seed) caseResult {
	return s.resultOf(ctx, s.trySeed(ctx, seed, finding.Cause{}))
}

// resultOf returns the failures of the runs of a seed, and the first error that ends the campaign.
func (s *Subject) resultOf(ctx context.Context, trials []trial) (r caseResult) {
	for _, t := range trials {
		r.Failures, r.Err = append(r.Failures, s.failuresOf(ctx, t)...), cmp.Or(r.Err, t.fatal())
	}
	return r
}

// fatal returns the error of a run if it means that no other run would fare better.
func (t trial) fatal() error {
	if t.canceled() || t.hitLimit() {
		return nil
	}
	return t.err
}

// runSeed runs the plans that a seed generates. The seed enters the journal once its failures are recorded.
func (s *Subject) runSeed(ctx context.Context, seed sim.Seed) caseResult {
	trials := s.trySeed(ctx, seed, finding.Cause{})
	// A run that is canceled after a violation has an outcome, but not all of it.
	canceled := slices.ContainsFunc(trials, func(t trial) bool {
		return t.canceled() || t.err == nil && t.CutShort && ctx.Err() != nil
	})
	r := s.resultOf(ctx, trials)
	r.Last = canceled
	if t := trials[0]; t.err == nil && t.Violation == nil && t.Tangled != "" { // Calls and returns cannot be matched.
		r.Err = fmt.Errorf("seed %s: %s", seed, t.Tangled)
	}
	r.Merge = func(r *caseResult) error {
		s.canceled = s.canceled || canceled
		if canceled {
			return nil
		}
		added, failures := s.tally(seed, trials), r.Failures
		if !s.canceled {
			s.count(added)
			r.Commit = func() error { return s.commit(seed, added, failures) }
		}
		return nil
	}
	return r
}

// tally adds to the totals what the runs of a seed have shown apart from violations, and returns what it has added.
func (s *Subject) tally(seed sim.Seed, trials []trial) progress {
	before, name := s.totals(), "seed "+seed.String()
	var gaps []gap
	var outlasted []expect.Outlasted
	var virtual, outage sim.Duration
	for _, t := range trials {
		virtual += t.virtualTime()
		if t.err == nil {
			s.kind().Tally(t.Outcome)
			s.addUnjudged(s.kind().Unjudged(t.Outcome))
			s.answered = s.answered.Plus(t.Answered)
			s.merge(t.Asserts, t.Missing)
		}
		if t.err == nil && t.Undecided == "" {
			outlasted = expect.AddOutlasted(outlasted, t.Outlasted...)
		}
		switch own := t.gaps(name); {
		case t.isInterleaved: // The other runs of the seed say what cannot be checked.
		case !t.isLongOutage:
			gaps = append(gaps, own...)
		case len(own) == 0:
			outage = max(outage, t.plan.LongestOutage())
		case t.err == nil && len(t.Missing) > 0:
			gaps = append(gaps, t.unsupported(name)...)
		default:
			s.addUnjudged([]cli.Note{cli.Remark(cli.OneRun, uncheckedOutage)})
		}
	}
	added := s.totals().since(before)
	added.Seeds, added.Virtual, added.Outage = 1, virtual, outage
	added.Outlasted, s.outlasted = outlasted, expect.AddOutlasted(s.outlasted, outlasted...)
	added.Requests = requestsOf(trials)
	s.result.Requests.Add(added.Requests)
	added.Gaps, added.Decided = gaps, trials[0].err == nil && trials[0].Undecided == "" && trials[0].provisional == nil
	s.longestOutage = max(s.longestOutage, outage)
	// A seed may have only a part of the workload, or keep the operator from all of it. Whether the whole workload tests
	// the operator is decided by the scenario as written.
	added.Gaps = slices.DeleteFunc(added.Gaps, func(g gap) bool { return g.Kind == expect.Untested })
	s.gaps, s.decided = append(s.gaps, added.Gaps...), s.decided || added.Decided
	s.finished++
	return added
}

// requestsOf returns what the files of requests have exercised in some runs, or nil if there are none.
func requestsOf(trials []trial) (sum *requests.Tally) {
	for _, t := range trials {
		if t.err == nil && t.Requests != nil {
			sum = cmp.Or(sum, &requests.Tally{})
			sum.Add(t.Requests)
		}
	}
	return sum
}

// count adds a seed that has finished to the result.
func (s *Subject) count(added progress) {
	s.result.Seeds, s.result.Virtual = s.result.Seeds+1, s.result.Virtual+added.Virtual
	s.uncommitted.Seeds, s.uncommitted.Virtual = s.uncommitted.Seeds+1, s.uncommitted.Virtual+added.Virtual
	s.result.IsUntested = slices.ContainsFunc(s.gaps, func(g gap) bool { return g.Kind == expect.Untested })
	s.result.Pending = len(s.campaign.Pending())
	if s.Progress != nil {
		s.Progress(&s.result)
	}
}

// commit enters a seed whose failures have been recorded into the journal.
func (s *Subject) commit(seed sim.Seed, added progress, failures []*failure) error {
	counted := map[string]bool{} // Several runs of the seed may show one finding.
	for _, f := range failures {
		id := s.campaign.Judge(f.Occurrence).ID
		if counted[id] {
			continue
		}
		counted[id] = true
		s.seedsOf[id]++
		if s.seedsOf[id] == 1 {
			added.Failed = &seed
		}
	}
	added.Decided = added.Decided || s.waits.hasVerdict.Load()
	s.uncommitted.Seeds, s.uncommitted.Virtual = s.uncommitted.Seeds-1, s.uncommitted.Virtual-added.Virtual
	return s.campaign.Log(added.masked())
}

// failuresOf returns a failure for each violation of a run.
func (s *Subject) failuresOf(ctx context.Context, t trial) (all []*failure) {
	if t.err != nil {
		return nil
	}
	for _, v := range t.Violations {
		f := s.newFailure(t, v)
		// The campaign asks HasCause for one failure at a time. Its runs are done here, in parallel.
		for _, cause := range s.campaign.Candidates(f.Occurrence) {
			if s.hasCause(ctx, f, cause) {
				break
			}
		}
		all = append(all, f)
	}
	return all
}

// newFailure returns the failure, not yet shrunk, that describes run t as if v were its only violation.
func (s *Subject) newFailure(t trial, v *expect.Violation) *failure {
	outcome := *t.Outcome
	outcome.Violation = v
	found := &Finding{Outcome: &outcome, Plan: t.plan.WithTarget(v.Cause), From: len(t.plan.Steps), Stopped: true}
	if s.Corpus != "" { // a file in the corpus names the scenario that it comes from
		found.Plan.Origin = cmp.Or(found.Plan.Origin, found.Plan.File)
	}
	f := &failure{Case: &Case{Finding: found, hasCause: map[string]bool{}, provisional: t.provisional}}
	f.Urgent = t.provisional != nil || t.isRepeated
	maps.Copy(f.Case.hasCause, t.hasCause)
	f.Cause, f.Subject, f.Package = v.Cause, t.plan.ScenarioName(), s.groupOf(t.plan)
	if v.Property == scenario.Failed {
		f.Rank = finding.Crash
	}
	return f
}

// HasCause implements campaign.Searcher. When there is no more time for its run, it presumes what it may.
func (s *Subject) HasCause(ctx context.Context, f *campaign.Failure[*Case], cause finding.Cause) bool {
	return s.hasCause(ctx, f, cause) || ctx.Err() != nil && s.campaign.TimeIsUp() && s.mayPresume(f, cause)
}

// hasCause reports whether f has a cause with its symptom. It takes at most two runs, and remembers the answer.
func (s *Subject) hasCause(ctx context.Context, f *failure, cause finding.Cause) bool {
	has, asked := f.Case.hasCause[cause.String()]
	if !asked {
		p := f.Case.Plan
		mayHurry := canHurry(p) && f.Case.file == "" && s.failsCampaign(f, cause)
		has = !s.isSampled(p.Seed) && s.mayPresume(f, cause) ||
			mayHurry && s.failsWithOnly(ctx, p.WithPatience(shortPatience), cause) || s.failsWithOnly(ctx, p, cause)
		if ctx.Err() == nil { // Otherwise the run may have been canceled.
			f.Case.hasCause[cause.String()] = has
		}
	}
	return has
}

// isSampled reports whether the failures of a seed are always run again, to find further causes of their symptoms. If
// all were, a cluster that fails often would spend half of its search on that.
func (s *Subject) isSampled(seed sim.Seed) bool {
	const firstSeeds, oneIn = 32, 8
	n := uint64(seed-s.First) / uint64(max(s.Shard.Count, 1))
	return n < firstSeeds || n%oneIn == 0
}

// mayPresume reports whether f may be taken to have a cause without a run. It must have the faults that the cause
// needs, and a mistake must not be able to change the outcome of the campaign.
func (s *Subject) mayPresume(f *failure, cause finding.Cause) bool {
	if f.Case.file != "" || !s.failsCampaign(f, cause) {
		return false
	}
	_, hasAll := restrictTo(f.Case.Plan, cause)
	return hasAll
}

// Shrink implements campaign.Searcher. It leaves alone a failure whose cause is settled, which is a variant of a
// finding that has been shrunk before.
func (s *Subject) Shrink(ctx context.Context, f *campaign.Failure[*Case], checkpoint func()) {
	if !f.Cause.Unshrunk {
		return
	}
	written := f.Case.Plan
	search := Search{Budget: s.Budget, Reseed: s.Reseed, runPlan: s.runPlan, keepsEvents: !s.NoExplain}
	search.Smaller = func(found *Finding) {
		if s.Smaller != nil {
			s.Smaller(found)
		}
		if found.Plan != written {
			written = found.Plan
			checkpoint()
		}
	}
	if f.Case.provisional != nil {
		s.shrinkProvisional(ctx, &search, f)
	} else {
		search.Reduce(ctx, f.Case.Finding)
	}
	// Only a timeout counts as unfinished. A budget of runs ends at the same plan every time, so the faults of that plan
	// identify the cause as well as a minimal plan would.
	f.Case.Stopped = f.Case.Stopped && ctx.Err() != nil
	if !f.Case.Stopped {
		f.Cause.Needs, f.Cause.Unshrunk = f.Case.Plan.FaultKinds(), false
	}
}

// Explain implements campaign.Searcher.
func (s *Subject) Explain(ctx context.Context, f *campaign.Failure[*Case]) {
	if !s.NoExplain && s.runPlan == nil {
		f.Case.Explanation = explainRun(ctx, f.Case.Plan, f.Case.Outcome, f.Case.events, s.Explaining)
	}
	f.Case.events = nil
}
