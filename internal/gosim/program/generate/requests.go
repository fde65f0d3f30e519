package generate

import (
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// The rounds of a file of requests are all alike, and each costs CPU time, much of it if the service hashes passwords.
// So most runs have their faults in the early rounds, and end soon after them.
const earlyRounds = 12 * sim.Second

// brief returns the generator for the n-th seed of a search. With a file of requests, three of four have fewer faults,
// all in the early rounds. A scenario that says when its faults strike keeps its period.
func (g *Generator) brief(n uint64) *Generator {
	const maxDirectives = 8
	span := g.ready.Sub(0) + earlyRounds
	if n%4 == 3 || !g.Base.HasRequests() || minimumSpan(g.Base) > 0 || span >= g.span() {
		return g
	}
	short := *g
	short.Span, short.Longest, short.Directives, short.hotspots = span, g.longestOrdinary(), maxDirectives, nil
	for _, times := range g.hotspots {
		early := slices.DeleteFunc(slices.Clone(times), func(at sim.Time) bool { return at.Sub(0) > span })
		if len(early) > 0 {
			short.hotspots = append(short.hotspots, early)
		}
	}
	return &short
}

// pickFault returns one of some faults, which are in order of time. With a file of requests it is an early one.
func (g *Generator) pickFault(rng *sim.Stream, faults []harness.Directive) harness.Directive {
	isLate := func(d harness.Directive) bool { return d.At > faults[0].At.Add(earlyRounds) }
	if late := slices.IndexFunc(faults, isLate); late > 0 && g.Base.HasRequests() {
		faults = faults[:late]
	}
	return pick(rng, faults)
}

// skipRounds tries to move all faults to earlier rounds. Whole seconds keep each at its place within a round.
func skipRounds(search *harness.Search[*scenario.Plan]) {
	if best := search.Best; !best.HasRequests() || len(best.Steps) == 0 {
		return
	}
	first := search.Best.Steps[0].At.Sub(0) / sim.Second
	for _, round := range []sim.Duration{1, 2, 3, 4, 6, 9} {
		if round >= first || search.Try(func(p *scenario.Plan) {
			for i := range p.Steps {
				p.Steps[i].At = p.Steps[i].At.Add((round - first) * sim.Second)
			}
		}) {
			return
		}
	}
}

// lostWritePlan returns, for every fourth seed of a scenario with a file of requests, a short plan in which all servers
// lose their power just after a round has begun, or crash if the scenario allows only that. Even the shortest search
// thus finds an answer that comes before its write is safe.
func (g *Generator) lostWritePlan(n uint64, seed sim.Seed) *scenario.Plan {
	if n%4 != 0 || !g.Base.HasRequests() {
		return nil
	}
	begin := g.ready
	for _, group := range g.Base.Groups {
		begin = max(begin, group.At)
	}
	// Rounds begin at whole seconds. The later ones leave time for a service that is slow to start.
	rng := seed.Stream("write")
	round := begin.Sub(0)/sim.Second + 3 + sim.Duration(rng.Below(1+min(n, 16)))
	at := sim.Time(round*sim.Second + rng.Between(5, 320>>rng.Below(6))*sim.Millisecond)
	for _, verb := range []string{"unplug", "crash"} {
		d := harness.Directive{At: at, Verb: verb, Nodes: g.faultTargets(), For: sim.Second}
		if len(d.Nodes) > 0 && g.allows(d) {
			plan := g.planWith(d)
			plan.LimitOutages()
			return plan
		}
	}
	return nil
}

// crashesBehindChanges returns, for each kind of request that changes something, the faults that crash the servers
// behind the service, such as its database, just before the service gets their last reply for one such request.
func (g *Generator) crashesBehindChanges(changes []scenario.Change) (kinds [][]harness.Directive) {
	targets := g.faultTargets()
	for _, change := range changes {
		var faults []harness.Directive
		for _, reply := range change.Acknowledgements {
			d := harness.Directive{At: reply.After, Verb: "crash", For: sim.Second}
			for _, link := range g.links {
				if link.From == reply.From && g.serves[link.To] && slices.Contains(targets, link.To) {
					d.At, d.Nodes = min(d.At, reply.After.Add(-g.longestTrip(link.To, link.From))), append(d.Nodes, link.To)
				}
			}
			if len(d.Nodes) > 0 && g.allows(d) {
				faults = append(faults, d)
			}
		}
		if len(faults) > 0 {
			kinds = append(kinds, faults)
		}
	}
	return kinds
}

// failedChangePlan returns a plan in which a create, an update or a delete fails behind the service, or nil. That shows
// a handler that drops the error and acknowledges the change. Every second seed takes the next kind of request, and
// once each has had a few turns, every eighth. Later turns also strike earlier, at the other statements of the handler.
func (g *Generator) failedChangePlan(n uint64, seed sim.Seed) *scenario.Plan {
	const latePeriod, earlyTurns, longestLead = 8, 3, 16 * sim.Millisecond
	kinds := uint64(len(g.changeCrashes))
	turn, offset := turnOf(n, earlyTurns*kinds, latePeriod)
	if kinds == 0 || offset != 0 {
		return nil
	}
	rng := seed.Stream("change")
	d := g.pickFault(&rng, g.changeCrashes[turn%kinds])
	if turn >= kinds {
		d.At = max(g.ready, d.At.Add(-rng.Between(0, longestLead>>rng.Below(3))))
	}
	if !g.allows(d) {
		return nil
	}
	return g.planWith(d)
}
