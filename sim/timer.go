package sim

// timers are the named timers of one host: a heap by (due, order of arming). The world keeps one event in its
// queue, for the earliest timer of the host, so moving another timer costs the queue nothing.
type timers struct {
	entries    []timer // by TimerID
	heap       []alarm
	armCount   uint64
	wakeAt     Time   // of the event in the queue; 0 is none, as no timer is armed before the first step
	lastWakeup uint32 // how many such events there were; the newest counts, the others are stale
}

// alarm is a timer that is armed.
type alarm struct {
	due   Time
	order uint64
	id    TimerID
}

func (a *alarm) before(b *alarm) bool { return a.due < b.due || a.due == b.due && a.order < b.order }

type timer struct {
	cause uint64
	root  uint32
	pos   int32 // in heap, plus one; 0 is not armed
	muted bool
}

func (t *timers) clear() {
	for _, a := range t.heap {
		t.entries[a.id].pos = 0
	}
	t.heap = t.heap[:0]
	t.wakeAt = 0
	t.lastWakeup++
}

// grow makes room for a timer.
func (t *timers) grow(id TimerID) {
	if id >= TimersMax {
		Fail("timer %d is over the limit of %d", id, TimersMax)
	}
	t.entries = append(t.entries, make([]timer, max(int(id)+1, timersFirst)-len(t.entries))...)
}

// timersFirst is how many timers a host has room for at once.
const timersFirst = 16

// arm sets or moves a timer, and records the step and external event that caused it. A muted timer stays disarmed.
func (t *timers) arm(id TimerID, due Time, cause uint64, root uint32) {
	if uint(id) >= uint(len(t.entries)) {
		t.grow(id)
	}
	entry := &t.entries[id]
	if entry.muted {
		return
	}
	t.armCount++ // orders timers that are due at the same time
	entry.cause, entry.root = cause, root
	if !entry.isArmed() {
		t.heap = append(t.heap, alarm{})
		entry.pos = int32(len(t.heap)) // Positions count from 1, so that the zero entry is disarmed.
	}
	t.sift(entry.heapIndex(), alarm{due, t.armCount, id})
}

func (e *timer) isArmed() bool { return e.pos != 0 }

func (e *timer) heapIndex() int { return int(e.pos) - 1 }

// disarm removes a timer from the heap, if it is armed.
func (t *timers) disarm(id TimerID) {
	if int(id) >= len(t.entries) || !t.entries[id].isArmed() {
		return
	}
	i, n := t.entries[id].heapIndex(), len(t.heap)-1
	t.entries[id].pos = 0
	last := t.heap[n]
	t.heap = t.heap[:n]
	// Fill the hole with the last element.
	if i < n {
		t.sift(i, last)
	}
}

// sift stores the given alarm in the heap, starting from the vacant position i and moving up or down until the heap
// order holds. It keeps the positions in t.entries current.
func (t *timers) sift(i int, a alarm) {
	heap, entries := t.heap, t.entries
	move := func(from int) {
		heap[i] = heap[from]
		entries[heap[i].id].pos = int32(i) + 1 // pos counts from 1
		i = from
	}
	// Sift up: the parent of position i is (i-1)/2.
	for i > 0 && a.before(&heap[(i-1)>>1]) {
		move((i - 1) >> 1)
	}
	// Sift down.
	for child := 2*i + 1; child < len(heap); child = 2*i + 1 {
		if child+1 < len(heap) && heap[child+1].before(&heap[child]) {
			child++
		}
		if !heap[child].before(&a) {
			break
		}
		move(child)
	}
	heap[i], entries[a.id].pos = a, int32(i)+1
}

// Mute disarms timers of a host permanently: arming them does nothing from now on. This is not an external event,
// but an optimization that skips timers known to make no difference.
func (w *World[M]) Mute(host NodeID, ids ...TimerID) {
	t := &w.host(host).timers
	for _, id := range ids {
		t.arm(id, Never, 0, 0)
		t.disarm(id)
		t.entries[id].muted = true
	}
}

// scheduleWakeup ensures that the event queue has a wake-up for the host no later than its earliest timer. An event
// cannot be removed from the queue, so wake-ups are numbered, and all but the latest are ignored when they fire.
func (w *World[M]) scheduleWakeup(h *host[M]) {
	t := &h.timers
	if len(t.heap) == 0 {
		return
	}
	due := t.heap[0].due
	if scheduled := t.wakeAt != 0; scheduled && t.wakeAt <= due {
		return
	}
	t.wakeAt = max(due, 1) // 0 would mean that none is scheduled.
	t.lastWakeup++
	var e event
	e.at, e.host, e.payload, e.wakeup, e.kind = max(due, w.now), h.id, noPayload, t.lastWakeup, evWake
	source := sourceTimers | uint64(h.id) // Simultaneous events of one source keep their order.
	w.enqueue(&e, source)
}

// handleWakeup fires the host's earliest timer if it is due, and otherwise schedules a new wake-up. Superseded
// wake-ups are ignored.
func (w *World[M]) handleWakeup(h *host[M], e *event) {
	t := &h.timers
	if superseded := e.wakeup != t.lastWakeup; superseded || !h.up {
		return
	}
	// No wake-up is scheduled any more.
	t.wakeAt = 0
	if len(t.heap) == 0 {
		return
	}
	earliest := t.heap[0]
	if earliest.due > w.now {
		w.scheduleWakeup(h)
		return
	}
	// The step is caused by the one that armed the timer.
	w.cause, w.root = t.entries[earliest.id].cause, t.entries[earliest.id].root
	t.disarm(earliest.id)
	w.expired = Input[M]{} // a field, so that it is not allocated for each timer
	w.expired.Kind, w.expired.Timer = Expire, earliest.id
	w.stepAndApply(h, &w.expired)
}
