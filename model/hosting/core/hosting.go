// Package core says what a hosting registry is, and has the parts that several generations of them share.
//
// A router drives its registry only by the calls of Registry. A registry does nothing by itself that its release does
// not do: if OpenZiti forgets to wake its loop, so does the model, for this is a bug we want to find.
package core

import (
	"gyre/model"
	"gyre/sim"
)

// Event is what happened to a control channel.
type Event uint8

// Control channel events (router/env/ctrls.go, CtrlEvent).
const (
	_             Event = iota
	Added               // a registration was created
	Disconnected        // the registration is gone, or a grouped channel lost its last underlay
	Reconnected         // a grouped or reconnecting channel is back
	LeaderChanged       // the router learned of another leader
)

// Registry is the hosting algorithm of one router. For each terminator that the router should host, it has a controller
// create a row, and afterwards delete it. A restart of the router makes a new registry. A type that embeds hosting.Base
// needs only some of the methods.
//
// All calls happen inside one step of the router. A registry must be deterministic: it starts no goroutines, takes time
// and random numbers only from its Env, and sends nothing in the order of a map.
//
// A request may be refused or lost, and requests to different controllers overtake each other. So a registry repeats
// each until it is confirmed, every few seconds. Once all are confirmed it must fall silent.
type Registry interface {
	// Boot starts the registry with no terminators. idCache is what IDCache returned before the restart; it may be nil.
	Boot(idCache map[Key]model.TermID)
	// Host adds a terminator and Close removes it. To close a terminator that is not hosted does nothing. An edit of a
	// service is a Close and then a Host. A router may also host a key that it hosts already, as when a service and its
	// policy arrive together. It still wants one terminator for that key.
	//
	// The registry chooses the id. With a new one from model.NewTermID, no late delete can hit a later terminator. Clients
	// notice if a create waits, above all after a restart, when controllers delete the rows of the earlier ids.
	Host(key Key)
	Close(key Key)
	// CreateReply and RemoveReply take the answer of a controller, which has the Req and the Term of its request. Only the
	// Code model.OK confirms. It also answers the create of a row that exists, and the delete of one that does not.
	CreateReply(from sim.NodeID, m *model.Msg)
	RemoveReply(from sim.NodeID, m *model.Msg)
	// Valid reports whether the router has a terminator, confirmed or not. A controller asks now and then, and deletes the
	// row if it has not. In some releases the terminator counts as established from then on.
	Valid(id model.TermID) bool
	// SessionsRemoved takes the tokens of sessions that a controller does not know (until ziti-1.1.0).
	SessionsRemoved(from sim.NodeID, tokens []model.Token)
	// CtrlEvent takes an event of the channel to a controller. Events may come late and out of order. Nobody tells a
	// registry that an operator has deleted a row, so this is the time to have established terminators confirmed again.
	// Wait a few seconds with that: a new leader confirms a row whose delete it has not applied yet.
	// While the leader is connected, a follower that comes or goes is no reason, and no-storm counts such requests.
	CtrlEvent(ev Event, ctrl sim.NodeID)
	// Expire is called when a timer of Env.Arm fires, Run when a worker of the pool takes a job of Env.Queue, and Task
	// when a goroutine of Env.Go starts. The worker is occupied until Env.Done.
	Expire(timer uint32)
	Run(job model.Msg)
	Task(task model.Msg)
	// IDCache returns the ids to save for the next start of the router; nil is none.
	IDCache() map[Key]model.TermID
	// Entries visits each terminator, and changes nothing. A terminator is model.Establishing from Host until its create
	// is confirmed, then model.Established, and model.Deleting from Close until its delete is confirmed. This is how the
	// router and the checker know what is hosted. Any order will do; the releases use that of the ids.
	Entries(visit func(id model.TermID, key Key, state model.State))
	// Canon writes all state that affects later calls. If the state of the whole cluster recurs, a spin never ends.
	Canon(c *sim.Canon)
}

// Sleeper is a registry whose CtrlEvent may sleep before it returns (ziti-1.4.0-pre to ziti-1.8.0). Meanwhile the
// router reads nothing from the channel that the event is about (B33).
type Sleeper interface {
	// Asleep returns when the latest call of CtrlEvent returns; sim.Never if it has returned.
	Asleep() sim.Time
}

// Doorman is an optimization that a router may offer: it fires a registry's timer at the first polling tick at
// which the limiter has room. That is equivalent to polling at every tick, which would take most of the steps of a
// large cluster.
type Doorman interface {
	WhenRoom(timer uint32, boot sim.Time, every sim.Duration)
}

// Namer is a router that may derive the ids of terminators from what they are for. StableID returns 0 if it does not.
type Namer interface {
	StableID(key Key) model.TermID
}

