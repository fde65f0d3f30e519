package runtime

import "unsafe"

// This file announces the operations on channels to an exhaustive search.

// gyreCaseBit marks a gyreSwitch.next that is the number of a select case, counted from 1.
const gyreCaseBit = 1 << 29

// gyreBlockingSend is the class of a send that waits if it cannot proceed, and so always changes its channel. It is
// logged as gyreChanSend.
const gyreBlockingSend = 1<<16 | gyreChanSend

// gyreAccessChan is the scheduling point before a send or a receive. class says which, and whether it may block.
//
// A receiver that blocks and is woken by a close takes two steps. So one that finds the channel closed takes two as
// well, and the search need not try both orders.
func gyreAccessChan(c *hchan, class uint32) {
	if !gyreExhaustive() || !gyreAnnounce(uintptr(unsafe.Pointer(c)), gyreOpWrite, class, false) {
		return
	}
	if class == gyreBlockingReceive && c != nil && c.gyreIsDrained() && gyreUniformSteps() {
		gyreAccess(unsafe.Pointer(c), gyreOpAwait, 0)
	}
}

// gyreAwaitValue is the scheduling point before a receive from a buffered channel that has no other receiver. The
// goroutine is disabled until there is a value, so the receive does not race with the send.
//
//go:linkname gyreAwaitValue
func gyreAwaitValue(c chan bool) {
	if gyreUniformSteps() {
		gyreAccess(*(*unsafe.Pointer)(unsafe.Pointer(&c)), gyreOpAwait, 0)
		gyreSkipAccess()
	}
}

// gyreLogSignal logs that the unbuffered channel c has been made, and by which call of make.
//
//go:noinline
func gyreLogSignal(c *hchan) {
	var pcs [2]uintptr // in makechan and in its caller
	if gyreIsScheduled(getg()) && fpTracebackPCs(unsafe.Pointer(getfp()), pcs[:]) == len(pcs) {
		gyreLogAccess(gyreOpMakeChan, 0, uintptr(unsafe.Pointer(c)), pcs[1])
	}
}

func (c *hchan) gyreIsDrained() bool { return c.closed != 0 && c.qcount == 0 }
func (c *hchan) gyreCanSend() bool {
	return c.closed != 0 || c.recvq.gyreWaiter() != nil || c.qcount < c.dataqsiz
}
func (c *hchan) gyreCanReceive() bool {
	return c.closed != 0 || c.sendq.gyreWaiter() != nil || c.qcount > 0
}

// gyreStaysUnchanged reports whether an access of the given class is an operation on the channel c that will not change
// it. For other classes, c is not used. A timer's channel gets its value only when the receive has begun.
func (c *hchan) gyreStaysUnchanged(class uint32) bool {
	switch class {
	case gyreChanSend:
		return !c.gyreCanSend()
	case gyreChanReceive:
		return c.timer == nil && (c.gyreIsDrained() || !c.gyreCanReceive())
	case gyreBlockingReceive:
		return c.gyreIsDrained()
	}
	return false
}

// gyreWaiter returns the first goroutine that waits in q, or nil. It skips selects that were woken but are not yet
// dequeued.
func (q *waitq) gyreWaiter() *g {
	s := q.first
	for s != nil && s.isSelect && s.g.selectDone.Load() != 0 {
		s = s.next
	}
	if s == nil {
		return nil
	}
	return s.g
}

// gyreLogAbandoned logs a write to each channel of the select in which gp waits, if it does. When it is woken, the
// select leaves the queues of all of them.
func gyreLogAbandoned(gp *g) {
	for s := gp.waiting; s != nil && s.isSelect; s = s.waitlink {
		gyreLogAccess(gyreOpWrite, gyreAbandonedCase, uintptr(unsafe.Pointer(s.c.get())), 0)
	}
}

