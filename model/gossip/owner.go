package gossip

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Router is what an Owner may ask of its router.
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

// Owner publishes the terminators of one life of a router (router/gossip.go).
type Owner struct {
	host   Router
	self   sim.NodeID // the identity of the router
	design *model.Design
	draw   sim.Stream
	epoch  uint64
	clock  uint64  // the highest version made or seen
	top    uint64  // the highest version sent
	terms  []*term // ascending by id
	ctrls  []ctrl
	armed  [OwnerTimers]bool
	late   []lateMsg

	replies  []model.Msg           // for the registries
	refusals []model.Msg           // of the log, which they get later
	logged   map[model.TermID]bool // ids that may have a row in the log

	number       uint64 // of the newest canary
	awake        int    // canaries that are still played
	refreshes    int    // modulo askEvery
	asking       int    // refreshes for which the last change counts
	subscription sim.NodeID
}

// term is a terminator that a registry has, or whose tombstone is not sent yet. Entry is what the router remembers to
// have sent; its version is 0 if nothing.
type term struct {
	Entry
	hosted bool
	due    bool         // it has changed since it was sent
	stamp  uint64       // the version with which it is about to be sent
	req    uint64       // the create request that waits for an answer
	heard  bool         // the program has heard that it hosts
	stored []sim.NodeID // controllers that have confirmed it
}

