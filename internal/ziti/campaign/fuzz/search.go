package fuzz

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/vacuity"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/play"
	"gyre/sim"
)

type (
	round     = campaign.Round[*Finding]
	runResult = campaign.Result[*Finding]
)

// Rounds implements campaign.Searcher. A resumed campaign first makes up for what its journal cannot vouch for.
func (s *subject) Rounds(ctx context.Context) iter.Seq[round] {
	return func(yield func(round) bool) {
		s.restoreViolations()
		s.endedEarly = s.isMerge || s.stopsAtTest()
		if s.endedEarly {
			return
		}
		if s.result.Baseline != nil {
			if !yield(s.checkRound(ctx)) {
				return
			}
			s.endedEarly = s.stopsAtRise() && slices.ContainsFunc(s.regressions(ctx), isNew)
			if s.endedEarly {
				return
			}
		}
		search := round{From: s.result.Resumed, Count: s.config.seedsInShard(), Run: s.searchSeed}
		slices.Values(append(s.resumedRounds(), search))(yield)
	}
}

// searchSeed runs the n-th seed of the shard.
func (s *subject) searchSeed(n uint64) runResult {
	runs, err := s.config.runSeed(s.config.seed(n), s.feedback.poolFor(n))
	return runResult{Err: err, Merge: func(r *runResult) error {
		if s.result.Diverged != "" || s.unsaved {
			r.Halt = true
			return nil
		}
		record := runs.record()
		record.New = s.feedback.cover(runs.runs)
		s.feedback.learn(n, &record, runs.plan)
		violations, p := s.addFailures(r, &runs), runs.plan
		r.Last = r.Last || s.config.StopFirst && record.FailedDrills != nil && !s.config.AgainstBase
		r.Commit = func() error {
			s.result.addSeed(&record, p, s.config.kindsOf(p))
			s.result.count(record.Seed, violations)
			s.result.countExcused(violations)
			s.noteVerdict(&record)
			s.observe(&record, p)
			if err := s.campaign.Log(&record); err != nil {
				return err
			}
			s.progress()
			return nil
		}
		return s.catchUp(&record)
	}}
}

func (s *subject) progress() {
	if s.config.Progress != nil {
		s.result.Wall = time.Since(s.start)
		s.config.Progress(s.result)
	}
}

// addFailures adds the violations in the runs of a seed to r, and returns them with their causes.
func (s *subject) addFailures(r *runResult, runs *seedResult) (all []listed) {
	for _, run := range withFurther(slices.Concat(runs.runs, runs.extras)...) {
		// Nondeterminism makes all results unreliable, so the first case of it ends the campaign.
		if run.diverged != "" && s.result.Diverged == "" {
			s.result.Diverged = fmt.Sprintf("seed %s, %s: %s", runs.seed, run.outcome.Algorithm.Name, run.diverged)
			r.Halt, r.Problems = true, append(r.Problems, s.divergence(runs.seed, run.outcome))
		}
		s.reportDoubts(runs.seed, run)
		if run.Disagreement != nil {
			r.Halt, r.Problems = true, append(r.Problems, s.config.checkersDisagree(runs.seed, run))
		}
		if len(run.violations) == 0 {
			continue
		}
		witness := corpus.NewWitness(run.outcome)
		for _, l := range s.listAll(run.violations) {
			all = append(all, l)
			if l.isEffect {
				continue
			}
			f := newFinding(l.Violation, runs.seed, run.outcome.Plan, witness)
			f.effects, f.companions, f.Refutation = l.effects, l.companions, run.refutation
			f.Derived, f.search = s.config.isDerived(f.Seed) || f.Extra != "", s.config.searchCommand(f.Seed)
			if f.needsTimedSearch() && s.config.Strategy != "small" {
				f.search += " --for 1h"
			}
			failed := s.failureOf(l, f)
			failed.NeedsNoFile = s.config.Corpus == ""
			if l.IsUnnamed {
				s.saveUnnamed(l, f)
			}
			r.Failures = append(r.Failures, failed)
		}
	}
	return all
}

// list returns v with the cause under which it is listed. Once a cause has been new, a file that has only the bucket of
// a later violation does not claim that one. So the calls must be in the order of the seeds.
func (s *subject) list(v attribution.Violation) listed {
	match, known := s.index.Lookup(v)
	if test := s.testOf(v); test != nil {
		match, known = corpus.Match{Cause: v.Cause(), File: test.File}, true
	}
	if known && !s.causes[v.Cause()] {
		return listed{Violation: v, match: match, known: true}
	}
	isFirst := !s.causes[v.Cause()]
	s.causes[v.Cause()] = true
	return listed{Violation: v, match: corpus.Match{Cause: v.Cause()}, isFirst: isFirst}
}

