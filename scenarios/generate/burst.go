package generate

import (
	"strings"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// A step of a burst is a directive, or two that are {span} apart.

func faultsOfTheLog() []string {
	return []string{
		"lag {ctl} by={delay} for={span}", "lag controllers by={delay} for={span}", "cut {ctl}<->{other} for={span}",
		"cut {ctl}<->controllers for={span}", "elect {ctl}", "restart {ctl} down={span}", "pause {ctl} for={span}",
	}
}

func faultsOfChannels() []string {
	return []string{
		"break rtr1<->{ctl}", "break rtr1<->controllers", "cut rtr1<->{ctl} for={span}", "cut rtr1<->controllers for={span}",
		"disconnect rtr1->{ctl}; connect rtr1->{ctl}", "restart rtr1 down={span}", "wipe rtr1",
	}
}

// changesOfTerminator has the delete twice, because most stale answers are about a row that is gone. It lacks
// tunneler-off, of which the model makes several writes: a lookup between them sees what no real cluster would show.
func changesOfTerminator(host string) []string {
	steps := []string{
		"delete web on rtr1", "delete web on rtr1", "touch web",
		"unbind web on {host}; bind web on {host}", "deny web on {host}; allow web on {host}",
	}
	if plan.IsRouter(host) {
		return append(steps, "touch-identity rtr1", "retire web on rtr1")
	}
	return append(steps, "rebind sdk1", "restart sdk1", "pause sdk1 for={span}", "break sdk1<->rtr1")
}

// Burst returns a scenario about a single terminator. Within seconds, something happens to the raft log, to the
// router's channels and to that terminator, so that controllers have to answer from stale state. Unlike Plan, it does
// not keep faults apart, and some of its directives may have no effect. Of c, only SDKs and Settle apply.
func Burst(seed sim.Seed, c Config) *plan.Plan {
	b := &burst{script: script{rng: seed.Stream("burst")}, host: "rtr1"}
	b.header = []string{"cluster controllers=3 routers=1", "seed " + seed.String()}
	if c.SDKs && b.rng.Chance(1, 2) {
		b.host = "sdk1"
		b.add("sdk web via rtr1 client=%s", oneOf(&b.rng, "sdk-golang", "ziti-edge-tunnel"))
	} else {
		b.add("service web on rtr1")
	}
	for i := range 3 { // A router prefers the leader, and then the controller that is nearest.
		b.add("link rtr1<->%s latency=%dms", controllerName(i), oneOf(&b.rng, 1, 10, 100, 300))
	}
	b.add("1s elect ctl3")
	if b.rng.Chance(1, 3) {
		b.add("20s disconnect rtr1->ctl3")
	}
	if b.rng.Chance(1, 8) {
		b.add("1m watch web every=1s until=1m30s")
	}
	for _, steps := range [][]string{faultsOfTheLog(), faultsOfChannels(), changesOfTerminator(b.host)} {
		for range 1 + b.rng.Below(2) {
			b.addStep(oneOf(&b.rng, steps...))
		}
	}
	return b.parse("burst-"+seed.String(), c.Settle)
}

// A burst is the scenario that Burst is writing.
type burst struct {
	script
	host string // of the terminator
}

// addStep gives a step a time, and values for its placeholders.
func (b *burst) addStep(step string) {
	at := sim.Minute + b.rng.Between(0, oneOf[sim.Duration](&b.rng, 2, 8, 8, 30)*1000)*sim.Millisecond
	span := oneOf[sim.Duration](&b.rng, 1, 5, 20, 40, 60, 180, 720) * sim.Second
	ctl := int(b.rng.Below(3))
	step = strings.NewReplacer(
		"{ctl}", controllerName(ctl), "{other}", controllerName((ctl+1)%3), "{host}", b.host,
		"{span}", span.String(), "{delay}", oneOf(&b.rng, "3s", "30s"),
	).Replace(step)
	b.addAt(at, span, step)
}
