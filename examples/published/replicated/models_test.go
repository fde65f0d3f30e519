package replicated

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"gyre/sim"
	"gyre/simtest/raftkv"
)

// A client asks any server for its allocations, and kills those that the answer lacks. The fix ignores an answer that is
// older than one that the client has seen.
func allocationIsKilled(b *bed, fixed bool) {
	store, pick := raftkv.Add(b, replicas...), anyReplica(b, "client")
	addWriter(b, store, "scheduler", "allocations/web", "run")
	var running []string
	var index int64 // Both are durable.
	b.AddProcess("client", func(p *process) {
		kv := store.Client(p)
		p.Every(5*sim.Second, func() {
			pick(kv).ListStale("allocations/", func(r response, err error) {
				if err != nil || fixed && r.Revision <= index {
					return
				}
				running, index = nil, max(index, r.Revision)
				for _, e := range r.Entries {
					running = append(running, e.Key)
				}
			})
		})
	})
	b.Stable("correct", func() (value, wanted any) { return running, store.Values() })
}

// After a switchover, db2 has the leader key. It reads that key without a quorum in each cycle, and tries the next replica
// if a request fails. If it sees another owner, it demotes itself. The fix ignores a replica that is behind.
func primaryDemotesItself(b *bed, fixed bool) {
	store, isDemoted := raftkv.Add(b, replicas...), false
	addWriter(b, store, "operator", "leader", "db1", "db2")
	b.AddProcess("db2", func(p *process) {
		kv, newest, isPrimary := store.Client(p), int64(0), false
		var cycle func()
		cycle = func() {
			kv.GetStale("leader", func(r response, err error) {
				if err != nil {
					cycle()
					return
				}
				if !fixed || r.Revision >= newest {
					isDemoted = isPrimary && r.Value != "db2"
					newest, isPrimary = r.Revision, r.Value == "db2"
				}
				kv.Put("members/db2", fmt.Sprint(isPrimary), func(response, error) {})
				p.After(10*sim.Second, cycle)
			})
		}
		p.After(10*sim.Second, cycle)
	})
	b.Always("correct", func() error {
		if isDemoted {
			return errors.New("db2 has demoted itself, although it has the leader key")
		}
		return nil
	})
}

// A consumer refreshes its metadata from any broker, and moves the partition to the leader that the answer names, also
// if the leader's epoch is old. The revision of the key stands for that epoch. The fix moves only for an epoch that is
// not stale.
func partitionMigratesBack(b *bed, fixed bool) {
	store, pick := raftkv.Add(b, replicas...), anyReplica(b, "consumer")
	addWriter(b, store, "controller", "partition", "broker1", "broker2")
	var broker string
	b.AddProcess("consumer", func(p *process) {
		kv, epoch := store.Client(p), int64(0)
		broker = ""
		p.Every(3*sim.Second, func() {
			pick(kv).GetStale("partition", func(r response, _ error) {
				if r.Value != "" && (!fixed || r.ModRevision >= epoch) {
					broker, epoch = r.Value, max(epoch, r.ModRevision)
				}
			})
		})
	})
	b.Stable("correct", func() (value, wanted any) { return broker, store.Value("partition") })
}

// An agent mirrors its state into the store. It lists the nodes when it starts, creates what is missing, and retries
// after any error. So it never gets past a create whose answer was lost. The fix lists again if the node exists.
func createIsRetriedForEver(b *bed, fixed bool) {
	store, refusals := raftkv.Add(b, replicas...), 0
	b.AddProcess("agent", func(p *process) {
		kv := store.Client(p)
		var remote map[string]bool // nil until it has listed the nodes
		listed := func(r response, err error) {
			if err == nil {
				remote = map[string]bool{}
				for _, e := range r.Entries {
					remote[e.Key] = true
				}
			}
		}
		created := func(_ response, err error) {
			switch {
			case err == nil && remote != nil:
				remote["tasks/web"] = true
			case errors.Is(err, raftkv.ErrConflict):
				refusals++
				if fixed {
					remote = nil
				}
			}
		}
		p.Every(sim.Second, func() {
			if remote == nil {
				kv.List("tasks/", listed)
			} else if !remote["tasks/web"] {
				kv.CompareAndSwap("tasks/web", 0, "running", created)
			}
		})
	})
	b.Stable("correct", func() (value, wanted any) { return refusals, nil })
}

// A master refreshes its endpoint every ten seconds, and the endpoint expires after fifteen. So one failed refresh
// removes it. The fix is a lifetime that outlasts a round through all replicas.
func endpointDropsOut(b *bed, fixed bool) {
	store, lifetime := raftkv.Add(b, replicas...), 15*sim.Second
	if fixed {
		lifetime = 2 * sim.Minute
	}
	b.AddProcess("master", func(p *process) {
		kv, turn := store.Client(p), 0
		p.Every(10*sim.Second, func() {
			turn++
			kv.At(replicas[turn%3]).Put("endpoints/master", "up", func(response, error) {})
		})
	})
	// The store has no leases, so this host deletes a key that has not changed for its lifetime.
	b.AddProcess("expirer", func(p *process) {
		kv, stop := store.Client(p), func() {}
		kv.Watch("endpoints/", 0, func(r response, _ error) {
			for _, e := range r.Entries {
				stop()
				if !e.Deleted {
					stop = p.After(lifetime, func() { kv.CompareAndDelete(e.Key, e.ModRevision, func(response, error) {}) })
				}
			}
		})
	})
	b.Stable("correct", func() (value, wanted any) { return slices.Sorted(maps.Keys(store.Values())), nil })
}
