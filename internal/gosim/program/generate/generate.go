// Package generate makes plans from a scenario: random ones for a search, variants of a finding, and smaller ones.
package generate

import (
	"cmp"
	"slices"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// A Generator makes the plans of a search. Each seed gives new faults for the hosts and expectations of Base.
type Generator struct {
	Base  *scenario.Plan
	First sim.Seed // that of the baseline run

	Faults     []string     // kinds of faults; nil is all except opt-in ones
	Immune     []string     // hosts without faults; their links may still have some
	Directives int          // maximum number of faults and operations in a plan; 0 is 32
	Span       sim.Duration // time in which they begin; 0 is a minute, or what the base needs
	Longest    sim.Duration // maximum duration of a fault; 0 is a quarter of Span
	Ops        []expect.Op  // operations that test programs offer

	Learned
}

// Learned is what the baseline run, which has no faults, has shown about when faults matter.
type Learned struct {
	hotspots    hotspots
	ready       sim.Time            // when the programs completed their setup; faults begin later
	lostReplies []harness.Directive // the faults that each lose one reply of a real server
	messages    []messageClass      // the faults that each lose one message of any program
	links       []harness.Pair      // that have carried messages
	serves      map[string]bool     // the hosts that have sent replies
	events      uint64              // of the baseline run
	virtual     sim.Duration        // its length

	commitCrashes []harness.Directive // the faults that each kill a real server before one of its replies

	// These have an element for each change in a file of requests that such a fault can strike.
	changeCrashes        [][]harness.Directive // the faults that make it fail behind the service
	lostAcknowledgements [][]harness.Directive // the faults that lose a reply which acknowledges it
}

// Plan returns the base scenario with random faults and operations, determined by seed. It first disables
// each kind of fault with probability 1/2 (swarm testing), because omitting some kinds exposes different bugs.
//
// Some seeds are reserved for losing one reply of a server.
func (g *Generator) Plan(seed sim.Seed) *scenario.Plan {
	if plan := g.lostReplyPlan(seed); plan != nil {
		return plan
	}
	g = g.brief(uint64(seed - g.First))
	rng := seed.Stream("plan")
	plan := g.Base.Clone()
	plan.Seed, plan.Steps, plan.Without = seed, nil, pickHostsToLeaveDown(g.Base, seed)
	hosts := g.Base.Hosts()
	kinds := slices.DeleteFunc(g.injectableFaults(), func(faultKind) bool { return rng.Chance(1, 2) })
	HasFaults, hasOperations := len(kinds) > 0, len(g.Ops) > 0
	if !HasFaults && !hasOperations {
		plan.Steps = g.Base.Workload()
		return plan
	}

	const defaultMaxDirectives = 32
	count := 1 + rng.Below(uint64(cmp.Or(g.Directives, defaultMaxDirectives)))
	for range count {
		d := harness.Directive{At: g.pickStartTime(&rng, plan.Steps)}
		if !HasFaults || hasOperations && rng.Chance(1, 2) {
			g.generateOperation(&rng, &d)
		} else {
			kind := kinds[rng.Below(uint64(len(kinds)))]
			g.generateFault(&rng, &d, kind.usage, hosts, kind.victims)
			confine(kind.rule, &rng, &d, g.span()) // to the period in which the scenario allows it
		}
		plan.Steps = append(plan.Steps, d)
	}
	plan.Steps = append(plan.Steps, g.Base.Workload()...)
	slices.SortStableFunc(plan.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	plan.LimitOutages()
	return plan
}

// longestOrdinary returns the maximum duration of a random fault.
func (g *Generator) longestOrdinary() sim.Duration {
	longest := cmp.Or(g.Longest, g.span()/4)
	return min(longest, cmp.Or(g.Base.MaxOutage, longest))
}

// span returns the period in which generated faults begin: g.Span, or else a minute, or longer if the scenario says so.
func (g *Generator) span() sim.Duration { return cmp.Or(g.Span, max(sim.Minute, minimumSpan(g.Base))) }

// minimumSpan returns the period that the scenario's own faults and rules cover.
func minimumSpan(p *scenario.Plan) (span sim.Duration) {
	for _, d := range p.Steps {
		span = max(span, d.At.Sub(0)+d.For)
	}
	for _, r := range p.FaultRules {
		if r.From > 0 || r.Until > 0 {
			span = max(span, cmp.Or(r.Until, r.From.Add(sim.Minute)).Sub(0))
		}
	}
	return span
}

// CheckNames rejects unknown names in g.Faults and g.Immune.
func (g *Generator) CheckNames() error {
	faults := []string{scenario.Overlap}
	for _, r := range scenario.GeneralDirectives[harness.World]() {
		if r.Ends == "" {
			faults = append(faults, r.Usage.Verb())
		}
	}
	return cmp.Or(harness.Unknown("Faults", g.Faults, faults), harness.Unknown("Immune", g.Immune, g.Base.Hosts()))
}

// confine moves a generated fault into the rule's period, and shortens it so that it ends there. span is when the last
// fault may begin if the period has no end.
func confine(r scenario.FaultRule, rng *sim.Stream, d *harness.Directive, span sim.Duration) {
	latest := cmp.Or(r.Until, sim.Time(span)).Add(-sim.Millisecond)
	if d.At < r.From || r.Until != 0 && d.At > latest {
		d.At = r.From.Add(harness.RoundDown(rng.Between(0, max(0, latest.Sub(r.From)))))
	}
	if r.Until != 0 {
		d.For = min(d.For, r.Until.Sub(d.At))
	}
}

// pickHostsToLeaveDown returns the hosts that are not restarted after the faults in the plan generated from seed. Each
// "down N of NODES" line of the scenario contributes, with probability 1/2, between one and N of its hosts.
func pickHostsToLeaveDown(p *scenario.Plan, seed sim.Seed) (down []string) {
	rng := seed.Stream("down")
	for _, q := range p.MayStayDown {
		if rng.Chance(1, 2) {
			continue
		}
		for range 1 + rng.Below(uint64(q.Size)) {
			if name := q.Hosts[rng.Below(uint64(len(q.Hosts)))]; !slices.Contains(down, name) {
				down = append(down, name)
			}
		}
	}
	return down
}

// maxGeneratedDiskState bounds the state=N option of generated unplug faults. The number of possible disk states
// grows with the amount of unsynced data, so careful programs have only a few.
const maxGeneratedDiskState = 30

// generateOperation fills in d with a request that a test program perform one of the operations that it offers, with a
// random argument.
func (g *Generator) generateOperation(rng *sim.Stream, d *harness.Directive) {
	op := g.Ops[rng.Below(uint64(len(g.Ops)))]
	argument := int(rng.Below(uint64(op.Below)))
	d.Verb, d.Nodes, d.Word, d.Count = "tell", []string{op.Host}, op.Name, argument
}

// A faultKind is a kind of fault that generated plans may contain, with the hosts that it may hit and the rule that
// allows it.
type faultKind struct {
	usage   harness.Usage
	victims []string
	rule    scenario.FaultRule
}

// injectableFaults returns the kinds of faults that the scenario and g allow, and that have a possible target.
func (g *Generator) injectableFaults() (kinds []faultKind) {
	rules := g.Base.FaultRules
	if len(rules) == 0 {
		rules = []scenario.FaultRule{{Kinds: g.defaultKinds()}}
	}
	for _, rule := range rules {
		victims := g.faultTargets()
		if rule.Hosts != nil {
			victims = slices.DeleteFunc(slices.Clone(rule.Hosts), g.isImmune)
		}
		for _, directive := range scenario.GeneralDirectives[harness.World]() {
			verb := directive.Usage.Verb()
			searchAllows := g.Faults == nil || slices.Contains(g.Faults, verb)
			if g.hasFaultTarget(directive.Usage, rule, victims) && rule.HasKind(directive.Usage) && searchAllows {
				kinds = append(kinds, faultKind{directive.Usage, victims, rule})
			}
		}
	}
	return kinds
}

// WithoutTarget returns the scenario's faults lines, and the elements of g.Faults, that name general faults of which
// none has a possible target.
func (g *Generator) WithoutTarget() (asked []string) {
	injectable, general := g.injectableFaults(), scenario.GeneralDirectives[harness.World]()
	add := func(text string, rule scenario.FaultRule, isOfRule func(faultKind) bool) {
		for _, directive := range general {
			if rule.HasKind(directive.Usage) && !slices.ContainsFunc(injectable, isOfRule) {
				asked = append(asked, text)
				return
			}
		}
	}
	for _, rule := range g.Base.FaultRules {
		add(rule.String(), rule, func(k faultKind) bool { return k.rule.String() == rule.String() })
	}
	for _, verb := range g.Faults {
		rule := scenario.FaultRule{Kinds: []string{verb}}
		add(verb, rule, func(k faultKind) bool { return rule.HasKind(k.usage) })
	}
	return asked
}

// defaultKinds returns the faults of a scenario without rules: g.Faults, or else the usual ones and those that the
// scenario itself uses.
func (g *Generator) defaultKinds() []string {
	if g.Faults != nil {
		return g.Faults
	}
	return append(g.Base.FaultKinds(), "default")
}

func (g *Generator) isImmune(host string) bool { return slices.Contains(g.Immune, host) }

// hasFaultTarget reports whether there is anything to hit for a fault with the syntax u. victims are the hosts that the
// rule lets it hit. A fault of a link needs two hosts, but needs a victim only if the rule names hosts.
func (g *Generator) hasFaultTarget(u harness.Usage, rule scenario.FaultRule, victims []string) bool {
	if u.Links() {
		return len(g.Base.Hosts()) > 1 && (len(victims) > 0 || rule.Hosts == nil)
	}
	return len(victims) > 0
}

// faultTargets returns the names of the hosts and roles that generated faults may hit, unless g.Immune lists them.
// Every server is a target. A client is one only if the scenario itself pauses or crashes it, and it is not a test.
func (g *Generator) faultTargets() (names []string) {
	scenarioHits := func(name string) bool {
		return slices.ContainsFunc(g.Base.Steps, func(d harness.Directive) bool {
			return (d.Verb == "pause" || d.Verb == "crash") && slices.Contains(d.Nodes, name)
		})
	}
	for _, group := range g.Base.Groups {
		isServer, isOrdinaryClient := !group.Client, group.Client && !group.Test
		for _, name := range group.Names {
			if isServer || isOrdinaryClient && scenarioHits(name) {
				names = append(names, name)
			}
		}
	}
	for _, r := range g.Base.Roles {
		names = append(names, r.Name)
	}
	return slices.DeleteFunc(names, g.isImmune)
}

// pickStartTime chooses when a generated fault begins, given the faults generated so far (others). A third of the
// faults begin near a hotspot: an event such as a file sync or an election, seen in a run without faults. Most of the
// rest begin soon after another fault starts or ends, because programs usually survive isolated faults.
func (g *Generator) pickStartTime(rng *sim.Stream, others []harness.Directive) sim.Time {
	const doublings = 9
	const maxGap = 10 * sim.Millisecond << doublings // about 5s
	// Faults begin between g.ready, when the programs have finished their setup, and span.
	span := g.span()
	if len(g.hotspots) > 0 && rng.Chance(1, 3) {
		return min(max(g.hotspots.pickNear(rng, maxGap), g.ready), sim.Time(span))
	}
	if len(others) == 0 || rng.Chance(1, 4) { // any time
		return max(sim.Time(harness.RoundDown(rng.Between(0, span))), g.ready)
	}
	other := others[rng.Below(uint64(len(others)))]
	if rng.Chance(1, 2) { // follow its end instead of its start
		other.At = other.At.Add(other.For)
	}
	// Halve the limit a random number of times, so that gaps of all orders of magnitude are likely.
	gapLimit := maxGap >> rng.Below(doublings+1)
	gap := harness.RoundDown(rng.Between(0, gapLimit))
	return min(other.At.Add(gap), sim.Time(span))
}

// generateFault fills in d with a random fault of the kind whose syntax is u. hosts are all hosts of the scenario, and
// victims are those that faults may hit.
func (g *Generator) generateFault(rng *sim.Stream, d *harness.Directive, u harness.Usage, hosts, victims []string) {
	longest := g.longestOrdinary()
	harness.DrawFault(rng, d, u, hosts, victims, longest)
	// Most of the durations that DrawFault picks are too short for programs to notice.
	maybeLengthen(rng, &d.For, longest)
	if isDelay := u.Has("by=SPAN"); isDelay { // otherwise d.Span is the offset of a clock
		maybeLengthen(rng, &d.Span, longest/2)
	} else {
		maybeLengthen(rng, &d.Span, longest)
	}
	// For a power loss, the state selects which unsynced changes survive.
	if u.Has("state=") && rng.Chance(1, 2) {
		d.State = int(rng.Below(maxGeneratedDiskState))
	}
	if isLinkFault := len(d.Pairs) > 0; isLinkFault && len(victims) > 0 {
		d.Pairs[0].From, d.Pairs[0].To = randomVictimLink(rng, hosts, victims)
	}
}

// randomVictimLink chooses a link that is likely to carry traffic. One end is always among victims, and half of the
// time the other end is too. A uniform choice, as DrawFault makes it, would mostly hit unused links, because clients
// can be numerous and do not talk to each other.
func randomVictimLink(rng *sim.Stream, hosts, victims []string) (from, to string) {
	from = victims[rng.Below(uint64(len(victims)))]
	others := hosts
	if len(victims) > 1 && rng.Chance(1, 2) {
		others = victims
	}
	others = slices.DeleteFunc(slices.Clone(others), func(name string) bool { return name == from })
	to = others[rng.Below(uint64(len(others)))]
	if rng.Chance(1, 2) {
		from, to = to, from
	}
	return from, to
}

// maybeLengthen replaces a nonzero duration, with probability 1/2, by a uniform one of at most limit, keeping its
// sign. Durations are otherwise log-uniform, and most would be too short for programs to notice.
func maybeLengthen(rng *sim.Stream, d *sim.Duration, limit sim.Duration) {
	if *d == 0 || rng.Chance(1, 2) {
		return
	}
	length := max(harness.RoundDown(rng.Between(0, limit)), sim.Millisecond)
	if *d < 0 {
		length = -length
	}
	*d = length
}

// MaybeFault returns, with probability 1/2, one fault to add to the given steps. It reports false if it has none.
func (g *Generator) MaybeFault(rng *sim.Stream, steps []harness.Directive) (d harness.Directive, ok bool) {
	kinds := g.injectableFaults()
	if len(kinds) == 0 || !rng.Chance(1, 2) {
		return d, false
	}
	kind := kinds[rng.Below(uint64(len(kinds)))]
	d.At = g.pickStartTime(rng, steps)
	g.generateFault(rng, &d, kind.usage, g.Base.Hosts(), kind.victims)
	confine(kind.rule, rng, &d, g.span())
	return d, true
}
