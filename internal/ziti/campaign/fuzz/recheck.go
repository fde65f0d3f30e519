package fuzz

import (
	"context"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/replay"
	"gyre/scenarios/play"
)

// This file replays the regression tests, the findings of the earlier runs of a resumed campaign, and the recordings
// that nobody has accepted. Replaying the other recordings is the job of gyre replay.

// Decode implements campaign.Subject. The files have been parsed when the corpus was opened.
func (s *subject) Decode(file *finding.Saved) (*Finding, error) {
	if file.Package == testFiles {
		test := s.findTest(func(test *replay.File) bool { return test.File == file.Path })
		file.Record = corpus.Record(test.Entry)
		return &Finding{test: test}, nil
	}
	if known, ok := s.entries[file.Path]; ok && !file.Unreported {
		file.Record = corpus.Record(known.Entry)
		if e := known.Entry; slices.Contains(s.result.Unaccepted, file.Path) {
			v := attribution.Violation{Bucket: e.Bucket(), Version: e.OpenZiti}
			return &Finding{Violation: v, Entry: e, Plan: e.Plan, File: file.Path, isUnaccepted: true}, nil
		}
		return nil, campaign.ErrNotSelected
	}
	f := s.earlier.findings[slices.IndexFunc(s.earlier.findings, func(f *Finding) bool { return f.File == file.Path })]
	file.Record = corpus.Record(f.Entry)
	return f, nil
}

// Replay implements campaign.Subject.
func (s *subject) Replay(ctx context.Context, f *Finding) runResult {
	if f.test != nil {
		return s.tester().Replay(f.test, f)
	}
	if f.isUnaccepted {
		return s.replayUnaccepted(ctx, f)
	}
	c := s.config
	a, _ := c.algorithm(f.Algorithm)
	out, err := c.runPlan(f.Plan, play.Options{Algorithm: a, Events: c.Events})
	if err != nil {
		return runResult{Doubt: "its scenario cannot be run: " + err.Error()}
	}
	if !play.Reproduces(out, f.Bucket) {
		return s.recheckChanged(ctx, f, out)
	}
	own := s.failureOf(listed{Violation: f.Violation, match: corpus.Match{Cause: f.Cause()}}, f)
	own.Outdated = !f.Shrunk && c.Shrink >= 0
	f.restored, f.Gone = !f.Gone, false

	// A documented bug may explain it by now.
	if v := judge.Causes(out, c.runTrial, f.Property)[0]; v.IsDocumented() && f.Symptom != attribution.OnlyWithEdits {
		own.Known = "it belongs to " + v.Bug + ": " + v.KnownBecause()
	}
	return runResult{Failures: []*failure{own}}
}

// recheckChanged returns the result of a finding of an earlier run, whose own run out no longer has its violation.
func (s *subject) recheckChanged(ctx context.Context, f *Finding, out *play.Outcome) runResult {
	if f.Entry.IsTest() {
		doubt := judge.WhyNotFixed(out, nil, f.Property, f.Entry.Digest)
		if violated := out.Violated(); doubt == "" && len(violated) > 0 {
			doubt = "it now violates " + violated[0]
		}
		return s.variantResult(f, out, doubt)
	}
	if nearby := judge.Reproduce(ctx, f.Entry, s.config.runPlan); nearby != nil {
		return s.variantResult(f, nearby, "it fails with seed "+nearby.Seed.String())
	}
	r := s.variantResult(f, out, judge.NotReproduced)
	r.Problems = append(r.Problems, judge.UnreproducedRecording(f.File))
	return r
}

// replayUnaccepted fails the campaign while a recording shows its violation, even if no seed of the search finds that.
func (s *subject) replayUnaccepted(ctx context.Context, f *Finding) runResult {
	if judge.Reproduce(ctx, f.Entry, play.Run) == nil {
		return runResult{Doubt: judge.NotReproduced, Problems: []campaign.Problem{judge.UnreproducedRecording(f.File)}}
	}
	match := corpus.Match{Cause: corpus.Cause(f.Entry), File: f.File}
	return runResult{Failures: []*failure{s.failureOf(listed{Violation: f.Violation, match: match}, f)}}
}

// Around implements campaign.Subject. The bug may merely have moved to a neighbouring seed.
func (s *subject) Around(_ context.Context, f *Finding) round {
	if f.test != nil {
		return s.tester().Around(f.test, f)
	}
	if f.isUnaccepted || !f.Entry.IsTest() { // Its replay has tried the nearby seeds.
		return round{}
	}
	a, _ := s.config.algorithm(f.Algorithm)
	return round{Count: judge.Variants, Run: func(n uint64) runResult {
		out, err := s.config.runPlan(judge.Variant(f.Plan, n), play.Options{Algorithm: a, NoDigest: true, Lean: true})
		if err != nil {
			return runResult{Doubt: "a variant cannot be run: " + err.Error()}
		}
		return s.variantResult(f, out, judge.WhyNotFixed(out, nil, f.Property, 0))
	}}
}

// variantResult returns the result of a run of the scenario of f that differs from the saved one. All its violations
// count, as in the search. One that has the cause of f replaces the case in its file.
func (s *subject) variantResult(f *Finding, out *play.Outcome, doubt string) runResult {
	run, c := new(algorithmRun), s.config.caseOf(nil, play.Options{NoDigest: true, Lean: true})
	c.Outcome = out
	d, _ := s.config.policy().Judge(context.Background(), c) // Only making the run can fail.
	run.addDecision(d)
	return runResult{Doubt: doubt, Merge: func(r *runResult) error {
		violations := s.addFailures(r, &seedResult{seed: f.Seed, plan: out.Plan, runs: []*algorithmRun{run}})
		for _, failed := range r.Failures {
			if variant := failed.Case; variant.Cause() == f.Cause() {
				variant.File, variant.Drawn, variant.story = f.File, f.Drawn, f.story
				failed.Outdated, failed.Command = true, f.Command()
				f.awaitsSeed = false // The journal gets the variant instead.
			}
		}
		// The journal has counted the run that showed f.
		s.result.count(f.Seed, slices.DeleteFunc(violations, func(l listed) bool { return l.Cause() == f.Cause() }))
		return nil
	}}
}
