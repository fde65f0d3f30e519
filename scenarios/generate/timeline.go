package generate

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/internal/zitibase/steps"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A part is what a step is about.
type part int

const (
	ofControllers part = iota // their processes, their links to each other and their log
	ofRouter                  // its process and its channels
	ofTerminator              // its policies, its row, and the program that hosts it
	numParts
)

func partOf(s steps.Step, v *steps.Verb) part {
	switch text := string(s); {
	case v.Usage.Has("SERVICE") || strings.Contains(text, "sdk"):
		return ofTerminator
	case strings.Contains(text, "rtr") || strings.Contains(text, plan.GroupRouters):
		return ofRouter
	}
	return ofControllers
}

// A round has steps that are about one host, and come close together.
type round struct {
	host
	router, controller string
}

// addTimeline draws the steps.
func (g *generator) addTimeline() {
	rng, w := &g.rng, g.weights
	start := g.drawTime(w.start)
	if start > sim.Second { // The steps shall meet the periodic timers in any phase.
		start += warmUp + rng.Between(0, 60)*sim.Second
	}
	if g.hasTwin { // A twin that stays is a misconfiguration which no fix can serve, so this one is stopped again.
		// Nor can any controller tell which process is the router if both dial it at its start, so the router comes first.
		start = max(start, warmUp)
		g.addAt(start, "start rtr2")
		start += g.drawTime(w.gap)
		g.addAt(start, "crash rtr2")
		g.broken = []string{"rtr2"}
	}
	at, left, first := start, g.Cards, g.below(len(g.hosts))
	rounds := w.rounds.draw(rng)
	if g.Shared {
		rounds = max(rounds, len(g.hosts))
	}
	for i := range rounds {
		if i > 0 {
			at += g.drawTime(w.pause)
		}
		left -= g.addRound(g.hosts[(first+i)%len(g.hosts)], at, left)
	}
	if !g.OneRelease && g.allows("upgrade") && w.upgrade.draw(rng) {
		g.addUpgrade(start)
	}
	if g.hasPriorities() && g.allows("slow") { // At each change point, one link becomes the slowest.
		links := g.directedLinks()
		for range g.Depth {
			g.addAt(start+g.drawTime(w.gap), "slow %s by=%s", oneOf(rng, links...), sim.Duration(len(links))*latencyStep)
		}
	}
	if g.Busy {
		g.addSteadyLoad(start)
	}
}

// warmUp is the time after which a cluster has a leader and its terminators.
const warmUp = 20 * sim.Second

// addRound adds at most limit steps about a host, and returns their number.
func (g *generator) addRound(h host, at sim.Duration, limit int) int {
	rng, w := &g.rng, g.weights
	r := round{host: h, router: h.name, controller: controllerName(g.below(g.members))}
	if h.routers != nil {
		r.router = oneOf(rng, h.routers...)
	}
	n, previous := min(limit, w.steps.draw(rng)), numParts
	isHeld := n > 1 && !g.FaultFree && w.held.draw(rng)
	for i := range n {
		switch {
		case isHeld && i == 0:
			g.holdRequests(r, at)
			continue
		case isHeld:
			at, previous = at+g.drawTime(w.gapWhileHeld), w.partWhileHeld.draw(rng)
		case i > 0:
			at += g.drawTime(w.gap)
			fallthrough
		default:
			previous = w.nextPart[previous].draw(rng)
		}
		if s, v := g.drawStep(r, previous, 0); v != nil {
			g.addStep(at, s, v, w.span)
		}
	}
	return n
}

// holdRequests adds a long fault of all controllers, or of a router's links to them. The router's requests are then
// still under way when the next steps come, which they otherwise are for milliseconds only.
func (g *generator) holdRequests(r round, at sim.Duration) {
	const holding = harness.SilencesLink | harness.Delays | harness.RefusesWrites | harness.FreezesProcess
	r.controller = plan.GroupControllers
	if s, v := g.drawStep(r, g.weights.holdingPart.draw(&g.rng), holding); v != nil {
		g.addStep(at, s, v, g.weights.holdingSpan)
	}
}

