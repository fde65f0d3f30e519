package sim

// conn is one connection between two hosts. End 0 dialled and end 1 accepted.
type conn[M Canonical] struct {
	id   ConnID
	ends [2]end
	tag  M // of the dial that made it

	halfOpen bool // one end was closed, and the other is not told
}

// end is one end of a connection and the direction that leaves from it.
type end struct {
	node        NodeID
	state       endState
	stalled     bool
	link        *link
	lastArrival Time // arrival of the newest message of the direction: nothing overtakes it
	// messages that were in flight when the direction became blocked, in order
	heldInFlight ring[queuedMsg]
	sendQueue    ring[queuedMsg] // the send queue: what was sent since
	silence      silence
}

type endState uint8

const (
	endClosed endState = iota
	endOpening
	endOpen
)

// queuedMsg is a message that waits on a connection, with the step and external event that caused it.
type queuedMsg struct {
	payload int32
	cause   uint64
	root    uint32
}

// findConn returns the connection with this ID, or nil if both its ends have been closed.
func (w *World[M]) findConn(id ConnID) *conn[M] {
	i := int(id % connGeneration)
	if id == 0 || i >= len(w.conns) || w.conns[i].id != id {
		return nil
	}
	return &w.conns[i]
}

// end returns the index of node's end.
func (c *conn[M]) end(node NodeID) int {
	if c.ends[0].node == node {
		return 0
	}
	if c.ends[1].node != node {
		panic(Fault{Text: "a node uses a connection of which it has no end"})
	}
	return 1
}

// blocked reports whether the direction that leaves from the end carries nothing now.
func (e *end) blocked() bool { return e.stalled || e.link.cut }

func (c *conn[M]) closed() bool { return c.ends[0].state == endClosed && c.ends[1].state == endClosed }

// source identifies the events that leave from end i, which keep their order in shuffled runs.
func (c *conn[M]) source(i int) uint64 { return sourceConn | uint64(c.id)<<1 | uint64(i) }

// The low 32 bits of a ConnID are the connection's slot. The high bits count reuses of the slot, which makes its old
// IDs invalid.
const connGeneration = 1 << 32

// The indexes of a connection's ends.
const dialerEnd, acceptorEnd = 0, 1

// Room returns how many more messages the running node can send on a connection before its send queue is full. The
// result is 0 unless the node's end is open. Room implements Rooms.
func (w *World[M]) Room(id ConnID) int {
	c := w.findConn(id)
	if c == nil {
		return 0
	}
	own := &c.ends[c.end(w.stamp.Node)]
	if own.state != endOpen {
		return 0
	}
	capacity := own.link.Queue
	if capacity == 0 {
		capacity = queueDefault
	}
	// A partition, a stall or earlier messages keep a new message in the queue.
	if own.blocked() || own.sendQueue.len() > 0 {
		return capacity - own.sendQueue.len()
	}
	return capacity + 1 // The first message is transmitted at once, and takes no room in the queue.
}

// send transmits a message from h on a connection, or queues it while that direction is partitioned or stalled. A
// message for a closed end is dropped.
func (w *World[M]) send(h *host[M], id ConnID, msg *M) {
	c := w.findConn(id)
	if c == nil {
		return // closed earlier in this step
	}
	sender := c.end(h.id)
	if c.ends[sender].state != endOpen {
		return
	}
	if c.ends[sender].silence.deadline != 0 {
		w.awaitAck(c, sender)
	}
	// Store the message as the input that the receiver will get.
	slot, stored := w.allocPayload()
	stored.in.Msg = *msg
	stored.in.Kind, stored.in.From, stored.in.Conn = Deliver, h.id, id
	queued := queuedMsg{payload: slot, cause: w.cause, root: w.root}
	if c.ends[sender].blocked() {
		c.ends[sender].sendQueue.push(queued)
		return
	}
	w.transmit(c, sender, queued)
}

// transmit schedules the arrival of a message that leaves end i. It never overtakes an earlier one.
func (w *World[M]) transmit(c *conn[M], i int, p queuedMsg) {
	from, to := &c.ends[i], &c.ends[1-i]
	at := max(w.now.Add(w.delay(from.link)), from.lastArrival)
	from.lastArrival = at
	var e event
	e.at, e.cause, e.root, e.host, e.payload, e.kind = at, p.cause, p.root, to.node, p.payload, evArrive
	w.enqueue(&e, c.source(i))
}

