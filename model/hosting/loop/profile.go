// Package loop has the hosting registries from ziti-1.4.0-pre on.
//
// One goroutine, the run loop, owns two sets of terminators: those to create and those to delete. The loop wakes
// for an event, for a controller's reply, when a terminator's settle delay is over, every minute, and every 10 ms
// while the limiter is full. Each time it handles the pending events and then evaluates both sets: see
// core.RunLoop.
//
// S01 to S32 are suspects: places where ziti-2.1.0 may go wrong (model.Suspect). A cure is our own minimal fix for
// one. Names in parentheses in comments are those of the OpenZiti functions that the code models. profile.go has
// what differs between the releases; passes.go and leader.go have what happens when the leader is lost and found
// again.
//
// The example LoopRegistry of [gyre/scenarios/play.Run] shows this package in a whole cluster.
package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
)

// profile is what a release does differently from the others of this generation. The code is that of ziti-2.1.0:
// router/xgress_edge_tunnel/hosted.go and fabric.go at 804f55abb (2026-08-22).
type profile struct {
	// ids says which terminators get the id that they had before.
	ids idCache

	// delaysCreates: a terminator waits for some seconds before it is created, because an edit of a service closes it
	// and hosts it again at once.
	delaysCreates bool

	// blocksOnReconnect: the call that reports a reconnect creates the established terminators again, and sleeps
	// meanwhile; see passes.go. Otherwise a goroutine does it; see leader.go.
	blocksOnReconnect bool

	// clocks are the timers that the release has.
	clocks []clock
}

// idCache is what a release knows of the ids of earlier terminators.
type idCache uint8

const (
	// newIDs: there is no cache. Each terminator gets a new id (fabric.go at ec57c80ff, 2025-02-25).
	newIDs idCache = iota

	// idPerService: the cache has one id for each service, and is saved with the router data model, so that a router that
	// restarts asks for the rows that it has (fabric.go, GetCachedTerminatorId, at 30da593c1, 2025-02-25). All terminators
	// of one service get the same id. The registry keeps the last of them, and one row is made (B27, ziti#3420).
	idPerService

	// idPerTerminator: the cache has one id for each terminator (67ee98c73). None of it is saved: what is saved are the
	// keys that are service ids, which no key is any more. So a router that restarts makes new ids (B28).
	idPerTerminator
)

// profileOf returns how the registry of an OpenZiti release behaves: how it caches terminator ids, whether a reconnect
// blocks, whether it delays creates, and which timers (clocks) it has. Each case covers a range of releases: Ziti140 is
// v1.4.0, and so on. The comments name OpenZiti's sources.
func profileOf(r model.Release) profile {
	withCache := []clock{scanClock, pollClock, pruneClock, leaderClock}
	switch {
	case r < model.Ziti140: // router/xgress_edge_tunnel_v2/hosted.go and fabric.go
		return profile{ids: newIDs, blocksOnReconnect: true, clocks: []clock{scanClock, pollClock, leaderClock}}
	case r < model.Ziti180:
		return profile{ids: idPerService, blocksOnReconnect: true, clocks: withCache}
	case r < model.Ziti210: // at 67ee98c73 (2025-12-04, v1.8.0-pre3)
		return profile{ids: idPerTerminator, blocksOnReconnect: true, clocks: withCache}
	default:
		return profile{ids: idPerTerminator, delaysCreates: true, clocks: []clock{
			settleClock, scanClock, pollClock, pruneClock, leaderClock, retryClock, closeClock,
		}}
	}
}

// clock is a timer of the registry. Its number is its place among the clocks that the release has, after FlushTimer.
// The timers of the delete jobs follow.
type clock uint8

const (
	settleClock clock = iota
	scanClock
	pollClock
	pruneClock
	leaderClock
	retryClock
	closeClock
)

// timer returns the number of a clock.
func (p *profile) timer(c clock) uint32 { return 1 + uint32(slices.Index(p.clocks, c)) }

// envWithoutSwitches is the environment of a release before ziti-2.1.0. It hides the bugs and fixes that can be
// switched on, because they are variants of ziti-2.1.0.
type envWithoutSwitches struct{ core.Env }

func (envWithoutSwitches) Bug(model.Bug) bool       { return false }
func (envWithoutSwitches) Cured(model.Suspect) bool { return false }
