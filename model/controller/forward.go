package controller

import (
	"gyre/model"
	"gyre/sim"
)

// forwardQueue holds the commands that a follower has forwarded to this leader (newCommandHandler in
// controller/handler_peer_ctrl/command.go). Since ffe6e16b7 (ziti#3318) each follower has 64 workers, which submit in
// order and wait in parallel.
//
// Before that each had one worker, and all of them took turns in the leader's only goroutine for commands
// (ApplyWithTimeout in controller/raft/raft.go). For those releases the followers share one forwardQueue with one
// worker, in which each has its own capacity.
type forwardQueue struct {
	queue       []forwardedCommand
	head        int
	busyWorkers int64
	workers     int64
}

type forwardedCommand struct {
	conn sim.ConnID
	from sim.NodeID
	req  uint64
	body *model.Entry

	expires sim.Time // expires is about when the follower stops waiting. Only optional fixes look at it.
}

// forwardsOf returns the queue of a follower. The pointer is valid until the first call for another follower.
func (c *controller) forwardsOf(follower sim.NodeID) *forwardQueue {
	if !c.profile.parallelForwards {
		follower = 0
	}
	for int(follower) >= len(c.forwards) {
		c.forwards = append(c.forwards, forwardQueue{workers: c.forwardWorkers()})
	}
	return &c.forwards[follower]
}

func (c *controller) forwardWorkers() int64 {
	if !c.db.ideal && !c.profile.parallelForwards {
		return 1
	}
	// OpenZiti has no setting for fewer than 64 (controller/handler_peer_ctrl/command.go).
	return max(c.params.ForwardWorkers, model.DefaultParams().ForwardWorkers)
}

// readyForwards returns a queue in which a worker is free for a command that waits, or nil.
func (c *controller) readyForwards() *forwardQueue {
	for i := range c.forwards {
		if q := &c.forwards[i]; q.waiting() > 0 && q.busyWorkers < q.workers {
			return q
		}
	}
	return nil
}

// forwardLoad returns how many forwarded commands wait, and how many have a worker.
func (c *controller) forwardLoad() (waiting, working int64) {
	for i := range c.forwards {
		waiting += int64(c.forwards[i].waiting())
		working += c.forwards[i].busyWorkers
	}
	return waiting, working
}

// hasRoomToForward reports whether another command of a follower may wait.
func (c *controller) hasRoomToForward(follower sim.NodeID) bool {
	q := c.forwardsOf(follower)
	room := c.params.ForwardQueue - int64(q.waiting())
	for i := q.head; i < len(q.queue) && room <= 0; i++ {
		if q.queue[i].from != follower {
			room++
		}
	}
	return room > 0
}

func (q *forwardQueue) waiting() int { return len(q.queue) - q.head }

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

// push queues a command.
func (q *forwardQueue) push(f forwardedCommand) {
	// Reuse the room of the commands that were popped, instead of growing the slice.
	if q.head > 0 && len(q.queue) == cap(q.queue) {
		n := copy(q.queue, q.queue[q.head:])
		q.queue, q.head = q.queue[:n], 0
	}
	q.queue = append(q.queue, f)
}

// enqueueForwarded handles a command that a follower has forwarded. A full queue answers "too many updates" since
// 32eddd61c, the commit that also queues deletes. Before, it blocked the follower's connection. The model drops the
// command instead: either way the follower waits until its timeout.
func (c *controller) enqueueForwarded(from sim.NodeID, conn sim.ConnID, m model.Msg) {
	e, ok := m.Body.(*model.Entry)
	sim.Assert(ok, "a forwarded command without an entry")
	if !c.hasRoomToForward(from) {
		if c.profile.queuesDeletes {
			c.out.Send(conn, model.Msg{Kind: model.ForwardReply, Req: m.Req, Code: model.RateLimited})
		}
		return
	}
	expires := c.now.Add(c.params.ForwardTimeout)
	c.forwardsOf(from).push(forwardedCommand{conn: conn, from: from, req: m.Req, body: e, expires: expires})
}

// serveForward gives the next command to a free worker. OpenZiti carries it out however long it has waited. An optional
// fix (S45) drops it if its follower has given up.
func (c *controller) serveForward() {
	q := c.readyForwards()
	f := q.pop()
	if c.now > f.expires && c.applies(fixDropExpiredForwards) || c.dropsRepetition(f.body) {
		c.dropForward(&f)
		return
	}
	q.busyWorkers++
	a := requester{purpose: forForward, conn: f.conn, msg: model.Msg{Req: f.req, Peer: f.from}}
	c.propose(c.newOp(f.body, a))
}

// finishForward answers a follower and frees the worker.
func (c *controller) finishForward(a requester, code model.Code, index uint64) {
	c.forwardsOf(a.msg.Peer).busyWorkers--
	if p := c.peer(a.msg.Peer); p != nil && p.conn == a.conn {
		c.out.Send(p.conn, model.Msg{Kind: model.ForwardReply, Req: a.msg.Req, Code: code, Index: index,
			N: uint16(a.waited / sim.Millisecond), Term: a.otherID})
	}
}