// gyreChooseCase lets a search of all interleavings decide which case of a select statement is taken: the one that the
// schedule lists or, by default, the first that is ready. selectgo polls the cases in the given order, so the chosen
// one is moved to its front. The accesses to the channels are logged for the search.
//
// The first nsends of scases are sends, and the rest are receives.
func gyreChooseCase(scases []scase, order []uint16, nsends int) {
	gp := getg()
	searchControlsGoroutine := gyreExhaustive() && gp.bubble != nil && gp.bubble.gyre.running.ptr() == gp
	if !searchControlsGoroutine || gp.gyreCritical > 0 {
		return
	}

	// Choose among the cases that are ready. They are numbered from 1.
	var buffer [64]uint32 // any more ready cases make the log incomplete
	ready := buffer[:0]
	for i, s := range scases {
		isSend := i < nsends
		isReady := s.c != nil && (isSend && s.c.gyreCanSend() || !isSend && s.c.gyreCanReceive())
		switch {
		case !isReady:
		case len(ready) == len(buffer):
			gyreDPOR.overflow = true
		default:
			ready = append(ready, uint32(i+1))
		}
	}
	chosen := gyrePickCase(gp, ready)

	// Log the accesses. The partner of a case is the goroutine that waits at the other end of its channel.
	for i, s := range scases {
		if s.c == nil {
			continue
		}
		class, partner := uint32(gyreChanSend), s.c.recvq.gyreWaiter()
		if i >= nsends {
			class, partner = gyreChanReceive, s.c.sendq.gyreWaiter()
		}
		// A select makes the same accesses whichever case it takes, so that its cases commute with the same steps.
		gyreLogAccess(gyreOpWrite, class, uintptr(unsafe.Pointer(s.c)), 0)
		if partner != nil && uint32(i+1) != chosen {
			gyreLogAbandoned(partner) // as taking this case would, since it would wake the partner
		}
	}

	// Have selectgo poll the chosen case first.
	for i, index := range order {
		if uint32(index)+1 == chosen {
			order[0], order[i] = order[i], order[0]
		}
	}
}

// gyrePickCase chooses the case that gp's select statement takes in a search of all interleavings. ready has the
// numbers, counted from 1, of the cases that would not block; the result is 0 if there are none. Among several it takes
// the one that the schedule prescribes, by default the first. It logs the alternatives, so that the search can try
// them, and records a choice other than the default for replay.
func gyrePickCase(gp *g, ready []uint32) (chosen uint32) {
	switch len(ready) {
	case 0:
		return 0
	case 1:
		return ready[0]
	}
	gyreDPOR.hadChoice = true
	gp.gyreOps++
	// listed is the case that the schedule prescribes, if any. gyreCaseBit sets it apart from the ID of a goroutine.
	var listed uint32
	if gyre.shared.driverFD != 0 { // a search is driving the process; otherwise a saved schedule is replayed
		// The search numbers its plans by step, and the select belongs to the step that began last.
		listed = gyrePlanned(gyreDPOR.steps-1, gyrePlansCase) | gyreCaseBit
	} else {
		listed = gyreLookupSwitch(gyre.shared, gp)
	}
	chosen = ready[0]
	for _, other := range ready[1:] {
		if listed == other|gyreCaseBit {
			chosen = other
			gyreRecordCase(gp, listed)
		}
	}
	// The event has the chosen case and then the ready ones, terminated by 0.
	gyreLogWords(gyreEventCase, chosen)
	gyreLogWords(ready...)
	gyreLogWords(0)
	return chosen
}

// gyreRecordCase records as a switch that gp's select took the case that the schedule listed.
func gyreRecordCase(gp *g, which uint32) {
	shared := gyre.shared
	if shared.recordLen < gyreListMax {
		shared.record[shared.recordLen] = gyreSwitch{gp.gyreID, gp.gyreOps, which, 0}
	}
	shared.recordLen++
	if shared.replay != 0 && shared.driverFD == 0 {
		systemstack(func() { gyreDescribeSwitch(gp, gp) })
	}
}
