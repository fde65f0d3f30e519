package generate

import (
	"slices"

	"gyre/internal/harness"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// The steady activity of a busy scenario is limited, so that it costs little more than another scenario.
const maxSteadyCalls, maxSteadyEdits = 36, 24

// steadyTail is how long the steady activity outlasts the episodes. It exceeds the minute for which a service may be
// unreachable, so that their damage has to be noticed in a cluster that is still busy.
const steadyTail = 90 * sim.Second

// makeBusy repeats one of the scenario's faults, and adds steady calls and edits. It runs last, so the rest of the
// scenario is the same with and without Config.Busy.
func (g *generator) makeBusy() {
	g.repeatFault()
	from := sim.Time(electionMax + 5*sim.Second)
	until := max(from, g.plan.SettleStart()).Add(steadyTail)
	if !slices.Contains(g.config.Without, "call") {
		g.addSteadyCalls(from, until)
	}
	if !slices.Contains(g.config.Without, "touch") {
		g.addSteadyEdits(from, until)
	}
}

// commitHarmless is commit for a draft that cannot take the leader from the earlier episodes, because it has no fault
// or comes after them. commit itself rejects every draft once an episode has taken down the leader that it needs.
func (g *generator) commitHarmless(d *draft) bool {
	g.constraints.needLeaderAt, g.constraints.writes = nil, nil
	return g.commit(d)
}

// repeatFault adds up to four copies of an episode with a fault, after the other episodes and their writes.
func (g *generator) repeatFault() {
	faults := slices.DeleteFunc(slices.Clone(g.committed), func(d *draft) bool { return !d.isRepeatableFault() })
	if len(faults) == 0 {
		return
	}
	d := faults[g.rng.Below(uint64(len(faults)))]
	first, last := d.steps[0].At, (&plan.Plan{Steps: d.steps}).SettleStart()
	period := last.Sub(first) + g.pickMillis(3000, 10_000, 30_000, 70_000)
	delay, repeated := g.plan.SettleStart().Sub(first)+waitMax+writeMax, false
	for n := range sim.Duration(2 + g.rng.Below(3)) {
		repeated = g.commitHarmless(d.delayed(delay+n*period)) || repeated
	}
	if repeated {
		g.episodeNames = append(g.episodeNames, "repeated "+d.steps[0].Verb)
	}
}

// isRepeatableFault reports whether the episode begins with a fault, and leaves the members of the cluster as they are.
func (d *draft) isRepeatableFault() bool {
	if len(d.steps) == 0 {
		return false
	}
	first := plan.EffectsOf(&d.steps[0])
	return first != 0 && first&harness.Reinstalls == 0 && !plan.HasEffect(d.steps, harness.ChangesMembers)
}

// delayed returns a copy of the episode that happens later.
func (d *draft) delayed(by sim.Duration) *draft {
	later := &draft{constraints: d.with(&constraints{}), steps: slices.Clone(d.steps)}
	for i := range later.steps {
		shift(&later.steps[i], by)
	}
	for _, spans := range [][]span{
		later.disturbed, later.mustRun, later.maybeLeaderless, later.noWrites, later.controllersAway,
	} {
		for i, s := range spans {
			spans[i].from, spans[i].to = s.from.Add(by), s.to.Add(by)
		}
	}
	for i, at := range later.needLeaderAt {
		later.needLeaderAt[i] = at.Add(by)
	}
	for i, w := range later.writes {
		later.writes[i].from, later.writes[i].to = w.from.Add(by), w.to.Add(by)
	}
	return later
}

// periodFor returns a period, in whole seconds, with which something happens at most so many times in a span.
func periodFor(span, times sim.Duration) sim.Duration {
	return (span/times/sim.Second + 1) * sim.Second
}

// addSteadyCalls adds a client that keeps calling a service while its controller runs. The calls may fail.
func (g *generator) addSteadyCalls(from, until sim.Time) {
	service, _ := g.pickService()
	ctl, period := g.pickController(), periodFor(until.Sub(from), maxSteadyCalls)
	for at := from; at <= until; at = at.Add(period) {
		d := &draft{}
		d.add(at, "call", func(s *plan.Directive) { s.Service, s.Nodes = service, []string{g.name(ctl)} })
		d.mustRun = []span{{ctl, at, at}}
		g.commitHarmless(d)
	}
	g.episodeNames = append(g.episodeNames, "steady calls")
}

// addSteadyEdits edits one service at equal intervals, except while the cluster may be unable to write. In half of
// the scenarios that is a service of its own, which no episode concerns.
func (g *generator) addSteadyEdits(from, until sim.Time) {
	service, _ := g.pickService()
	if g.chance(1, 2) {
		service = "bystander"
		g.plan.Services = append(g.plan.Services, plan.Service{Name: service, On: []string{g.name(g.pickRouter())}})
	}
	period := max(10*sim.Second, periodFor(until.Sub(from), maxSteadyEdits))
	for at := from; at <= until; at = at.Add(period) {
		d := &draft{}
		d.addWrite(at, "touch", service, nil)
		g.commitHarmless(d)
	}
	g.episodeNames = append(g.episodeNames, "steady edits")
}
