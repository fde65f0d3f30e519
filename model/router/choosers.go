package router

import (
	"slices"

	"gyre/sim"
)

// better is isMoreResponsive (router/env/ctrl.go): connected before not connected (ziti-2.1.0), then responsive
// before unresponsive, then the lower latency. A latency that was never measured is 0, so it is the best.
func (r *Router) better(a, b *channel) bool {
	if r.prof.prefersConnected && (a.phase == ready) != (b.phase == ready) {
		return a.phase == ready
	}
	if a.beat.unresponsive != b.beat.unresponsive {
		return b.beat.unresponsive
	}
	return a.beat.latency < b.beat.latency
}

// slots is how many places a small Go map has. A walk over the map starts at any of them with equal chance, and an
// empty place leads to the first entry. So of three entries the first in the map comes first in 6 of 8 walks.
const slots = 8

// register gives a registered channel the last place in the map of controllers, and unregister takes the place of a
// channel away. OpenZiti copies the map for each change, and a copy has the order of the walk that made it.
func (r *Router) register(ch *channel) {
	ch.registered = true
	r.copyPlaces()
	r.places = append(r.places, uint8(ch.slot))
}

func (r *Router) unregister(ch *channel) {
	ch.registered = false
	r.copyPlaces()
	r.places = slices.DeleteFunc(r.places, func(i uint8) bool { return i == uint8(ch.slot) })
}

func (r *Router) copyPlaces() {
	if len(r.places) > 1 {
		first := r.firstPlace()
		r.places = slices.Concat(r.places[first:], r.places[:first])
	}
}

// firstPlace draws where a walk over the map of controllers starts.
func (r *Router) firstPlace() int {
	first := int(r.mapOrder.Below(uint64(max(slots, len(r.places)))))
	if first >= len(r.places) {
		return 0
	}
	return first
}

// choose walks over the map of controllers and keeps one of them; replaces reports whether ch replaces the choice so
// far, which may be nil. The start of the walk is drawn only if the result depends on it.
func (r *Router) choose(replaces func(ch, current *channel) bool) *channel {
	walk := func(first int) (current *channel) {
		for i := range r.places {
			if ch := &r.channels[r.places[(first+i)%len(r.places)]]; replaces(ch, current) {
				current = ch
			}
		}
		return current
	}
	chosen := walk(0)
	for first := 1; first < len(r.places); first++ {
		if walk(first) != chosen {
			return walk(r.firstPlace())
		}
	}
	return chosen
}

// any is AnyCtrlChannel: the best registered channel, connected or not, or nil. Of equally good ones it is the first.
func (r *Router) any() *channel {
	if best, alone := r.best(); alone {
		return best
	}
	return r.choose(func(ch, current *channel) bool { return current == nil || r.better(ch, current) })
}

// best returns one of the best registered channels, and whether no other is as good. Then no order matters.
func (r *Router) best() (best *channel, alone bool) {
	for _, i := range r.places {
		switch ch := &r.channels[i]; {
		case best == nil || r.better(ch, best):
			best, alone = ch, true
		case !r.better(best, ch):
			alone = false
		}
	}
	return best, alone
}

// forModel is GetModelUpdateCtrlChannel. If the leader comes first, it is chosen whatever its state. If it comes later,
// it is chosen only if it is responsive or better than the choice so far.
func (r *Router) forModel() *channel {
	leader := r.registered(r.leader)
	if leader == nil || r.cfg.Cured.Has(1) && (leader.beat.unresponsive || leader.phase != ready) {
		return r.any()
	}
	if !leader.beat.unresponsive {
		return leader
	}
	return r.choose(func(ch, current *channel) bool {
		return current == nil || r.better(ch, current) && current != leader || !ch.beat.unresponsive && ch == leader
	})
}

// registered returns the channel to a controller if it is registered, or nil.
func (r *Router) registered(ctrl sim.NodeID) *channel {
	if ctrl == 0 {
		return nil
	}
	if ch := r.at(ctrl); ch.registered {
		return ch
	}
	return nil
}

// leaderConnected is IsLeaderConnected. The leader need not be responsive.
func (r *Router) leaderConnected() bool {
	ch := r.registered(r.leader)
	return ch != nil && ch.phase == ready
}

func number(ch *channel) sim.NodeID {
	if ch == nil {
		return 0
	}
	return ch.ctrl
}
