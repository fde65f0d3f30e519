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
func (s *subject) Replay(_ context.Context, f *Finding) runResult {
	if f.test != nil {
		return s.tester().Replay(f.test, f)
	}
	if f.isUnaccepted {
		return s.replayUnaccepted(f)
	}
	c := s.config
	a, _ := c.algorithm(f.Algorithm)
	out, err := c.runPlan(f.Plan, play.Options{Algorithm: a, Events: c.Events})
	if err != nil {
		return runResult{Doubt: "its scenario cannot be run: " + err.Error()}
	}
	if !play.Reproduces(out, f.Bucket) {
		return s.variantResult(f, out, judge.WhyRecordingNotFixed(f.Entry, out))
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

// replayUnaccepted fails the campaign while a recording shows its violation, even if no seed of the search finds that.
func (s *subject) replayUnaccepted(f *Finding) runResult {
	if r, err := f.Entry.Replay(play.Options{NoDigest: true, Lean: true}); err != nil || !r.Violated {
		return runResult{Doubt: "it does not show its violation: gyre replay says whether that is fixed"}
	}
	match := corpus.Match{Cause: corpus.Cause(f.Entry), File: f.File}
	return runResult{Failures: []*failure{s.failureOf(listed{Violation: f.Violation, match: match}, f)}}
}

// Around implements campaign.Subject. The bug may merely have moved to a neighbouring seed.
func (s *subject) Around(_ context.Context, f *Finding) round {
	if f.test != nil {
		return s.tester().Around(f.test, f)
	}
	if f.isUnaccepted {
		return round{}
	}
	a, _ := s.config.algorithm(f.Algorithm)
	return round{Count: uint64(judge.SeedsAround), Run: func(n uint64) runResult {
		out, doubt := judge.RunAround(f.Entry, a, n)
		if out == nil {
			return runResult{Doubt: doubt}
		}
		return s.variantResult(f, out, doubt)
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
