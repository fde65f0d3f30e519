package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

// store is the replicated state.
type store struct {
	mu     sync.Mutex
	values map[string]string
	term   uint64 // the latest in which this server has led and had applied all older entries
}

// Apply implements raft.FSM. An entry is a key and its new value.
func (s *store) Apply(entry *raft.Log) any {
	key, value, _ := strings.Cut(string(entry.Data), " ")
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values[key] = value
	return nil
}

// Snapshot implements raft.FSM.
func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return snapshot(maps.Clone(s.values)), nil
}

// Restore implements raft.FSM.
func (s *store) Restore(r io.ReadCloser) error {
	defer r.Close()
	values := map[string]string{}
	err := json.NewDecoder(r).Decode(&values)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values = values
	return err
}

// verify returns nil if this server is the leader and has applied all committed writes, so that a read is linearizable.
// Confirming the leadership is not enough: a new leader may still have to apply the writes of earlier terms.
func (s *store) verify(r *raft.Raft) error {
	term := r.CurrentTerm()
	s.mu.Lock()
	caughtUp := s.term == term
	s.mu.Unlock()
	if !caughtUp {
		if err := r.Barrier(time.Second).Error(); err != nil {
			return err
		}
		s.mu.Lock()
		s.term = term
		s.mu.Unlock()
	}
	if err := r.VerifyLeader().Error(); err != nil {
		return err
	}
	if r.CurrentTerm() != term {
		return raft.ErrLeadershipLost
	}
	return nil
}

func (s *store) get(key string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.values[key]
}

type snapshot map[string]string

// Persist implements raft.FSMSnapshot.
func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return sink.Cancel()
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (s snapshot) Release() {}

// serve runs a server: raft on port 7000, clients on port 8000. peers names all servers of the cluster. With verify,
// the leader makes sure before each read that it still leads and has applied all writes.
func serve(peers []string, verify bool) error {
	name, err := os.Hostname()
	if err != nil {
		return err
	}
	s := &store{values: map[string]string{}}
	r, err := join(name, peers, s)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", ":8000")
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			defer c.Close()
			for lines := bufio.NewScanner(c); lines.Scan(); {
				fmt.Fprintln(c, answer(r, s, lines.Text(), verify))
			}
		}()
	}
}

// join starts raft, with its log and snapshots in the working directory. The first start bootstraps the cluster.
func join(name string, peers []string, s *store) (*raft.Raft, error) {
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(name)
	config.LogLevel = "WARN"
	config.SnapshotInterval = 10 * time.Second
	config.SnapshotThreshold = 500
	logs, err := boltdb.NewBoltStore("raft.db")
	if err != nil {
		return nil, err
	}
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	transport, err := raft.NewTCPTransport(name+":7000", nil, 3, 2*time.Second, os.Stderr)
	if err != nil {
		return nil, err
	}
	if known, err := raft.HasExistingState(logs, logs, snapshots); err != nil {
		return nil, err
	} else if !known {
		var all raft.Configuration
		for _, p := range peers {
			all.Servers = append(all.Servers, raft.Server{ID: raft.ServerID(p), Address: raft.ServerAddress(p + ":7000")})
		}
		if err := raft.BootstrapCluster(config, logs, logs, snapshots, transport, all); err != nil {
			return nil, err
		}
	}
	return raft.NewRaft(config, s, logs, logs, snapshots, transport)
}

// answer executes a client's request and returns the reply. The requests are get KEY, put KEY VALUE, and move SERVER,
// which transfers the leadership. Without verify, a get may return a stale value.
func answer(r *raft.Raft, s *store, request string, verify bool) string {
	verb, rest, _ := strings.Cut(request, " ")
	if r.State() != raft.Leader {
		return "no leader"
	}
	switch verb {
	case "put":
		if err := r.Apply([]byte(rest), time.Second).Error(); err != nil {
			return "error " + err.Error()
		}
		return "ok"
	case "get":
		if verify {
			if err := s.verify(r); err != nil {
				return "error " + err.Error()
			}
		}
		return "ok " + s.get(rest)
	case "move":
		if err := r.LeadershipTransferToServer(raft.ServerID(rest), raft.ServerAddress(rest+":7000")).Error(); err != nil {
			return "error " + err.Error()
		}
	}
	return "ok"
}
