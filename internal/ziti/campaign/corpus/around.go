package corpus

import (
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
)

// Doubt returns why a replay that lacks the violation of a recording is no evidence of a fix, or "" if it is.
func Doubt(e *corpusfile.Entry, replay *play.Outcome) string {
	why := judge.WhyNotFixed(replay, nil, e.Property, e.Digest)
	if violated := replay.Violated(); why == "" && len(violated) > 0 {
		return "it now violates " + violated[0]
	}
	return why
}

// RunAround runs the scenario of e with the n-th of the seeds that follow its own, counting from 0. doubt is empty only
// if the property of e holds. The outcome is nil if the scenario cannot be run.
func RunAround(e *corpusfile.Entry, a model.Algorithm, n uint64) (o *play.Outcome, doubt string) {
	p := judge.Variant(e.Plan, n)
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