// Timers of an Owner.
const (
	stampTimer uint32 = iota
	sendTimer
	replyTimer
	refusalTimer
	lateTimer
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

// NewOwner starts the gossip of a router. now is what its wall clock says.
func NewOwner(cfg *model.Config, self sim.NodeID, now sim.Time, draw sim.Stream, host Router) *Owner {
	o := &Owner{host: host, self: cfg.Identity(self), design: &cfg.Params.Design, draw: draw,
		number: uint64(wallClock + now.Sub(0)/sim.Millisecond), logged: map[model.TermID]bool{}, awake: awakeFor}
	o.epoch = o.number<<epochBits | o.draw.Below(1<<epochBits)
	for _, id := range slices.Concat(cfg.Controllers, cfg.Spares) {
		o.ctrls = append(o.ctrls, ctrl{node: id})
	}
	o.arm(canaryTimer, canaryEvery+o.draw.Between(0, sim.Second))
	o.arm(refreshTimer, refreshEvery+o.draw.Between(0, sim.Second))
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

// Expire takes a timer.
func (o *Owner) Expire(timer uint32) {
	o.armed[timer] = false
	switch timer {
	case stampTimer:
		o.stamp()
	case sendTimer:
		o.flush()
	case replyTimer:
		o.reply()
	case refusalTimer:
		o.replies, o.refusals = append(o.replies, o.refusals...), nil
		o.reply()
	case lateTimer:
		o.sendLate()
	case canaryTimer:
		o.sing()
	case refreshTimer:
		o.arm(timer, refreshEvery)
		o.refresh()
	}
}

func (o *Owner) find(id model.TermID) (int, bool) {
	return slices.BinarySearchFunc(o.terms, id, func(t *term, id model.TermID) int { return cmp.Compare(t.Term, id) })
}

func (o *Owner) nextVersion() uint64 {
	o.clock++
	return o.clock
}

func (o *Owner) tombstone(e Entry) Entry {
	e.Version, e.Epoch, e.Dead, e.By, e.Maker = o.nextVersion(), o.epoch, true, model.ByRouter, 0
	return e
}

// target returns the controller that gets changes now; 0 is none.
func (o *Owner) target() sim.NodeID {
	if o.host.Mixed() && o.design.Upgrade != model.UpgradeBoth {
		return 0
	}
	return o.host.Subscription()
}

// stamp gives new entries their versions. Another goroutine sends them (router/link/link_registry.go).
func (o *Owner) stamp() {
	if o.target() == 0 {
		return // until a controller connects, or the next refresh
	}
	for _, t := range o.terms {
		if t.due && t.hosted {
			t.stamp = o.nextVersion()
		}
		if t.due && !o.armed[sendTimer] {
			o.arm(sendTimer, o.draw.Between(0, handOver))
		}
	}
}

// flush sends what has changed. A change is done when it has left the router (NotifyLinks, NotifyLinkFault).
func (o *Owner) flush() {
	var list []Entry
	for _, t := range o.terms {
		if e := t.Entry; !t.hosted {
			list = append(list, o.tombstone(e))
		} else if e.Version = t.stamp; t.stamp != 0 {
			list = append(list, e)
		}
	}
	if len(list) == 0 {
		return
	}
	to, m := o.target(), carry(model.GossipChange, list)
	if to == 0 || o.host.Send(to, m) != model.OK {
		o.arm(stampTimer, retryAfter)
		return
	}
	for _, c := range o.ctrls {
		if c.node != to && (c.stale || o.design.Told == model.ToldAll) {
			o.send(c.node, m)
		}
	}
	o.terms = slices.DeleteFunc(o.terms, func(t *term) bool { return !t.hosted })
	for _, t := range o.terms {
		if t.stamp != 0 {
			t.Version, t.stamp, t.due = t.stamp, 0, false
		}
	}
	o.changed(list)
}

// changed follows a change or a digest, for which these entries were sent.
func (o *Owner) changed(sent []Entry) {
	for i := range sent {
		o.top = max(o.top, sent[i].Version)
	}
	o.asking = askFor
	o.wake()
	o.tell()
}

// Take takes a message of a controller.
func (o *Owner) Take(from sim.NodeID, m *model.Msg) {
	switch m.Kind {
	case model.Digest:
		o.answer(from, body[*Entries](m).List)
	case model.CanaryReport:
		o.reported(from, m)
	case model.GossipStored:
		o.confirmed(from, body[*Entries](m).List)
	case model.GossipDrain:
		o.drain(body[*Entries](m).List)
	}
}

// answer answers a digest: with the entries that it lacks or has in an older version, and with a new tombstone for each
// key that the router does not host (handleDigest).
func (o *Owner) answer(to sim.NodeID, digest []Entry) {
	theirs := make(map[model.TermID]Entry, len(digest))
	for _, e := range digest {
		theirs[e.Term], o.clock = e, max(o.clock, e.Version)
	}
	var list []Entry
	for _, t := range o.terms {
		if !t.hosted {
			continue
		}
		e := theirs[t.Term]
		beaten := e.Version > t.Version || e.Version == t.Version && e.Dead
		if t.Version == 0 || beaten && o.design.Mends.Has(model.MendOutbid) {
			t.Version = o.nextVersion()
		}
		if e.Version < t.Version {
			list = append(list, t.Entry)
		}
	}
	for _, e := range digest {
		i, found := o.find(e.Term)
		if found && o.terms[i].hosted || e.Dead {
			continue
		}
		list = append(list, o.tombstone(e))
		if found {
			o.terms[i].Version = 0
		}
	}
	if len(list) > 0 {
		o.send(to, carry(model.GossipChange, list))
	}
	o.changed(list)
}

// Canon implements sim.Canonical.
func (o *Owner) Canon(c *sim.Canon) {
	for _, n := range [...]uint64{o.clock, o.top, o.number, o.draw.Drawn()} {
		c.Int("", int64(n))
	}
	for _, n := range [...]int{o.awake, o.refreshes, o.asking, len(o.late), len(o.replies), len(o.refusals),
		len(o.logged)} {
		c.Int("", int64(n))
	}
	c.Node("subscription", o.subscription)
	for _, t := range o.terms {
		t.Canon(c)
		c.Flag("hosted", t.hosted)
		c.Flag("due", t.due)
		c.Flag("heard", t.heard)
		c.Flag("asked", t.req != 0)
		c.Int("stamp", int64(t.stamp))
		c.Int("stored", int64(len(t.stored)))
	}
	for _, k := range o.ctrls {
		c.Int("reported", int64(k.reported))
		c.Flag("stale", k.stale)
	}
}
