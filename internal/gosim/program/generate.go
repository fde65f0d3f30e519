package program

import (
	"cmp"
	"slices"

	"gyre/harness"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// maxGeneratedDiskState bounds the state=N option of generated unplug faults. The number of possible disk states
// grows with the amount of unsynced data, so careful programs have only a few.
const maxGeneratedDiskState = 30

// generatePlan returns the base scenario with random faults and operations, determined by seed. It first disables
// each kind of fault with probability 1/2 (swarm testing), because omitting some kinds exposes different bugs.
//
// Kubernetes scenarios have a generator of their own, and some seeds are reserved for losing one reply of a server.
func (s *Search) generatePlan(seed sim.Seed) *scenario.Plan {
	if s.Base.HasCluster() {
		return s.generateClusterPlan(seed)
	}
	if plan := s.lostReplyPlan(seed); plan != nil {
		return plan
	}
	rng := seed.Stream("plan")
	plan := s.Base.Clone()
	plan.Seed, plan.Steps, plan.Without = seed, nil, pickHostsToLeaveDown(s.Base, seed)
	hosts := s.Base.Hosts()
	kinds := slices.DeleteFunc(s.injectableFaults(), func(faultKind) bool { return rng.Chance(1, 2) })
	HasFaults, hasOperations := len(kinds) > 0, len(s.ops) > 0
	if !HasFaults && !hasOperations {
		plan.Steps = s.Base.Workload()
		return plan
	}

	const defaultMaxDirectives = 32
	count := 1 + rng.Below(uint64(cmp.Or(s.Directives, defaultMaxDirectives)))
	for range count {
		d := harness.Directive{At: s.pickStartTime(&rng, plan.Steps)}
		if !HasFaults || hasOperations && rng.Chance(1, 2) {
			s.generateOperation(&rng, &d)
		} else {
			kind := kinds[rng.Below(uint64(len(kinds)))]
			s.generateFault(&rng, &d, kind.usage, hosts, kind.victims)
			confine(kind.rule, &rng, &d, s.span()) // to the period in which the scenario allows it
		}
		plan.Steps = append(plan.Steps, d)
	}
	plan.Steps = append(plan.Steps, s.Base.Workload()...)
	slices.SortStableFunc(plan.Steps, func(a, b harness.Directive) int { return cmp.Compare(a.At, b.At) })
	return plan
}

// generateOperation fills in d with a request that a test program perform one of the operations that it offers, with a
// random argument.
func (s *Search) generateOperation(rng *sim.Stream, d *harness.Directive) {
	op := s.ops[rng.Below(uint64(len(s.ops)))]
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

// injectableFaults returns the kinds of faults that the scenario and s allow, and that have a possible target.
func (s *Search) injectableFaults() (kinds []faultKind) {
	rules := s.Base.FaultRules
	if len(rules) == 0 {
		rules = []scenario.FaultRule{{Kinds: s.defaultKinds()}}
	}
	for _, rule := range rules {
		victims := s.faultTargets()
		if rule.Hosts != nil {
			victims = slices.DeleteFunc(slices.Clone(rule.Hosts), s.isImmune)
		}
		for _, directive := range scenario.GeneralDirectives[harness.World]() {
			verb := directive.Usage.Verb()
			searchAllows := s.Faults == nil || slices.Contains(s.Faults, verb)
			if s.hasFaultTarget(directive.Usage, rule, victims) && rule.HasKind(directive.Usage) && searchAllows {
				kinds = append(kinds, faultKind{directive.Usage, victims, rule})
			}
		}
	}
	return kinds
}

// defaultKinds returns the faults of a scenario without rules: s.Faults, or else the usual ones and those that the
// scenario itself uses.
func (s *Search) defaultKinds() []string {
	if s.Faults != nil {
		return s.Faults
	}
	return append(s.Base.FaultKinds(), "default")
}

func (s *Search) isImmune(host string) bool { return slices.Contains(s.Immune, host) }

// hasFaultTarget reports whether there is anything to hit for a fault with the syntax u. victims are the hosts that the
// rule lets it hit. A fault of a link needs two hosts, but needs a victim only if the rule names hosts.
func (s *Search) hasFaultTarget(u harness.Usage, rule scenario.FaultRule, victims []string) bool {
	if u.Links() {
		return len(s.Base.Hosts()) > 1 && (len(victims) > 0 || rule.Hosts == nil)
	}
	return len(victims) > 0
}

// faultTargets returns the names of the hosts and roles that generated faults may hit, unless s.Immune lists them.
// Every server is a target. A client is one only if the scenario itself pauses or crashes it, and it is not a test.
func (s *Search) faultTargets() (names []string) {
	scenarioHits := func(name string) bool {
		return slices.ContainsFunc(s.Base.Steps, func(d harness.Directive) bool {
			return (d.Verb == "pause" || d.Verb == "crash") && slices.Contains(d.Nodes, name)
		})
	}
	for _, g := range s.Base.Groups {
		isServer, isOrdinaryClient := !g.Client, g.Client && !g.Test
		for _, name := range g.Names {
			if isServer || isOrdinaryClient && scenarioHits(name) {
				names = append(names, name)
			}
		}
	}
	for _, r := range s.Base.Roles {
		names = append(names, r.Name)
	}
	return slices.DeleteFunc(names, s.isImmune)
}

// pickStartTime chooses when a generated fault begins, given the faults generated so far (others). A third of the
// faults begin near a hotspot: an event such as a file sync or an election, seen in a run without faults. Most of the
// rest begin soon after another fault starts or ends, because programs usually survive isolated faults.
func (s *Search) pickStartTime(rng *sim.Stream, others []harness.Directive) sim.Time {
	const doublings = 9
	const maxGap = 10 * sim.Millisecond << doublings // about 5s
	// Faults begin between s.ready, when the programs have finished their setup, and span.
	span := s.span()
	if len(s.hotspots) > 0 && rng.Chance(1, 3) {
		return min(max(s.hotspots.pickNear(rng, maxGap), s.ready), sim.Time(span))
	}
	if len(others) == 0 || rng.Chance(1, 4) { // any time
		return max(sim.Time(harness.RoundDown(rng.Between(0, span))), s.ready)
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
func (s *Search) generateFault(rng *sim.Stream, d *harness.Directive, u harness.Usage, hosts, victims []string) {
	longest := cmp.Or(s.Longest, s.span()/4)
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
