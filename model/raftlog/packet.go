package raftlog

import (
	"encoding/binary"

	"go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// Packet is a raft message between members. It is immutable once sent. Messages of one leader share their entries.
type Packet struct {
	m     *raftpb.Message
	state Snapshot // the host's state, in a snapshot; nil otherwise
}

// Heartbeat reports whether the packet is a heartbeat, or the answer to one.
func (p *Packet) Heartbeat() bool {
	return p.m.GetType() == raftpb.MsgHeartbeat || p.m.GetType() == raftpb.MsgHeartbeatResp
}

// messageNames are the names of the message types in traces.
var messageNames = [...]string{ //tidy:ok constant table
	raftpb.MsgApp:           "app",
	raftpb.MsgAppResp:       "app-reply",
	raftpb.MsgVote:          "vote",
	raftpb.MsgVoteResp:      "vote-reply",
	raftpb.MsgSnap:          "snapshot",
	raftpb.MsgHeartbeat:     "beat",
	raftpb.MsgHeartbeatResp: "beat-reply",
	raftpb.MsgTimeoutNow:    "stand-now",
	raftpb.MsgPreVote:       "pre-vote",
	raftpb.MsgPreVoteResp:   "pre-vote-reply",
}

func messageName(t raftpb.MessageType) string {
	if int(t) < len(messageNames) && messageNames[t] != "" {
		return messageNames[t]
	}
	return "?"
}

// Canon implements sim.Canonical. It writes all fields of the message, in a fixed order, to a state fingerprint or
// a trace. In a fingerprint, indexes and terms are relative to each other, so that the same exchange later in the
// log looks the same.
//
// Count takes a value and the base that is subtracted from it. The empty strings are labels, which only traces need.
func (p *Packet) Canon(c *sim.Canon) {
	m := p.m
	t := m.GetType()
	c.Kind(uint64(t), messageName(t))
	if c.Rendering() {
		p.render(c)
		return
	}
	c.Node("", sim.NodeID(m.GetTo()))
	c.Node("", sim.NodeID(m.GetFrom()))
	// The term and the index are their own bases, so they add 0 to a fingerprint. A digest of the run gets their values.
	c.Count("", m.GetTerm(), m.GetTerm())
	c.Count("", m.GetLogTerm(), m.GetTerm())
	c.Count("", m.GetIndex(), m.GetIndex())
	canonRelativeIndex(c, m.GetCommit(), m.GetIndex())
	canonRelativeIndex(c, m.GetRejectHint(), m.GetIndex())
	c.Int("", int64(m.GetVote()))
	c.Flag("", m.GetReject())
	canonBytes(c, m.GetContext())
	c.Int("", int64(len(m.GetEntries())))
	for _, e := range m.GetEntries() {
		canonEntry(c, e, m.GetIndex(), m.GetTerm())
	}
	if s := m.GetSnapshot(); s != nil {
		canonSnapshot(c, s, m)
		// p.state is the state of the application that the snapshot stands for.
		c.Flag("", p.state != nil)
		if p.state != nil {
			p.state.Canon(c)
		}
	}
}

// canonRelativeIndex writes a log index relative to the index of its message. Some messages lack one of the two and
// leave it 0. Zero is not an index, so it is visited in a way of its own.
func canonRelativeIndex(c *sim.Canon, v, index uint64) {
	if v == 0 || index == 0 {
		index = v
	}
	c.Flag("", v == 0)
	c.Count("", v, index)
}

// render writes the fields of the message that a trace shows.
func (p *Packet) render(c *sim.Canon) {
	m := p.m
	c.Int("term", int64(m.GetTerm()))
	if s := m.GetSnapshot(); s != nil {
		c.Int("index", int64(s.GetMetadata().GetIndex()))
		c.Int("log-term", int64(s.GetMetadata().GetTerm()))
		return
	}
	c.Opt("index", int64(m.GetIndex()))
	c.Opt("log-term", int64(m.GetLogTerm()))
	c.Opt("entries", int64(len(m.GetEntries())))
	c.Opt("commit", int64(m.GetCommit()))
	c.Flag("reject", m.GetReject())
	c.Opt("hint", int64(m.GetRejectHint()))
	c.Flag("forced", len(m.GetContext()) > 0)
}

// canonEntry writes a log entry to a state fingerprint, relative to the given index and term. A fingerprint gets the
// command but not who proposed it, so that a repeated command looks the same. Digests and traces get the raw bytes, as
// does any entry that changes the membership.
func canonEntry(c *sim.Canon, e *raftpb.Entry, index, term uint64) {
	c.Count("", e.GetIndex(), index)
	c.Count("", e.GetTerm(), term)
	c.Int("", int64(e.GetType()))
	changesMembership := e.GetType() != raftpb.EntryNormal
	if changesMembership || buildsDigestOrTrace(c) {
		canonBytes(c, e.GetData())
		return
	}
	_, command, hasCommand := decodeCommand(e.GetData())
	c.Flag("", hasCommand)
	if hasCommand {
		command.Canon(c)
	}
}

// buildsDigestOrTrace reports whether c builds the digest or the trace of a run, and not a state fingerprint.
func buildsDigestOrTrace(c *sim.Canon) bool {
	called := false
	c.Same(func(*sim.Canon) { called = true }) // Same calls its argument unless c builds a fingerprint.
	return called
}

// canonSnapshot writes the snapshot s, which the message m carries, to a state fingerprint. States that differ only in
// how far the log has advanced must have the same fingerprint, so the snapshot's index and data are left out of it.
func canonSnapshot(c *sim.Canon, s *raftpb.Snapshot, m *raftpb.Message) {
	meta := s.GetMetadata()
	// Count hashes a counter minus a base, and "" is a label that only traces need. So the index always counts as 0.
	c.Count("", meta.GetIndex(), meta.GetIndex())
	c.Count("", meta.GetTerm(), m.GetTerm())
	for _, set := range [...][]uint64{meta.GetConfState().GetVoters(), meta.GetConfState().GetLearners()} {
		c.Int("", int64(len(set)))
		for _, id := range set {
			c.Node("", sim.NodeID(id))
		}
	}
	// Same runs its argument only for traces and for the digest of the whole run.
	c.Same(func(c *sim.Canon) { canonBytes(c, s.GetData()) })
}

// canonBytes writes bytes to a fingerprint in groups of eight, as numbers.
func canonBytes(c *sim.Canon, b []byte) {
	c.Int("", int64(len(b)))
	for len(b) >= 8 {
		c.Int("", int64(binary.BigEndian.Uint64(b)))
		b = b[8:]
	}
	var last [8]byte
	copy(last[:], b)
	c.Int("", int64(binary.BigEndian.Uint64(last[:])))
}