// notify sends an Up or a Down to the other end of end i, in order with the messages.
func (w *World[M]) notify(c *conn[M], i int, kind InputKind, tag M) {
	slot := w.storePayload(Input[M]{Kind: kind, From: c.ends[i].node, Conn: c.id, Msg: tag}, anyLife)
	p := queuedMsg{payload: slot, cause: w.cause, root: w.root}
	if c.ends[i].sendQueue.len() > 0 { // what lingers goes first
		c.ends[i].sendQueue.push(p)
		return
	}
	w.transmit(c, i, p)
}

// arrive handles a message, or a notice that a connection has opened (Up) or closed (Down), when it reaches host h.
// While a partition or stall blocks the sender, the input is held back, except that a blocked Up makes the dial fail.
// Otherwise arrive updates h's end of the connection and delivers the input, unless that end is closed.
func (w *World[M]) arrive(h *host[M], e *event) {
	kind := w.payloads[e.payload].in.Kind
	c := w.findConn(w.payloads[e.payload].in.Conn)
	if c == nil {
		w.freePayload(e.payload)
		return
	}
	receiverEnd := c.end(h.id)
	receiver, sender := &c.ends[receiverEnd], &c.ends[1-receiverEnd]
	if sender.blocked() {
		if kind == Up {
			w.freePayload(e.payload)
			w.abandonDial(c, receiverEnd)
			return
		}
		sender.heldInFlight.push(queuedMsg{payload: e.payload, cause: e.cause, root: e.root})
		return
	}
	switch {
	case receiver.state == endClosed:
		w.freePayload(e.payload)
		return
	case kind == Up:
		receiver.state = endOpen
	case kind == Down:
		receiver.state = endClosed
		w.releaseConn(c)
	}
	w.deliver(h, e.payload)
}

// close closes node h's end of a connection.
func (w *World[M]) close(h *host[M], id ConnID) {
	if c := w.findConn(id); c != nil {
		w.closeEnd(c, c.end(h.id), true)
	}
}

// closeEnd closes end i of a connection. If notifyPeer is set, the other end (1-i) is told of the close by a Down
// input, after the messages in flight. The send queue is discarded, unless the peer is notified and Config.Linger is
// set.
func (w *World[M]) closeEnd(c *conn[M], i int, notifyPeer bool) {
	e := &c.ends[i]
	if e.state == endClosed {
		return
	}
	e.state = endClosed
	if !notifyPeer || !w.cfg.Linger {
		w.discard(&e.sendQueue)
	}
	if notifyPeer && c.ends[1-i].state != endClosed {
		var none M
		w.notify(c, i, Down, none)
	}
	w.releaseConn(c)
}

// releaseConn frees the slot of a connection once both ends are closed. Messages in flight are lost.
func (w *World[M]) releaseConn(c *conn[M]) {
	if !c.closed() {
		return
	}
	for k := range c.ends {
		w.discard(&c.ends[k].sendQueue)
		w.discard(&c.ends[k].heldInFlight)
	}
	w.connFree = append(w.connFree, int32(c.id%connGeneration))
	c.id += connGeneration // ids are never used twice
}

func (w *World[M]) discard(r *ring[queuedMsg]) {
	for r.len() > 0 {
		w.freePayload(r.pop().payload)
	}
}

// closeAllConns closes every end a host has, as its kernel does when the process dies.
func (w *World[M]) closeAllConns(node NodeID) {
	for k := range w.conns {
		c := &w.conns[k]
		for i := range c.ends {
			if c.ends[i].node == node && c.ends[i].state != endClosed {
				w.closeEnd(c, i, true)
			}
		}
	}
}

// flush transmits the messages that waited at end i, unless it is still blocked: first those held in flight, then
// the send queue.
func (w *World[M]) flush(c *conn[M], i int) {
	if c.ends[i].blocked() {
		return
	}
	for c.ends[i].heldInFlight.len() > 0 {
		w.transmit(c, i, c.ends[i].heldInFlight.pop())
	}
	for c.ends[i].sendQueue.len() > 0 {
		w.transmit(c, i, c.ends[i].sendQueue.pop())
	}
}
