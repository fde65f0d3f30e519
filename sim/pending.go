package sim

// pending is the event queue of a world. Most worlds have a few dozen events, and most new ones are due soon, for
// which a sorted slice is fastest. With more events it moves all of them to a queue that scales better.
type pending struct {
	small      []event    // sorted, latest first
	large      eventQueue // created on demand
	usingLarge bool       // the events are in large
	fixed      bool       // they never move back to small
	shuffled   bool       // the order of seq is not that of pushing, which the wheel cannot do
}

// The list passes on at growAt events, and takes them back at shrinkAt.
const (
	growAt   = 64
	shrinkAt = 24
)

// fixedQueue returns a pending that always delegates to q.
func fixedQueue(q eventQueue) pending { return pending{large: q, usingLarge: true, fixed: true} }

func (p *pending) len() int {
	if p.usingLarge {
		return p.large.len()
	}
	return len(p.small)
}

func (p *pending) each(visit func(e *event)) {
	if p.usingLarge {
		p.large.each(visit)
	}
	for i := range p.small {
		visit(&p.small[i])
	}
}

// push adds an event, by insertion sort while the queue is small. It switches to the large queue when the slice is
// full.
func (p *pending) push(e *event) {
	if len(p.small) == growAt {
		p.switchToLarge()
	}
	if p.usingLarge {
		p.large.push(*e)
		return
	}
	// The slice is sorted latest first, so that pop can take from its end.
	list := append(p.small, event{})
	i := len(list) - 1
	for ; i > 0 && list[i-1].before(e); i-- {
		list[i] = list[i-1]
	}
	list[i] = *e
	p.small = list
}

// pop removes the earliest event and stores it in e, if it is due at or before limit. It switches back to the
// slice when few events remain.
func (p *pending) pop(limit Time, e *event) (ok bool) {
	if p.usingLarge {
		*e, ok = p.large.pop(limit)
		// A fixed queue was chosen by the caller and is never replaced.
		if !p.fixed && p.large.len() <= shrinkAt {
			p.switchToSmall()
		}
		return ok
	}
	last := len(p.small) - 1
	if last < 0 || p.small[last].at > limit {
		return false
	}
	*e = p.small[last]
	p.small = p.small[:last]
	return true
}

// switchToLarge moves all events from the sorted slice to the queue for many events. That queue is normally a timing
// wheel. Runs that shuffle simultaneous events use a heap, because the wheel keeps those in insertion order.
func (p *pending) switchToLarge() {
	switch {
	// Reuse the queue from an earlier switch.
	case p.large != nil:
	case p.shuffled:
		p.large = &heapQueue{}
	default:
		p.large = &wheel{}
	}
	for i := len(p.small) - 1; i >= 0; i-- {
		p.large.push(p.small[i])
	}
	p.small, p.usingLarge = p.small[:0], true
}

// switchToSmall moves all events from the large queue back to the slice.
func (p *pending) switchToSmall() {
	p.small, p.usingLarge = p.small[:p.large.len()], false
	for i := len(p.small) - 1; i >= 0; i-- {
		p.small[i], _ = p.large.pop(Never)
	}
	if w, ok := p.large.(*wheel); ok {
		w.base = 0 // Draining the wheel has advanced its time beyond that of the world.
	}
}
