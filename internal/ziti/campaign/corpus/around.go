package corpus

import (
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/play"
	"gyre/sim"
)

// SeedsAround is the number of further seeds with which a scenario is run before its finding is called fixed.
var SeedsAround = trial.Careful.Holds - 1

// Doubt returns why a replay that lacks the violation of e is no evidence of a fix, or "" if it is.
func Doubt(e *corpusfile.Entry, replay *play.Outcome) string {
	switch {
	case trial.StatusOf(replay, e.Property) != trial.Holds:
		return "the run does not decide " + e.Property
	case len(replay.Skipped) > 0:
		return "a directive was not carried out, so the run may have missed the bug"
	case replay.Digest == e.Digest:
		return "the run has not changed, so the checker has, and not the model"
	case len(replay.Violated()) > 0:
		return "it now violates " + replay.Violated()[0]
	}
	return ""
}

// RunAround runs the scenario of e with the n-th of the seeds that follow its own, counting from 0. doubt is empty only
// if the property of e holds. The outcome is nil if the scenario cannot be run.
func RunAround(e *corpusfile.Entry, a model.Algorithm, n uint64) (o *play.Outcome, doubt string) {
	p := e.Plan.Clone()
	p.Seed += 1 + sim.Seed(n)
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
