package realcode

import (
	"cmp"
	"fmt"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// A directiveHandler translates one kind of directive for real programs, or says why that is impossible.
type directiveHandler struct {
	translate   func(s *translator, d *plan.Directive)
	unsupported string // why the directive is skipped; empty if it is supported
}

// directiveHandlers returns the handler for every verb of the model's scenario language.
func directiveHandlers() map[string]directiveHandler {
	handlers := map[string]directiveHandler{
		"host": {translate: (*translator).startHosting}, "bind": {translate: (*translator).startHosting},
		"retire": {translate: (*translator).stopHosting}, "unbind": {translate: (*translator).stopHosting},
		"toggle": {translate: (*translator).toggle}, "delete": {translate: (*translator).deleteTerminators},
		"touch":          {translate: (*translator).touchService},
		"touch-identity": {translate: (*translator).touchIdentity},
		"tunneler-off":   {translate: func(s *translator, d *plan.Directive) { s.setTunneler(d, false) }},
		"tunneler-on":    {translate: func(s *translator, d *plan.Directive) { s.setTunneler(d, true) }},
		"elect":          {translate: (*translator).transferLeadership},
		"transfer":       {translate: (*translator).transferLeadership},
		"connect":        {translate: (*translator).setControlChannel},
		"disconnect":     {translate: (*translator).setControlChannel},
		"restart":        {translate: (*translator).restart},

		"allow":  {translate: func(s *translator, d *plan.Directive) { s.setAllowed(d, true) }},
		"deny":   {translate: func(s *translator, d *plan.Directive) { s.setAllowed(d, false) }},
		"lookup": {unsupported: "the event log has no lookups"}, "watch": {unsupported: "the event log has no lookups"},
		"overload": {unsupported: "real programs compute in no time"},
		"lag":      {unsupported: "real controllers apply entries at once"},
		"upgrade":  {translate: (*translator).upgrade}, "read-only": {unsupported: "all controllers have the same version"},
		"snapshot": {unsupported: "real controllers compact their logs by themselves"},
		"call":     {unsupported: "no client calls the services"},
		"restore":  {unsupported: "the databases of real controllers are not kept"},
		"clone":    {unsupported: "a real router needs its own keys"},
		"join":     {translate: (*translator).changeMembership}, "leave": {translate: (*translator).changeMembership},
	}
	for _, verb := range []string{"crash", "start", "pause", "resume", "skew", "cut", "heal", "slow", "stall", "unstall",
		"break", "half-open", "wipe"} {
		handlers[verb] = directiveHandler{translate: (*translator).addFault}
	}
	for _, verb := range []string{"listen", "unlisten", "rebind", "rekey"} {
		handlers[verb] = directiveHandler{unsupported: "there are no processes with an SDK"}
	}
	for _, verb := range []string{"cost", "precedence", "drain"} {
		handlers[verb] = directiveHandler{unsupported: "the values of real terminators are not changed"}
	}
	return handlers
}

// upgrade switches hosts to the binary of another release, or skips the directive if no such binary was given.
func (s *translator) upgrade(d *plan.Directive) {
	if newer := s.ziti.Others[d.Word].File; newer == "" {
		s.skip(fmt.Sprintf("%s %s", d.At, plan.Text(d)), "there is no --code "+d.Word+"=CHECKOUT")
	} else {
		step := *d
		step.Word = newer
		s.addFault(&step)
	}
}

func (s *translator) restart(d *plan.Directive) {
	crash := *d
	crash.Verb, crash.Span, crash.For = "crash", 0, cmp.Or(d.Span, harness.RestartDown)
	s.addFault(&crash)
}

// addFault copies a host or link fault of the model's scenario into the scenario for the real programs, with group
// names expanded to hosts.
func (s *translator) addFault(d *plan.Directive) {
	step := *d
	step.Count = 0 // A crash cannot wait for a number of effects: real programs are killed at once.
	step.Nodes, step.Pairs, step.Groups = s.resolve(d.Nodes), nil, nil
	for _, pair := range d.Pairs {
		for _, a := range s.resolve([]string{pair.From}) {
			for _, b := range s.resolve([]string{pair.To}) {
				if a != b {
					step.Pairs = append(step.Pairs, plan.Pair{From: a, To: b, Both: pair.Both})
				}
			}
		}
	}
	for _, group := range d.Groups {
		step.Groups = append(step.Groups, s.resolve(group))
	}
	s.steps = append(s.steps, step)
}

// forEachPair calls visit for each combination of a service and a router that d names.
func (s *translator) forEachPair(d *plan.Directive, visit func(service, router string)) {
	for _, service := range s.source.ServicesOf(d.Service) {
		for _, router := range s.resolve(d.Nodes) {
			visit(service, router)
		}
	}
}

// startHosting translates the directives "host" and "bind" into API requests that make routers host a service. For each
// service and router that d names, it adds a bind policy, which makes the router host the service. If the scenario uses
// access policies, "host" also grants access.
func (s *translator) startHosting(d *plan.Directive) {
	if s.usesAccessPolicies() && d.Verb == "host" {
		s.setAllowed(d, true)
	}
	s.forEachPair(d, func(service, router string) {
		key, servers := policyName(service, router), max(1, d.Count)
		// A router creates one terminator for each server in the service's config. If it has a config of its own, set the
		// number of servers there first.
		if current, hasOwnConfig := s.ownConfigSize[key]; hasOwnConfig && current != servers {
			s.ownConfigSize[key] = servers
			s.touchConfig(d, key, servers)
		}
		s.setHosted(d.At, service, router, true)
	})
}

// setAllowed queues the requests that create or delete the policies without which controllers reject terminators.
func (s *translator) setAllowed(d *plan.Directive, on bool) {
	s.forEachPair(d, func(service, router string) {
		if key := policyName(service, router); s.allowed[key] != on {
			s.allowed[key] = on
			s.requests = append(s.requests, allowRequest(d.At, service, router, on))
		}
	})
}

func (s *translator) stopHosting(d *plan.Directive) {
	s.forEachPair(d, func(service, router string) { s.setHosted(d.At, service, router, false) })
}

// setHosted queues a request that creates or deletes the bind policy of a service and a router, unless it is
// already in that state.
func (s *translator) setHosted(at sim.Time, service, router string, on bool) {
	key := policyName(service, router)
	if s.hosted[key] == on {
		return
	}
	s.hosted[key] = on
	if on {
		s.requests = append(s.requests, bindRequest(at, service, router))
	} else {
		s.requests = append(s.requests, unbindRequest(at, service, router))
	}
}

func (s *translator) toggle(d *plan.Directive) {
	s.forEachPair(d, func(service, router string) {
		s.setHosted(d.At, service, router, !s.hosted[policyName(service, router)])
	})
}

func (s *translator) deleteTerminators(d *plan.Directive) {
	s.forEachPair(d, func(service, router string) {
		s.requests = append(s.requests, newRequest(d.At, plan.Text(d), "DELETE",
			fmt.Sprintf("terminators?service.name=%q and router.name=%q", service, router), nil))
	})
}

func (s *translator) transferLeadership(d *plan.Directive) {
	body := object{}
	if len(d.Nodes) > 0 {
		body["newLeaderId"] = d.Nodes[0]
	}
	o := newRequest(d.At, plan.Text(d), "POST",
		"/fabric/v1/cluster/transfer-leadership /fabric/v1/raft/transfer-leadership", body)
	o.AcceptedError = "itself" // the target is already the leader
	s.requests = append(s.requests, o)
}

// patch queues a PATCH request. change gets a number that no earlier edit has used, so that each edit really
// changes the entity.
func (s *translator) patch(d *plan.Directive, path string, change func(n int) object) {
	s.edits++
	s.requests = append(s.requests, newRequest(d.At, plan.Text(d), "PATCH", path, change(s.edits)))
}

// touchService edits the configs that only this service has.
func (s *translator) touchService(d *plan.Directive) {
	for _, service := range s.source.ServicesOf(d.Service) {
		s.touchConfig(d, service, s.sharedConfigSize[service])
		for _, router := range s.names[1:] {
			if key := policyName(service, router); s.ownConfigSize[key] != 0 {
				s.touchConfig(d, key, s.ownConfigSize[key])
			}
		}
	}
}

func (s *translator) touchConfig(d *plan.Directive, name string, servers int) {
	s.patch(d, "configs/"+name, func(n int) object { return object{"data": backendConfig(servers, n)} })
}

func (s *translator) touchIdentity(d *plan.Directive) {
	for _, router := range s.resolve(d.Nodes) {
		s.patch(d, "identities/"+router, func(n int) object { return object{"defaultHostingCost": n} })
	}
}

func (s *translator) setTunneler(d *plan.Directive, on bool) {
	for _, router := range s.resolve(d.Nodes) {
		s.patch(d, "edge-routers/"+router, func(int) object { return object{"isTunnelerEnabled": on} })
	}
}

// setControlChannel translates the directives "connect" and "disconnect" into agent commands that make routers reopen
// or close their connections to controllers.
func (s *translator) setControlChannel(d *plan.Directive) {
	verb := "disconnect"
	if d.Verb == "connect" {
		verb = "reconnect"
	}
	for _, pair := range d.Pairs {
		for _, router := range s.resolve([]string{pair.From}) {
			for _, controller := range s.resolve([]string{pair.To}) {
				s.addAgentCommand(d, router, fmt.Sprintf("router %s %s", verb, controller))
			}
		}
	}
}

// changeMembership translates the directives "join" and "leave", which add a controller to the raft cluster or remove
// it. The agent command goes to another controller.
func (s *translator) changeMembership(d *plan.Directive) {
	// s.names is indexed by node id, so 1 and 2 are the first two controllers.
	controller, other := d.Nodes[0], s.names[1]
	if controller == other {
		other = s.names[2]
	}
	if d.Verb == "join" {
		voter := d.Word == "" // The directive's optional word makes it join without a vote.
		s.addAgentCommand(d, other, fmt.Sprintf("cluster add tls:%s:%d --voter=%t", controller, portControl, voter))
	} else {
		s.addAgentCommand(d, other, "cluster remove "+controller)
	}
}

// addAgentCommand schedules a "ziti agent" command against host, as a client process of its own.
func (s *translator) addAgentCommand(d *plan.Directive, host, command string) {
	s.groups = append(s.groups, scenario.Group{
		Names: []string{fmt.Sprint("command", len(s.groups)+1)}, Client: true, At: d.At,
		Command: fmt.Sprintf("%s agent %s --tcp-addr %s:%d", s.ziti.File, command, host, portAgent),
	})
}
