package generate

import (
	"slices"
	"strconv"
	"strings"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// In these tables, {host} is a router or a program, and {rtr} is that router or one that the program uses.

// delaysOfRequests keep the requests of a router under way.
func delaysOfRequests() []string {
	return []string{
		"stall {rtr}->controllers for={span}", "stall controllers->{rtr} for={span}", "stall {rtr}<->controllers for={span}",
		"cut {rtr}<->controllers for={span}", "lag controllers by=8s for={span}", "read-only on for={span}",
	}
}

// halfOpenings leave one end with a connection that the other has lost.
func halfOpenings(host string) []string {
	if plan.IsRouter(host) {
		return []string{"half-open {rtr}->{ctl}", "half-open {rtr}->controllers", "half-open {ctl}->{rtr}"}
	}
	return []string{"half-open {host}->{rtr}", "half-open {host}->routers", "half-open {rtr}->{host}"}
}

// faultsOfHost has all faults of a host, of its router, and of the controllers that these depend on.
func faultsOfHost(host string) []string {
	steps := slices.Concat(delaysOfRequests(), halfOpenings(host), []string{
		"break {rtr}<->{ctl}", "break {rtr}<->controllers", "cut {rtr}<->{ctl} for={span}", "pause {rtr} for={span}",
		"disconnect {rtr}->{ctl}; connect {rtr}->{ctl}", "restart {rtr} down={span}", "restart {ctl} down={span}",
		"restart controllers down={span}",
	})
	if plan.IsRouter(host) {
		return steps
	}
	return append(steps,
		"break {host}<->{rtr}", "stall {host}->{rtr} for={span}", "stall {rtr}->{host} for={span}",
		"cut {host}<->{rtr} for={span}", "cut {host}<->{ctl} for={span}", "cut {host}<->controllers for={span}",
		"slow {host}<->{rtr} by=3s for={span}", "pause {host} for={span}", "restart {host} down={span}")
}

// replacements make a host ask for new terminators.
func replacements(host string) []string {
	if plan.IsRouter(host) {
		return []string{"touch web", "touch-identity {host}", "retire web on {host}; host web on {host}"}
	}
	return []string{"rebind {host}", "rebind {host}", "restart {host}"}
}

// removals end what a host hosts, for a while or for good.
func removals(host string) []string {
	steps := []string{
		"unbind web on {host}", "unbind web on {host}; bind web on {host}", "deny web on {host}; allow web on {host}",
	}
	if plan.IsRouter(host) {
		return append(steps, "retire web on {host}", "restart {host} down={span}")
	}
	return append(steps, "unlisten {host}", "unlisten {host}; listen {host}", "restart {host} down={span}",
		"break {host}<->{rtr}")
}

// massChanges make more changes than a channel has room for, and removes that share a batch.
func massChanges() []string {
	return []string{
		"retire services on {rtr}", "retire services on {rtr}; host services on {rtr}", "touch-identity {rtr}",
	}
}

// Hosts returns a scenario in which several hosts share one service. If c allows SDKs, these are programs, each with
// its own SDK and its own choice of routers. Each host gets a round of faults and changes that follow each other before
// it has recovered. Plan seldom aims a fault and a change at the same host.
//
// Some directives may have no effect. Of c, Cards, Depth, Busy and Cluster do not apply.
func Hosts(seed sim.Seed, c Config) *plan.Plan {
	h := &hostsScript{script: script{rng: seed.Stream("hosts")}, config: c.withDefaults()}
	h.controllers = min(h.config.Controllers, oneOf(&h.rng, 1, 2, 3, 3, 3))
	h.routers = min(h.config.Routers, oneOf(&h.rng, 2, 2, 2, 3, 4))
	h.add("cluster controllers=%d routers=%d", h.controllers, h.routers)
	h.add("seed %s", seed)
	h.add("set latency=%dms", oneOf(&h.rng, 1, 10, 10, 50, 100))
	if c.SDKs {
		h.addPrograms()
	}
	if !c.SDKs || h.rng.Chance(1, 3) {
		h.addRouters()
	}
	h.hasMany = h.rng.Chance(1, 4)
	if h.hasMany {
		h.add("services %d on routers", min(h.config.Services, oneOf(&h.rng, 3, 10, 20)))
	}
	if h.rng.Chance(1, 4) {
		h.add("set send-queue=3")
	}
	start, end := sim.Minute, sim.Minute
	for _, target := range h.hosts { // A second round would often repair the damage of the first.
		start += oneOf[sim.Duration](&h.rng, 5, 60, 60, 300) * sim.Second
		end = max(end, h.addRound(start, target))
	}
	if h.rng.Chance(1, 3) && h.allows("call") {
		h.addAt(sim.Minute, 0, "call web at "+h.pickController()+" every="+periodFor(end, maxSteadyCalls).String()+
			" until="+(end+steadyTail).String())
	}
	return h.parse("hosts-"+seed.String(), c.Settle)
}

// A hostsScript is the scenario that Hosts is writing.
type hostsScript struct {
	script
	config               Config
	controllers, routers int
	hosts                []host
	hasMany              bool // the routers host more services
}

// A host is a program with the routers that it uses, or a router with itself.
type host struct {
	name    string
	routers []string
}

// addPrograms adds two or three programs, of which the first two prefer different routers.
func (h *hostsScript) addPrograms() {
	for i := range 2 + int(h.rng.Below(2)) {
		program := host{name: "sdk" + strconv.Itoa(i+1)}
		for k := range min(h.routers, oneOf(&h.rng, 1, 1, 2, 4)) {
			program.routers = append(program.routers, routerName((i+k)%h.routers))
		}
		h.add("sdk web via %s client=%s%s", strings.Join(program.routers, ","),
			oneOf(&h.rng, "sdk-golang", "sdk-golang", "ziti-edge-tunnel", "ziti-edge-tunnel", "ziti-tunnel", "ziti-sdk-c"),
			oneOf(&h.rng, "", "", "", " max=1"))
		h.hosts = append(h.hosts, program)
	}
}

// addRouters lets the last router host the service, or all of them if no program does.
func (h *hostsScript) addRouters() {
	var names []string
	for i := range h.routers {
		if name := routerName(i); i == h.routers-1 || !h.config.SDKs {
			names, h.hosts = append(names, name), append(h.hosts, host{name, []string{name}})
		}
	}
	// A service must be declared before a program names it.
	line := "service web on " + strings.Join(names, ",") + " terminators=" + oneOf(&h.rng, "1", "1", "2")
	h.header = slices.Insert(h.header, 1, line)
}

// pickRound returns the tables from which the steps of a round come, one from each.
func (h *hostsScript) pickRound(host string) [][]string {
	faults, changes := faultsOfHost(host), slices.Concat(replacements(host), removals(host))
	rounds := [][][]string{
		{halfOpenings(host), replacements(host)},                 // The old connection ends after the new one has bound.
		{delaysOfRequests(), replacements(host), removals(host)}, // A terminator ends while its create is under way.
		{faults, changes, faults},
		{changes, faults, changes},
	}
	if h.hasMany {
		rounds = append(rounds, [][]string{massChanges(), faults, changes}, [][]string{delaysOfRequests(), massChanges()})
	}
	return oneOf(&h.rng, rounds...)
}

// addRound adds the steps that concern one host, and returns when the last of them ends.
func (h *hostsScript) addRound(at sim.Duration, target host) (end sim.Duration) {
	router := oneOf(&h.rng, target.routers...)
	for i, steps := range h.pickRound(target.name) {
		span := oneOf[sim.Duration](&h.rng, 1, 5, 20, 20, 40, 70, 200) * sim.Second
		step := strings.NewReplacer("{host}", target.name, "{rtr}", router, "{ctl}", h.pickController(),
			"{span}", span.String()).Replace(oneOf(&h.rng, steps...))
		if h.allows(step) {
			h.addAt(at, span, step)
		}
		end = max(end, at+span)
		// A program replaces a lost connection at once, so the second step often has to come in the same instant.
		if i > 0 || h.rng.Chance(1, 2) {
			at += oneOf[sim.Duration](&h.rng, 20, 100, 1000, 2100, 5000, 15_000) * sim.Millisecond
		}
	}
	return end
}

func (h *hostsScript) pickController() string {
	return controllerName(int(h.rng.Below(uint64(h.controllers))))
}

// allows reports whether the configuration permits all directives of a step.
func (h *hostsScript) allows(step string) bool {
	return !slices.ContainsFunc(strings.Split(step, "; "), func(directive string) bool {
		return !h.config.allows(strings.Fields(directive)[0])
	})
}
