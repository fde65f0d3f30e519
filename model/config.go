package model

import (
	"slices"

	"gyre/sim"
)

// Config has everything that nodes are created with. All nodes of a run share it, and only the records Acted and
// Consulted change during the run.
type Config struct {
	Release     Release
	Others      []Release    // other releases that nodes have at some time of the run, ascending
	Version     uint64       // of OpenZiti, if a scenario has named it for this node: see RunAs
	From        Release      // the release that the node ran before an upgrade; 0: there was none
	FromSigned  bool         // SignsSessions was true before that upgrade
	Supposed    Switches     // races that go wrong in every node whose version has them: see Suppose
	Acted       *Switches    // if not nil, Applies adds the fixes that have acted
	Consulted   *Switches    // if not nil, On adds the bugs and fixes that it is asked about
	Asked       func(Switch) // if not nil, On calls it for those, so that an observer can tell which code has asked
	Params      Params
	Seed        sim.Seed
	Names       *Names
	Controllers []sim.NodeID // initial members, ascending; the first Voters of them vote
	Voters      int
	Spares      []sim.NodeID // controllers that are not members at the start
	Routers     []sim.NodeID // ascending
	Twins       []Twin       // routers with the identity of another
	SDKs        []sim.NodeID // SDK hosts, ascending, after the routers
	Hosted      []SDKHost    // by SDK host: what it hosts
	Genesis     []Entry      // entries that every controller has applied before the run, as indexes 1, 2, ...
	LeanRaft    bool         // controllers do without etcd's raft library: the same run, but faster
	Standalone  bool         // the only controller has no raft
	SlowestLink sim.Duration // the most latency and jitter of a link that has its own, for the checker's bounds

	// LoginsEnd is supposed by experiments, to see whether a result depends on a gap of the model: see
	// ClosesExpiredLogins.
	LoginsEnd bool

	// Log, if not nil, is told of what real routers log and no effect of a step shows. Peer is the controller, and Kind
	// says what has happened:
	//   - a request: the registry hands it to a channel, which may have no connection
	//   - NoteChannel: the channel is registered (Flags&On), or no longer
	//   - CtrlAddresses: a list has arrived, and Code is OK if the router takes it
	Log func(Msg)

	switches Switches // see Switches
	fixed    []Bug    // see HasFixed

	exponentialCredit bool // see CreditsExponentially
}

// HasFixed reports whether the node lacks the bug b of its release, because its version has fixed it.
func (c *Config) HasFixed(b Bug) bool { return slices.Contains(c.fixed, b) }

// On reports whether a switch is on in a node with this configuration. The faults of a client belong to the program
// that uses it: see Client.Switches.
//
// A node must learn of bugs and fixes only through On and Applies. Experiments rely on that: they do not repeat a run
// to change a switch that it has not consulted.
func (c *Config) On(s Switch) bool {
	switch s := s.(type) {
	case Bug:
		return consult(c, s)
	case Suspect:
		return consult(c, s)
	case Cure:
		return c.switches.has(s.position())
	case Mends:
		return c.Mended(s)
	}
	return false
}

// consult reports whether a switch is on, and records the question.
func consult[S Switch](c *Config, s S) bool {
	p := s.position()
	if c.Asked != nil {
		c.Asked(s)
	}
	if c.Consulted != nil {
		c.Consulted.add(p)
	}
	return c.switches.has(p)
}

// Switches returns the switches that the node has from its algorithm, and the supposed races that it has.
func (c *Config) Switches() Switches { return c.switches }

// SetSwitches replaces the set that Switches returns.
func (c *Config) SetSwitches(on Switches) { c.switches = on }

// Applies is On for the fix of a suspect, and also records that the fix has acted. Call it last in a condition, at the
// point where the fix departs from the release: a violation is attributed only to fixes that acted.
func (c *Config) Applies(s Suspect) bool {
	if !c.On(s) {
		return false
	}
	if c.Acted != nil && !c.Acted.Has(s) {
		*c.Acted = c.Acted.With(s)
	}
	return true
}

// Twin is a router process with the identity of another router: a copied container, or a virtual machine that was
// failed over while the first one still runs. Controllers cannot tell the two apart.
type Twin struct {
	Node sim.NodeID
	Of   sim.NodeID
}

// Identity returns the identity of a router: its own, or that of the router whose twin it is.
func (c *Config) Identity(router sim.NodeID) sim.NodeID {
	for _, t := range c.Twins {
		if t.Node == router {
			return t.Of
		}
	}
	return router
}

// SDKHost is what an SDK host hosts: one listener of a service, which it binds at each of its routers.
type SDKHost struct {
	Service ServiceID
	Index   uint16 // of the listener, from SDKIndex on; unique in the scenario
	Via     []sim.NodeID
	Issuer  sim.NodeID // the only controller that knows the host's session; 0 if every controller can verify it
	Client  Client     // its SDK
	Max     int        // it binds at so many of the routers, and at others if these are away; 0: at all
	Probes  bool       // its latency probes are simulated
}

// Identities returns the nodes that may host: routers, then SDK hosts.
func (c *Config) Identities() []sim.NodeID { return slices.Concat(c.Routers, c.SDKs) }

// SignsSessions reports whether a controller signs the token of every session. The commit that began with that also
// brought B55.
func (c *Config) SignsSessions() bool { return c.Release >= Ziti210 || c.On(B55) }

// CreditsExponentially reports whether a controller forgets the failures of a terminator the faster, the older they are
// (6364fca60). The release ziti-1.4.0 stands for versions on both sides of that commit.
func (c *Config) CreditsExponentially() bool { return c.Release >= Ziti180 || c.exponentialCredit }

// ClosesExpiredLogins reports whether the channels of a program end when its login expires. Routers close those of
// signed logins (CheckConnections in router/state/manager.go, since 31450b371). Older routers do not, and the model
// does not have what ends other logins. The program's side of the model does the closing, since only it knows of
// renewals.
func (c *Config) ClosesExpiredLogins(program SDKHost) bool {
	return c.LoginsEnd || c.Release >= Ziti210 && program.Issuer == 0
}

// Crowded reports whether the cluster has more routers than the leader's rate limiter has slots. If all of them
// create terminators at once, OpenZiti refuses most requests, and the routers retry at once: a thousand routers
// that want ten terminators each send two million requests. In such a cluster (a "crowd") the model counts the
// refusals instead of simulating each.
func (c *Config) Crowded() bool {
	return c.Release < Reference && int64(len(c.Routers)) > c.Params.RaftWindowMax
}

// Tunneler returns the release whose tunneler the routers of a release run. From v1.1.8 to v1.2.2 a router has two: the
// new one runs only if the router's configuration has ha.enabled (router/xgress_edge_tunnel/factory.go, NewFactory).
// Otherwise the router works like one of v1.1.7, spin included.
func (p *Params) Tunneler(r Release) Release {
	if r == Ziti118 && p.HA == 0 {
		return Ziti110
	}
	return r
}
