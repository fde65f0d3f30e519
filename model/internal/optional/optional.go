// Package optional names the methods that only some registries and environments of the model have. Each implementation
// asserts its interface at compile time, so that a renamed method cannot silently switch a behaviour off.
package optional

import (
	"gyre/model"
	"gyre/sim"
)

// An OfflineQueuer is an environment that knows whether a request to a controller waits for a connection.
type OfflineQueuer interface{ QueuesOffline(ctrl sim.NodeID) bool }

// A DeleteTracker is an environment that knows whether a delete of a terminator can still take effect.
type DeleteTracker interface {
	MayYetBeDeleted(id model.TermID, isDeleting bool) bool
}

// A ControllerRing is an environment that can name the controller after a given one.
type ControllerRing interface {
	ControllerAfter(ctrl sim.NodeID) sim.NodeID
}

// A Retrier is a registry that can cut its backoff short.
type Retrier interface{ RetrySoon() }

// A DisconnectListener is a registry that wants to hear of a lost channel.
type DisconnectListener interface{ Disconnected(ctrl sim.NodeID) }
