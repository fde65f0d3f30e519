package simtest

import (
	"cmp"
	"math"
	"slices"

	"gyre/internal/cli"
	"gyre/sim"
)

// A Stable value has to converge only if what is wanted stops changing. Operations end by themselves. This file holds
// the other edits: it traces each edit through the messages that have led to it back to a timer, and keeps that one
// timer from firing again. The host goes on with everything else.

// A hold is the state of that. A nil hold holds nothing.
type hold struct {
	roles      map[timerKey]role
	spares     func(timerKey) bool // see runOptions
	probe      *feedbackProbe      // likewise
	startedAt  sim.Time
	timers     map[timerKey]*watchedTimer
	editors    []*watchedTimer
	missed     int    // the edits that have not led to a timer that still fires
	missedIn   uint64 // the step in which the latest of them has shown; any firing so far may have made it
	exactUntil int    // the length of origins until which no read is skipped, so that an edit can be traced

	// Once what is wanted recurs, a probe also drops the messages of each link that has changed a value, and made no edit.
	recurs       bool
	tracesChange bool // no read is skipped until a change has led to a timer
	isDropped    map[link]bool
	link         link     // of the present step
	origins      []origin // of each step since firstStep
	firstStep    uint64
	current      origin // of the present step
}

// A timerKey identifies a timer across its firings. Unrelated timers may share a callback, as those of a helper do, so
// the key of a process's timer also has the number of the first timer in the chain of steps that has set it.
type timerKey struct {
	host     sim.NodeID
	id       sim.TimerID
	callback uintptr
	root     uint64
}

type watchedTimer struct {
	timerKey
	role
	name                           timerName
	parent                         *watchedTimer // from whose firing its latest one descends
	edits, changes                 int
	editedIn                       uint64     // the firing that has made its latest edit
	editedOn                       sim.NodeID // the host whose step has made it
	line                           string     // of a node's timer, if it is known
	editedAt, firedAt, firedBefore sim.Time
	isSpared, isHeld, wasDue       bool // wasDue says that the hold has kept it from firing
	sends                          bool // a message has come of it
	isInLoop                       bool // it has changed the value on its own host, without an edit, or in a flap
}

// An origin is the firing of a timer from which a step descends. It is zero for a start or an operation.
type origin struct {
	timer  *watchedTimer
	firing uint64 // the number of that step
}

// startHolding holds each timer that makes an edit from now on, unless its role forbids that.
func (b *Bed[M]) startHolding(roles map[timerKey]role, spares func(timerKey) bool) *hold {
	b.hold = &hold{roles: roles, spares: spares, timers: map[timerKey]*watchedTimer{}, isDropped: map[link]bool{}}
	b.hold.startedAt = b.Now()
	b.ObserveOnly(originTracker[M]{b.hold}, sim.Interest{Effects: []sim.EffectKind{sim.Datagram, sim.Send, sim.Dial}})
	return b.hold
}

// An originTracker passes the origin of a step on to the steps that it causes.
type originTracker[M sim.Canonical] struct{ *hold }

// Input implements sim.Observer.
func (t originTracker[M]) Input(s sim.Stamp, in *sim.Input[M]) {
	t.firstStep, t.current, t.link = cmp.Or(t.firstStep, s.Step), origin{}, link{in.From, s.Node}
	if s.Cause >= t.firstStep {
		t.current = t.origins[s.Cause-t.firstStep]
	}
	t.origins = append(t.origins, t.current)
}

// Effect implements sim.Observer.
func (t originTracker[M]) Effect(sim.Stamp, *sim.Effect[M]) {
	if t.current.timer != nil {
		t.current.timer.sends = true
	}
}

// Event implements sim.Observer.
func (originTracker[M]) Event(sim.Time, sim.Outside) {}

