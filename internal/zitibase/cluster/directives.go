package cluster

import (
	"slices"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

type (
	row       = harness.Row[*Cluster]
	directive = harness.Directive
	target    = harness.Target
)

// Directives returns every directive of the timeline. Add a new one here, or in harness.Faults if any host or link can
// have that fault.
func Directives() []row {
	return slices.Concat(endpointDirectives(), policyDirectives(), editDirectives(), clientDirectives(),
		harness.Faults[*Cluster](), processDirectives(), diskDirectives(), raftDirectives(), sdkDirectives(),
		updateDirectives())
}

// Forms returns the form of every directive.
func Forms() []harness.Form {
	var forms []harness.Form
	for _, d := range Directives() {
		forms = append(forms, d.Form())
	}
	return forms
}

func subjectOf(t target) subject { return subject{model.ServiceID(t.Service), t.Host} }

// terminatorCount returns how many terminators a directive asks for.
func terminatorCount(d *directive) uint16 { return uint16(max(1, d.Count)) }

// writeAction returns the action of a directive that has the operator write one log entry with this verb.
func writeAction(verb model.Verb) func(*Cluster, *directive, target) string {
	return func(c *Cluster, d *directive, t target) string {
		e := model.Entry{Verb: verb, Service: model.ServiceID(t.Service), Router: t.Host}
		if verb == model.Bind {
			e.N = terminatorCount(d)
		}
		c.writePolicy(e)
		return ""
	}
}

// endpointDirectives returns the directives that change which controllers a router knows. Each On function returns why
// it changed nothing, or "" on success.
func endpointDirectives() []row {
	return []row{
		{
			Usage: "TIME connect ROUTERS->CTLS",
			Text:  "The routers are told of the controllers.",
			On: func(c *Cluster, _ *directive, t target) string {
				return c.setEndpoint(t.Host, t.Peer, true)
			},
		},
		{
			Usage: "TIME disconnect ROUTERS->CTLS",
			Text:  "The routers forget the controllers, until they are told again.",
			On: func(c *Cluster, _ *directive, t target) string {
				return c.setEndpoint(t.Host, t.Peer, false)
			},
		},
	}
}

// policyDirectives returns the directives with which the operator grants and revokes the policies for hosting a
// service. Hosting needs two: a service policy (bind) and edge-router policies (allow). Declares marks the directives
// that may name a new service. Each On function returns why it changed nothing, or "" on success. Retire and unbind
// have the same effect, because the edge-router policies do not matter without the service policy.
func policyDirectives() []row {
	return []row{
		{
			Usage:    "TIME host SERVICE on HOSTS [terminators=N]",
			Text:     "The operator writes all policies: the routers host it.",
			On:       func(c *Cluster, d *directive, t target) string { c.host(subjectOf(t), terminatorCount(d)); return "" },
			Declares: true,
		},
		{
			Usage: "TIME retire SERVICE on HOSTS",
			Text:  "The operator takes the service away; services means the whole family.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.retire(subjectOf(t)) },
		},
		{
			Usage:    "TIME bind SERVICE on HOSTS [terminators=N]",
			Text:     "Only the service policy: routers see the service.",
			On:       writeAction(model.Bind),
			Declares: true,
		},
		{
			Usage: "TIME unbind SERVICE on HOSTS",
			Text:  "Takes the service policy away.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.retire(subjectOf(t)) },
		},
		{
			Usage:    "TIME allow SERVICE on HOSTS",
			Text:     "Only the edge-router policies: controllers let the routers create.",
			On:       func(c *Cluster, _ *directive, t target) string { return c.setAllowed(subjectOf(t), true) },
			Declares: true,
		},
		{
			Usage: "TIME deny SERVICE on HOSTS",
			Text:  "Takes the edge-router policies away. A program with ziti-sdk-c then leaves its routers.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.setAllowed(subjectOf(t), false) },
		},
	}
}

// editDirectives returns the directives with which the operator edits services, identities and terminators (the records
// that say which router hosts a service). Each On function returns why it changed nothing, or "" on success.
func editDirectives() []row {
	return []row{
		{
			Usage: "TIME touch SERVICE",
			Text:  "The operator edits the host configuration of the service.",
			On:    writeAction(model.Touch),
		},
		{
			Usage: "TIME touch-identity ROUTERS",
			Text:  "The operator edits the routers' identities.",
			On:    writeAction(model.TouchIdentity),
		},
		{
			Usage: "TIME tunneler-off ROUTERS",
			Text:  "The operator takes the tunneler flag off the routers: their identities go, and what the policies gave them.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.setTunnelerFlag(t.Host, false) },
		},
		{
			Usage: "TIME tunneler-on ROUTERS",
			Text:  "And gives it back: the identities are made anew, and what the policies say applies again.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.setTunnelerFlag(t.Host, true) },
		},
		{
			Usage: "TIME delete SERVICE on ROUTERS",
			Text:  "The operator deletes the terminators, which the routers still want.",
			On:    writeAction(model.DeleteTerms),
		},
		{
			Usage:  "TIME drain SERVICE on ROUTERS",
			Text:   "The operator gives the terminators the precedence failed, so calls go to others. Only in ziti-gossip.",
			Reason: "no release runs it: see scenarios/gossip/cost.txt",
			On: func(c *Cluster, _ *directive, t target) string {
				if !c.config.Gossips() {
					return c.Timeline.LeaveOut(t, "has precedences in ziti-gossip only")
				}
				c.write(model.Entry{Verb: model.Drain, Service: model.ServiceID(t.Service), Router: t.Host})
				return ""
			},
		},
		{
			Usage: "TIME toggle SERVICE on ROUTERS every=SPAN until=TIME",
			Text:  "The operator removes and restores a service in turn, the last time at until=. It may end up removed.",
			On:    func(c *Cluster, _ *directive, t target) string { c.toggle(subjectOf(t)); return "" },
		},
	}
}

// clientDirectives returns the directives with which clients look up or dial a service. Each On function returns why it
// did nothing, or "" on success.
func clientDirectives() []row {
	lookUp := func(c *Cluster, id sim.NodeID, service uint64) string {
		if !c.Up(id) {
			return "is down"
		}
		c.Invoke(id, model.Msg{Kind: model.OpLookup, Service: model.ServiceID(service)})
		return ""
	}
	return []row{
		{
			Usage: "TIME lookup SERVICE at CTLS",
			Text:  "A client asks controllers which terminators there are, once.",
			On:    func(c *Cluster, _ *directive, t target) string { return lookUp(c, t.Host, t.Service) },
		},
		{
			Usage: "TIME call SERVICE at CTLS",
			Text:  "A client dials the service through controllers; a terminator that its router does not know is deleted.",
			On: func(c *Cluster, _ *directive, t target) string {
				if !c.Up(t.Host) {
					return "is down"
				}
				// Remember the operation, so that a failed call is reported.
				op := c.Invoke(t.Host, model.Msg{Kind: model.OpCall, Service: model.ServiceID(t.Service)})
				c.clientDials[op] = true
				return ""
			},
		},
		{
			Usage: "TIME watch SERVICE every=SPAN until=TIME",
			Text:  "A client asks every controller so, over and over, also in the settle phase.",
			On: func(c *Cluster, _ *directive, t target) string {
				for _, id := range c.config.Controllers {
					lookUp(c, id, t.Service)
				}
				return ""
			},
			Quiet: true,
		},
	}
}

// processDirectives returns the faults of processes that are specific to OpenZiti, beyond those of harness.Faults.
// Each On function returns why it changed nothing, or "" on success. Starts makes the timeline start the host again
// after the downtime.
func processDirectives() []row {
	stopForRestart := func(c *Cluster, t target) string {
		if c.isSpare(t.Host) {
			return "is a spare (write join)"
		}
		if c.Up(t.Host) {
			c.Crash(t.Host)
		}
		return ""
	}
	return []row{
		{
			Usage: "TIME start NODES",
			Text:  "Starts what is down, from its disk.",
			On: func(c *Cluster, _ *directive, t target) string {
				switch {
				case c.Up(t.Host):
					return "is up"
				case c.isSpare(t.Host):
					return "is a spare (write join)"
				}
				c.Start(t.Host)
				return ""
			},
		},
		{
			Usage:   "TIME restart NODES [down=SPAN]",
			Effects: harness.KillsProcess,
			Text:    "Kills the processes and starts them again, 1s later unless told.",
			On:      func(c *Cluster, _ *directive, t target) string { return stopForRestart(c, t) },
			Starts:  true,
		},
		{
			Usage:   "TIME upgrade NODES RELEASE [down=SPAN]",
			Effects: harness.KillsProcess | harness.Reinstalls,
			Text:    "A restart as this release or version of OpenZiti, from the same disk; or a downgrade.",
			On: func(c *Cluster, d *directive, t target) string {
				why := stopForRestart(c, t)
				// Run only selects the release for the next start.
				if why == "" {
					c.Run(t.Host, d.Word)
				} else if slices.Contains(d.Nodes, c.config.Names.Nodes[t.Host]) { // It would join with its old version.
					c.Timeline.LeaveOut(t, why)
				}
				return why
			},
			Starts: true,
		},
	}
}

// diskDirectives returns the directives that replace what nodes have stored.
func diskDirectives() []row {
	return []row{
		{
			Usage:   "TIME restore CTL [copied] by=SPAN",
			Effects: harness.KillsProcess | harness.Reinstalls,
			Text: "The cluster gets the database of that long ago, and all controllers restart. copied: somebody has put an " +
				"old file in place, so routers are not told that it is another one.",
			Reason: "a report does, ziti-3021",
			On: func(c *Cluster, d *directive, t target) string {
				if c.Now().Add(-d.Span) <= 0 {
					return c.Timeline.LeaveOut(t, "has no database from before the start")
				}
				c.restore(d.Span, d.Word != "" /* copied */)
				return ""
			},
		},
		harness.Wipe[*Cluster]("ROUTERS"),
		{
			Usage:   "TIME clone ROUTER->ROUTER",
			Effects: harness.KillsProcess | harness.Reinstalls,
			Text: "The second router gets a copy of the first one's disk, with its terminator ids; " +
				"one that runs is restarted.",
			On: func(c *Cluster, _ *directive, t target) string {
				up := c.Up(t.Peer)
				if up {
					c.Crash(t.Peer)
				}
				c.Clone(t.Peer, t.Host)
				if up {
					c.Start(t.Peer)
				}
				return ""
			},
		},
	}
}

// raftDirectives returns the directives that affect the controllers' raft cluster: membership, leadership and the log.
// On applies a directive and returns why it changed nothing, or "". End undoes it, and Boot applies it again to a
// restarted process.
func raftDirectives() []row {
	return []row{
		{
			Usage:   "TIME lag CTLS by=SPAN [for=SPAN]",
			Effects: harness.Delays,
			Text:    "The controllers apply each log entry this much later; 0s ends it.",
			On:      func(c *Cluster, d *directive, t target) string { c.lag(t.Host, d.Span); return "" },
			End:     func(c *Cluster, t target) { c.lag(t.Host, 0) },
			Boot:    func(c *Cluster, d *directive, id sim.NodeID) { c.lag(id, d.Span) },
			Level:   true,
		},
		{
			Usage:   "TIME read-only on|off [for=SPAN]",
			Effects: harness.RefusesWrites,
			Text:    "Another version joins the mesh, so writes are refused; or leaves it.",
			On:      func(c *Cluster, _ *directive, _ target) string { c.readOnly(model.On); return "" },
			End:     func(c *Cluster, _ target) { c.readOnly(0) },
			Boot: func(c *Cluster, _ *directive, id sim.NodeID) {
				if c.isController(id) {
					c.Command(id, model.Msg{Kind: model.OpReadOnly, Flags: model.On})
				}
			},
			Level: true,
		},
		{
			Usage: "TIME transfer [CTL]",
			Text:  "The leader hands over, to the given controller or to any.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.transfer(t.Host) },
		},
		{
			Usage: "TIME elect CTL",
			Text:  "The controller stands for election now.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.startElection(t.Host) },
		},
		{
			Usage:   "TIME join CTL [non-voter]",
			Effects: harness.ChangesMembers,
			Text:    "The controller starts if it is down and becomes a member.",
			On: func(c *Cluster, d *directive, t target) string {
				isVoter := d.Word != "non-voter"
				return c.join(t.Host, isVoter)
			},
		},
		{
			Usage:   "TIME leave CTL",
			Effects: harness.ChangesMembers,
			Text:    "The controller is taken out of the membership; its process stays.",
			On:      func(c *Cluster, _ *directive, t target) string { return c.leave(t.Host) },
		},
		{
			Usage: "TIME snapshot CTLS",
			Text:  "The controllers compact their logs.",
			On: func(c *Cluster, _ *directive, t target) string {
				return c.sendCommands(t.Host, model.OpSnapshot)
			},
		},
	}
}

// sdkDirectives returns the directives for processes that host a service through an OpenZiti SDK. The faults of any
// process apply to them as well.
func sdkDirectives() []row {
	return []row{
		{
			Usage: "TIME unlisten SDKS",
			Text:  "The applications close their listeners, and tell the routers.",
			On:    func(c *Cluster, _ *directive, t target) string { return c.sendCommands(t.Host, model.OpUnbind) },
		},
		{
			Usage: "TIME listen SDKS",
			Text:  "The applications open their listeners again, each under a new id.",
			On: func(c *Cluster, _ *directive, t target) string {
				if c.Up(t.Host) && c.observer.listening[t.Host] {
					return "listens"
				}
				return c.sendCommands(t.Host, model.OpBind)
			},
		},
		{
			Usage: "TIME rebind SDKS",
			Text:  "The applications close their listeners and open them again at once.",
			On: func(c *Cluster, _ *directive, t target) string {
				return c.sendCommands(t.Host, model.OpUnbind, model.OpBind)
			},
		},
	}
}

// sendCommands sends commands to a process. It returns "is down" if the process is not running, and otherwise an
// empty string.
func (c *Cluster) sendCommands(id sim.NodeID, kinds ...model.Kind) string {
	if !c.Up(id) {
		return "is down"
	}
	for _, kind := range kinds {
		c.Command(id, model.Msg{Kind: kind})
	}
	return ""
}
