package gossip

import (
	"slices"

	"gyre/model"
	"gyre/sim"
)

// This file has how an Owner detects controllers that have fallen behind.

// ctrlState is what an Owner knows of a controller.
type ctrlState struct {
	node         sim.NodeID
	newestCanary uint64 // the newest canary that it has; 0 is not known
	stale        bool   // canaries do not reach it, so it gets changes directly
}

// canariesAfterEvent is how many canaries are simulated after something has happened: enough to detect a stale
// controller.
const canariesAfterEvent = 2 * staleCanaryLag

func (o *Owner) ctrl(node sim.NodeID) *ctrlState {
	return &o.ctrls[slices.IndexFunc(o.ctrls, func(c ctrlState) bool { return c.node == node })]
}

// Connected is called when a connection to a controller is established.
func (o *Owner) Connected(node sim.NodeID) {
	o.ctrl(node).newestCanary = 0
	o.arm(versionTimer, handOver)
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

// sendCanary sends a canary, a numbered heartbeat with a summary of this router's entries, to the controller that
// the router currently uses, and schedules the next (router/canary.go).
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

// handleCanaryReport handles a controller's report of the number of the newest heartbeat (canary) that it has of this
// router. With the optional fix MendRecount, a router whose clock was set back continues from the reported number.
func (o *Owner) handleCanaryReport(from sim.NodeID, m *model.Msg) {
	number, wantsMore := m.Index, m.Flags&model.On != 0
	o.ctrl(from).newestCanary = number
	if wantsMore {
		o.resumeCanaries()
	}
	if number > o.canaryNumber && o.design.Mends.Has(model.MendRecount) {
		o.canaryNumber = number
		o.resumeCanaries()
	}
}

// refresh is the router's periodic repair of lost gossip. It asks some controllers for a digest, the list of this
// router's terminators that they have, so that differences can be corrected. It then retries the changes that were not
// confirmed or not yet sent.
func (o *Owner) refresh() {
	// For a while after a change, every refreshesPerDigestRequest-th refresh asks all controllers.
	changedRecently := o.digestRefreshes > 0
	askAll := changedRecently && o.refreshes == 0
	o.refreshes = (o.refreshes + 1) % refreshesPerDigestRequest
	o.digestRefreshes = max(0, o.digestRefreshes-1)

	current := o.host.Subscription() // the controller that the router now uses, or 0
	if current == 0 {
		return
	}
	switched := o.subscription != 0 && o.subscription != current
	o.subscription = current
	if switched {
		o.resumeCanaries()
	}
	o.askForDigests(current, switched, askAll)
	o.resendUnconfirmed()
	o.assignVersions() // schedules the send of the changes that have not been gossiped yet
}

// askForDigests asks the controllers that may have missed changes for a digest. Those are the current one if the router
// has just switched to it, each that has just fallen behind in receiving the router's canaries (numbered heartbeats),
// and, with askAll, all that are usable.
func (o *Owner) askForDigests(current sim.NodeID, switched, askAll bool) {
	newest := o.ctrl(current).newestCanary // number of the latest heartbeat that this controller has received
	for i := range o.ctrls {
		ctrl := &o.ctrls[i]
		usable, wasStale := o.host.Usable(ctrl.node), ctrl.stale
		if newest != 0 {
			// A controller is stale if it is staleCanaryLag or more canaries (heartbeats) behind the current one.
			ctrl.stale = usable && ctrl.newestCanary != 0 && newest >= ctrl.newestCanary+staleCanaryLag
		}
		fellBehind, switchedTo := ctrl.stale && !wasStale, switched && ctrl.node == current
		if usable && askAll || fellBehind || switchedTo {
			// Aux is the hash of this router's entries. The controller answers only if its own differs.
			o.send(ctrl.node, model.Msg{Kind: model.DigestRequest, Aux: o.summary().hash})
		}
	}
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
