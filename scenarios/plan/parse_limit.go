package plan

import (
	"slices"
	"strings"

	"gyre/internal/harness"
	"gyre/sim"
)

// checkWorkLimits bounds the work that a directive can cause, so that a short file cannot ask for an endless run.
// It limits the directive's repetitions, the terminators that exist after it, and the policy writes of the whole
// timeline.
func (p *parser) checkWorkLimits(d *Directive, usage harness.Usage) {
	repetitions := int64(1)
	if usage.Has("every=") {
		repetitions += int64(d.Until.Sub(d.At) / d.Span) // Span is the value of every=.
	}
	if repetitions > turnsMax {
		p.errorf(d.Verb, "%d repetitions are too many (at most %d): write a longer every= or an earlier until=",
			repetitions, turnsMax)
		return
	}
	requests, writesPolicies := p.policyWritesOf(d, usage)
	if !writesPolicies {
		return
	}
	before := p.writes
	p.writes += requests * int(repetitions)
	switch {
	case before > writesMax: // It has been reported.
	case p.writes > writesMax:
		p.errorf(d.Verb, "the timeline now has %d policy changes, which is too many (at most %d)", p.writes, writesMax)
	case usage.Has("terminators="), d.Verb == "toggle":
		p.countStep(d, max(1, d.Count))
	case d.Verb == "retire", d.Verb == "unbind":
		p.countStep(d, 0)
	}
}

// hosted is a service on a router.
type hosted struct {
	service string
	router  sim.NodeID
}

// countServices counts the terminators of the last line of services.
func (p *parser) countServices(verb string) {
	last, n := *p.plan, 0
	last.Services = last.Services[len(last.Services)-1:]
	last.EachHosted(func(_ string, _ sim.NodeID, count int) { n += count })
	p.addTerminators(verb, n)
}

// countStep counts a step after which each of its routers has count terminators for each of its services. The policies
// of a program do not change how many it has at most.
func (p *parser) countStep(d *Directive, count int) {
	if p.hosted == nil && p.terminators > hostedMax { // The header has been refused, and may be huge.
		return
	}
	if p.hosted == nil {
		p.hosted = map[hosted]int{}
		p.plan.EachHosted(func(service string, router sim.NodeID, n int) { p.hosted[hosted{service, router}] = n })
	}
	routers, added := slices.DeleteFunc(p.plan.Resolve(d.Nodes, noLeader), p.plan.IsSDK), 0
	for _, service := range p.plan.ServicesOf(d.Service) {
		for _, router := range routers {
			added += count - p.hosted[hosted{service, router}]
			p.hosted[hosted{service, router}] = count
		}
	}
	p.addTerminators(d.Verb, added)
}

// addTerminators adds n, which may be negative, and records an error at the line that passes the limit.
func (p *parser) addTerminators(verb string, n int) {
	before := p.terminators
	p.terminators += n
	if before <= hostedMax && p.terminators > hostedMax {
		p.errorf(verb, "%d terminators are too many (at most %d)", p.terminators, hostedMax)
	}
}

// policyWritesOf returns the number of the operator's writes for one repetition of d: one for each node and service. It
// reports false if directives of this kind write no policies.
func (p *parser) policyWritesOf(d *Directive, usage harness.Usage) (int, bool) {
	nodes := max(1, len(p.plan.Resolve(d.Nodes, noLeader)))
	switch {
	case usage.Has("SERVICE"):
		return nodes * p.plan.serviceCount(d.Service), true
	case strings.HasPrefix(d.Verb, "tunneler"): // it affects the router's identity, and each of its services
		return nodes * (1 + p.services), true
	case strings.HasPrefix(d.Verb, "touch"): // it names no service
		return nodes, true
	}
	return 0, false
}

// serviceCount returns how many services a name stands for: one, or the whole family for the group "services".
func (p *Plan) serviceCount(service string) int {
	if service != GroupServices {
		return 1
	}
	n := 0
	for i := range p.Services {
		n += p.Services[i].Count
	}
	return n
}

// checkLinks refuses a directive about links that do not exist, because it would do nothing.
func (p *parser) checkLinks(d *Directive) {
	for _, pair := range d.Pairs {
		if !p.checkLinkExists(d.Verb, pair) {
			return
		}
	}
	if len(d.Groups) > 0 && !p.plan.anyLinkBetween(d.Groups) {
		p.errorf(d.Verb, "there is no link between these groups (a node belongs to the first group that names it; "+
			"routers do not talk to routers)")
	}
}

// checkLinkExists reports whether a pair names at least one link that exists, and records an error if it does not.
// Since any controller may become the leader, a pair with "leader" is accepted if it is a link for some choice of
// leader.
func (p *parser) checkLinkExists(verb string, pair Pair) bool {
	namesRouters := func(name string) bool { return name == GroupRouters || IsRouter(name) }
	if namesRouters(pair.From) && namesRouters(pair.To) {
		p.errorf(verb, "%s is not a link: routers do not talk to routers", pair)
		return false
	}
	if isSDK(pair.From) && isSDK(pair.To) {
		p.errorf(verb, "%s is not a link: programs with SDKs talk to routers and controllers", pair)
		return false
	}
	if IsGroup(pair.From) && IsGroup(pair.To) { // a group may have no links at all
		return true
	}
	for leader := 1; leader <= p.plan.Controllers+p.plan.Spares; leader++ {
		from := p.plan.Resolve([]string{pair.From}, sim.NodeID(leader))
		to := p.plan.Resolve([]string{pair.To}, sim.NodeID(leader))
		if sameNode := len(from) == 1 && slices.Equal(from, to); !sameNode {
			return true
		}
	}
	p.errorf(verb, "%s is not a link: both ends are the same controller", pair)
	return false
}

// anyLinkBetween reports whether there is a link between two of the groups, which are the sides of a partition. A node
// belongs to the first group that names it. The name "leader" may come to mean any controller, so each one is tried.
func (p *Plan) anyLinkBetween(groups [][]string) bool {
	for leader := 1; leader <= p.Controllers+p.Spares; leader++ {
		seen := map[sim.NodeID]bool{}
		nonEmptySides, hasControllerOrSDK := 0, false
		for _, group := range groups {
			before := len(seen)
			for _, id := range p.Resolve(group, sim.NodeID(leader)) {
				seen[id] = true
				hasControllerOrSDK = hasControllerOrSDK || p.IsController(id) || p.IsSDK(id)
			}
			if hasOwnNodes := len(seen) > before; hasOwnNodes {
				nonEmptySides++
			}
		}
		// Routers have no links to each other, so some side must have a controller or an SDK process.
		if nonEmptySides > 1 && hasControllerOrSDK {
			return true
		}
	}
	return false
}

// IsController reports whether a node is a controller.
func (p *Plan) IsController(id sim.NodeID) bool { return int(id) <= p.Controllers+p.Spares }
