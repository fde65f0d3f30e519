package view

import (
	"math/bits"
	"slices"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// Lamp says whether clients can reach a service, each by way of the controller that it asks. There must be a row whose
// router hosts it, the controller must see that router, and the program must answer. A service is dark while that is
// not so although some router is up that should host it.
type Lamp struct {
	// Able counts the places of the service that a running router should host.
	//
	// Deprecated: Use Wanted, which also requires that the router knows a controller.
	Able int32

	// Since is when the last connected router stopped hosting the service although Able > 0, or sim.Never.
	//
	// Deprecated: Use View.DarkSince, which also accounts for partitions, pauses and each controller's view.
	Since sim.Time

	// Worst is the longest outage, as Since defines one, up to the last change of the service. Its At is zero.
	//
	// Deprecated: Use Outages.
	Worst Outage

	hosted int32  // hosted counts the places that a connected router hosts, for the deprecated fields.
	wanted bool   // wanted is what Wanted returns.
	state  *[]ray // state has one element per controller. It is a pointer so that Lamp stays comparable.
}

// rays returns the reachability state for each controller. The zero Lamp has none.
func (l *Lamp) rays() []ray {
	if l.state == nil {
		return nil
	}
	return *l.state
}

// Wanted reports whether there was ever a router that should have hosted the service, was up, and knew a controller.
func (l *Lamp) Wanted() bool { return l.wanted }

// ray is the way by one controller.
type ray struct {
	able  int32 // places that should be hosted, whose router has known the controller
	ready int32 // those of them whose router the controller sees
	lit   int32 // places that a client can reach

	shone        bool     // there was a way once
	early        bool     // there was none yet since the cluster has started
	dark, late   sim.Time // since when there is no way at all; and none although one could be; Never: there is one
	worst, worse Outage   // the longest such times
}

// Outage is a stretch of time in which the clients of one controller could not reach a service.
type Outage struct {
	From sim.Time
	Span sim.Duration
	At   sim.NodeID // the controller
}

// take keeps the longer one.
func (o *Outage) take(from, to sim.Time) {
	if from < to && to.Sub(from) > o.Span {
		o.From, o.Span = from, to.Sub(from)
	}
}

// way is what a place does for its service: the controllers by which it counts.
type way struct{ able, ready, lit controllers }

func (v *View) lamp(s model.ServiceID) *Lamp {
	for int(s) >= len(v.Lamps) {
		rays := make([]ray, len(v.reach.ctls))
		for i, at := range v.reach.ctls {
			rays[i] = ray{dark: sim.Never, late: sim.Never, worst: Outage{At: at}, worse: Outage{At: at}}
		}
		v.Lamps = append(v.Lamps, Lamp{Since: sim.Never, state: &rays})
	}
	return &v.Lamps[s]
}

// shine updates the lamp of a service after a change of place i, or of the way to it.
func (v *View) shine(i int32) {
	p := &v.Places[i]
	r := &v.Routers[p.Owner]
	v.updateDeprecated(p, r)
	var now way
	if p.Want == ledger.Wanted && r.Up {
		now.able, now.ready = r.knew, r.seen
	}
	if p.Hosted > 0 && r.Up && v.answers(p) {
		now.lit = r.seen
		if v.Gossip != nil {
			now.lit &= v.offering(p)
		}
	}
	was := p.way
	if now == was {
		return
	}
	p.way = now
	l := v.lamp(p.Service)
	l.wanted = l.wanted || now.able != 0
	for left := (now.able ^ was.able) | (now.ready ^ was.ready) | (now.lit ^ was.lit); left != 0; left &= left - 1 {
		k := bits.TrailingZeros16(uint16(left))
		x := &l.rays()[k]
		x.able += step(was.able, now.able, k)
		x.ready += step(was.ready, now.ready, k)
		x.lit += step(was.lit, now.lit, k)
		v.turn(x, k)
	}
}

// step returns by how much a count changes.
func step(was, is controllers, k int) int32 { return int32(is>>k&1) - int32(was>>k&1) }

// bootTime is how long the start of a run takes, in which all processes boot at once. Real clusters do not start like
// that, so a service that nobody has reached yet since then is not late.
const bootTime = 10 * sim.Second

// turn starts and stops the clocks of a ray.
func (v *View) turn(x *ray, k int) {
	dark := v.asked>>k&1 == 1 && x.able > 0 && x.lit == 0
	if was := x.dark != sim.Never; was != dark {
		x.worst.take(x.dark, v.Now)
		x.dark = since(dark, v.Now)
	}
	x.shone = x.shone || x.lit > 0
	x.early = dark && !x.shone && (x.early || v.Now < sim.Time(bootTime))
	late := dark && x.ready > 0 && !x.early
	if was := x.late != sim.Never; was != late {
		x.worse.take(max(x.late, v.reach.calm), v.Now)
		x.late = since(late, v.Now)
	}
}

func since(on bool, now sim.Time) sim.Time {
	if on {
		return now
	}
	return sim.Never
}

// relight updates all lamps after a change of the controllers that clients ask.
func (v *View) relight() {
	if now := v.reach.asked(); now != v.asked {
		v.asked = now
		v.eachRay(v.turn)
	}
	if v.Gossip != nil {
		v.regroup(v.Gossip.running & v.reach.up)
	}
}

func (v *View) eachRay(visit func(x *ray, k int)) {
	for i := range v.Lamps {
		for k := range v.Lamps[i].rays() {
			visit(&v.Lamps[i].rays()[k], k)
		}
	}
}

// moment is a time so short that nobody calls it an outage.
const moment = 10 * sim.Second

// disturbed takes an event from outside, or a change of leadership: whatever is late is late from now on.
func (v *View) disturbed() {
	if x := &v.reach; x.calm != sim.Never && v.Now.Sub(x.calm) >= moment {
		v.eachRay(func(x *ray, _ int) { x.worse.take(max(x.late, v.reach.calm), v.Now) })
	}
	led := v.Leader.Node != 0 || v.Leader.Term == 0 && !v.reach.bereft // the first election is no excuse, if all take part
	v.reach.calm = since(len(v.reach.faults) == 0 && led, max(v.Now, v.reach.jumped))
}

// Outages returns the longest outages of a service up to now, one for each controller that clients may have asked.
func (l *Lamp) Outages(now sim.Time) []Outage {
	var list []Outage
	for i := range l.rays() {
		o := l.rays()[i].worst
		o.take(l.rays()[i].dark, now)
		list = append(list, o)
	}
	return list
}

// Late is Outages without the time in which a fault was in force, the controller saw no router that should host the
// service, or nobody led. Each event from outside starts the clock again.
func (v *View) Late(s model.ServiceID) []Outage {
	var list []Outage
	for i := range v.Lamps[s].rays() {
		x := &v.Lamps[s].rays()[i]
		o := x.worse
		o.take(max(x.late, v.reach.calm), v.Now)
		list = append(list, o)
	}
	return list
}

// Blind returns the controllers whose clients cannot reach a service now, although it should be hosted.
func (v *View) Blind(s model.ServiceID) []sim.NodeID {
	var list []sim.NodeID
	for k, x := range v.lamp(s).rays() {
		if v.asked>>k&1 == 1 && x.lit == 0 {
			list = append(list, v.reach.ctls[k])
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

// DarkSince returns since when some clients cannot reach a service that a running router should host; Never: all can.
func (v *View) DarkSince(s model.ServiceID) sim.Time {
	first := sim.Never
	for _, x := range v.lamp(s).rays() {
		first = min(first, x.dark)
	}
	return first
}
