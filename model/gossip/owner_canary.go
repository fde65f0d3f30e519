package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has how an Owner detects controllers that have fallen behind.

// ctrlState is what an Owner knows of a controller.
type ctrlState struct {
	node     sim.NodeID
	reported uint64 // the newest canary that it has; 0 is not known
	stale    bool   // canaries do not reach it, so it gets changes directly
}

// canariesAfterEvent is how many canaries are simulated after something has happened: enough to detect a stale
// controller.
const canariesAfterEvent = 2 * staleAt

func (o *Owner) ctrl(node sim.NodeID) *ctrlState {
	return &o.ctrls[slices.IndexFunc(o.ctrls, func(c ctrlState) bool { return c.node == node })]
}

// Connected is called when a connection to a controller is established.
func (o *Owner) Connected(node sim.NodeID) {
	o.ctrl(node).reported = 0
	o.arm(stampTimer, handOver)
	o.resumeCanaries()
}

// resumeCanaries resumes simulating canaries. The real ticker has kept running meanwhile, so the next one is due
// at a random point of its period.
func (o *Owner) resumeCanaries() {
	o.canariesLeft = canariesAfterEvent
	if !o.armed[canaryTimer] {
		o.arm(canaryTimer, o.rng.Between(0, canaryEvery))
	}
}

func (o *Owner) summary() summary {
	s := summary{maxVersion: o.maxSent}
	for _, t := range o.terms {
		if t.Version != 0 {
			s.count++
			s.hash += t.hashValue()
		}
	}
	return s
}

// sendCanary sends a canary to the subscription controller and schedules the next (router/canary.go).
func (o *Owner) sendCanary() {
	if to := o.host.Subscription(); to != 0 {
		o.canaryNumber++
		o.canariesLeft = max(0, o.canariesLeft-1)
		o.send(to, model.Msg{Kind: model.Canary, Body: &canaries{[]canary{{o.self, o.canaryNumber, o.epoch, o.summary()}}}})
	}
	if o.canariesLeft > 0 || o.design.Canaries == model.CanariesAll {
		o.arm(canaryTimer, canaryEvery)
	}
}

// handleCanaryReport records the number of the newest canary that a controller has. With the fix MendRecount, a
// router whose clock was set back continues from that number.
func (o *Owner) handleCanaryReport(from sim.NodeID, m *model.Msg) {
	o.ctrl(from).reported = m.Index
	if m.Flags&model.On != 0 {
		o.resumeCanaries()
	}
	if m.Index > o.canaryNumber && o.design.Mends.Has(model.MendRecount) {
		o.canaryNumber = m.Index
		o.resumeCanaries()
	}
}

// refresh runs periodically and requests digests (gossipRefresher): from a new subscription controller, from one
// that has just become stale because canaries do not reach it, and for a while after a change from all of them. It
// also retries the changes that were not sent or not confirmed.
func (o *Owner) refresh() {
	askAll := o.refreshes == 0 && o.digestRefreshes > 0
	o.refreshes, o.digestRefreshes = (o.refreshes+1)%askEvery, max(0, o.digestRefreshes-1)
	sub := o.host.Subscription()
	if sub == 0 {
		return
	}
	moved := o.subscription != 0 && o.subscription != sub
	o.subscription = sub
	if moved {
		o.resumeCanaries()
	}
	newest := o.ctrl(sub).reported
	for i := range o.ctrls {
		c := &o.ctrls[i]
		usable, wasStale := o.host.Usable(c.node), c.stale
		if newest != 0 {
			c.stale = usable && c.reported != 0 && newest >= c.reported+staleAt
		}
		if usable && askAll || c.stale && !wasStale || moved && c.node == sub {
			o.send(c.node, model.Msg{Kind: model.DigestRequest, Aux: o.summary().hash})
		}
	}
	o.resendUnconfirmed()
	o.assignVersions()
}

// blockedMsg is a message that waits for room in a send queue.
type blockedMsg struct {
	to    sim.NodeID
	msg   model.Msg
	tries int
}

// A send waits five seconds for room.
const (
	blockedPoll  = 100 * sim.Millisecond
	blockedTries = 50
)

func (o *Owner) send(to sim.NodeID, m model.Msg) { o.trySend(blockedMsg{to: to, msg: m}) }

func (o *Owner) trySend(l blockedMsg) {
	l.tries++
	if o.host.Send(l.to, l.msg) == model.TooBusy && l.tries <= blockedTries {
		o.blocked = append(o.blocked, l)
		o.arm(blockedTimer, blockedPoll)
	}
}

func (o *Owner) retryBlocked() {
	late := o.blocked
	o.blocked = nil
	for _, l := range late {
		o.trySend(l)
	}
}