// drawStep draws a step about one part, with one of the effects unless those are 0. The verb is nil if the
// configuration leaves hardly any such step.
func (g *generator) drawStep(r round, p part, effects harness.Effects) (steps.Step, *steps.Verb) {
	if g.FaultFree && p == ofControllers {
		p = ofTerminator
	}
	for range 100 {
		v := g.weights.verbs[p].draw(&g.rng)
		if !g.allows(v.Usage.Verb()) || effects != 0 && v.Effects&effects == 0 {
			continue
		}
		all := slices.DeleteFunc(g.drawTargets(r, v).Steps(v), func(s steps.Step) bool { return partOf(s, v) != p })
		if len(all) > 0 {
			return oneOf(&g.rng, all...), v
		}
	}
	return "", nil
}

// drawTargets draws the nodes for one step. Mostly they are those of its round.
func (g *generator) drawTargets(r round, v *steps.Verb) *steps.Targets {
	rng, w := &g.rng, g.weights
	other := controllerName(g.below(g.members))
	t := &steps.Targets{
		Controllers: []string{r.controller}, Routers: []string{r.router}, All: w.allForms.draw(rng),
		Hosted: [][2]string{{r.service, r.name}},
	}
	if g.members > 1 && r.controller != plan.GroupControllers {
		t.Controllers[0] = cmp.Or(w.controller.draw(rng), r.controller)
		t.Peers = []string{oneOf(rng, plan.GroupControllers, other)}
	}
	if t.Controllers[0] == anyController {
		t.Controllers[0] = other
	}
	if g.spares > 0 && v.Effects&harness.ChangesMembers != 0 {
		t.Spares = []string{controllerName(g.members + g.below(g.spares))}
	}
	if g.routers > 1 && !g.hasTwin && (v.Usage.Has("ROUTER->") || w.otherRouters.draw(rng)) {
		t.Routers = append(t.Routers, oneOf(rng, plan.GroupRouters, routerName(g.below(g.routers))))
	}
	if r.routers != nil {
		t.Programs = []string{r.name}
	}
	if r.routers != nil && g.programs > 1 && w.allPrograms.draw(rng) {
		t.Programs, t.Hosted[0][1] = []string{"sdks"}, "sdks"
	}
	if w.newService.draw(rng) {
		t.NewService = "db"
	}
	return t
}

// addStep gives a step its numbers, and perhaps a later step that undoes it.
func (g *generator) addStep(at sim.Duration, s steps.Step, v *steps.Verb, span choice[scale]) {
	rng, w := &g.rng, g.weights
	t := steps.StandardTiming()
	t.Span, t.Delay = max(g.drawTime(span), sim.Millisecond), max(g.drawTime(w.delay), 100*sim.Millisecond)
	t.Count, t.Factor = 1+g.below(3), oneOf(rng, t.Factor/10, t.Factor)
	words, inverse := s.Words(), inverseOf(v.Usage.Verb())
	canUndo := inverse != "" && g.allows(inverse) && !strings.Contains(string(s), plan.GroupLeader)
	hasLength := strings.Contains(string(s), "{span}")
	canSpareOne := g.members > 2 && g.broken == nil && !g.isTiedToController
	switch {
	case words[0] == "crash" && isControllerName(words[1]) && canSpareOne && w.lasting.draw(rng):
		s, g.broken = steps.Step("crash "+words[1]), []string{words[1]}
	case canUndo && (hasLength && w.spelledOut.draw(rng) || !hasLength && w.undone.draw(rng)):
		s = steps.Step(strings.TrimSuffix(string(s), " for={span}"))
		operands := slices.DeleteFunc(words[1:], func(word string) bool { return strings.Contains(word, "=") })
		g.addAt(at+t.Span, "%s %s", inverse, strings.Join(operands, " "))
	case v.Effects != 0 && !v.Usage.Has("every=") && (g.Busy || w.repeated.draw(rng)):
		t.Count, t.Delay = 1+g.below(2), t.Delay+t.Span
		if !strings.Contains(string(s), "{delay}") {
			s += " every={delay} until={until}"
		}
	}
	g.timeline = append(g.timeline, timedLine{at, s.At(at, t)})
	if strings.Contains(string(s), "{until}") {
		at = t.Until(at)
	}
	g.end = max(g.end, at+t.Span)
}

