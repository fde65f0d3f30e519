package gossip

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Router is the interface through which an Owner uses the router that it runs in.
type Router interface {
	// Subscription returns the leader if it is usable, or else the fastest controller that is; 0 is none.
	Subscription() sim.NodeID
	// Usable reports whether a controller gossips, is connected and answers heartbeats.
	Usable(ctrl sim.NodeID) bool
	// Mixed reports whether a controller is registered that does not gossip.
	Mixed() bool
	// Send returns OK, TooBusy or NoChannel.
	Send(ctrl sim.NodeID, m model.Msg) model.Code
	Arm(timer uint32, after sim.Duration)
	// Answer gives a registry the reply to its request.
	Answer(m model.Msg)
}

// Owner publishes the terminators of one router process (router/gossip.go).
type Owner struct {
	host       Router
	self       sim.NodeID // the identity of the router
	design     *model.Design
	rng        sim.Stream
	epoch      uint64
	maxVersion uint64       // the highest version made or seen
	maxSent    uint64       // the highest version sent
	terms      []*ownedTerm // ascending by id
	ctrls      []ctrlState
	armed      [OwnerTimers]bool
	blocked    []blockedMsg

	replies       []model.Msg           // for the registries
	refusals      []model.Msg           // refusals from the raft log, which the registries get later
	createdViaLog map[model.TermID]bool // ids that may have a row in the log

	canaryNumber    uint64 // of the newest canary
	canariesLeft    int    // canaries that are still to be simulated
	refreshes       int    // modulo refreshesPerDigestRequest
	digestRefreshes int    // refreshes for which the last change counts
	subscription    sim.NodeID
}

// ownedTerm is a terminator that a registry has, or whose tombstone is not sent yet. Entry is what the router remembers
// to have sent; its version is 0 if nothing.
type ownedTerm struct {
	Entry
	hosted        bool
	dirty         bool         // it has changed since it was sent
	nextVersion   uint64       // the version with which it is about to be sent
	pendingCreate uint64       // the create request that waits for an answer
	acked         bool         // the program has heard that it hosts
	storedBy      []sim.NodeID // controllers that have confirmed it
}

// Timers of an Owner.
const (
	versionTimer uint32 = iota
	sendTimer
	replyTimer
	refusalTimer
	blockedTimer
	canaryTimer
	refreshTimer
	OwnerTimers // how many
)

// Assumptions of the model.
const (
	handOver   = sim.Millisecond   // from one goroutine to the next, at most
	retryAfter = sim.Second        // a change that could not be sent
	wallClock  = 1_800_000_000_000 // milliseconds since 1970 at the start of a run
	epochBits  = 16                // of an epoch that are random; the others are milliseconds
)

// NewOwner returns the component that gossips a router's terminators to the controllers, and arms its periodic timers.
func NewOwner(cfg *model.Config, self sim.NodeID, now sim.Time, rng sim.Stream, host Router) *Owner {
	o := &Owner{host: host, self: cfg.Identity(self), design: &cfg.Params.Design, rng: rng,
		createdViaLog: map[model.TermID]bool{}, canariesLeft: canariesAfterEvent}
	// Two numbers must be higher than in the router's earlier processes, so both derive from its wall clock: that of its
	// heartbeats (canaries), and the epoch, which identifies this process and ends in random bits.
	unixMillis := uint64(wallClock + now.Sub(0)/sim.Millisecond)
	o.canaryNumber = unixMillis
	o.epoch = unixMillis<<epochBits | o.rng.Below(1<<epochBits)

	for _, id := range slices.Concat(cfg.Controllers, cfg.Spares) {
		o.ctrls = append(o.ctrls, ctrlState{node: id})
	}
	// A random offset keeps routers that start together from ticking together.
	o.arm(canaryTimer, canaryEvery+o.rng.Between(0, sim.Second))
	o.arm(refreshTimer, refreshEvery+o.rng.Between(0, sim.Second))
	return o
}

// Epoch returns what the router says in its hello.
func (o *Owner) Epoch() uint64 { return o.epoch }

// arm arms a timer unless it is armed.
func (o *Owner) arm(timer uint32, after sim.Duration) {
	if !o.armed[timer] {
		o.armed[timer] = true
		o.host.Arm(timer, after)
	}
}

