package router

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// isMoreResponsive reports whether channel a is preferable to b (router/env/ctrl.go): connected before not
// connected (ziti-2.1.0), then responsive before unresponsive, then the lower latency. A latency that was never
// measured is 0, so it is the best.
func (r *Router) isMoreResponsive(a, b *channel) bool {
	if r.profile.prefersConnected && a.connected() != b.connected() {
		return a.connected()
	}
	if a.heartbeat.unresponsive != b.heartbeat.unresponsive {
		return b.heartbeat.unresponsive
	}
	return a.heartbeat.latency < b.heartbeat.latency
}

// mapSlots is the number of slots in a small Go map. An iteration starts at any of them with equal probability,
// and an empty slot leads to the first entry. So of three entries the first comes first in 6 of 8 iterations.
const mapSlots = 8

// register gives a registered channel the last place in the map of controllers, and unregister takes the place of a
// channel away. OpenZiti copies the map for each change, and a copy has the order of the walk that made it.
func (r *Router) register(ch *channel) {
	ch.registered = true
	r.log(ch.ctrl, model.Msg{Kind: model.NoteChannel, Flags: model.On})
	r.copyMap()
	r.mapEntries = append(r.mapEntries, uint8(ch.slot))
}

func (r *Router) unregister(ch *channel) {
	ch.registered = false
	r.log(ch.ctrl, model.Msg{Kind: model.NoteChannel})
	r.copyMap()
	r.mapEntries = slices.DeleteFunc(r.mapEntries, func(i uint8) bool { return i == uint8(ch.slot) })
}

func (r *Router) copyMap() {
	if len(r.mapEntries) > 1 {
		first := r.randomMapStart()
		r.mapEntries = slices.Concat(r.mapEntries[first:], r.mapEntries[:first])
	}
}

// randomMapStart returns the random position at which an iteration over the map of controllers starts.
func (r *Router) randomMapStart() int {
	first := int(r.mapOrderRNG.Below(uint64(max(mapSlots, len(r.mapEntries)))))
	if first >= len(r.mapEntries) {
		return 0
	}
	return first
}

// pickByMapOrder selects a controller's channel as OpenZiti does, by iterating over a Go map, so ties depend on
// the random position at which the iteration starts. isBetter reports whether ch beats the choice so far, which
// may be nil. To avoid needless randomness, every starting position is tried, and one is drawn only if the results
// differ.
func (r *Router) pickByMapOrder(isBetter func(ch, current *channel) bool) *channel {
	iterateFrom := func(first int) (current *channel) {
		for i := range r.mapEntries {
			if ch := &r.channels[r.mapEntries[(first+i)%len(r.mapEntries)]]; isBetter(ch, current) {
				current = ch
			}
		}
		return current
	}
	chosen := iterateFrom(0)
	for first := 1; first < len(r.mapEntries); first++ {
		if iterateFrom(first) != chosen {
			return iterateFrom(r.randomMapStart())
		}
	}
	return chosen
}

// anyChannel models AnyCtrlChannel: it returns the best registered channel, connected or not, or nil. Map order
// breaks ties.
func (r *Router) anyChannel() *channel {
	if best, alone := r.bestChannel(); alone {
		return best
	}
	return r.pickByMapOrder(func(ch, current *channel) bool { return current == nil || r.isMoreResponsive(ch, current) })
}

// bestChannel returns one of the most responsive registered channels, and whether it is strictly better than all
// others, in which case map order does not matter.
func (r *Router) bestChannel() (best *channel, unique bool) {
	for _, i := range r.mapEntries {
		switch ch := &r.channels[i]; {
		case best == nil || r.isMoreResponsive(ch, best):
			best, unique = ch, true
		case !r.isMoreResponsive(best, ch):
			unique = false
		}
	}
	return best, unique
}

// modelUpdateChannel picks the channel to the controller that gets write requests (OpenZiti's
// GetModelUpdateCtrlChannel). A responsive leader always wins. An unresponsive leader competes with the others by
// responsiveness, in random map order, but is never displaced once it is the choice so far.
func (r *Router) modelUpdateChannel() *channel {
	leader := r.registeredChannel(r.leader)
	if leader == nil {
		return r.anyChannel()
	}
	// An optional fix gives an unreachable leader no preference.
	unreachable := leader.heartbeat.unresponsive || !leader.connected()
	if unreachable && r.applies(fixAvoidUnreachableLeader) {
		return r.anyChannel()
	}
	if !leader.heartbeat.unresponsive {
		return leader
	}
	return r.pickByMapOrder(func(ch, current *channel) bool {
		if current == nil {
			return true
		}
		return current != leader && r.isMoreResponsive(ch, current)
	})
}

// registeredChannel returns the channel to a controller if it is registered, or nil.
func (r *Router) registeredChannel(ctrl sim.NodeID) *channel {
	if ctrl == noController {
		return nil
	}
	if ch := r.channelTo(ctrl); ch.registered {
		return ch
	}
	return nil
}

// leaderConnected is IsLeaderConnected. The leader need not be responsive.
func (r *Router) leaderConnected() bool {
	ch := r.registeredChannel(r.leader)
	return ch != nil && ch.connected()
}

func controllerOf(ch *channel) sim.NodeID {
	if ch == nil {
		return 0
	}
	return ch.ctrl
}
