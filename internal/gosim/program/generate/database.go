package generate

import (
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// overlapPlan returns, for every fourth seed, a plan in which the statements of all Postgres hosts overlap for the
// whole period of faults. Each such plan has its own seed, which shifts the clients against each other.
func (g *Generator) overlapPlan(n uint64, seed sim.Seed) *scenario.Plan {
	if n%4 != 2 {
		return nil
	}
	// A short delay leaves the programs at their usual pace, and a long one also finds requests that are further apart.
	delays := []sim.Duration{scenario.OrdinaryOverlap, 100 * sim.Millisecond, 2 * sim.Millisecond}
	var faults []harness.Directive
	for _, name := range g.Base.Hosts() {
		if kind := g.Base.GroupServer(g.Base.GroupOf(name)); kind == nil || !kind.HasSessions || g.isImmune(name) {
			continue
		}
		d := harness.Directive{
			At: g.ready, Verb: scenario.Overlap, Nodes: []string{name},
			Span: delays[n/4%uint64(len(delays))], For: sim.Time(g.brief(n).span()).Sub(g.ready),
		}
		if !g.allows(d) {
			d.Span = scenario.OrdinaryOverlap
		}
		if g.allows(d) {
			faults = append(faults, d)
		}
	}
	if len(faults) == 0 {
		return nil
	}
	plan := g.planWith(faults...)
	plan.Seed = seed
	return plan
}

// crashOnCommitPlan returns, for every fourth seed, a plan in which a real server dies before one of its replies.
func (g *Generator) crashOnCommitPlan(n uint64, seed sim.Seed) *scenario.Plan {
	if n%4 != 0 || n == 0 || len(g.commitCrashes) == 0 {
		return nil
	}
	rng := seed.Stream("commit")
	return g.planWith(g.pickFault(&rng, g.commitCrashes))
}

// crashesBefore returns the allowed faults that each strike at the first commit from shortly before one of the replies.
func (g *Generator) crashesBefore(replies []scenario.Reply) (faults []harness.Directive) {
	targets := g.faultTargets()
	for _, r := range replies {
		d := harness.Directive{
			At: max(0, r.At.Add(-g.longestTrip(r.Server, r.Client))), Verb: scenario.CrashOnCommit, Nodes: []string{r.Server},
			For: sim.Second,
		}
		isTarget := slices.Contains(targets, r.Server) || len(g.Base.FaultRules) > 0 && !g.isImmune(r.Server)
		if isTarget && g.allows(d) {
			faults = append(faults, d)
		}
	}
	return faults
}

// longestTrip returns a time that no message from one host to another exceeds in a run without faults.
func (g *Generator) longestTrip(from, to string) sim.Duration {
	longest := 2 * sim.Millisecond // of a link that the scenario does not describe
	for _, l := range g.Base.Links {
		if p := l.Pair; p.From == from && p.To == to || p.Both && p.From == to && p.To == from {
			longest = l.Latency + l.Jitter
		}
	}
	return longest + sim.Microsecond
}
