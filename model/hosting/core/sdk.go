package core

import (
	"gyre/internal/zitibase/attr"
	"gyre/model"
	"gyre/sim"
)

// Bind is the request of an SDK to a router: to send it the dials of a service.
type Bind struct {
	Host     sim.NodeID // the application
	Conn     sim.ConnID // its channel to the router
	Serial   uint64     // the id of the bind; a newer bind of the channel has a higher one
	Service  model.ServiceID
	Index    uint16 // of the listener, from model.SDKIndex on
	Session  model.Token
	Listener uint64      // the id of the listener; old SDKs have none (0)
	Inspect  bool        // the SDK answers the question whether it listens
	Typed    bool        // its answer has the type that every router takes (sdk-golang#902)
	Values   attr.Values // the cost, precedence and key
}

// SDK is the registry of the terminators that SDKs host on a router (router/xgress_edge). It stands beside the
// Registry of the router and shares the control limiter and the worker pool with it.
type SDK interface {
	Boot()
	// Bind, Unbind and Inspected handle messages of an SDK, and Closed the end of its channel.
	Bind(b Bind)
	Unbind(conn sim.ConnID, serial uint64)
	Inspected(conn sim.ConnID, serial, sequence uint64, listens bool)
	Closed(conn sim.ConnID)
	// Update handles an SDK's new cost or precedence. UpdateFailed says that a request to update a terminator has been
	// refused or has timed out, and RowHas what a controller has reported of its row.
	Update(conn sim.ConnID, serial uint64, u attr.Update)
	UpdateFailed(id model.TermID)
	RowHas(id model.TermID, values attr.Values)
	// Denied ends the binds of an SDK host that may no longer bind.
	Denied(host sim.NodeID)
	// Sessions lists the sessions for which is returns true. Ended ends the binds of a session that a controller has
	// deleted, and reports whether there were any.
	Sessions(is func(host sim.NodeID, session model.Token) bool) []model.Token
	Ended(session model.Token) bool
	// Reconnected is called when a controller has connected, for the first time or again.
	Reconnected()
	// CreateReply and RemoveReply take answers. RemoveReply reports whether the answer was for this registry.
	CreateReply(m *model.Msg)
	RemoveReply(m *model.Msg) bool
	// Validate finds out whether a terminator is valid, and calls SDKEnv.Decided, at once or after it has asked the SDK.
	Validate(id model.TermID, postCreate bool, ticket uint64)
	Expire(timer uint32)
	Run(job model.Msg)
	// Entries visits the registry in ascending id order.
	Entries(visit func(id model.TermID, key Key, state model.State))
	Canon(c *sim.Canon)
}

// SDKEnv is what this registry may ask of its router. It has its own timers, jobs and tasks.
type SDKEnv interface {
	Env
	// Open reports whether the channel to an SDK is open at this end. Tell sends a message over it, as Send does.
	Open(conn sim.ConnID) bool
	Tell(conn sim.ConnID, m model.Msg) model.Code
	// Decided ends a validation. If decided is false, the controller gets no answer and asks again.
	Decided(ticket uint64, valid, decided bool)
}
