package raftkv

import (
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"gyre/sim"
)

// A member is the part of a replica that outlasts its crashes.
type member struct {
	store      *Store
	id         sim.NodeID
	random     sim.Stream
	hasStarted bool
	hasSaved   bool // If its disk is empty all the same, it has been wiped.
}

// A replica is one start of a member. This file drives raft, timing.go has its timers, and serve.go answers the
// clients.
type replica struct {
	*member
	p       *process
	node    *raft.RawNode
	storage *raft.MemoryStorage
	last    *pb.Entry // in the storage

	term, commit, leader uint64
	isLeader             bool
	timing

	state   state
	applied uint64 // the index in raft's log

	editsApplied, editsProposed int

	waiting map[uint64]*call // by their IDs: the writes and linearizable reads that are in raft
	reads   []raft.ReadState // confirmed by the leader, and waiting for their index to be applied
	watches []*call
}

// start boots the member from its disk. It returns nil if the disk has been wiped.
func (m *member) start(p *process) *replica {
	if m.hasSaved && len(p.Log()) == 0 {
		p.Serve = func(sim.NodeID, Message, func(Message)) {}
		return nil
	}
	r := &replica{member: m, p: p, storage: raft.NewMemoryStorage(), state: newState(), waiting: map[uint64]*call{}}
	members := &pb.ConfState{}
	for _, id := range m.store.hosts {
		members.Voters = append(members.Voters, uint64(id))
	}
	must(r.storage.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: members}}))
	for _, saved := range p.Log() {
		r.load(saved.Body.(*record))
	}
	var err error
	r.node, err = raft.NewRawNode(&raft.Config{
		ID: uint64(m.id), Storage: r.storage, HeartbeatTick: 1, ElectionTick: quorumTicks, CheckQuorum: true, PreVote: true,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, Logger: quietLogger{&raft.DefaultLogger{Logger: discard}},
	})
	must(err)
	p.Receive, p.Serve = r.receive, r.serve
	r.startTimer()
	r.handleReady()
	return r
}

func (r *replica) receive(from sim.NodeID, message Message) {
	if _, isEdit := message.Body.(*request); isEdit {
		r.wake()
		r.proposeEdits()
		r.handleReady()
		return
	}
	m, ok := message.Body.(*peerMessage)
	sim.Assert(ok, "raftkv: a replica takes only the requests of a Client")
	_ = r.node.Step(m.raft) // Raft refuses a forwarded write if it has no leader. The client then times out.
	r.quiesces = m.quiesces && r.follows(m.raft)
	r.handleReady()
	r.adjustTimer(from, m)
}

// handleReady does what raft asks for. A crash may end it at the write, so nothing is sent or applied before that.
func (r *replica) handleReady() {
	for r.node.HasReady() {
		ready := r.node.Ready()
		r.save(ready)
		for _, m := range ready.Messages {
			r.p.Datagram(sim.NodeID(m.GetTo()), Message{&peerMessage{m, r.quiesces, r.commit, r.last}})
		}
		r.apply(ready.CommittedEntries)
		r.reads = slices.DeleteFunc(append(r.reads, ready.ReadStates...), r.tryRead)
		r.node.Advance(ready)
		if ready.SoftState != nil {
			r.setRole(ready.SoftState)
		}
	}
	r.quiesces = false
}

func (r *replica) save(ready raft.Ready) {
	if len(ready.Entries) == 0 && raft.IsEmptyHardState(ready.HardState) {
		return
	}
	saved := &record{entries: slices.Clone(ready.Entries)}
	if !raft.IsEmptyHardState(ready.HardState) {
		saved.state = ready.HardState
	}
	r.p.Append(Message{saved})
	r.hasSaved = true
	r.load(saved)
}

func (r *replica) load(saved *record) {
	must(r.storage.Append(saved.entries))
	if n := len(saved.entries); n > 0 {
		r.last = saved.entries[n-1]
	}
	if saved.state != nil {
		must(r.storage.SetHardState(saved.state))
		r.term, r.commit = saved.state.GetTerm(), saved.state.GetCommit()
	}
}

func (r *replica) apply(entries []*pb.Entry) {
	before := r.state.revision()
	for _, e := range entries {
		r.applied = e.GetIndex()
		if len(e.Data) == 0 { // A new leader appends an empty entry.
			continue
		}
		if id, q := decode(e.Data); id&editBit != 0 {
			r.applyEdit(int(id&^editBit), q)
		} else {
			r.finish(id, r.state.write(q))
		}
		if committed := &r.store.committed; r.state.revision() > committed.revision() {
			committed.change(r.state.changes[committed.revision()])
		}
	}
	if r.state.revision() > before {
		r.watches = slices.DeleteFunc(r.watches, r.tryWatch)
	}
}

func must(err error) { sim.Assert(err == nil, "raftkv: %v", err) }

var discard = log.New(io.Discard, "", 0)

// A quietLogger does not even format the routine messages of raft. It still panics where raft asks for that.
type quietLogger struct{ raft.Logger }

func (quietLogger) Infof(string, ...any) {}
