package lease

import "gyre/sim"

// The timing of client-go. A lease may be taken over if it was not renewed for LeaseDuration. A leader stops if it
// could not renew its lease for RenewDeadline. All candidates check the lease every RetryPeriod. A leader writes every
// WritePeriod.
const (
	LeaseDuration = 15 * sim.Second
	RenewDeadline = 10 * sim.Second
	RetryPeriod   = 2 * sim.Second
	WritePeriod   = sim.Second
)

// requestTimeout is that of client-go's resourcelock.NewFromKubeconfig. Without it, a candidate whose link is too slow
// to renew a lease would take it and lose it again and again.
const requestTimeout = RenewDeadline / 2

// Timers of a candidate.
const (
	retry sim.TimerID = iota + 1
	deadline
	work
)

// Candidate leads while it has the lease. It uses only its own clock, and only to measure durations.
type Candidate struct {
	Self, API, Store sim.NodeID
	Leading          bool

	lease Msg      // as last seen
	seen  sim.Time // when lease was first seen in this state
	term  uint64   // of its own leadership
}

// Step implements sim.Node. A candidate polls the lease every RetryPeriod. While it leads, it writes to the store
// every WritePeriod, and it steps down if it cannot renew in time.
func (n *Candidate) Step(now sim.Time, in *sim.Input[Msg], out *sim.Outbox[Msg]) {
	switch in.Kind {
	case sim.Boot:
		out.Arm(retry, 0)
	case sim.Deliver:
		n.handleReply(now, &in.Msg, out)
	case sim.Expire:
		switch in.Timer {
		case retry:
			out.Datagram(n.API, Msg{Kind: Get, asked: now})
			out.Arm(retry, RetryPeriod)
		case deadline:
			n.stepDown(out)
		case work:
			out.Datagram(n.Store, Msg{Kind: Write, Holder: n.Self, Term: n.term})
			out.Arm(work, WritePeriod)
		}
	}
}

// handleReply reacts to the API server or the store. On reading the lease, the candidate renews its own, steps
// down if it has lost it, or tries to take one that is free or expired. A successful update makes it the leader,
// and a refused write ends its leadership.
func (n *Candidate) handleReply(now sim.Time, m *Msg, out *sim.Outbox[Msg]) {
	switch m.Kind {
	case Got:
		if now.Sub(m.asked) > requestTimeout {
			return
		}
		lease := *m
		lease.asked = 0
		// A lease expires when it has not changed for a while by this candidate's own clock.
		if n.lease != lease {
			n.lease, n.seen = lease, now
		}
		stillOurs := m.Holder == n.Self && m.Term == n.term
		available := m.Holder == 0 || m.Holder == n.Self || now.Sub(n.seen) > LeaseDuration
		switch {
		case n.Leading && stillOurs: // renew
			out.Datagram(n.API, Msg{Kind: Update, Holder: n.Self, Term: n.term, Version: m.Version})
		case n.Leading:
			n.stepDown(out)
		case available: // take it
			out.Datagram(n.API, Msg{Kind: Update, Holder: n.Self, Term: m.Term + 1, Version: m.Version})
		}
	case Updated:
		if !n.Leading {
			n.Leading = true
			out.Arm(work, 0)
		}
		n.term = m.Term
		out.Arm(deadline, RenewDeadline)
	case Refused:
		if m.Term == n.term {
			n.stepDown(out)
		}
	}
}

func (n *Candidate) stepDown(out *sim.Outbox[Msg]) {
	n.Leading = false
	out.Disarm(work)
	out.Disarm(deadline)
}

// Canon implements sim.Node.
func (n *Candidate) Canon(c *sim.Canon) {
	c.Flag("leading", n.Leading)
	n.lease.Canon(c)
	c.When("seen", n.seen)
	c.Int("term", int64(n.term))
}
