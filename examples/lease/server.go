package lease

import "gyre/sim"

// stateFile is the one file on the disk of the API server or the store. It has a single record.
const stateFile sim.File = 1

// API is the API server with the lease. It accepts an update only if the candidate knows the current version.
type API struct{ lease Msg }

// Step implements sim.Node. The server loads the lease at boot, answers reads, and applies updates by
// compare-and-swap on the version.
func (a *API) Step(_ sim.Time, in *sim.Input[Msg], out *sim.Outbox[Msg]) {
	m := in.Msg
	switch {
	case in.Kind == sim.Boot:
		a.lease, _ = in.Disk.Get(stateFile, 0)
		a.lease.Kind = Got // The lease is kept in the form of the reply to a read.
	case m.Kind == Get:
		reply := a.lease
		reply.asked = m.asked
		out.Datagram(in.From, reply)
	case m.Kind == Update && m.Version == a.lease.Version:
		a.lease = Msg{Kind: Got, Holder: m.Holder, Term: m.Term, Version: m.Version + 1}
		out.Save(stateFile, 0, a.lease)
		reply := a.lease
		reply.Kind = Updated
		out.Datagram(in.From, reply)
	}
}

// Canon implements sim.Node.
func (a *API) Canon(c *sim.Canon) { a.lease.Canon(c) }

// Store is what the leader writes to. It remembers the last write.
type Store struct {
	Fencing bool // refuse writes of earlier leaders
	Last    Msg
}

// Step implements sim.Node. The store saves each write, except that with Fencing it refuses one whose term is
// older than the last.
func (s *Store) Step(_ sim.Time, in *sim.Input[Msg], out *sim.Outbox[Msg]) {
	switch {
	case in.Kind == sim.Boot:
		s.Last, _ = in.Disk.Get(stateFile, 0)
	case in.Kind != sim.Deliver: // Only messages are writes.
	case s.Fencing && in.Msg.Term < s.Last.Term:
		out.Datagram(in.From, Msg{Kind: Refused, Holder: in.From, Term: in.Msg.Term})
	default:
		s.Last = in.Msg
		out.Save(stateFile, 0, s.Last)
	}
}

// Canon implements sim.Node.
func (s *Store) Canon(c *sim.Canon) { s.Last.Canon(c) }
