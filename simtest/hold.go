package simtest

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/sim"
)

// A Stable value has to converge only if what is wanted stops changing. Operations end by themselves. This file holds
// the other edits: it traces each edit through the messages that have led to it back to a timer, and keeps that one
// timer from firing again. The host goes on with everything else.

// A hold is the state of that. A nil hold holds nothing.
type hold struct {
	from   sim.Time // earlier edits go through
	timers map[timerKey]*watchedTimer
	held   []*watchedTimer
	missed int // the edits that have not led to a timer

	origins   []origin // of each step since firstStep
	firstStep uint64
	current   origin // of the present step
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
	name     timerName
	isHeld   bool
	editedIn uint64 // the firing that has made its edit
	sends    bool   // a message has come of it
	isInLoop bool   // it has changed the value on its own host, or without making an edit
}

// An origin is the firing of a timer from which a step descends. It is zero for a start or an operation.
type origin struct {
	timer  *watchedTimer
	firing uint64 // the number of that step
}

// startHolding holds the timers that make an edit at or after the given time.
func (b *Bed[M]) startHolding(from sim.Time) {
	b.hold = &hold{from: from, timers: map[timerKey]*watchedTimer{}}
	b.ObserveOnly(originTracker[M]{b.hold}, sim.Interest{Effects: []sim.EffectKind{sim.Datagram, sim.Send, sim.Dial}})
}

// An originTracker passes the origin of a step on to the steps that it causes.
type originTracker[M sim.Canonical] struct{ *hold }

// Input implements sim.Observer.
func (t originTracker[M]) Input(s sim.Stamp, _ *sim.Input[M]) {
	t.firstStep, t.current = cmp.Or(t.firstStep, s.Step), origin{}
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
		t = &watchedTimer{timerKey: key, name: name}
		h.timers[key] = t
	}
	last := len(h.origins) - 1
	h.current = origin{t, h.firstStep + uint64(last)}
	h.origins[last] = h.current
	return t.isHeld
}

// rootOfNewTimer returns timerKey.root for a timer that a process sets now.
func (b *Bed[M]) rootOfNewTimer() uint64 {
	if b.hold != nil && b.hold.current.timer != nil {
		return b.hold.current.timer.root
	}
	b.timerRoots++
	return b.timerRoots
}

// recordEdit holds the timer from which the present step descends.
func (h *hold) recordEdit(now sim.Time) {
	if h == nil {
		return
	}
	t := h.current.timer
	if t != nil {
		t.editedIn = h.current.firing
	}
	switch {
	case now < h.from:
	case t == nil || t.isHeld:
		h.missed++
	default:
		t.isHeld, h.held = true, append(h.held, t)
	}
}

// recordChange notes that the present step, of the given host, has changed a Stable value.
func (h *hold) recordChange(host sim.NodeID) {
	if h != nil && h.current.timer != nil {
		t := h.current.timer
		t.isInLoop = t.isInLoop || t.host == host || t.editedIn != h.current.firing
	}
}

// endStep keeps what is seen later from being attributed to the latest step.
func (h *hold) endStep() {
	if h != nil {
		h.current = origin{}
	}
}

func (h *hold) holdsAny() bool { return h != nil && len(h.held) > 0 }

// maxMissedEdits is the number of edits after which a hold has failed. Some may have been under way when it began.
const maxMissedEdits = 200

// mayBeNeeded reports whether a held timer may also do something else, such as to send a heartbeat.
func (h *hold) mayBeNeeded() bool {
	return h != nil && slices.ContainsFunc(h.held, func(t *watchedTimer) bool { return t.sends || t.isInLoop })
}

// doubt says why a value that has converged under this hold has proven nothing, or returns "".
func (h *hold) doubt() string {
	if h.missed > maxMissedEdits {
		return "no timer makes its edits" + remedyForEdits
	}
	for _, t := range h.held {
		if t.isInLoop {
			return fmt.Sprintf("%s both makes the edits and changes the value%s", t.name, remedyForEdits)
		}
	}
	return ""
}

const remedyForEdits = ", so they cannot be held; declare them with Bed.Op, or give them a timer of their own"

// remark returns the end of the message of a violation.
func (h *hold) remark() string {
	if !h.holdsAny() {
		return ""
	}
	var names []string
	for _, t := range h.held {
		names = append(names, t.name.String())
	}
	return "; to end the edits, this run holds " + cli.Few(slices.Compact(names))
}
