package oscillation

import (
	"net"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
)

// A Deleter says who caused the deletion of a terminator.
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

// deleterOf infers who caused the deletion of a terminator from the event's author and source. An identity that acts
// through a router's control channel is the application that hosts the service; any other identity is an operator.
func deleterOf(e *eventlog.Event) Deleter {
	switch {
	case e.Kind != eventlog.Deleted && e.Author.Type == "": // only an entity change is sure to record its author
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

// A Cause is an external event that explains why a terminator was replaced.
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

// externalEvents keeps the latest event of each kind that can explain a cycle.
type externalEvents struct {
	About   map[string]*entityEvents // the services, routers and hosts that have terminators, by id
	Policy  Cause
	Config  Cause
	Cluster Cause
}

// entityEvents keeps the latest events about one service, router or host.
type entityEvents struct {
	Edit, Connect Cause
	Machines      []string              // addresses that the router has connected from, newest last
	Lost          attempts              // the latest series of disconnects
	Links         map[string]connection // of a router to the controllers
}

// machinesMax is how many addresses of a router are kept.
const machinesMax = 4

// addMachine remembers the host part of the address that a router connected from, up to the last machinesMax
// distinct ones.
func (a *entityEvents) addMachine(address string) {
	machine, _, err := net.SplitHostPort(address)
	if err != nil || slices.Contains(a.Machines, machine) {
		return
	}
	a.Machines = append(a.Machines, machine)
	if len(a.Machines) > machinesMax {
		a.Machines = a.Machines[1:]
	}
}

func newExternalEvents() externalEvents { return externalEvents{About: map[string]*entityEvents{}} }

// watch starts keeping events about the service, router and host of p.
func (o *externalEvents) watch(p Place) {
	for _, id := range []string{p.Service, p.Router, p.Host} {
		if o.About[id] == nil {
			o.About[id] = &entityEvents{}
		}
	}
}

// recordEdit remembers an edit of an entity other than a terminator, because it may explain why a terminator is
// replaced later. Edits of configs and of policies, except Dial policies, may affect any terminator. Edits of a
// service, router or identity count only for that entity, and only if it is being tracked.
func (o *externalEvents) recordEdit(e *eventlog.Event) {
	edit := Cause{At: e.Time, What: e.Name, Who: e.Author.Name}
	switch e.Entity {
	case "services":
		edit.Kind = ServiceEdit
	case "identities", "routers", "edgeRouters", "transitRouters":
		edit.Kind = IdentityEdit
	case "configs":
		edit.Kind = ConfigEdit
		o.Config = edit
		return
	case "servicePolicies", "edgeRouterPolicies", "serviceEdgeRouterPolicies":
		if e.Type != "Dial" {
			edit.Kind = PolicyEdit
			o.Policy = edit
		}
		return
	}
	if tracked := o.About[e.ID]; tracked != nil && edit.Kind != Nothing {
		tracked.Edit = edit
	}
}

// recordEvent records a host's login or connection, or a change of the cluster's leadership or writability, as a
// possible cause.
func (o *externalEvents) recordEvent(e *eventlog.Event) {
	switch e.Kind {
	case eventlog.Connected, eventlog.LoggedIn:
		if a := o.About[e.ID]; a != nil {
			a.Connect = Cause{Kind: HostConnect, At: e.Time}
		}
	case eventlog.LeadershipGained, eventlog.LeadershipLost, eventlog.Leaderless, eventlog.ReadOnly, eventlog.ReadWrite:
		o.Cluster = Cause{Kind: Leadership, At: e.Time}
	}
}

// causeOf explains why a terminator was deleted and re-created: an operator deleted it, or an external event
// occurred after its predecessor was deleted. The result's Kind is Nothing if neither applies.
func (o *externalEvents) causeOf(p *placeState, g *gap) Cause {
	if g.By == ByOperator {
		return Cause{Kind: Removal, At: g.At, Who: g.Who}
	}
	return o.latestAfter(p, g.Row.Since)
}

// latestAfter returns the latest edit, reconnect or change of leadership after t that concerns the service, router
// or host of p. The result's Kind is Nothing if there is none.
func (o *externalEvents) latestAfter(p *placeState, t time.Time) Cause {
	newest := Cause{At: t}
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
