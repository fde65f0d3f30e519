package realcode

import (
	"cmp"
	"fmt"

	"gyre/harness"
	"gyre/internal/gosim/program"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// act says what becomes of a directive.
type act struct {
	do  func(s *stage, d *plan.Directive)
	why string // nothing does, and why
}

// acts has every directive of a story.
func acts() map[string]act {
	all := map[string]act{
		"host": {do: (*stage).host}, "bind": {do: (*stage).host},
		"retire": {do: (*stage).retire}, "unbind": {do: (*stage).retire},
		"toggle": {do: (*stage).toggle}, "delete": {do: (*stage).delete}, "touch": {do: (*stage).touch},
		"touch-identity": {do: (*stage).touchIdentity},
		"tunneler-off":   {do: func(s *stage, d *plan.Directive) { s.tunneler(d, false) }},
		"tunneler-on":    {do: func(s *stage, d *plan.Directive) { s.tunneler(d, true) }},
		"elect":          {do: (*stage).transfer}, "transfer": {do: (*stage).transfer},
		"connect": {do: (*stage).channel}, "disconnect": {do: (*stage).channel},
		"restart": {do: (*stage).restart},

		"allow":  {do: func(s *stage, d *plan.Directive) { s.permit(d, true) }},
		"deny":   {do: func(s *stage, d *plan.Directive) { s.permit(d, false) }},
		"lookup": {why: "the event log has no lookups"}, "watch": {why: "the event log has no lookups"},
		"overload": {why: "real programs compute in no time"}, "lag": {why: "real controllers apply entries at once"},
		"upgrade": {do: (*stage).upgrade}, "read-only": {why: "all controllers have the same version"},
		"snapshot": {why: "real controllers compact their logs by themselves"},
		"call":     {why: "no client calls the services"},
		"restore":  {why: "the databases of real controllers are not kept"},
		"clone":    {why: "a real router needs its own keys"},
		"join":     {do: (*stage).member}, "leave": {do: (*stage).member},
	}
	for _, verb := range []string{"crash", "start", "pause", "resume", "skew", "cut", "heal", "slow", "stall", "unstall",
		"break", "half-open", "wipe"} {
		all[verb] = act{do: (*stage).fault}
	}
	for _, verb := range []string{"listen", "unlisten", "rebind"} {
		all[verb] = act{why: "there are no processes with an SDK"}
	}
	return all
}

func (s *stage) upgrade(d *plan.Directive) {
	if newer := s.ziti.Others[d.Word].File; newer == "" {
		s.leave(fmt.Sprintf("%s %s", d.At, plan.Text(d)), "there is no --code "+d.Word+"=CHECKOUT")
	} else {
		step := *d
		step.Word = newer
		s.fault(&step)
	}
}

func (s *stage) restart(d *plan.Directive) {
	crash := *d
	crash.Verb, crash.Span, crash.For = "crash", 0, cmp.Or(d.Span, harness.RestartDown)
	s.fault(&crash)
}

// fault keeps a fault of hosts or links as it is, but for the names of groups.
func (s *stage) fault(d *plan.Directive) {
	step := *d
	step.Count = 0 // programs are killed at once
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

// each visits the services and the routers that a directive names.
func (s *stage) each(d *plan.Directive, visit func(service, router string)) {
	for _, service := range s.story.ServicesOf(d.Service) {
		for _, router := range s.resolve(d.Nodes) {
			visit(service, router)
		}
	}
}

func (s *stage) host(d *plan.Directive) {
	if s.strict() && d.Verb == "host" {
		s.permit(d, true)
	}
	s.each(d, func(service, router string) {
		key, servers := policy(service, router), max(1, d.Count)
		if own := s.own[key]; own != 0 && own != servers {
			s.own[key] = servers
			s.touchConfig(d, key, servers)
		}
		s.want(d.At, service, router, true)
	})
}

// permit lets the operator write or remove the policies without which controllers refuse terminators.
func (s *stage) permit(d *plan.Directive, on bool) {
	s.each(d, func(service, router string) {
		if key := policy(service, router); s.allowed[key] != on {
			s.allowed[key] = on
			s.orders = append(s.orders, allow(d.At, service, router, on))
		}
	})
}

func (s *stage) retire(d *plan.Directive) {
	s.each(d, func(service, router string) { s.want(d.At, service, router, false) })
}

// want lets the operator write or remove a policy, unless it is so already.
func (s *stage) want(at sim.Time, service, router string, on bool) {
	key := policy(service, router)
	if s.hosted[key] == on {
		return
	}
	s.hosted[key] = on
	if on {
		s.orders = append(s.orders, bind(at, service, router))
	} else {
		s.orders = append(s.orders, unbind(at, service, router))
	}
}

func (s *stage) toggle(d *plan.Directive) {
	s.each(d, func(service, router string) { s.want(d.At, service, router, !s.hosted[policy(service, router)]) })
}

func (s *stage) delete(d *plan.Directive) {
	s.each(d, func(service, router string) {
		s.orders = append(s.orders, order(d.At, plan.Text(d), "DELETE",
			fmt.Sprintf("terminators?service.name=%q and router.name=%q", service, router), nil))
	})
}

func (s *stage) transfer(d *plan.Directive) {
	body := object{}
	if len(d.Nodes) > 0 {
		body["newLeaderId"] = d.Nodes[0]
	}
	o := order(d.At, plan.Text(d), "POST",
		"/fabric/v1/cluster/transfer-leadership /fabric/v1/raft/transfer-leadership", body)
	o.Fine = "itself" // it leads
	s.orders = append(s.orders, o)
}

// edit lets the operator change things: a number in each that is not the one before.
func (s *stage) edit(d *plan.Directive, path string, change func(n int) object) {
	s.edits++
	s.orders = append(s.orders, order(d.At, plan.Text(d), "PATCH", path, change(s.edits)))
}

// touch edits the configs that only this service has.
func (s *stage) touch(d *plan.Directive) {
	for _, service := range s.story.ServicesOf(d.Service) {
		s.touchConfig(d, service, s.servers[service])
		for _, router := range s.names[1:] {
			if key := policy(service, router); s.own[key] != 0 {
				s.touchConfig(d, key, s.own[key])
			}
		}
	}
}

func (s *stage) touchConfig(d *plan.Directive, name string, servers int) {
	s.edit(d, "configs/"+name, func(n int) object { return object{"data": backend(servers, n)} })
}

func (s *stage) touchIdentity(d *plan.Directive) {
	for _, router := range s.resolve(d.Nodes) {
		s.edit(d, "identities/"+router, func(n int) object { return object{"defaultHostingCost": n} })
	}
}

func (s *stage) tunneler(d *plan.Directive, on bool) {
	for _, router := range s.resolve(d.Nodes) {
		s.edit(d, "edge-routers/"+router, func(int) object { return object{"isTunnelerEnabled": on} })
	}
}

// channel lets routers end and begin their connections to controllers.
func (s *stage) channel(d *plan.Directive) {
	verb := map[string]string{"connect": "reconnect", "disconnect": "disconnect"}[d.Verb]
	for _, pair := range d.Pairs {
		for _, router := range s.resolve([]string{pair.From}) {
			for _, controller := range s.resolve([]string{pair.To}) {
				s.command(d, router, fmt.Sprintf("router %s %s", verb, controller))
			}
		}
	}
}

// member lets a controller join the cluster or leave it. Another one is told.
func (s *stage) member(d *plan.Directive) {
	controller, other := d.Nodes[0], s.names[1]
	if controller == other {
		other = s.names[2]
	}
	if d.Verb == "join" {
		s.command(d, other, fmt.Sprintf("cluster add tls:%s:%d --voter=%t", controller, portControl, d.Word == ""))
	} else {
		s.command(d, other, "cluster remove "+controller)
	}
}

// command lets a host do something by a command of the program itself.
func (s *stage) command(d *plan.Directive, host, command string) {
	s.groups = append(s.groups, program.Group{
		Names: []string{fmt.Sprint("command", len(s.groups)+1)}, Client: true, At: d.At,
		Command: fmt.Sprintf("%s agent %s --tcp-addr %s:%d", s.ziti.File, command, host, portAgent),
	})
}
