package clock

import (
	"gyre/checker/internal/scope"
	"gyre/sim"
)

// A Clock is fed with outside events, and with the obstacles that follow from them. Its zero value has seen none.
type Clock struct {
	// Restarting, unless it is nil, is called before the clock of a scope restarts or stops. It also gets the time at
	// which that has last happened.
	Restarting func(s scope.Scope, last sim.Time)

	// Settled is set once the scenario has no further step. It tells whether a run is complete, and moves no deadline.
	Settled bool

	latest    sim.Time
	all       entry
	byRouter  []entry
	byService []entry
	others    map[scope.Scope]*entry
	events    uint64
	election  sim.Time
}

type entry struct {
	Phase
	effectsEnd sim.Time
	obstacle   Obstacle
}

// A Phase describes the last outside event that has reached some terminators.
type Phase struct {
	Since sim.Time
	Event uint64 // its number
}

// An Obstacle is a reason why no algorithm could repair a terminator. It stops the clock.
type Obstacle uint8

// The obstacles. The table of exemptions in package liveness explains them.
const (
	None Obstacle = iota
	NoMajority
	ReadOnly
	PartialPartition
	SlowLeader
	MembershipChange
	RouterCutOff
)

func (c *Clock) entryOf(s scope.Scope) *entry {
	at := func(list *[]entry, i int) *entry {
		*list = append(*list, make([]entry, max(0, i+1-len(*list)))...)
		return &(*list)[i]
	}
	switch s {
	case scope.All():
		return &c.all
	case scope.Scope{Router: s.Router}:
		return at(&c.byRouter, int(s.Router))
	case scope.Scope{Service: s.Service}:
		return at(&c.byService, int(s.Service))
	}
	if c.others == nil {
		c.others = map[scope.Scope]*entry{}
	}
	e := c.others[s]
	if e == nil {
		e = new(entry)
		c.others[s] = e
	}
	return e
}

// Record restarts the clock of the terminators in s for an outside event.
func (c *Clock) Record(s scope.Scope, at sim.Time) {
	e := c.entryOf(s)
	c.extend(s, e, at)
	c.events, c.latest = c.events+1, max(c.latest, at)
	e.Since, e.Event = at, c.events
}

// Extend says that an outside event has effects on the terminators in s until a time. Unlike Record, it begins no
// phase, and so explains no further cycle of a spin.
func (c *Clock) Extend(s scope.Scope, until sim.Time) { c.extend(s, c.entryOf(s), until) }

func (c *Clock) extend(s scope.Scope, e *entry, until sim.Time) {
	if c.Restarting != nil {
		c.Restarting(s, e.effectsEnd)
	}
	e.effectsEnd = max(e.effectsEnd, until)
}

// AwaitElection keeps all clocks from starting before a time. A call with 0 ends the wait.
func (c *Clock) AwaitElection(until sim.Time) { c.election = until }

// SetObstacle stops the clock of the terminators in s or, with None, restarts it if it was stopped.
func (c *Clock) SetObstacle(s scope.Scope, o Obstacle, at sim.Time) {
	if c.entryOf(s).obstacle != o {
		c.Extend(s, at)
		c.entryOf(s).obstacle = o
	}
}

// sum combines the entries of all scopes that contain s.
func (c *Clock) sum(s scope.Scope) entry {
	sum := c.all
	add := func(e *entry) {
		if e != nil {
			sum.Phase = Phase{max(sum.Since, e.Since), max(sum.Event, e.Event)}
			sum.effectsEnd, sum.obstacle = max(sum.effectsEnd, e.effectsEnd), max(sum.obstacle, e.obstacle)
		}
	}
	if int(s.Router) < len(c.byRouter) {
		add(&c.byRouter[s.Router])
	}
	if int(s.Service) < len(c.byService) {
		add(&c.byService[s.Service])
	}
	switch s {
	case scope.Scope{Router: s.Router}, scope.Scope{Service: s.Service}: // These need no lookup in the map.
		return sum
	case scope.Scope{Router: s.Router, Service: s.Service}:
		add(c.others[s])
		return sum
	}
	for enclosing := range s.Enclosing {
		add(c.others[enclosing])
	}
	return sum
}

// Events returns the number of the newest event.
func (c *Clock) Events() uint64 { return c.events }

// Latest returns the time of the newest event that has reached any terminator.
func (c *Clock) Latest() sim.Time { return c.latest }

// Phase returns the phase that began with the last event that reached all of s.
func (c *Clock) Phase(s scope.Scope) Phase { return c.sum(s).Phase }

// Obstacle returns what has stopped the clock of s. That of a router comes before that of the cluster.
func (c *Clock) Obstacle(s scope.Scope) Obstacle { return c.sum(s).obstacle }

// UndisturbedSince returns since when nothing has excused the terminators in s, or Never if an obstacle does now.
func (c *Clock) UndisturbedSince(s scope.Scope) sim.Time {
	if sum := c.sum(s); sum.obstacle == None {
		return max(sum.effectsEnd, c.election)
	}
	return sim.Never
}

// LastRestart is UndisturbedSince for work that the present obstacle does not prevent.
func (c *Clock) LastRestart(s scope.Scope) sim.Time { return max(c.sum(s).effectsEnd, c.election) }
