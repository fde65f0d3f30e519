package raftkv

import (
	"slices"

	"gyre/sim"
	"gyre/simtest"
)

type process = simtest.Process[Message]

// A Store is a group of replicas. Checks and operations may read and edit it directly. Hosts need a Client.
type Store struct {
	bed      *simtest.Bed[Message]
	names    []string
	hosts    []sim.NodeID
	replicas []*replica // the latest start of each

	committed state  // that of the replica that has applied the most
	requests  uint64 // so far; numbers the requests that pass through raft
	edits     []edit
	recorded  recorded
}

// Add adds an empty store to a test, with one host for each name. Three replicas tolerate the loss of one.
func Add(b *simtest.Bed[Message], names ...string) *Store {
	sim.Assert(len(names) > 0, `raftkv.Add: name the replicas, as in Add(b, "s1", "s2", "s3")`)
	s := &Store{bed: b, names: slices.Clone(names), replicas: make([]*replica, len(names)), committed: newState()}
	for i, name := range names {
		m := &member{store: s, random: b.Seed.Stream("raftkv/" + name)}
		m.id = b.AddProcess(name, func(p *process) { s.replicas[i] = m.start(p) })
		s.hosts = append(s.hosts, m.id)
	}
	return s
}

// Value returns the committed value of a key, or "" if the key is missing.
func (s *Store) Value(key string) string { return s.committed.values[key] }

// Values returns the committed values of all keys. The caller must not change the map, and later writes show in it.
func (s *Store) Values() map[string]string { return s.committed.values }

// Leader returns the name of the running replica that leads in the highest term, or "" if none leads.
func (s *Store) Leader() (name string) {
	var term uint64
	for i, r := range s.replicas {
		if r != nil && s.bed.Up(r.id) && r.isLeader && r.term > term {
			name, term = s.names[i], r.term
		}
	}
	return name
}

func (s *Store) host(name string) sim.NodeID {
	i := slices.Index(s.names, name)
	sim.Assert(i >= 0, "raftkv: the store has no replica %q (have %v)", name, s.names)
	return s.hosts[i]
}
