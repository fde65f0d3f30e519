// Package rawnode is a replicated key-value store on etcd's raft.RawNode. It knows nothing of Gyre: its caller provides
// the network, the disk and the clock.
package rawnode

import (
	"io"
	"log"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// A Record is an element of a server's write-ahead log.
type Record struct {
	Entries []*pb.Entry
	State   *pb.HardState
}

// Env is the network and the disk of a process.
type Env interface {
	Send(to uint64, m Message)
	// Append returns once the record is durable.
	Append(r Record)
}

// A Server is one replica. Any replica takes any request, and raft forwards it to the leader.
type Server struct {
	env     Env
	node    *raft.RawNode
	storage *raft.MemoryStorage

	// The state machine is rebuilt from the log after a restart.
	values  map[string]string
	lastSeq map[uint64]uint64 // by client: its latest write that was applied
	applied uint64

	waiting map[uint64]uint64 // by client: the write that this server has to answer
	reads   []raft.ReadState  // confirmed by the leader, and waiting for their index to be applied
}

// NewServer starts a replica from the records that it has appended before.
func NewServer(env Env, id uint64, voters []uint64, wal []Record) *Server {
	s := &Server{
		env: env, storage: raft.NewMemoryStorage(),
		values: map[string]string{}, lastSeq: map[uint64]uint64{}, waiting: map[uint64]uint64{},
	}
	must(s.storage.ApplySnapshot(&pb.Snapshot{Metadata: &pb.SnapshotMetadata{ConfState: &pb.ConfState{Voters: voters}}}))
	for _, r := range wal {
		s.load(r)
	}
	config := &raft.Config{
		ID: id, ElectionTick: 10, HeartbeatTick: 2, Storage: s.storage, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	config.ReadOnlyOption = raft.ReadOnlySafe
	var err error
	s.node, err = raft.NewRawNode(config)
	must(err)
	return s
}

func (s *Server) load(r Record) {
	must(s.storage.Append(r.Entries))
	if r.State != nil {
		must(s.storage.SetHardState(r.State))
	}
}

// Tick must be called every 100 ms.
func (s *Server) Tick() {
	s.node.Tick()
	s.handleReady()
}

// Receive takes a message from a peer or a client. What raft refuses is dropped, since both retry.
func (s *Server) Receive(m Message) {
	switch {
	case m.Raft != nil:
		_ = s.node.Step(m.Raft)
	case m.Op == "get":
		s.node.ReadIndex(m.encode())
	case s.node.Propose(m.encode()) == nil:
		s.waiting[m.Client] = m.Seq
	}
	s.handleReady()
}

func (s *Server) handleReady() {
	for s.node.HasReady() {
		rd := s.node.Ready()
		s.save(rd)
		s.send(rd)
		s.apply(rd.CommittedEntries)
		s.reads = slices.DeleteFunc(append(s.reads, rd.ReadStates...), s.tryRead)
		s.node.Advance(rd)
	}
}

func (s *Server) save(rd raft.Ready) {
	if len(rd.Entries) > 0 {
		s.env.Append(Record{Entries: slices.Clone(rd.Entries)})
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		s.env.Append(Record{State: rd.HardState})
	}
	s.load(Record{rd.Entries, rd.HardState})
}

func (s *Server) send(rd raft.Ready) {
	for _, m := range rd.Messages {
		s.env.Send(m.GetTo(), Message{Raft: m})
	}
}

func (s *Server) apply(entries []*pb.Entry) {
	for _, e := range entries {
		s.applied = e.GetIndex()
		if len(e.Data) == 0 { // A new leader appends an empty entry.
			continue
		}
		r := decode(e.Data)
		if r.Seq > s.lastSeq[r.Client] { // A retry can put a write into the log twice.
			s.lastSeq[r.Client] = r.Seq
			if r.Op == "put" {
				delete(s.values, r.Key)
			}
			s.values[r.Key] += r.Value
		}
		if s.waiting[r.Client] == r.Seq {
			delete(s.waiting, r.Client)
			s.answer(r)
		}
	}
}

// tryRead answers a read if the state machine has caught up with it.
func (s *Server) tryRead(read raft.ReadState) bool {
	if read.Index > s.applied {
		return false
	}
	s.answer(decode(read.RequestCtx))
	return true
}

func (s *Server) answer(r Request) {
	r.Value = s.values[r.Key]
	s.env.Send(r.Client, Message{Request: r})
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
