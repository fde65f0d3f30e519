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
	askAll := o.countRefresh()
	current := o.host.Subscription() // the controller that the router now uses, or 0
	if current == 0 {
		return
	}
	switched := o.subscription != 0 && o.subscription != current
	o.subscription = current
	if switched {
		o.resumeCanaries() // These heartbeats, which pause while nothing happens, reveal controllers that lag.
	}
	o.askForDigests(current, switched, askAll)
	o.resendUnconfirmed()
	o.assignVersions() // schedules the send of the changes that have not been gossiped yet
}

// countRefresh counts one periodic refresh, and reports whether it is to ask all controllers for a digest. One in
// refreshesPerDigestRequest does, but only for a limited number of refreshes after the last change.
func (o *Owner) countRefresh() (askAll bool) {
	changedRecently, startsPeriod := o.digestRefreshes > 0, o.refreshes == 0
	o.refreshes = (o.refreshes + 1) % refreshesPerDigestRequest
	o.digestRefreshes = max(0, o.digestRefreshes-1)
	return changedRecently && startsPeriod
}

// askForDigests asks each controller that may have missed changes for a digest, the list of this router's terminators
// that it has. current is the controller that the router uses, and switched says that it has just changed. askAll asks
// every usable controller.
func (o *Owner) askForDigests(current sim.NodeID, switched, askAll bool) {
	newestCanary := o.ctrl(current).newestCanary
	for i := range o.ctrls {
		ctrl := &o.ctrls[i]
		usable := o.host.Usable(ctrl.node)
		fellBehind := ctrl.updateStale(usable, newestCanary)
		justSwitchedTo := switched && ctrl.node == current
		if fellBehind || justSwitchedTo || askAll && usable {
			// Aux is the hash of this router's entries. The controller answers only if its own differs.
			o.send(ctrl.node, model.Msg{Kind: model.DigestRequest, Aux: o.summary().hash})
		}
	}
}

// updateStale decides whether a controller is stale, and reports whether it has just become so. A usable controller is
// stale if it lags staleCanaryLag or more of the router's numbered heartbeats (canaries) behind the number newest.
// Nothing changes if newest is 0, which means unknown.
func (c *ctrlState) updateStale(usable bool, newest uint64) (fellBehind bool) {
	if newest == 0 {
		return false
	}
	wasStale, hasReported := c.stale, c.newestCanary != 0
	c.stale = usable && hasReported && newest >= c.newestCanary+staleCanaryLag
	return c.stale && !wasStale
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
