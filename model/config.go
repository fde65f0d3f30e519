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

	// OneForwardQueue is set for saved runs of the first two revisions, in which all followers share one queue at the
	// leader, and a full queue drops a write without an answer.
	OneForwardQueue bool
	// WithdrawnBugs is set for saved runs of the first three revisions, which have S39, S48 and S50. Without it, the
	// fixes of those never act, and so explain no violation. In those revisions, the writes of tunneler-off and
	// tunneler-on can also overtake each other, or be given up singly.
	WithdrawnBugs bool
	// UpToRevision4 is set for saved runs of the first four revisions. In those, raft has the timing of etcd's library,
	// a skewed clock moves all deadlines, a version keeps its SurplusBugs, routers lack S55, and a controller offers a
	// program the routers that policies forbid.
	UpToRevision4 bool
	// UpToRevision5 is set for saved runs of the first five revisions. In those, a restart does not change the index of a
	// controller's list of members, a refused connection gets that list, a dial to a paused process always fails, a call
	// takes the first terminator and waits for its route for ever, and the raft log is compacted as soon as it is long
	// enough.
	UpToRevision5 bool
	// UpToRevision6 is set for saved runs of the first six revisions. In those, no version has a backport that came after
	// v2.1.0-pre2, a router dials a standalone controller again after every silence and saves no list of members, a
	// call that meets a closing terminator is answered with not-found, and sdk-golang keeps idle connections.
	UpToRevision6 bool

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

	// ForgetsSpares is set for saved runs of the first revision, in which a program that has moved away from a router
	// never dials it again.
	ForgetsSpares bool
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
