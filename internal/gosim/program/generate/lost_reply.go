package generate

import (
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// A client of a database has to cope with a request that takes effect although its reply is lost. The reply is on its
// way for only a millisecond, so a fault at a random time hardly ever hits it. This file aims faults at the replies
// that the run without faults has shown.

// faultsThatLose returns a fault for each of the replies of real servers: one that resets the connection just before
// the reply arrives, so that the client cannot know whether its request was carried out. It omits the faults that the
// scenario or the search does not allow, and those outside the period in which faults are injected. That period begins
// at g.ready, which the caller has set.
func (g *Generator) faultsThatLose(replies []scenario.Reply) (faults []harness.Directive) {
	for _, r := range replies {
		d := harness.Directive{
			At: r.At.Add(-sim.Microsecond), Verb: "break", Pairs: []harness.Pair{{From: r.Server, To: r.Client, Both: true}},
		}
		if g.allows(d) {
			faults = append(faults, d)
		}
	}
	return faults
}

// lostReplyPlan returns the base scenario with one lost reply, which seed chooses. It returns nil if seed is not one of
// those that lose a reply. The plan keeps the seed of the baseline run, so that the reply comes at the same time.
func (g *Generator) lostReplyPlan(seed sim.Seed) *scenario.Plan {
	const first, period = 6, 4 // the seeds 6, 10, 14 and so on
	if len(g.lostReplies) == 0 || seed < first || (seed-first)%period != 0 {
		return nil
	}
	rng := seed.Stream("reply")
	return g.planWith(g.pickFault(&rng, g.lostReplies))
}
