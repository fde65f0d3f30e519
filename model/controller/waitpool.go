package controller

import (
	"gyre/model"
	"gyre/sim"
)

// waitPool holds the creates that the controller cannot write now, because the window of its limiter is full or
// there is no leader. It is an optimization for large clusters only, see model.Config.Crowded.
//
// OpenZiti refuses such a create, and its router retries at once. All routers retry equally often, so it is random
// which one is first when a slot becomes free. Here the create waits instead, and a free slot goes to a random
// waiter. After maxPoolWait it is refused. The answer says how long the create has waited, and the router counts
// the refusals that it would have got.
type waitPool struct {
	enabled bool
	ops     []uint64 // ids of the parked operations; the index field of each is its position here
	rng     sim.Stream
}

// maxPoolWait is short compared with the timeouts of OpenZiti, and long compared with a round trip.
const maxPoolWait = sim.Second

func (c *controller) newWaitPool() waitPool {
	name := c.cfg.Names.Name(sim.Nodes, uint64(c.self))
	return waitPool{enabled: c.cfg.Crowded(), rng: c.cfg.Seed.Stream("crowd/" + name)}
}

// refuseOrPark handles a raft write that cannot be submitted now, for the given reason. Normally the write fails.
// In a very large cluster, simulating every retry would be too slow. So there, a create that the router would
// retry at once waits in a pool (is parked) instead.
func (c *controller) refuseOrPark(op *writeOp, reason model.Code) {
	e := op.entry
	createsRoutersOwn := e.Verb == model.CreateTerm && !e.Term.SDK()
	routerRetries := createsRoutersOwn && c.profile.answersFailures && c.isRetryable(reason)
	if !c.limiter.pool.enabled || !routerRetries {
		c.complete(op, reason, noIndex)
		return
	}
	// While a write is parked, its index field holds its position in the pool.
	op.stage, op.index = stageParked, uint64(len(c.limiter.pool.ops))
	c.limiter.pool.ops = append(c.limiter.pool.ops, op.id)
	c.setDeadline(op, maxPoolWait)
	if op.requester.purpose == forForward {
		c.forwardsOf(op.requester.msg.Peer).busyWorkers-- // free the worker, as the real refusal would
	}
}

// unpark removes a raft write from the pool in which it has waited for the rate limiter, and records how long it
// has waited.
func (c *controller) unpark(op *writeOp) {
	c.removeFromWaitPool(op)
	op.requester.waited = c.now.Sub(op.submittedAt)
	op.stage, op.index = stageFree, 0
	if op.requester.purpose == forForward {
		c.forwardsOf(op.requester.msg.Peer).busyWorkers++ // the write gave up its worker while it waited
	}
}

// removeFromWaitPool takes a waiting write out of the pool's list, by moving the last write into its position. While a
// write waits there, its index field holds that position instead of a log index.
func (c *controller) removeFromWaitPool(op *writeOp) {
	ids := c.limiter.pool.ops
	position, lastID := op.index, ids[len(ids)-1]
	ids[position] = lastID
	c.findOp(lastID).index = position
	c.limiter.pool.ops = ids[:len(ids)-1]
}

// canAdmitParked reports whether a parked create can proceed: a slot is free, or another controller has become the
// leader.
func (c *controller) canAdmitParked() bool {
	return len(c.limiter.pool.ops) > 0 && !c.leaderless() && (!c.log.IsLeader() || c.limiter.inFlight < c.limiter.window)
}

// admitParked gives a slot of the limiter to a random parked create. If this controller cannot write, or the
// router may no longer host the service, the create is refused as rate limited, and the router's retry finds out
// the reason.
func (c *controller) admitParked() {
	pool := &c.limiter.pool
	o := c.findOp(pool.ops[pool.rng.Below(uint64(len(pool.ops)))])
	c.unpark(o)
	access := c.db.lookupPolicy(o.entry.Router, o.entry.Service)
	if !c.log.IsLeader() || c.readOnly() || !access.mayHost() || !access.allowed {
		c.complete(o, model.RateLimited, noIndex)
		return
	}
	c.propose(o)
}

func (x *waitPool) canon(v *sim.Canon) {
	if x.enabled {
		v.Int("crowd", int64(len(x.ops)))
		v.Int("picked", int64(x.rng.Drawn()))
	}
}
