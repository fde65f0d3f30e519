package loop

import (
	"slices"

	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// blockingPasses holds the calls of HandleReestablish before ziti-2.1.0, which block their caller.
type blockingPasses struct {
	passes       []sleepingPass // under way, the first to end first
	blockedUntil sim.Time       // when the latest call of CtrlEvent returns
}

// sleepingPass is a run of HandleReestablish. It runs inside the call that reports a reconnect, and makes that call
// last ten seconds. Meanwhile the reconnect of another channel may start a second pass (B33).
type sleepingPass struct {
	at   sim.Time // when its second half begins
	list []*term  // the terminators it will create again
}

// handleCtrlEventBlocking handles a change of the connection to a controller in releases before ziti-2.1.0
// (OpenZiti's NotifyOfCtrlChange). If a controller reconnects while the leader counts as disconnected, it starts
// re-creating all terminators, which blocks the caller for a while. A mere change of leader re-creates nothing.
func (r *registry) handleCtrlEventBlocking(ev core.Event) {
	r.blockedUntil = sim.Never // Never means that this call does not block.
	switch {
	case ev == core.Disconnected && !r.env.LeaderConnected():
		r.leaderConnected = false
	case ev == core.Reconnected && !r.leaderConnected:
		r.beginBlockingPass()
		return // finishBlockingPasses does the rest
	}
	r.noteLeaderConnected()
}

// Asleep implements Sleeper.
func (r *registry) Asleep() sim.Time { return r.blockedUntil }

// noteLeaderConnected sets the connected flag if the leader is connected, as NotifyOfCtrlChange does before it
// returns.
func (r *registry) noteLeaderConnected() {
	if r.env.LeaderConnected() {
		r.leaderConnected = true
	}
}

// beginBlockingPass marks all established terminators as Establishing and starts the sleep in which controllers
// can validate them.
func (r *registry) beginBlockingPass() {
	p := sleepingPass{r.env.Now().Add(r.env.Params().ReestablishDelay), r.markAllEstablishing()}
	r.passes = append(r.passes, p)
	r.blockedUntil = p.at
	if len(r.passes) == 1 {
		r.armClock(leaderClock, r.env.Params().ReestablishDelay)
	}
	r.armTimers()
}

// finishBlockingPasses re-creates terminators after a reconnect, as releases before ziti-2.1.0 do. There each reconnect
// starts a pass, which first sleeps so that controllers can confirm the terminators that they still have. For each pass
// whose sleep is over, this function queues the unconfirmed ones for creation. It then arms the timer for the next
// pass.
func (r *registry) finishBlockingPasses() {
	now := r.env.Now()
	for len(r.passes) > 0 && r.passes[0].at <= now {
		p := r.passes[0]
		r.passes = slices.Delete(r.passes, 0, 1)
		r.establishAgain(p.list)
		r.noteLeaderConnected() // OpenZiti checks for a connection to the leader at the end of each pass.
	}
	if len(r.passes) > 0 {
		r.armClock(leaderClock, r.passes[0].at.Sub(now))
	}
}

func (s *blockingPasses) canon(c *sim.Canon) {
	c.Int("passes", int64(len(s.passes)))
	for _, p := range s.passes {
		c.When("at", p.at)
		c.Int("list", int64(len(p.list)))
		for _, t := range p.list {
			c.Ref("", model.ClassTerm, uint64(t.id))
			c.Flag("gone", t.unregistered)
		}
	}
}