// Waiter is a registry that waits for replies. From ziti-1.4.0-pre on, removes fail at once when their channel is
// closed for good (channel's envelope.go, WaitForReply).
type Waiter interface {
	ChannelClosed(ctrl sim.NodeID)
}

// Desirer is a router that says how new its list of services to host is: the log index it is based on, and whether
// there is a list. The reference asks for it.
type Desirer interface {
	Desired() (index uint64, known bool)
}

// Auditor is a registry that takes the answers to its audits, as the reference does.
type Auditor interface {
	AuditReply(from sim.NodeID, m *model.Msg)
}

// Looker is implemented by registries that expose the state of a terminator as OpenZiti's inspect command shows
// it. Calibration compares that with recordings; it never influences a run.
type Looker interface {
	// Look returns what can be seen of a terminator; false if the registry does not have it.
	Look(id model.TermID) (Looks, bool)
}

// Recorded is implemented by registries that support the extra operations of the recorded test timelines, which no
// simulated router performs. Only calibration uses it.
type Recorded interface {
	EachCloser
	// CloseRow closes terminators from one goroutine. How many of them the registry takes at a time is chance.
	CloseRow(keys []Key)
	// CloseReplaced closes the first handle of a service that was hosted twice.
	CloseReplaced(key Key)
	// Passing reports whether a re-establish pass is in its first pause.
	Passing() bool
	JobLister
}

// EachCloser is a registry that can close terminators from one goroutine each, all at the same instant. Only
// calibration uses it.
type EachCloser interface {
	CloseEach(keys []Key)
}

// JobLister is a registry that shows the terminators of a delete job. Only calibration uses it.
type JobLister interface {
	JobTerms(job model.Msg) []model.TermID
}

// Looks is what inspect tells of a terminator.
type Looks struct {
	State   model.State
	Active  bool // operationActive, from ziti-1.4.0 on
	Created bool // the created flag, before
	Closed  bool // the closed flag, before
}

// Key is what a router should host: terminator Index of Service.
type Key struct {
	Service model.ServiceID
	Index   uint16
}

// Env is what a registry may ask of its router. No method calls the registry back. If a timer fires at once, for
// example, Expire is called after the present call has returned.
type Env interface {
	// Now returns the router's time, Self its id, and Life how often it has started.
	Now() sim.Time
	Self() sim.NodeID
	Life() uint32
	Params() *model.Params
	// Bug, Without and Cured say which switches are on, each for one type. The function On asks the right one.
	Bug(b model.Bug) bool
	Without() model.Switches
	Cured(s model.Suspect) bool
	// Draw returns the router's random stream for hosting decisions (map order, backoff jitter).
	Draw() *sim.Stream

	// AnyController is AnyCtrlChannel: the most responsive controller, or 0 if none is registered. ModelController is
	// GetModelUpdateCtrlChannel: the leader if possible. LeaderConnected is IsLeaderConnected.
	AnyController() sim.NodeID
	ModelController() sim.NodeID
	LeaderConnected() bool

	// Send puts a message into the queue of a controller's channel. It returns OK, TooBusy (the queue is full) or
	// NoChannel, as for the controller 0. The Kind of m is model.CreateRequest, with Req, Term, Service and N, which is
	// Key.Index, or model.RemoveRequest, with Req and Term.
	Send(ctrl sim.NodeID, m model.Msg) model.Code
	// NextReq returns a fresh request number.
	NextReq() uint64

	// Arm sets a timer to fire once, in place of its earlier time, and Disarm stops it. The registry numbers its timers as
	// it likes, from 0.
	Arm(timer uint32, after sim.Duration)
	Disarm(timer uint32)
	// Queue gives a job to the router's worker pool. It returns false if the pool's queue is full. Done frees the
	// worker of a job, and reports whether it has taken another; call it once per job, in Run or later.
	Queue(job model.Msg) bool
	Done(job model.Msg) bool
	// Go starts a goroutine: Registry.Task is called a moment later.
	Go(task model.Msg)

	// Limiter is the adaptive control limiter shared by creates and deletes.
	Limiter() Limiter
	// Note adds m to the trace, and shows it to the checker. No registry needs it: the router notes each change that
	// Entries shows after a step. A registry may send that model.NoteState itself, to give the reason.
	Note(m model.Msg)
}

// Slot is a place in the limiter's window: one request that may be under way. 0 is none.
type Slot uint64

// Limiter is the adaptive control limiter (controller/command/rate_limiter.go, HEAD). Success, Backoff and Failed
// free a slot, and say what came of the request; for a slot that is free they do nothing. Slots older than 30 s are
// freed as by Backoff.
type Limiter interface {
	Full() bool
	Acquire() Slot // 0 if full
	Success(s Slot)
	Backoff(s Slot)
	Failed(s Slot)
}
