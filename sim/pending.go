package sim

// pending is the queue of a world. Most worlds have a few dozen events in it, and most new ones come soon. For those a
// sorted list is the fastest queue there is. With more events it hands all of them to a queue whose cost does not grow.
type pending struct {
	few      []event    // the latest first
	many     eventQueue // made when it is needed
	crowded  bool       // the events are in many
	fixed    bool       // and stay there
	shuffled bool       // the order of seq is not that of pushing, which the wheel cannot do
}

// The list hands over at fewMax events, and takes them back at fewAgain.
const (
	fewMax   = 64
	fewAgain = 24
)

// only returns a queue that leaves everything to another one.
func only(q eventQueue) pending { return pending{many: q, crowded: true, fixed: true} }

func (p *pending) len() int {
	if p.crowded {
		return p.many.len()
	}
	return len(p.few)
}

func (p *pending) each(visit func(e *event)) {
	if p.crowded {
		p.many.each(visit)
	}
	for i := range p.few {
		visit(&p.few[i])
	}
}

func (p *pending) push(e *event) {
	if len(p.few) == fewMax {
		p.crowd()
	}
	if p.crowded {
		p.many.push(*e)
		return
	}
	list := append(p.few, event{})
	i := len(list) - 1
	for ; i > 0 && list[i-1].before(e); i-- {
		list[i] = list[i-1]
	}
	list[i], p.few = *e, list
}

// pop takes the first event into e, if it is at or before limit.
func (p *pending) pop(limit Time, e *event) (ok bool) {
	if p.crowded {
		*e, ok = p.many.pop(limit)
		if !p.fixed && p.many.len() <= fewAgain {
			p.thin()
		}
		return ok
	}
	last := len(p.few) - 1
	if last < 0 || p.few[last].at > limit {
		return false
	}
	*e, p.few = p.few[last], p.few[:last]
	return true
}

// crowd moves the events from few to many.
func (p *pending) crowd() {
	switch {
	case p.many != nil:
	case p.shuffled:
		p.many = &heapQueue{}
	default:
		p.many = &wheel{}
	}
	for i := len(p.few) - 1; i >= 0; i-- {
		p.many.push(p.few[i])
	}
	p.few, p.crowded = p.few[:0], true
}

// thin moves them back.
func (p *pending) thin() {
	p.few, p.crowded = p.few[:p.many.len()], false
	for i := len(p.few) - 1; i >= 0; i-- {
		p.few[i], _ = p.many.pop(Never)
	}
	if w, ok := p.many.(*wheel); ok {
		w.base = 0 // it has run ahead of the world
	}
}
