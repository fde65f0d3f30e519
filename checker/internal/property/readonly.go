package property

import (
	"gyre/checker/internal/clock"
	"gyre/checker/internal/scope"
	"gyre/checker/view"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// This file has the parts of the view and of its clock that properties may use. Only package checker feeds those with
// events, so that no property can change what another one sees.

// queries are the methods of view.View that change nothing, and that some property needs.
type queries interface {
	Router(node sim.NodeID) int32
	Place(router int32, service model.ServiceID, index uint16) int32
	FindPlace(p ledger.Place) (i int32, ok bool)
	PlaceOfRow(id model.TermID) (i int32, ok bool)
	Term(id model.TermID) int32

	AddedRoundTrip() sim.Duration
	BlocksAnswers(router, program sim.NodeID) bool
	DisturbedAt(ctl sim.NodeID) sim.Time
	Hangs(node sim.NodeID) bool
	HasMixedVersions() bool
	Late(s model.ServiceID) []view.Outage
	LongestFailedCalls() view.FailedCalls
	LongestUnservedCalls() view.FailedCalls
	SlackSince(s scope.Scope, from sim.Time) sim.Duration
	TimeToCatchUp(ctl sim.NodeID) sim.Duration

	Disputed() (t *view.Term, lacking []sim.NodeID)
	Shows(ctl sim.NodeID, id model.TermID) bool
	Stores() (list []sim.NodeID, meshed bool)
	StoresDisturbedAt() sim.Time
	Tombstones() (at sim.NodeID, most uint64)
	TombstonesSince(ctl sim.NodeID) sim.Time
}

// A View reads a view.View. It returns copies of that one's fields.
type View struct {
	queries
	of *view.View
}

// Focus returns the time of Checker.Focus.
func (v View) Focus() sim.Time { return v.of.Focus }

// Leader returns what is known of the leader.
func (v View) Leader() view.Leader { return v.of.Leader }

// NumPlaces returns the number of places.
func (v View) NumPlaces() int { return len(v.of.Places) }

// PlaceAt returns the place at a position.
func (v View) PlaceAt(i int32) view.Place { return v.of.Places[i] }

// Places yields the places with their positions.
func (v View) Places(yield func(int32, view.Place) bool) {
	for i := 0; i < len(v.of.Places) && yield(int32(i), v.of.Places[i]); i++ {
	}
}

// Healthy reports whether the router and the program of a place can reach a healthy core.
func (v View) Healthy(place int32) bool { return v.of.Healthy(&v.of.Places[place]) }

// Stalled is view.View.Stalled.
func (v View) Stalled(p *view.Place) bool { return v.of.Stalled(p) }

// TermAt returns the terminator at a position.
func (v View) TermAt(i int32) view.Term { return v.of.Terms[i] }

// Terms yields the terminators, also those that are no longer in use.
func (v View) Terms(yield func(view.Term) bool) {
	for i := 0; i < len(v.of.Terms) && yield(v.of.Terms[i]); i++ {
	}
}

// Hosts reports whether t has a row that its router hosts.
func (v View) Hosts(t *view.Term) bool { return v.of.Hosts(t) }

// NumRouters returns the number of routers.
func (v View) NumRouters() int { return len(v.of.Routers) }

// RouterNode returns the node of the router at a position.
func (v View) RouterNode(router int32) sim.NodeID { return v.of.Routers[router].Node }

// IsConnected reports whether the router at a position is up and has a control channel.
func (v View) IsConnected(router int32) bool { return v.of.Routers[router].Connected() }

// NumLamps returns the number of services.
func (v View) NumLamps() int { return len(v.of.Lamps) }

// Lamp returns the reachability of a service.
func (v View) Lamp(s model.ServiceID) *view.Lamp { return new(v.of.Lamps[s]) }

// Disagreement returns since when the stores of gossip differ, or Never, and the longest such time that is over.
func (v View) Disagreement() (since sim.Time, longest sim.Duration) {
	return v.of.Gossip.Apart, v.of.Gossip.Spread
}

// LogIndex returns the index of the last entry of the log.
func (v View) LogIndex() uint64 { return v.of.Log.Index() }

// LogFacts returns what that entry has changed.
func (v View) LogFacts() []ledger.Fact { return v.of.Log.Facts() }

// LogRow returns the row of a terminator according to the log.
func (v View) LogRow(id model.TermID) (ledger.Row, bool) { return v.of.Log.Row(id) }

// A Clock reads a clock.Clock.
type Clock struct{ of *clock.Clock }

// Settled reports whether the scenario has no further step.
func (c Clock) Settled() bool { return c.of.Settled }

// Latest returns the time of the newest outside event.
func (c Clock) Latest() sim.Time { return c.of.Latest() }

// Phase returns the phase that began with the last event that reached all of s.
func (c Clock) Phase(s scope.Scope) clock.Phase { return c.of.Phase(s) }

// Obstacle returns what has stopped the clock of s.
func (c Clock) Obstacle(s scope.Scope) clock.Obstacle { return c.of.Obstacle(s) }

// UndisturbedSince returns since when nothing has excused the terminators in s, or Never.
func (c Clock) UndisturbedSince(s scope.Scope) sim.Time { return c.of.UndisturbedSince(s) }
