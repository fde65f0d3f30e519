package cluster

import (
	"gyre/model"
	"gyre/sim"
)

// policies are the policies that the scenario has asked for. They show whether a directive would change anything.
type policies struct {
	hosted     map[subject]uint16 // terminators that are wanted
	lastHosted map[subject]uint16 // terminators that were wanted most recently
	allowed    map[subject]bool   // whether controllers let the router create them
	uncertain  map[subject]bool   // an order about it was given up, so its state is not known
	history    []policyChange     // oldest first
}

func newPolicies(config *model.Config) policies {
	p := policies{hosted: map[subject]uint16{}, lastHosted: map[subject]uint16{}, allowed: map[subject]bool{},
		uncertain: map[subject]bool{}}
	for i := range config.Genesis {
		p.apply(&config.Genesis[i])
	}
	return p
}

// apply updates the intended policies with one log entry.
func (p *policies) apply(e *model.Entry) {
	key := subject{e.Service, e.Router}
	switch e.Verb {
	case model.Allow, model.Deny:
		p.allowed[key] = e.Verb == model.Allow
	case model.Bind:
		p.hosted[key], p.lastHosted[key] = e.N, e.N
	case model.Unbind:
		delete(p.hosted, key)
	}
}

// writePolicy has the operator write a policy, and remembers the previous one for restore.
func (c *Cluster) writePolicy(e model.Entry) {
	key, p := subject{e.Service, e.Router}, &c.policies
	p.history = append(p.history, policyChange{c.Now(), key, p.hosted[key], p.allowed[key]})
	c.policies.apply(&e)
	c.write(e)
}

// write enqueues an entry of the replicated log. A delete does not name its rows: the controller that handles it takes
// the rows that it has. Service policies do not apply to a router without an identity; see setTunnelerFlag.
func (c *Cluster) write(e model.Entry) {
	if c.noTunneler[e.Router] && (e.Verb == model.Bind || e.Verb == model.Unbind) {
		return
	}
	if e.Origin != model.ByCopy {
		e.Origin = model.ByOperator
	}
	c.enqueue(subject{e.Service, e.Router}, e.Verb.String(), model.Msg{Kind: model.OpEntry, Body: &e})
}

// host first writes the policies that controllers check, then the one that the router sees.
func (c *Cluster) host(key subject, count uint16) {
	c.writePolicy(model.Entry{Verb: model.Allow, Service: key.service, Router: key.router})
	c.writePolicy(model.Entry{Verb: model.Bind, Service: key.service, Router: key.router, N: count})
}

// retire removes the policy that the router sees. The other policies stay, because they do not matter for a service
// that is not bound.
func (c *Cluster) retire(key subject) string {
	if c.policies.hosted[key] == 0 && !c.policies.uncertain[key] {
		return "does not host it"
	}
	c.writePolicy(model.Entry{Verb: model.Unbind, Service: key.service, Router: key.router})
	return ""
}

// setAllowed writes or removes the edge-router policies, which controllers check when a terminator is created. It
// returns why that changes nothing, or an empty string.
func (c *Cluster) setAllowed(key subject, on bool) string {
	verb, why := model.Deny, "is not allowed to host it"
	if on {
		verb, why = model.Allow, "is allowed to host it"
	}
	if c.policies.allowed[key] == on && !c.policies.uncertain[key] {
		return why
	}
	c.writePolicy(model.Entry{Verb: verb, Service: key.service, Router: key.router})
	return ""
}

// toggle retires a service that is hosted, and hosts one that is not, with as many terminators as before.
func (c *Cluster) toggle(key subject) {
	if c.policies.hosted[key] > 0 {
		c.retire(key)
		return
	}
	c.host(key, max(1, c.policies.lastHosted[key]))
}

// setTunnelerFlag sets or removes the flag that lets a router host services itself. It returns why nothing changed, or
// "". OpenZiti deletes the router's identity with the flag, and creates a new one when the flag returns
// (controller/db/edge_router_store.go, HEAD). The router loses its services with the identity, and gets them back with
// the new one, including those that directives have given it in the meantime.
func (c *Cluster) setTunnelerFlag(router sim.NodeID, on bool) string {
	hasFlag := !c.noTunneler[router]
	switch {
	case on && hasFlag:
		return "has the tunneler flag"
	case !on && !hasFlag:
		return "has no tunneler flag"
	}
	c.operator.patience = tunnelerFlagPatience
	defer func() { c.operator.patience = OperatorPatience }()
	// write ignores the service policies of a router without the flag, so they must be written while it has the flag.
	if on {
		c.noTunneler[router] = false
		c.write(model.Entry{Verb: model.MakeIdentity, Router: router})
		c.eachHostedService(router, func(s model.ServiceID, terminators uint16) {
			c.write(model.Entry{Verb: model.Bind, Service: s, Router: router, N: terminators})
		})
	} else {
		c.write(model.Entry{Verb: model.DropIdentity, Router: router})
		for s := model.ServiceID(1); int(s) < len(c.config.Names.Services); s++ {
			if c.mayBeBound(subject{s, router}) {
				c.write(model.Entry{Verb: model.Unbind, Service: s, Router: router})
			}
		}
		c.noTunneler[router] = true
	}
	return ""
}

// mayBeBound reports whether the controllers may have a policy that binds a service to a router. They can keep one that
// the scenario has taken away, if the operator gives up that write.
func (c *Cluster) mayBeBound(key subject) bool {
	isUnsettled := c.policies.uncertain[key] || c.operator.queues[key] != nil
	return c.policies.hosted[key] > 0 || isUnsettled
}

// eachHostedService calls visit for each service that the policies give a router, with its number of terminators.
func (c *Cluster) eachHostedService(router sim.NodeID, visit func(s model.ServiceID, terminators uint16)) {
	for s := model.ServiceID(1); int(s) < len(c.config.Names.Services); s++ {
		if terminators := c.policies.hosted[subject{s, router}]; terminators > 0 {
			visit(s, terminators)
		}
	}
}