// failureOf returns the failure for a violation, with the case f.
func (s *subject) failureOf(l listed, f *Finding) *failure {
	o := l.Occurrence(l.match.Cause)
	o.File = l.match.File
	if s.isTestFile(o.File) {
		o.Package = testFiles
	}
	if !l.known {
		o.Command = f.Command()
	}
	return &failure{Occurrence: o, Case: f}
}

// noteVerdict notes what a seed that this build has run leaves undecided.
func (s *subject) noteVerdict(record *seedRecord) {
	s.decided = s.decided || record.hasVerdict()
	delete(s.undecided, record.Seed)
	if record.Limits != nil || record.Uncompared != nil {
		s.undecided[record.Seed] = record
	}
}

// Unfinished implements campaign.Subject. Generated faults can leave a property undecided, as when they cost the
// cluster its quorum. So that is no problem, unless it is true of every run.
func (s *subject) Unfinished() (problems []campaign.Problem) {
	for _, seed := range slices.Sorted(maps.Keys(s.undecided)) {
		add := func(details []string, reason, remedy string) {
			if details == nil {
				return
			}
			detail := strings.Join(slices.Compact(slices.Clone(details)), "; ")
			if s.config.isDerived(seed) {
				detail += " (only after the earlier seeds: " + s.config.searchCommand(seed) + ")"
			}
			problems = append(problems, campaign.Problem{
				Outcome: cli.Inconclusive, Name: "seed " + seed.String(), Detail: detail, Reason: reason, Remedy: remedy,
			})
		}
		add(s.undecided[seed].Limits, "they have reached a limit of the simulator",
			"Make the scenario smaller or shorter, or report the seed if Gyre has generated the scenario.")
		add(s.undecided[seed].Uncompared, "they fail, and a comparison that tells whether that is new had no result",
			"If the earlier model cannot be run, accept your change with .ci/update, or name another commit in GYRE_BASE.")
	}
	switch r := s.result; {
	case s.decided || problems != nil || s.endedEarly:
	case r.Seeds > r.Foreign:
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "every run has left a property without a verdict",
			Remedy: "Run more seeds, or give the scenario more time to settle.",
		})
	case r.Seeds > 0:
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "only another build of Gyre has run the seeds",
			Remedy: "Give the campaign more time.",
		})
	case len(s.causes) == 0:
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Reason: "no seed has finished", Remedy: "Give the campaign more time or more seeds.",
		})
	}
	for _, test := range s.result.Tests {
		if test.Problem != nil {
			problems = append(problems, *test.Problem)
		}
	}
	if s.watch != nil {
		problems = append(problems, s.watch.problems...)
	}
	return append(problems, s.config.scenarioGaps()...)
}

// scenarioGaps returns a problem for each thing that the user's scenario asks for, and that its runs leave out. The
// variations cannot tell, since they change its steps and add others, so the scenario runs as it is.
func (c *Config) scenarioGaps() (problems []campaign.Problem) {
	if c.Scenario == nil {
		return nil
	}
	gaps := vacuity.Dropped(c.Scenario, nil)
	for _, a := range c.algorithmsFor(c.Scenario) {
		var exercised vacuity.Tally
		for n := 0; n == 0 || n < trial.Careful.Seeds && exercised.Gaps(c.Scenario) != nil; n++ {
			options := play.Options{Algorithm: a, Seed: new(c.First + sim.Seed(n)), NoDigest: true, Lean: true, Hush: true}
			if o, err := c.runTrial(c.Scenario, options); err == nil { // The search has reported an error.
				exercised.Add(o)
			}
		}
		if missed := exercised.Gaps(c.Scenario); missed != nil { // The other algorithms would mostly say the same.
			gaps = append(gaps, missed...)
			break
		}
	}
	for _, gap := range gaps {
		problems = append(problems, campaign.Problem{
			Outcome: cli.Inconclusive, Name: c.Scenario.Name, Detail: c.Scenario.Name + ": " + gap.Why,
			Reason: "their runs leave out something that they ask for", Remedy: "Change the scenario.",
		})
	}
	return problems
}

// reportDoubts says what the judge has left open about a run.
func (s *subject) reportDoubts(seed sim.Seed, run *algorithmRun) {
	if run.doubted != nil {
		s.config.remark(cli.OneRun,
			"seed %s violates %s in %s only with the edits; fresh seeds do not confirm that, so it stays known",
			seed, cli.Few(run.doubted), run.outcome.Algorithm.Name)
	}
}
