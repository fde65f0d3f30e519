package controller

import (
	"gyre/model"
	"gyre/sim"
)

// forwardQueue is the queue of commands that followers have forwarded to this leader (controller/raft/mesh,
// NewLogEntry). Before ffe6e16b7 (ziti#3318) one worker took a command only when the one before it was applied. Since
// then 64 workers submit in order and wait in parallel.
type forwardQueue struct {
	queue       []forwardedCommand
	head        int
	busyWorkers int64
	workers     int64
	capacity    int64
}

type forwardedCommand struct {
	conn sim.ConnID
	from sim.NodeID
	req  uint64
	body *model.Entry

	expires sim.Time // expires is about when the follower stops waiting. Only optional fixes look at it.
}

func (q *forwardQueue) init(p *model.Params, prof profile) {
	q.capacity, q.workers = p.ForwardQueue, p.ForwardWorkers
	if !prof.parallelForwards {
		q.workers = 1
	}
}

func (q *forwardQueue) waiting() int { return len(q.queue) - q.head }

// ready reports whether a worker is free for a command that waits.
func (q *forwardQueue) ready() bool { return q.waiting() > 0 && q.busyWorkers < q.workers }

// pop takes the oldest command.
func (q *forwardQueue) pop() forwardedCommand {
	f := q.queue[q.head]
	q.queue[q.head] = forwardedCommand{}
	q.head++
	if q.head == len(q.queue) {
		q.queue, q.head = q.queue[:0], 0
	}
	return f
}

// push queues a command. If the queue is full, the command is dropped, and its follower waits until the timeout.
func (q *forwardQueue) push(f forwardedCommand) {
	if int64(q.waiting()) >= q.capacity {
		return
	}
	// Reuse the room of the commands that were popped, instead of growing the slice.
	if q.head > 0 && len(q.queue) == cap(q.queue) {
		n := copy(q.queue, q.queue[q.head:])
		q.queue, q.head = q.queue[:n], 0
	}
	q.queue = append(q.queue, f)
}

// enqueueForwarded handles a command that a follower has forwarded.
func (c *controller) enqueueForwarded(from sim.NodeID, conn sim.ConnID, m model.Msg) {
	e, ok := m.Body.(*model.Entry)
	sim.Assert(ok, "a forwarded command without an entry")
	expires := c.now.Add(c.params.ForwardTimeout)
	c.forwards.push(forwardedCommand{conn: conn, from: from, req: m.Req, body: e, expires: expires})
}

// serveForward gives the next command to a free worker. OpenZiti carries it out however long it has waited. An optional
// fix (S45) drops it if its follower has given up, and another (S50) if the answer may come too late.
func (c *controller) serveForward() {
	f := c.forwards.pop()
	if c.now > f.expires && c.applies(fixDropExpiredForwards) {
		return
	}
	if c.now.Add(c.params.ForwardTimeout/2) > f.expires && c.applies(fixShedForwards) {
		return
	}
	c.forwards.busyWorkers++
	a := requester{purpose: forForward, conn: f.conn, msg: model.Msg{Req: f.req, Peer: f.from}}
	c.propose(c.newOp(f.body, a))
}

// finishForward answers a follower and frees the worker.
func (c *controller) finishForward(a requester, code model.Code, index uint64) {
	c.forwards.busyWorkers--
	if p := c.peer(a.msg.Peer); p != nil && p.conn == a.conn {
		c.out.Send(p.conn, model.Msg{Kind: model.ForwardReply, Req: a.msg.Req, Code: code, Index: index,
			N: uint16(a.waited / sim.Millisecond)})
	}
}
