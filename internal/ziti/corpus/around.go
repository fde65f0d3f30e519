package corpus

import (
	finding "gyre/internal/finding/byline"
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
// property holds in every run. In all other cases it is finding.Diverged. If no run fails, doubt then says what keeps
// the runs from proving a fix.
func SearchAround(e *corpusfile.Entry, replay *play.Outcome) (
	failing *play.Outcome, result finding.Replay, doubt string,
) {
	switch {
	case !attribution.Holds(replay, e.Property):
		doubt = "the run does not decide " + e.Property
	case len(replay.Skipped) > 0:
		doubt = "a directive was not carried out, so the run may have missed the bug"
	case replay.Digest == e.Digest:
		doubt = "the run has not changed, so the checker has, and not the model"
	}
	for n := range sim.Seed(seedsAround) {
		seed := replay.Seed + 1 + n
		o, err := play.Run(e.Plan, play.Options{Algorithm: replay.Algorithm, Seed: &seed, NoDigest: true, Lean: true})
		if err == nil && o.Breaks(e.Property) {
			return o, finding.Diverged, ""
		}
		if doubt == "" && (err != nil || !attribution.Holds(o, e.Property)) {
			doubt = "the run with seed " + seed.String() + " does not decide " + e.Property
		}
	}
	if doubt == "" {
		return nil, finding.Passed, ""
	}
	return nil, finding.Diverged, doubt
}

// isAttributable reports whether the violation in an entry can be attributed to a bug.
func isAttributable(e *corpusfile.Entry) bool {
	a, err := plan.Algorithm(e.Algorithm)
	return err == nil && attribution.Covers(a)
}
