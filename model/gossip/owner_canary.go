package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// How an Owner keeps an eye on its controllers.

// ctrl is what an Owner knows of a controller.
type ctrl struct {
	node     sim.NodeID
	reported uint64 // the newest canary that it has; 0 is not known
	stale    bool   // canaries do not reach it, so it gets changes directly
}

// awakeFor is how many canaries are played after something has happened: enough to find a stale controller.
const awakeFor = 2 * staleAt

func (o *Owner) ctrl(node sim.NodeID) *ctrl {
	return &o.ctrls[slices.IndexFunc(o.ctrls, func(c ctrl) bool { return c.node == node })]
}

// Connected takes a new connection to a controller.
func (o *Owner) Connected(node sim.NodeID) {
	o.ctrl(node).reported = 0
	o.arm(stampTimer, handOver)
	o.wake()
}

// wake has canaries played. Their ticker has gone on meanwhile, so the next one is due at any moment.
func (o *Owner) wake() {
	o.awake = awakeFor
	if !o.armed[canaryTimer] {
		o.arm(canaryTimer, o.draw.Between(0, canaryEvery))
	}
}

func (o *Owner) summary() summary {
	s := summary{top: o.top}
	for _, t := range o.terms {
		if t.Version != 0 {
			s.count++
			s.hash += t.mark()
		}
	}
	return s
}

// sing sends a canary (router/canary.go).
func (o *Owner) sing() {
	if to := o.host.Subscription(); to != 0 {
		o.number++
		o.awake = max(0, o.awake-1)
		o.send(to, model.Msg{Kind: model.Canary, Body: &canaries{[]canary{{o.self, o.number, o.epoch, o.summary()}}}})
	}
	if o.awake > 0 || o.design.Canaries == model.CanariesAll {
		o.arm(canaryTimer, canaryEvery)
	}
}

// reported takes the number of the newest canary that a controller has.
func (o *Owner) reported(from sim.NodeID, m *model.Msg) {
	o.ctrl(from).reported = m.Index
	if m.Flags&model.On != 0 {
		o.wake()
	}
	if m.Index > o.number && o.design.Mends.Has(model.MendRecount) {
		o.number = m.Index
		o.wake()
	}
}

// refresh asks for digests: a new subscription controller, one that has become stale, and all of them for a while
// after a change (gossipRefresher).
func (o *Owner) refresh() {
	all := o.refreshes == 0 && o.asking > 0
	o.refreshes, o.asking = (o.refreshes+1)%askEvery, max(0, o.asking-1)
	sub := o.host.Subscription()
	if sub == 0 {
		return
	}
	moved := o.subscription != 0 && o.subscription != sub
	o.subscription = sub
	if moved {
		o.wake()
	}
	newest := o.ctrl(sub).reported
	for i := range o.ctrls {
		c := &o.ctrls[i]
		usable, was := o.host.Usable(c.node), c.stale
		if newest != 0 {
			c.stale = usable && c.reported != 0 && newest >= c.reported+staleAt
		}
		if usable && all || c.stale && !was || moved && c.node == sub {
			o.send(c.node, model.Msg{Kind: model.DigestRequest, Aux: o.summary().hash})
		}
	}
	o.repeat()
	o.stamp()
}

// lateMsg is a message that waits for room in a send queue.
type lateMsg struct {
	to    sim.NodeID
	msg   model.Msg
	tries int
}

// A send waits five seconds for room.
const (
	latePoll  = 100 * sim.Millisecond
	lateTries = 50
)

func (o *Owner) send(to sim.NodeID, m model.Msg) { o.try(lateMsg{to: to, msg: m}) }

func (o *Owner) try(l lateMsg) {
	l.tries++
	if o.host.Send(l.to, l.msg) == model.TooBusy && l.tries <= lateTries {
		o.late = append(o.late, l)
		o.arm(lateTimer, latePoll)
	}
}

func (o *Owner) sendLate() {
	late := o.late
	o.late = nil
	for _, l := range late {
		o.try(l)
	}
}