// Expire handles an expired timer of the Owner, the part of a router that gossips the router's terminators to the
// controllers.
func (o *Owner) Expire(timer uint32) {
	o.armed[timer] = false
	switch timer {
	case versionTimer:
		o.assignVersions()
	case sendTimer:
		o.sendChanges()
	case replyTimer:
		o.deliverReplies()
	case refusalTimer: // refusals that were held back to slow down retries are now due
		o.replies, o.refusals = append(o.replies, o.refusals...), nil
		o.deliverReplies()
	case blockedTimer: // messages that did not fit into a send queue
		o.retryBlocked()
	case canaryTimer: // a canary is the router's heartbeat
		o.sendCanary()
	case refreshTimer:
		o.arm(timer, refreshEvery)
		o.refresh()
	}
}

func (o *Owner) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(o.terms, id, func(t *ownedTerm, id model.TermID) int { return cmp.Compare(t.Term, id) })
}

func (o *Owner) nextVersion() uint64 {
	o.maxVersion++
	return o.maxVersion
}

func (o *Owner) tombstone(e Entry) Entry {
	e.Version, e.Epoch, e.Dead, e.By, e.Maker = o.nextVersion(), o.epoch, true, model.ByRouter, 0
	return e
}

// gossipTarget returns the controller that gets changes now; 0 is none.
func (o *Owner) gossipTarget() sim.NodeID {
	if o.host.Mixed() && o.design.Upgrade != model.UpgradeBoth {
		return 0
	}
	return o.host.Subscription()
}

// assignVersions gives a new version to each hosted terminator that has changed since it was last gossiped
// (dirty), and schedules the send. The send is a separate step because OpenZiti does it on another goroutine, so
// other messages can be handled in between.
func (o *Owner) assignVersions() {
	if o.gossipTarget() == 0 {
		return // no controller can receive gossip; this runs again when one connects, and periodically
	}
	for _, t := range o.terms {
		if t.dirty && t.hosted {
			t.nextVersion = o.nextVersion()
		}
		if t.dirty && !o.armed[sendTimer] {
			o.arm(sendTimer, o.rng.Between(0, handOver))
		}
	}
}

// sendChanges gossips this router's changes to one controller, which passes them on. Controllers that have fallen
// behind (stale) get a copy directly. If the first send fails, it is retried later. A change counts as done once it is
// sent; there is no acknowledgement.
func (o *Owner) sendChanges() {
	changes := o.unsentChanges()
	if len(changes) == 0 {
		return
	}
	target, m := o.gossipTarget(), entriesMsg(model.GossipChange, changes)
	sent := target != 0 && o.host.Send(target, m) == model.OK
	if !sent {
		o.arm(versionTimer, retryAfter) // That timer assigns versions anew, and schedules another send.
		return
	}
	for _, ctrl := range o.ctrls {
		// In the design ToldAll every controller must confirm a terminator, so all get the change directly.
		needsDirectCopy := ctrl.stale || o.design.Told == model.ToldAll
		if ctrl.node != target && needsDirectCopy {
			o.send(ctrl.node, m)
		}
	}
	o.markChangesSent()
	o.afterSend(changes) // resumes the heartbeats, and acknowledges the creates that have waited for this
}

// unsentChanges returns an entry for each terminator that has a new version, and a tombstone for each that the router
// no longer hosts.
func (o *Owner) unsentChanges() []Entry {
	var changes []Entry
	for _, term := range o.terms {
		if !term.hosted {
			changes = append(changes, o.tombstone(term.Entry))
		} else if hasNewVersion := term.nextVersion != 0; hasNewVersion {
			e := term.Entry
			e.Version = term.nextVersion
			changes = append(changes, e)
		}
	}
	return changes
}

// markChangesSent records that the result of unsentChanges was sent. It forgets the terminators that are no longer
// hosted, and makes the new versions of the others current.
func (o *Owner) markChangesSent() {
	o.terms = slices.DeleteFunc(o.terms, func(term *ownedTerm) bool { return !term.hosted })
	for _, term := range o.terms {
		if term.nextVersion != 0 {
			term.Version, term.nextVersion, term.dirty = term.nextVersion, 0, false
		}
	}
}

// afterSend does the bookkeeping after this router has sent entries to a controller. It records the highest
// version sent, restarts the canaries (heartbeats with a summary of the entries) and the periodic requests for
// digests, and acknowledges the creates that were waiting for the send.
func (o *Owner) afterSend(sent []Entry) {
	for i := range sent {
		o.maxSent = max(o.maxSent, sent[i].Version)
	}
	o.digestRefreshes = digestRefreshesAfterChange
	o.resumeCanaries()
	o.ackCreates()
}

