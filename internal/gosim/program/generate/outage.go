package generate

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// Programs have retry budgets, leases and time limits of minutes or hours, and their bugs show only in an outage that
// outlasts these. Virtual time is free while programs wait, but each tick and each retry costs an event. So the length
// of an outage is limited by a budget of events, which is usually what the baseline run took.

const (
	// defaultMaxOutage outlasts Linux's keep-alive time of two hours.
	defaultMaxOutage = 3 * sim.Hour
	// minEventBudget lets programs that are almost idle see outages of many minutes, at little cost.
	minEventBudget = 2000
)

// longOutagePlan returns the plan in which the n-th seed of a search has one long outage, or nil.
func (g *Generator) longOutagePlan(n uint64, seed sim.Seed) *scenario.Plan {
	const first, period = 4, 12
	// A test program has time limits of its own, which were not chosen with hours of outage in mind.
	unasked := g.Base.HasTest() && g.Base.MaxOutage == 0
	if n%period != first || g.events == 0 || unasked {
		return nil
	}
	kinds := g.outageKinds()
	if len(kinds) == 0 {
		return nil
	}
	rng := seed.Stream("outage")
	kind := pick(&rng, kinds)
	// Even a short search tries a crash, if it may. Attempts then fail at once, which uses up their number soonest.
	if i := slices.IndexFunc(kinds, func(k faultKind) bool { return k.usage.Verb() == "crash" }); n == first && i >= 0 {
		kind = kinds[i]
	}
	d := harness.Directive{At: g.pickStartTime(&rng, nil), Verb: kind.usage.Verb()}
	if kind.usage.Links() {
		d.Pairs = g.linksToSever(&rng, kind)
	} else {
		d.Nodes = []string{g.pickNeeded(&rng, kind.victims)}
	}

	// A longer outage exceeds the limits that a shorter one does, and shrinking finds the length that is needed.
	budget := max(g.events, minEventBudget) * budgetFactor(n/period)
	affordable := sim.Duration(float64(g.virtual) * float64(budget) / float64(g.events))
	d.For = min(harness.RoundDown(max(affordable, sim.Minute)), cmp.Or(g.Base.MaxOutage, defaultMaxOutage))
	confine(kind.rule, &rng, &d, g.span())
	if d.For <= g.longestOrdinary() || len(d.Nodes)+len(d.Pairs) == 0 {
		return nil
	}
	plan := g.planWith(d)
	// Programs may be much busier in an outage than in the baseline run, as when they retry without a pause.
	plan.Seed, plan.EventBudget = seed, 2*(g.events+budget)
	return plan
}

// outageKinds returns the kinds of faults that may make a long outage. Those that production has most often, and that
// make every attempt to connect fail, are listed several times.
func (g *Generator) outageKinds() (kinds []faultKind) {
	for _, k := range g.injectableFaults() {
		switch verb := k.usage.Verb(); {
		case verb == "crash" || verb == "cut":
			kinds = append(kinds, k, k, k, k)
		case scenario.IsOutage(verb):
			kinds = append(kinds, k)
		}
	}
	return kinds
}

// pickNeeded returns one of the hosts, and mostly one that others have connected to.
func (g *Generator) pickNeeded(rng *sim.Stream, hosts []string) string {
	needed := slices.DeleteFunc(slices.Clone(hosts), func(name string) bool { return !g.serves[name] })
	if len(needed) > 0 && rng.Chance(3, 4) {
		return pick(rng, needed)
	}
	return pick(rng, hosts)
}

// budgetFactor returns how many times the usual budget the i-th long outage of a search gets. A budget that is four
// times as large is four times as rare, so that each size adds the same small share to the cost of the search.
func budgetFactor(i uint64) uint64 {
	switch {
	case i%128 == 42:
		return 64
	case i%32 == 11:
		return 16
	case i%8 == 1:
		return 4
	}
	return 1
}

// linksToSever returns both directions of a link that carries messages or, half of the time, all such links of a host.
// The rule of kind allows faults on them.
func (g *Generator) linksToSever(rng *sim.Stream, kind faultKind) (pairs []harness.Pair) {
	links := slices.DeleteFunc(slices.Clone(g.links), func(l harness.Pair) bool {
		return kind.rule.Hosts != nil && !slices.Contains(kind.rule.Hosts, l.From)
	})
	if len(links) == 0 {
		return nil
	}
	chosen, isolates := pick(rng, links), rng.Chance(1, 2)
	for _, l := range links {
		if l == chosen || isolates && l.From == chosen.From {
			pairs = append(pairs, harness.Pair{From: l.From, To: l.To, Both: true})
		}
	}
	return pairs
}

// stallPlan returns the plan in which the n-th seed of a search stalls a link for longer than the programs may go
// without progress, or nil. Only a scenario that expects progress despite stalls has such plans.
func (g *Generator) stallPlan(n uint64, seed sim.Seed) *scenario.Plan {
	const first, period = 2, 6
	var within sim.Duration
	for _, rule := range g.Base.ProgressRules() {
		if rule.DespiteStalls {
			within = max(within, rule.Within)
		}
	}
	if n%period != first || within == 0 || len(g.links) == 0 {
		return nil
	}
	rng := seed.Stream("stall")
	d := harness.Directive{At: g.pickStartTime(&rng, nil), Verb: "stall", Pairs: []harness.Pair{pick(&rng, g.links)}}
	d.For = min(2*within, cmp.Or(g.Base.MaxOutage, defaultMaxOutage))
	if !g.allows(d) {
		return nil
	}
	return g.planWith(d)
}

// failoverPlan returns the plan in which the n-th seed of a search crashes a node for longer than its service may go
// without writes, or nil. The nodes take turns in the schedule of the baseline run, so one of them is its leader.
func (g *Generator) failoverPlan(n uint64, _ sim.Seed) *scenario.Plan {
	for _, rule := range g.Base.ProgressRules() {
		if !g.Base.HasRequests() || rule.Size == len(rule.Hosts) || n >= uint64(len(rule.Hosts)) {
			continue
		}
		d := harness.Directive{Verb: "crash", Nodes: []string{rule.Hosts[n]}}
		d.For = min(rule.Within*3/2, cmp.Or(g.Base.MaxOutage, defaultMaxOutage))
		// The crash comes late if the scenario allows that, since the cluster must have formed.
		for at := g.span() / 2; at >= sim.Second && d.For > rule.Within; at /= 2 {
			d.At = max(sim.Time(at), g.ready)
			if g.allows(d) {
				return g.planWith(d)
			}
		}
	}
	return nil
}

// shortenOutages lowers each long fault to about the least length with which the plan fails. That makes the further
// runs cheaper, and tells the user which limit of the programs it exceeds.
func shortenOutages(search *harness.Search[*scenario.Plan]) {
	for i, d := range search.Best.Steps {
		if !scenario.IsOutage(d.Verb) || d.For <= scenario.ShortOutage || search.Best.HasCluster() {
			continue
		}
		fails := func(length sim.Duration) bool {
			return search.Try(func(p *scenario.Plan) { p.Steps[i].For = length })
		}
		passing, failing := sim.Duration(0), d.For
		for length := sim.Second; length < failing; length *= 4 {
			if fails(length) {
				failing = length
			} else {
				passing = length
			}
		}
		for failing-passing > max(sim.Second, failing/20) && !search.Over() {
			middle := (passing + failing) / 2 / sim.Second * sim.Second
			if middle == passing {
				break
			}
			if fails(middle) {
				failing = middle
			} else {
				passing = middle
			}
		}
	}
}
