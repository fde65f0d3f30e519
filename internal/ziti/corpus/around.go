package corpus

import (
	"gyre/internal/finding"
	"gyre/internal/ziti/attribution"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// seedsAround is the number of further seeds with which a scenario is run before its finding is called fixed.
const seedsAround = 8

// SearchAround decides whether the saved failure e is fixed, given that its replay no longer violates its property. It
// runs the scenario with a few neighbouring seeds. If one of them still fails, it returns that run.
//
// The result is finding.Passed only if the replay skipped no directive and differs from the recorded run, and if the
// property holds in every run. An unchanged run without the violation means that the checker has changed, and not the
// model. In all other cases the result is finding.Diverged.
func SearchAround(e *corpusfile.Entry, replay *play.Outcome) (failing *play.Outcome, result finding.Replay) {
	passed := attribution.Holds(replay, e.Property) && len(replay.Skipped) == 0 && replay.Digest != e.Digest
	for n := range sim.Seed(seedsAround) {
		seed := replay.Seed + 1 + n
		o, err := play.Run(e.Plan, play.Options{Algorithm: replay.Algorithm, Seed: &seed, NoDigest: true, Lean: true})
		if err == nil && o.Breaks(e.Property) {
			return o, finding.Diverged
		}
		passed = passed && err == nil && attribution.Holds(o, e.Property)
	}
	if passed {
		return nil, finding.Passed
	}
	return nil, finding.Diverged
}

// isAttributable reports whether the violation in an entry can be attributed to a bug.
func isAttributable(e *corpusfile.Entry) bool {
	a, err := plan.Algorithm(e.Algorithm)
	return err == nil && attribution.Covers(a)
}