// inverseOf returns the verb that undoes another if it has the same operands, or "".
func inverseOf(verb string) string {
	for _, pair := range [][2]string{
		{"retire", "host"}, {"unbind", "bind"}, {"deny", "allow"}, {"disconnect", "connect"}, {"unlisten", "listen"},
		{"tunneler-off", "tunneler-on"}, {"crash", "start"}, {"pause", "resume"}, {"stall", "unstall"}, {"cut", "heal"},
		{"host", "retire"}, {"bind", "allow"},
	} {
		if verb == pair[0] {
			return pair[1]
		}
	}
	return ""
}

// addUpgrade upgrades the controllers one by one, and then the routers, in the order that OpenZiti asks for. Verdicts
// use the final release, so the newest is the strictest.
func (g *generator) addUpgrade(at sim.Duration) {
	if g.spares > 0 || g.hasTwin { // Those would stay as they are, and controllers of mixed releases refuse all writes.
		return
	}
	gap := sim.Second + g.drawTime(g.weights.span)
	for i := range g.members {
		g.addAt(at+sim.Duration(i)*gap, "upgrade %s %s", controllerName(i), model.Newest().Name)
	}
	at += sim.Duration(g.members) * gap
	g.addAt(at, "upgrade routers %s", model.Newest().Name)
	g.end = max(g.end, at)
}

// addSteadyLoad adds calls and edits that outlast the other steps by more than the minute for which a service may be
// unreachable. So their damage has to be noticed in a cluster that is still busy.
func (g *generator) addSteadyLoad(from sim.Duration) {
	until := max(from, g.end) + 90*sim.Second
	period := func(times sim.Duration) sim.Duration { return ((until-from)/times/sim.Second + 1) * sim.Second }
	if g.allows("call") {
		g.addAt(from, "call web at %s every=%s until=%s", controllerName(g.below(g.members)), period(36), until)
	}
	if g.allows("touch") {
		// In half of the scenarios the edits are about a service that no other step concerns.
		edited := "web"
		if g.Services > g.services && g.rng.Chance(1, 2) {
			edited = "bystander"
			g.addHeader("service bystander on rtr1")
		}
		g.addAt(from, "touch %s every=%s until=%s", edited, max(10*sim.Second, period(24)), until)
	}
}

// A scale is the longest time of a kind: none, that of a few messages, or a limit for the model's timeouts.
type scale = sim.Duration

const (
	atOnce   scale = 0
	messages scale = 100 * sim.Millisecond
	moments  scale = sim.Second
	seconds  scale = 10 * sim.Second
	aMinute  scale = sim.Minute
	minutes  scale = sim.Hour
)

// drawTime draws a scale, and a time of that scale. Above a second, that is just below or above one of the model's
// timeouts: a few messages, or a second or two, away.
func (g *generator) drawTime(scales choice[scale]) sim.Duration {
	limit := scales.draw(&g.rng)
	if limit <= moments {
		return g.rng.Between(0, limit/sim.Millisecond) * sim.Millisecond
	}
	shorter := map[scale]scale{aMinute: seconds, minutes: aMinute}[limit]
	timeout := oneOf(&g.rng, slices.DeleteFunc(slices.Clone(steps.Timeouts()), func(d sim.Duration) bool {
		return d <= shorter || d > limit
	})...)
	margin := oneOf(&g.rng, messages, 2*sim.Second, 2*sim.Second) / sim.Millisecond
	return timeout + g.rng.Between(-margin/2, margin)*sim.Millisecond
}
