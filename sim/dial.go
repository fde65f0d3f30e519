package sim

import "slices"

// abandonDial fails a dial, after a timeout, because a partition blocked the answer. The acceptor's end stays
// open.
func (w *World[M]) abandonDial(c *conn[M], i int) {
	c.ends[i].state, c.halfOpen, w.hadHalfOpen = endClosed, true, true
	in := Input[M]{Kind: DialFailed, Network: true, From: c.ends[1-i].node, Msg: c.tag}
	dialer := w.hosts[c.ends[i].node]
	w.schedule(w.now.Add(dialTimeout), evInput, dialer.id, w.storePayload(in, dialer.life), outerSource(dialer.id))
	w.releaseConn(c)
}

// dial sends a connection request from h to peer.
func (w *World[M]) dial(h *host[M], peer NodeID, tag M) {
	if h.id == peer {
		Fail("host %s dials itself", h.name)
	}
	i := w.storePayload(Input[M]{Kind: DialFailed, From: h.id, Msg: tag}, h.life)
	w.payloads[i].dialedAt = w.now
	w.schedule(w.now.Add(w.delay(w.link(h.id, peer))), evSyn, peer, i, outerSource(h.id))
}

// handleSyn handles a connection request (a SYN) that reaches host h. The dial times out if the link is partitioned or
// h is paused (see Config.DialsAwaitResume), and is refused if h is down. Otherwise h is told now that the connection
// is open (an Up input), and the dialer is told after the return trip. A request from a process that has since ended is
// ignored.
func (w *World[M]) handleSyn(h *host[M], e *event) {
	request := w.payloads[e.payload]
	dialer := w.hosts[request.in.From]
	cut := w.linkStateOf(dialer.id, h.id).cut || w.linkStateOf(h.id, dialer.id).cut
	wasHeld := request.in.Network // It is back because its time is up.
	if wasHeld {
		h.heldDials = slices.DeleteFunc(h.heldDials, func(i int32) bool { return i == e.payload })
	} else if w.cfg.DialsAwaitResume && h.paused && !cut && w.now < request.dialedAt.Add(dialTimeout) {
		w.payloads[e.payload].in.Network = true
		h.heldDials = append(h.heldDials, e.payload)
		w.schedule(request.dialedAt.Add(dialTimeout), evSyn, h.id, e.payload, outerSource(dialer.id))
		return
	}
	accepts := !cut && !h.paused && h.up && !wasHeld
	if accepts && !h.booted && dialer.runs(request.life) {
		h.early = append(h.early, *e)
		return
	}
	w.freePayload(e.payload)
	if !dialer.runs(request.life) {
		return
	}
	if !accepts {
		timesOut := cut || h.up || wasHeld // only a host that is down refuses
		w.failDial(h, dialer, &request, timesOut)
		return
	}

	// Accept: send an Up from h's end back to the dialer, and give h its own Up at once.
	c := w.connect(dialer.id, h.id, request.in.Msg)
	id := c.id
	w.notify(c, acceptorEnd, Up, request.in.Msg)
	w.deliver(h, w.storePayload(Input[M]{Kind: Up, Accepted: true, From: dialer.id, Conn: id, Msg: request.in.Msg},
		anyLife))
}

// releaseDials lets the dials that have waited for h arrive again, and cancels their timeouts.
func (w *World[M]) releaseDials(h *host[M]) {
	for _, held := range h.heldDials {
		request := w.payloads[held]
		w.payloads[held].life = anyLife // No process has this life, so handleSyn drops the timeout.
		request.in.Network = false
		again := w.storePayload(request.in, request.life)
		w.payloads[again].dialedAt = request.dialedAt
		w.schedule(w.now, evSyn, h.id, again, outerSource(request.in.From))
	}
	h.heldDials = nil
}

// failDial schedules the news that a dial to h has failed: when it times out, or else when h's refusal has travelled
// back. Only the process that dialed gets it, and not one that has replaced it by then.
func (w *World[M]) failDial(h, dialer *host[M], request *payload[M], timesOut bool) {
	failsAt := request.dialedAt.Add(dialTimeout)
	if !timesOut {
		failsAt = w.now.Add(w.delay(w.link(h.id, dialer.id)))
	}
	// A timeout is blamed on the network, and a refusal on the other host.
	failure := Input[M]{Kind: DialFailed, Network: timesOut, From: h.id, Msg: request.in.Msg}
	w.schedule(max(failsAt, w.now), evInput, dialer.id, w.storePayload(failure, dialer.life), outerSource(dialer.id))
}

// connect allocates a connection with a fresh ID. The acceptor's end is open at once. The dialer's opens
// when the confirmation arrives. tag is the message that the dialer passed with its dial.
func (w *World[M]) connect(dialer, acceptor NodeID, tag M) *conn[M] {
	if len(w.connFree) == 0 {
		w.conns = append(w.conns, conn[M]{id: ConnID(len(w.conns))})
		w.connFree = append(w.connFree, int32(len(w.conns)-1))
	}
	slot := w.connFree[len(w.connFree)-1]
	w.connFree = w.connFree[:len(w.connFree)-1]
	c := &w.conns[slot]
	c.id += connGeneration // The slot is reused, so make the IDs of its earlier connections invalid.
	for k, node := range [2]NodeID{dialer, acceptor} {
		e := &c.ends[k]
		e.node, e.state = node, endOpening
		e.stalled, e.lastArrival, e.silence = false, 0, silence{}
	}
	c.ends[dialerEnd].link, c.ends[acceptorEnd].link = w.link(dialer, acceptor), w.link(acceptor, dialer)
	c.ends[acceptorEnd].state = endOpen
	c.tag, c.halfOpen = tag, false
	w.addSlot(w.link(min(dialer, acceptor), max(dialer, acceptor)), slot)
	return c
}

// addSlot adds the slot of a new connection to l.slots, and drops those that the link no longer uses.
func (w *World[M]) addSlot(l *link, slot int32) {
	l.slots = slices.DeleteFunc(l.slots, func(other int32) bool {
		c := &w.conns[other]
		return other == slot || c.closed() || c.ends[dialerEnd].link != l && c.ends[acceptorEnd].link != l
	})
	at, _ := slices.BinarySearch(l.slots, slot)
	l.slots = slices.Insert(l.slots, at, slot)
}
