package view

import (
	"math/bits"
	"slices"

	"gyre/checker/internal/clock"
	"gyre/checker/internal/history"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// Lamp tracks the reachability of a service, separately for the clients of each controller. A client reaches the
// service if a router hosts one of its rows, the client's controller is connected to that router, and the program
// answers. A service is dark (has an outage) while that is not so although a running router should host it.
type Lamp struct {
	wanted  bool    // wanted is what Wanted returns.
	routes  []route // routes has one element per controller.
	history *history.Service
}

// Wanted reports whether there was ever a router that should have hosted the service, was up, and knew a controller.
func (l *Lamp) Wanted() bool { return l.wanted }

// route is the reachability of one service for the clients of one controller.
type route struct {
	controller sim.NodeID
	// expected counts the wanted places whose router has ever known the controller.
	expected int32
	// connected counts the expected places whose router is connected to the controller.
	connected int32
	reachable int32 // reachable counts the places that a client can reach.

	wasReachable bool // wasReachable is set once a client could reach the service.
	// booting is set during the outage that begins with the start of the cluster.
	booting          bool
	lost             sim.Time // lost is when the first outage since a client reached the service began, or Never.
	avoidableSince   sim.Time // avoidableSince is since when an outage has had a connected router, or Never.
	longestAvoidable Outage   // longestAvoidable is the longest avoidable outage that has ended.
}

// Outage is a stretch of time in which the clients of one controller could not reach a service.
type Outage struct {
	From sim.Time
	Span sim.Duration
	At   sim.NodeID // the controller
}

// keepLonger replaces o with the interval from from to to if that is longer.
func (o *Outage) keepLonger(from, to sim.Time) {
	if from < to && to.Sub(from) > o.Span {
		o.From, o.Span = from, to.Sub(from)
	}
}

// placeRoutes holds the sets of controllers in whose route counters a place is included.
type placeRoutes struct{ expected, connected, reachable controllers }

// reachabilityOf returns the reachability state of a service, adding the states of all services up to it as needed.
func (v *View) reachabilityOf(s model.ServiceID) *Lamp {
	for int(s) >= len(v.Lamps) {
		routes := make([]route, len(v.net.ctls))
		for i, at := range v.net.ctls {
			routes[i] = route{controller: at, avoidableSince: sim.Never,
				longestAvoidable: Outage{At: at}, lost: sim.Never}
		}
		id := model.ServiceID(len(v.Lamps))
		v.Lamps = append(v.Lamps, Lamp{routes: routes, history: v.History.Service(id)})
		v.recordRoutes(&v.Lamps[id], history.NoPlace)
	}
	return &v.Lamps[s]
}

// updateReachability updates the reachability of a service after a change of place i, a router's slot for one
// terminator of that service. Clients of different controllers may fare differently, so the service counts for each
// controller how many of its places are expected (wanted, on a running router that has known the controller), connected
// (that router has a working channel to it) and reachable (a client's call would succeed).
func (v *View) updateReachability(i int32) {
	p := &v.Places[i]
	was, now := p.routes, v.currentRoutes(p)
	if now == was {
		return
	}

	if was.connected&^now.connected != 0 {
		v.countCalmPeriod(p)
	}
	p.routes = now
	service := v.reachabilityOf(p.Service)
	service.wanted = service.wanted || now.expected != 0
	changed := (now.expected ^ was.expected) | (now.connected ^ was.connected) | (now.reachable ^ was.reachable)
	// Visit each set bit; k is the index of a controller.
	for ; changed != 0; changed &= changed - 1 {
		k := bits.TrailingZeros16(uint16(changed))
		counters := &service.routes[k]
		counters.expected += bitDelta(was.expected, now.expected, k)
		counters.connected += bitDelta(was.connected, now.connected, k)
		counters.reachable += bitDelta(was.reachable, now.reachable, k)
		v.updateOutageTimers(p.Service, k)
	}
	v.recordRoutes(service, i)
}

// recordRoutes tells the history how clients fare with a service after a change of a place.
func (v *View) recordRoutes(service *Lamp, place int32) {
	var reached, known controllers
	for k := range service.routes {
		reached.put(1<<k, service.routes[k].reachable > 0)
		known.put(1<<k, service.routes[k].expected > 0)
	}
	routes := history.Routes{Serving: uint16(v.serving), Reached: uint16(reached), Known: uint16(known)}
	v.History.SetRoutes(service.history, routes, place)
}

// currentRoutes computes the bit sets of the controllers for which place p counts as expected, connected and reachable.
func (v *View) currentRoutes(p *Place) placeRoutes {
	var sets placeRoutes
	r := &v.Routers[p.Owner]
	if !r.Up {
		return sets
	}
	if p.Want == ledger.Wanted {
		sets.expected, sets.connected = r.everKnown, r.routableFrom
	}
	if p.Hosted > 0 && v.programAnswers(p) && v.HasCurrentKey(p) {
		sets.reachable = r.routableFrom
		if v.Gossip != nil {
			sets.reachable &= v.listingHosted(p) // the controller must have heard of the terminator
		}
	}
	return sets
}

// bitDelta returns 1 if controller k was added to a set, -1 if it was removed, and otherwise 0.
func bitDelta(was, is controllers, k int) int32 { return int32(is>>k&1) - int32(was>>k&1) }

// updateOutageTimers notes whether the clients of the k-th controller have an avoidable outage of a service: they reach
// nothing although a router that should host it is connected, and the cluster is not just starting.
func (v *View) updateOutageTimers(s model.ServiceID, k int) {
	state := &v.Lamps[s].routes[k]
	outage := v.serving.has(k) && state.expected > 0 && state.reachable == 0
	state.updateBooting(outage, v.Now)
	avoidable := outage && state.connected > 0
	switch wasAvoidable := state.avoidableSince != sim.Never; {
	case avoidable && !wasAvoidable:
		state.avoidableSince = v.Now
		if state.booting {
			state.avoidableSince = max(v.Now, clock.BootRepaired)
		}
		v.avoidableOutages++
	case wasAvoidable && !avoidable:
		v.countCalmPeriods(state, s, k)
		state.avoidableSince = sim.Never
		v.avoidableOutages--
	}
	if state.reachable > 0 {
		state.lost = sim.Never
	}

	if outage {
		state.lost = min(state.lost, v.Now)
	}
}

// updateBooting tracks whether the current outage, if there is one, is the wait for the cluster's first start: it began
// within clock.BootTime, and no client has reached the service yet.
func (x *route) updateBooting(inOutage bool, now sim.Time) {
	x.wasReachable = x.wasReachable || x.reachable > 0
	beganAtBoot := x.booting || now < sim.Time(clock.BootTime)
	x.booting = inOutage && beganAtBoot && !x.wasReachable
}

func nowOrNever(on bool, now sim.Time) sim.Time {
	if on {
		return now
	}
	return sim.Never
}

// updateServingControllers updates all outage timers and the gossip state after a controller has started, stopped,
// paused, joined or left.
func (v *View) updateServingControllers() {
	v.updateCore()
	if now := v.net.servingControllers(); now != v.serving {
		v.serving = now
		v.History.SetServing(uint16(now))
		for s := range v.Lamps {
			for k := range v.net.ctls {
				v.updateOutageTimers(model.ServiceID(s), k)
			}
			v.recordRoutes(&v.Lamps[s], history.NoPlace)
		}
	}
	if v.Gossip != nil {
		v.updateStores(v.Gossip.running & v.net.up)
	}
}

// Outages returns the longest outages of a service up to now, one for each controller that clients may have asked.
func (l *Lamp) Outages(now sim.Time) []Outage {
	var list []Outage
	for k := range l.routes {
		longest, _ := l.history.LongestFailure(k, now)
		list = append(list, Outage{longest.From, longest.Length(), l.routes[k].controller})
	}
	return list
}

// OutagesInFocus is like Outages, but leaves out the outages that were over by View.Focus.
func (l *Lamp) OutagesInFocus(now sim.Time) (list []Outage) {
	for k := range l.routes {
		_, longest := l.history.LongestFailure(k, now)
		list = append(list, Outage{longest.From, longest.Length(), l.routes[k].controller})
	}
	return list
}

// Blind returns the controllers whose clients cannot reach a service now, although it should be hosted.
func (v *View) Blind(s model.ServiceID) []sim.NodeID {
	var list []sim.NodeID
	for k, x := range v.reachabilityOf(s).routes {
		if v.serving.has(k) && x.reachable == 0 {
			list = append(list, v.net.ctls[k])
		}
	}
	return list
}

// Dark returns the services that somebody should host and that not all clients can reach.
func (v *View) Dark() []model.ServiceID {
	var list []model.ServiceID
	for i := range v.Places {
		if p := &v.Places[i]; p.Want != ledger.Unwanted && len(v.Blind(p.Service)) > 0 {
			list = append(list, p.Service)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// Unreachable returns the services that somebody should host and that no client at all can reach, in ascending order.
// That includes the case in which no controller is left for clients to ask.
func (v *View) Unreachable() []model.ServiceID {
	var list []model.ServiceID
	for i := range v.Places {
		p, reached := &v.Places[i], false
		for ctl, route := range v.reachabilityOf(p.Service).routes {
			reached = reached || v.serving.has(ctl) && route.reachable > 0
		}
		if p.Want != ledger.Unwanted && !reached {
			list = append(list, p.Service)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// DarkSince returns since when some clients cannot reach a service that a running router should host; Never: all can.
func (v *View) DarkSince(s model.ServiceID) sim.Time {
	first := sim.Never
	for k := range v.net.ctls {
		first = min(first, v.History.Service(s).FailingSince(k))
	}
	return first
}
