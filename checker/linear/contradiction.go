package linear

import (
	"cmp"
	"slices"

	"gyre/model"
	"gyre/sim"
)

// Contradiction returns the few operations of an illegal history that contradict each other, in the order of their
// calls. Porcupine rejects the result too.
//
// Leaving out a write could make a legal history illegal. So Contradiction leaves out only reads, the operations after
// the contradiction, and those before it that the initial state of the result can stand for.
func (h *History) Contradiction() *History {
	c := *h
	c.Ops, c.isExcerpt = slices.Clone(h.Ops), true
	slices.SortStableFunc(c.Ops, func(a, b Op) int { return cmp.Compare(a.Call, b.Call) })
	if c.Register == lifeCycleRegister {
		c.keepLastCause()
		return &c
	}
	c.dropNeedlessReads()
	c.dropDistantWrites()
	return &c
}

// keepLastCause reduces a life cycle that ends in an illegal delete to the last cause that has taken effect, and the
// writes since the one before. It leaves the history whole unless porcupine rejects that excerpt.
func (h *History) keepLastCause() {
	last := h.Ops[len(h.Ops)-1].cause
	first := slices.IndexFunc(h.Ops, func(o Op) bool {
		return (o.Act == actRemove || o.Act == actRewrite) && o.cause == last
	})
	if first < 0 {
		return
	}
	c, outdated := *h, h.Ops[first].outdatedBefore
	from := min(max(last.At, outdated+1), h.Ops[first].Call)
	c.initialRows = lifeCycleState{newest: from, outdated: outdated}
	c.Ops = slices.DeleteFunc(slices.Clone(h.Ops), func(o Op) bool {
		if o.Act == actCause {
			return o.cause != last
		}
		return o.Return < from
	})
	if c.Check(Ordered, Steps) == Illegal {
		*h = c
	}
}

// isRead reports whether an operation on a terminator id or a service leaves the register as it is.
func (o *Op) isRead() bool { return o.Act != actUp && o.Act != actDown && o.Position == 0 }

// dropNeedlessReads keeps a minimal set of reads with which the history is illegal. The shortest prefix of the reads
// that suffices ends in one that is needed, so a binary search finds each of them.
func (h *History) dropNeedlessReads() {
	all, needed := h.Ops, make([]bool, len(h.Ops))
	withReadsBefore := func(end int) *History {
		c := *h
		c.Ops = nil
		for i := range all {
			if i < end || needed[i] || !all[i].isRead() {
				c.Ops = append(c.Ops, all[i])
			}
		}
		return &c
	}
	steps := &budget{left: Steps} // Once it is used up, the remaining reads stay.
	end := len(all)
	for end > 0 && !steps.out {
		for low := 0; low < end; {
			if middle := (low + end) / 2; withReadsBefore(middle).check(Ordered, steps) == Illegal {
				end = middle
			} else {
				low = middle + 1
			}
		}
		if end > 0 {
			end--
			needed[end] = true
		}
	}
	h.Ops = withReadsBefore(end).Ops
}

// dropDistantWrites leaves out the writes that begin after all reads have returned. Of a terminator id, it also leaves
// out those that were overwritten before the first read began.
func (h *History) dropDistantWrites() {
	reads := slices.DeleteFunc(slices.Clone(h.Ops), func(o Op) bool { return !o.isRead() })
	if len(reads) == 0 {
		return
	}
	from, to := reads[0].Call, slices.MaxFunc(reads, func(a, b Op) int { return cmp.Compare(a.Return, b.Return) }).Return
	c := *h
	for _, o := range h.Ops {
		if o.Position > 0 && o.Return < from {
			c.initial.version = max(c.initial.version, o.Position-1)
		}
	}
	c.Ops = slices.DeleteFunc(slices.Clone(h.Ops), func(o Op) bool {
		return max(o.Call, o.Effect) > to || o.Position > 0 && o.Position <= c.initial.version
	})
	if c.Check(Ordered, Steps) == Illegal {
		*h = c
	}
}

// Describe returns who has called the i-th operation, and the operation with its outcome. A cause has no caller.
func (h *History) Describe(i int, names *model.Names) (client, text string) {
	o := &h.Ops[i]
	if o.Act != actCause && o.Act != expiry {
		client = clientName(names, o.Client)
	}
	return client, o.describe(names)
}

func clientName(names *model.Names, id sim.NodeID) string {
	if id == 0 {
		return "operator"
	}
	return names.Name(sim.Nodes, uint64(id))
}
