package judge

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// This file judges recordings, which are the saved failures that are expected to fail again.

// A Recording is what a file says about its violation.
type Recording struct {
	Bucket verdict.Bucket
	Cause  string
	// IsCompared means that its cause will be looked up among those of other files.
	IsCompared bool
}

// ViolationIn returns the violation of the recorded property in a run that has it.
func (r Recording) ViolationIn(failed *play.Outcome, run trial.RunFunc) attribution.Violation {
	// Attribution takes several runs. In a plain replay it serves only to recognize a documented bug.
	hasAddedBugs := !failed.Algorithm.Switches().OfKind(model.KnownBug, model.UpstreamFix).Empty()
	if !r.IsCompared && (hasAddedBugs || !attribution.Covers(failed.Algorithm)) {
		return attribution.Violation{Bucket: r.Bucket, Version: failed.Algorithm.Version}
	}
	violations := Causes(failed, run, r.Bucket.Property)
	// The file is about the bug that it records, if it takes several fixes, and else about one that is not excused.
	i := slices.IndexFunc(violations, func(v attribution.Violation) bool { return v.Cause() == r.Cause })
	if i < 0 {
		i = slices.IndexFunc(violations, func(v attribution.Violation) bool { return !v.IsKnown() })
	}
	return violations[max(0, i)]
}

// WhyRecordingNotFixed is WhyNotFixed for a replay that lacks the violation of a recording. A recording stands for its
// whole run, so that must violate nothing else either.
func WhyRecordingNotFixed(e *corpusfile.Entry, replay *play.Outcome) string {
	why := WhyNotFixed(replay, nil, e.Property, e.Digest)
	if violated := replay.Violated(); why == "" && len(violated) > 0 {
		return "it now violates " + violated[0]
	}
	return why
}

// RunAround runs the scenario of a recording with the n-th of the seeds that follow its own, counting from 0. doubt is
// empty only if its property holds. The outcome is nil if the scenario cannot be run.
func RunAround(e *corpusfile.Entry, a model.Algorithm, n uint64) (o *play.Outcome, doubt string) {
	p := Variant(e.Plan, n)
	o, _ = play.Run(p, play.Options{Algorithm: a, NoDigest: true, Lean: true})
	switch trial.StatusOf(o, e.Property) {
	case trial.Holds:
		return o, ""
	case trial.Violated:
		return o, "the run with seed " + p.Seed.String() + " still violates " + e.Property
	default:
	}
	return o, "the run with seed " + p.Seed.String() + " does not decide " + e.Property
}