// isHeld makes a timer that is about to fire the origin of the present step, and reports whether it is held.
func (n *hostedNode[M]) isHeld(id sim.TimerID) bool {
	h, key, name := n.bed.hold, timerKey{host: n.id, id: id}, timerName{host: n.bed.hosts[n.id-1].name, id: id}
	if node, isProcess := n.Node.(*processNode[M]); isProcess {
		t := node.process.timers[id]
		key.id, key.callback, key.root, name.callback = 0, t.name.callback, t.root, t.name.callback
	}
	t := h.timers[key]
	if t == nil {
		t = &watchedTimer{timerKey: key, role: h.roles[key], name: name, isSpared: h.spares != nil && h.spares(key)}
		t.isHeld = h.probe != nil && slices.Contains(h.probe.stopped, key)
		t.line = n.bed.lines.of(n.id, id)
		h.timers[key] = t
	}
	t.parent, t.firedBefore, t.firedAt, t.wasDue = h.current.timer, t.firedAt, n.bed.Now(), t.isHeld
	for u := t.parent; t.isSpared && u != nil && u.host == t.host && !u.isSpared; u = u.parent {
		u.isSpared, u.isHeld = true, false // It sets the spared timer.
	}
	last := len(h.origins) - 1
	h.current = origin{t, h.firstStep + uint64(last)}
	h.origins[last] = h.current
	return t.isHeld
}

// recordEdit holds the timer from which the present step descends, if its role allows that. It returns that timer if it
// is part of the loop. isReaction says that the edit is the loop's own work.
func (h *hold) recordEdit(now sim.Time, host sim.NodeID) (inLoop *watchedTimer, isReaction bool) {
	t := h.current.timer
	if t == nil || t.isHeld {
		h.missed, h.missedIn = h.missed+1, h.firstStep+uint64(len(h.origins))-1
		h.exactUntil = len(h.origins) + exactEvents*min(h.missed*h.missed, maxMissedEdits)
		return nil, h.loopEdits()
	}
	if t.edits == 0 {
		h.editors = append(h.editors, t)
	}
	h.exactUntil, h.isDropped[h.link] = 0, false
	t.edits, t.editedIn, t.editedAt, t.editedOn = t.edits+1, h.current.firing, now, host
	if t.isShared {
		h.exactUntil = math.MaxInt
		return t, false
	}
	t.isHeld = !t.reacts && !t.isSpared
	return nil, isReacting(t)
}

// recordChange notes that the present step, of the given host, has changed a Stable value. If the step is an edit too,
// and what is wanted recurs, no experiment can keep the value from following, and so none tells a user from a flap.
func (h *hold) recordChange(host sim.NodeID, isEdit bool) {
	if h == nil {
		return
	}
	t := h.current.timer
	if h.recurs { // The probe must trace a change that follows a flap, which may be a rare step of a frequent timer.
		h.tracesChange = t == nil
	}
	if t == nil {
		return
	}
	t.isInLoop = t.isInLoop || t.host == host || max(t.editedIn, h.missedIn) < h.current.firing || isEdit && h.recurs
	t.changes++
	t.isHeld = t.isHeld || h.spares != nil && !t.isSpared
	if _, isKnown := h.isDropped[h.link]; h.recurs && !isKnown {
		h.isDropped[h.link] = true
	}
}

// endStep keeps what is seen later from being attributed to the latest step.
func (h *hold) endStep() {
	if h != nil {
		h.current = origin{}
	}
}

// exactEvents is the number of events for which no read is skipped after an edit has not been traced.
const exactEvents = 2000

// maxMissedEdits is the number of edits that may have been under way when their timer was held. Further ones come from
// messages that keep causing each other.
const maxMissedEdits = 200

// names returns the names of the timers that have made an edit and satisfy keep.
func (h *hold) names(keep func(*watchedTimer) bool) string {
	var names []string
	for _, t := range filter(h.editors, keep) {
		names = append(names, t.name.describe(t.line))
	}
	return cli.Few(slices.Compact(names))
}

func isReacting(t *watchedTimer) bool { return t.reacts && t.edits > t.ownEdits+toleratedChanges }
func isHeld(t *watchedTimer) bool     { return t.isHeld }
func isShared(t *watchedTimer) bool   { return t.isShared }

func (h *hold) holdsAny() bool { return h != nil && slices.ContainsFunc(h.editors, isHeld) }

// loopEdits reports whether the loop itself keeps making edits.
func (h *hold) loopEdits() bool {
	return h.missed > maxMissedEdits || slices.ContainsFunc(h.editors, isReacting)
}

// remark returns the end of the message of a violation.
func (h *hold) remark() (text string) {
	if h.holdsAny() {
		text = "; to end the edits, this run holds " + h.names(isHeld)
	}
	if h != nil && h.loopEdits() {
		text += "; the loop itself keeps changing what is wanted, through " + cmp.Or(h.names(isReacting), "messages") +
			" (declare the edits of a user with Bed.Op)"
	}
	return text
}
