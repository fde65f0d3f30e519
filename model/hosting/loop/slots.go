package loop

import (
	"gyre/model/hosting/core"
)

// beginCreates prepares a walk over the terminators that are ready to be created.
func (r *registry) beginCreates() {
	r.sendOrder = append(r.sendOrder[:0], r.establishSet...)
	r.allFit = r.reserveSlots()
}

// nextCreate returns the i-th terminator of the walk, and its slot of the rate limiter, or 0 if that is full.
//
// OpenZiti iterates over a Go map, in random order. The model uses a random order only if not all requests fit, since
// otherwise the order cannot matter.
func (r *registry) nextCreate(i int) (*term, core.Slot) {
	if !r.allFit {
		r.moveRandomToFront(r.sendOrder[i:])
	}
	return r.sendOrder[i], r.nextSlot()
}

// moveRandomToFront swaps a random element of list with the first. This is one step of a Fisher-Yates shuffle, so a
// caller that stops early draws no further random numbers.
func (r *registry) moveRandomToFront(list []*term) {
	if len(list) > 1 {
		j := r.env.Draw().Below(uint64(len(list)))
		list[0], list[j] = list[j], list[0]
	}
}

// stopAfterFailedSend cleans up when evaluateEstablish, after visiting numVisited terminators, could not send a create.
// It frees that create's slot of the rate limiter, and the slots reserved for the remaining ones.
//
// Those then wait until something else wakes the event loop, which may take a minute (suspected weakness S14). An
// optional fix arms a timer for them.
func (r *registry) stopAfterFailedSend(slot core.Slot, numVisited int) {
	r.freeSlot(slot)
	r.returnSlots()
	r.maybeArmSettleClock(numVisited)
	if r.applies(fixRetryUnsentCreate) {
		r.armClock(settleClock, r.env.Params().SettleCheck)
	}
}

// reserveSlots tries to acquire a slot of the rate limiter for every terminator in r.sendOrder, the ones about to be
// created. It reports whether all of their requests fit into the limiter and the send queue, in which case the order of
// sending cannot matter. Whatever the result, the slots that it got stay in r.slots, and nextSlot hands them out.
func (r *registry) reserveSlots() bool {
	r.slots, r.slotsUsed = r.slots[:0], 0
	if int64(len(r.sendOrder)) > r.env.Params().SendQueue {
		return false
	}
	for range r.sendOrder {
		slot := r.env.Limiter().Acquire()
		if slot == 0 {
			return false
		}
		r.slots = append(r.slots, slot)
	}
	return true
}

func (r *registry) nextSlot() core.Slot {
	if r.slotsUsed == len(r.slots) {
		return r.env.Limiter().Acquire()
	}
	r.slotsUsed++
	return r.slots[r.slotsUsed-1]
}

func (r *registry) returnSlots() {
	for _, slot := range r.slots[r.slotsUsed:] {
		r.freeSlot(slot)
	}
}

// freeSlot gives back a slot of the rate limiter for which no request was sent. Of the outcomes that the limiter can be
// told, Failed is the one that leaves its limit as it is.
func (r *registry) freeSlot(slot core.Slot) { r.env.Limiter().Failed(slot) }