// Take handles a gossip message that a controller has sent to this router.
func (o *Owner) Take(from sim.NodeID, m *model.Msg) {
	switch m.Kind {
	case model.Digest: // the controller's list of this router's terminators
		o.answerDigest(from, body[*Entries](m).List)
	case model.CanaryReport: // which of this router's heartbeats the controller has seen
		o.handleCanaryReport(from, m)
	case model.GossipStored: // a confirmation that entries have arrived
		o.handleStored(from, body[*Entries](m).List)
	case model.GossipDrain: // an operator wants clients to choose these terminators last
		o.drain(body[*Entries](m).List)
	}
}

// answerDigest repairs a controller's copy of this router's terminators. digest lists the ids and versions that
// the controller has. The router sends the entries that are missing or outdated there, and a tombstone for each
// listed id that it does not host.
func (o *Owner) answerDigest(to sim.NodeID, digest []Entry) {
	// Versions that the router assigns from now on must be higher than any in the digest.
	for _, e := range digest {
		o.maxVersion = max(o.maxVersion, e.Version)
	}
	repairs := o.entriesToResend(digest)
	repairs = append(repairs, o.retractUnhosted(digest)...)
	if len(repairs) > 0 {
		o.send(to, entriesMsg(model.GossipChange, repairs))
	}
	// Resume the heartbeats and acknowledge waiting creates, even if nothing needed repair.
	o.afterSend(repairs)
}

// entriesToResend returns the hosted terminators that a controller's digest lacks, or has in an older version. One that
// was never sent gets its first version. With the optional fix MendOutbid, one that the controller's entry would win
// against gets a higher version.
func (o *Owner) entriesToResend(digest []Entry) []Entry {
	theirs := make(map[model.TermID]Entry, len(digest))
	for _, e := range digest {
		theirs[e.Term] = e
	}
	var list []Entry
	for _, own := range o.terms {
		if !own.hosted {
			continue
		}
		remote := theirs[own.Term] // It has version 0 if the controller lacks it.
		neverSent := own.Version == 0
		// At equal versions a tombstone (Dead) wins.
		remoteWins := remote.Version > own.Version || remote.Version == own.Version && remote.Dead
		if neverSent || remoteWins && o.design.Mends.Has(model.MendOutbid) {
			own.Version = o.nextVersion()
		}
		if remote.Version < own.Version {
			list = append(list, own.Entry)
		}
	}
	return list
}

// retractUnhosted returns a tombstone for each live entry of a controller's digest that this router does not host.
func (o *Owner) retractUnhosted(digest []Entry) (tombstones []Entry) {
	for _, e := range digest {
		i, found := o.find(e.Term)
		if hosted := found && o.terms[i].hosted; hosted || e.Dead {
			continue
		}
		tombstones = append(tombstones, o.tombstone(e))
		if found {
			o.terms[i].Version = 0 // it no longer counts as published
		}
	}
	return tombstones
}

// Canon writes the router's gossip state to a fingerprint, by which the simulator detects a recurring state: its
// counters, its terminators, and what it knows of each controller. The strings only label the values.
func (o *Owner) Canon(c *sim.Canon) {
	for _, n := range [...]uint64{o.maxVersion, o.maxSent, o.canaryNumber, o.rng.Drawn()} {
		c.Int("", int64(n))
	}
	for _, n := range [...]int{o.canariesLeft, o.refreshes, o.digestRefreshes, len(o.blocked), len(o.replies),
		len(o.refusals), len(o.createdViaLog)} {
		c.Int("", int64(n))
	}
	c.Node("subscription", o.subscription)
	for _, t := range o.terms {
		t.Canon(c)
		c.Flag("hosted", t.hosted)
		c.Flag("due", t.dirty)
		c.Flag("heard", t.acked)
		c.Flag("asked", t.pendingCreate != 0)
		c.Int("stamp", int64(t.nextVersion))
		c.Int("stored", int64(len(t.storedBy)))
	}
	for _, ctrl := range o.ctrls {
		c.Int("reported", int64(ctrl.newestCanary))
		c.Flag("stale", ctrl.stale)
	}
}
