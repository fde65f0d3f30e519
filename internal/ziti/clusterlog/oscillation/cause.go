package oscillation

import (
	"net"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// Deleter says on whose word a terminator was deleted.
type Deleter uint8

// Deleters.
const (
	_            Deleter = iota
	ByRouter             // the router that has the terminator
	ByHost               // the identity that hosts the service through an SDK
	ByController         // because the router had answered that it does not know the terminator
	ByOperator           // through the management API, also by deleting the service or the router
	ByUnknown            // the log does not say
)

func deleter(e *eventlog.Event) Deleter {
	switch {
	case e.Kind != eventlog.Deleted && e.Author.Type == "":
		return ByUnknown
	case e.Author.Type == "router":
		return ByRouter
	case e.Author.Type == "identity" && e.Source == "ctrl.channel":
		return ByHost
	case e.Author.Type == "identity":
		return ByOperator
	default:
		return ByController
	}
}

// Cause is something from outside that explains why a terminator was replaced.
type Cause struct {
	Kind CauseKind
	At   time.Time
	What string // the name of what was edited, or of the new leader
	Who  string // who did it, if a person or a script did
}

// CauseKind says what a cause is.
type CauseKind uint8

// Kinds of causes.
const (
	Nothing       CauseKind = iota
	Removal                 // an operator deleted the terminator
	ServiceEdit             // the service was edited
	PolicyEdit              // a policy was created, edited or deleted
	ConfigEdit              // a config was edited
	IdentityEdit            // the identity of the host or the router was edited
	RouterConnect           // the router started, or connected again
	HostConnect             // the host logged in or connected again
	Leadership              // the cluster lost or got a leader, or refused writes for a while
)

// outside keeps the newest event of each kind that can be a cause.
type outside struct {
	About   map[string]*about // the services, routers and hosts that have terminators, by id
	Policy  Cause
	Config  Cause
	Cluster Cause
}

// about has the newest events about one service, router or host.
type about struct {
	Edit, Connect Cause
	Machines      []string        // addresses that the router has connected from, newest last
	Lost          attempts        // connections to controllers, in the newest series
	Links         map[string]link // of a router to the controllers
}

// machinesMax is how many addresses of a router are kept.
const machinesMax = 4

// from notes where a router connects from.
func (a *about) from(address string) {
	machine, _, err := net.SplitHostPort(address)
	if err != nil || slices.Contains(a.Machines, machine) {
		return
	}
	a.Machines = append(a.Machines, machine)
	if len(a.Machines) > machinesMax {
		a.Machines = a.Machines[1:]
	}
}

func newOutside() outside { return outside{About: map[string]*about{}} }

// watch begins to keep the events about a place.
func (o *outside) watch(p Place) {
	for _, id := range []string{p.Service, p.Router, p.Host} {
		if o.About[id] == nil {
			o.About[id] = &about{}
		}
	}
}

// edit notes a change of something other than a terminator.
func (o *outside) edit(e *eventlog.Event) {
	c := Cause{At: e.Time, What: e.Name, Who: e.Author.Name}
	switch e.Entity {
	case "services":
		c.Kind = ServiceEdit
	case "identities", "routers", "edgeRouters", "transitRouters":
		c.Kind = IdentityEdit
	case "configs":
		c.Kind = ConfigEdit
		o.Config = c
		return
	case "servicePolicies", "edgeRouterPolicies", "serviceEdgeRouterPolicies":
		if e.Type != "Dial" {
			c.Kind = PolicyEdit
			o.Policy = c
		}
		return
	}
	if a := o.About[e.ID]; a != nil && c.Kind != Nothing {
		a.Edit = c
	}
}

// note takes an event that is no change of an entity.
func (o *outside) note(e *eventlog.Event) {
	switch e.Kind {
	case eventlog.Connected, eventlog.LoggedIn:
		if a := o.About[e.ID]; a != nil {
			a.Connect = Cause{Kind: HostConnect, At: e.Time}
		}
	case eventlog.LeadershipGained, eventlog.LeadershipLost, eventlog.Leaderless, eventlog.ReadOnly, eventlog.ReadWrite:
		o.Cluster = Cause{Kind: Leadership, At: e.Time}
	}
}

// cause returns the newest event from outside that explains why a terminator was deleted and came back. It must have
// happened since the predecessor of the deleted terminator went.
func (o *outside) cause(p *place, g *gap) Cause {
	if g.By == ByOperator {
		return Cause{Kind: Removal, At: g.At, Who: g.Who}
	}
	return o.newest(p, g.Row.Since)
}

// newest returns the newest event from outside that concerns a place, if it is later than a moment.
func (o *outside) newest(p *place, than time.Time) Cause {
	newest := Cause{At: than}
	service, router, host := o.About[p.Service], o.About[p.Router], o.About[p.Host]
	for _, c := range [...]*Cause{
		&service.Edit, &router.Edit, &router.Connect, &host.Edit, &host.Connect, &o.Policy, &o.Config, &o.Cluster,
	} {
		if c.Kind != Nothing && c.At.After(newest.At) {
			newest = *c
		}
	}
	return newest
}

func (d Deleter) String() string {
	return [...]string{"", "router", "host", "controller", "operator", "unknown"}[d]
}

func (k CauseKind) String() string {
	return [...]string{"none", "removal", "service-edit", "policy-edit", "config-edit", "identity-edit", "router-connect",
		"host-connect", "leadership"}[k]
}
