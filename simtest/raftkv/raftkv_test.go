package raftkv_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
	"gyre/simtest/raftkv"
)

type (
	bed      = simtest.Bed[raftkv.Message]
	process  = simtest.Process[raftkv.Message]
	response = raftkv.Response
)

var names = []string{"s1", "s2", "s3", "s4", "s5"}

const span = 30 * sim.Second

// A workload has two clients that send requests of every kind to random replicas. They work in bursts, so that faults
// also hit an idle store.
type workload struct {
	replicas int
	isStale  bool
	outcomes map[string]int // may be nil
}

func (w workload) build(b *bed) *raftkv.Store {
	store, history := raftkv.Add(b, names[:w.replicas]...), b.Linearizable(simtest.Map())
	for _, name := range []string{"alice", "bob"} {
		random, writes := b.Seed.Stream(name), 0
		b.AddProcess(name, func(p *process) {
			all, known := store.Client(p), map[string]int64{}
			all.Record(history, name)
			p.Every(sim.Second/3, func() {
				if b.Now() > sim.Time(span) || b.Now().Sub(0)%(15*sim.Second) > 10*sim.Second {
					return
				}
				writes++
				kv, key := all.At(names[random.Below(uint64(w.replicas))]), []string{"x", "y"}[random.Below(2)]
				w.send(kv, random.Below(8), key, fmt.Sprint(name, writes), known)
			})
		})
	}
	store.Put("x", "first")
	b.Op("put", 1000, func(n int) { store.Put("y", fmt.Sprint("user", n)) })
	b.At(sim.Time(span), "the clients stop", func() {})
	return store
}

func (w workload) send(kv *raftkv.Client, kind uint64, key, value string, known map[string]int64) {
	done := func(r response, err error) {
		known[r.Key] = r.ModRevision
		if w.outcomes != nil {
			w.outcomes[fmt.Sprint(err)]++
		}
	}
	get, list := kv.Get, kv.List
	if w.isStale {
		get, list = kv.GetStale, kv.ListStale
	}
	switch kind {
	case 0:
		kv.Put(key, value, done)
	case 1:
		kv.Delete(key, done)
	case 2, 3:
		kv.CompareAndSwap(key, known[key], value, done)
	case 4:
		kv.CompareAndDelete(key, known[key], done)
	case 5:
		list("", done)
	default:
		get(key, done)
	}
}

func config(seeds int) simtest.Config {
	return simtest.Config{Seeds: seeds, Span: span, Settle: 30 * sim.Second}
}

func mustPass(t *testing.T, c simtest.Config, build func(*bed)) {
	t.Helper()
	if r := simtest.Run(c, build); r.Finding != nil || strings.Contains(r.String(), "not checked") {
		t.Fatal(r, r.Finding)
	}
}

func mustReplay(t *testing.T, plan string, build func(*bed)) {
	t.Helper()
	if f, err := simtest.Replay(simtest.Config{}, plan, build); f != nil || err != nil {
		t.Fatal(f, err)
	}
}

// Run also repeats some scenarios, and fails if they are not deterministic.
func TestHistoryIsLinearizableUnderAllFaults(t *testing.T) {
	outcomes := map[string]int{}
	for _, replicas := range []int{1, 2, 3, 5} {
		c := config(longtest.OrAtNight(longtest.Or(4, 30), 300))
		for _, line := range simtest.Faults() {
			verb, _, _ := strings.Cut(line, ":")
			c.Faults = append(c.Faults, verb)
		}
		mustPass(t, c, func(b *bed) { workload{replicas: replicas, outcomes: outcomes}.build(b) })
	}
	for _, err := range []error{nil, raftkv.ErrTimeout, raftkv.ErrNoLeader, raftkv.ErrConflict} {
		if outcomes[fmt.Sprint(err)] < 100 {
			t.Errorf("too few requests end with the error %v: %v", err, outcomes)
		}
	}
}

func TestStaleReadsAreNotLinearizable(t *testing.T) {
	c := config(20)
	c.Budget = 1
	r := simtest.Run(c, func(b *bed) { workload{replicas: 3, isStale: true}.build(b) })
	if r.Finding == nil || r.Finding.Property != "linearizable" {
		t.Fatal(r, r.Finding)
	}
}

// After the faults, the watch of each replica, and one that fails over, must have reported exactly what is committed.
// No request wakes the store by then, so it must not have become idle too soon.
func TestWatchesReportEachChangeOnceAndInOrder(t *testing.T) {
	mustPass(t, config(longtest.Or(2, 10)), func(b *bed) {
		store := workload{replicas: 3}.build(b)
		for i, replicas := range [][]string{{"s1"}, {"s2"}, {"s3"}, names[:3]} {
			var copied map[string]string
			var wrong error
			b.AddProcess(fmt.Sprint("watcher", i), func(p *process) {
				copied = map[string]string{}
				var revision int64
				store.Client(p).At(replicas...).Watch("", 0, func(r response, _ error) {
					for _, e := range r.Entries {
						revision++
						if e.ModRevision != revision {
							wrong = fmt.Errorf("got revision %d, want %d", e.ModRevision, revision)
						}
						copied[e.Key] = e.Value
						if e.Deleted {
							delete(copied, e.Key)
						}
					}
				})
			})
			b.Always(fmt.Sprint("order ", i), func() error { return wrong })
			b.Eventually(fmt.Sprint("copy ", i), func() error {
				if !maps.Equal(copied, store.Values()) {
					return errors.New("the copy differs")
				}
				return nil
			})
		}
	})
}

func TestEditsAreAppliedOnceAndInOrder(t *testing.T) {
	mustPass(t, config(longtest.Or(20, 200)), func(b *bed) {
		store, edits, wrong := raftkv.Add(b, names[:3]...), 0, error(nil)
		edit := func(int) {
			edits++
			store.Put("n", fmt.Sprint(edits))
		}
		edit(0)
		b.Op("edit", 1, edit)
		b.AddProcess("watcher", func(p *process) {
			store.Client(p).Watch("n", 0, func(r response, _ error) {
				for _, e := range r.Entries {
					if e.Value != fmt.Sprint(e.ModRevision) {
						wrong = fmt.Errorf("edit %s has revision %d", e.Value, e.ModRevision)
					}
				}
			})
		})
		b.Always("order", func() error { return wrong })
		b.Eventually("all are applied", func() error {
			if store.Value("n") != fmt.Sprint(edits) {
				return errors.New("an edit is missing")
			}
			return nil
		})
	})
}

// A script sends requests at given seconds, and logs their outcomes.
type script struct {
	p     *process
	store *raftkv.Store
	kv    *raftkv.Client
	log   []string
}

func (s *script) at(second sim.Duration, do func()) { s.p.After(second*sim.Second, do) }

func (s *script) done(r response, err error) {
	s.log = append(s.log, fmt.Sprintf("%s=%s@%d %v of %d: %v", r.Key, r.Value, r.ModRevision, r.Entries, r.Revision, err))
}

func runScript(t *testing.T, faults string, steps func(s *script), want ...string) {
	t.Helper()
	var s *script
	mustReplay(t, "seed 1\n"+faults, func(b *bed) {
		store := raftkv.Add(b, names[:3]...)
		b.AddProcess("client", func(p *process) {
			s = &script{p: p, store: store, kv: store.Client(p)}
			steps(s)
		})
	})
	if !slices.Equal(s.log, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(s.log, "\n"), strings.Join(want, "\n"))
	}
}

func TestResponses(t *testing.T) {
	runScript(t, "", func(s *script) {
		s.at(1, func() { s.kv.CompareAndSwap("a/1", 0, "u", s.done) })
		s.at(2, func() { s.kv.Put("a/1", "u", s.done) })
		s.at(3, func() { s.kv.CompareAndSwap("a/1", 1, "v", s.done) })
		s.at(4, func() { s.kv.Put("b", "w", s.done) })
		s.at(5, func() { s.kv.List("a/", s.done) })
		s.at(6, func() { s.kv.CompareAndDelete("a/1", 1, s.done) })
		s.at(7, func() { s.kv.CompareAndDelete("a/1", 2, s.done) })
		s.at(8, func() { s.kv.Delete("a/1", s.done) })
		s.at(9, func() {
			stop := s.kv.Watch("a/", 1, s.done)
			s.at(30, stop)
		})
		s.at(40, func() { s.kv.Put("a/2", "x", s.done) })
	},
		"a/1=u@1 [] of 1: <nil>",
		"a/1=u@2 [] of 2: <nil>",
		"a/1=u@2 [] of 2: the key has changed",
		"b=w@3 [] of 3: <nil>",
		"=@0 [{a/1 u 2 false}] of 3: <nil>",
		"a/1=u@2 [] of 3: the key has changed",
		"a/1=@0 [] of 4: <nil>",
		"a/1=@0 [] of 4: <nil>",
		"=@0 [{a/1 u 2 false} {a/1  4 true}] of 4: <nil>",
		"a/2=x@5 [] of 5: <nil>")
}

func TestIsolatedReplicaAnswersOnlyStaleReads(t *testing.T) {
	runScript(t, "0s cut s3 | s1,s2 for=20s", func(s *script) {
		s.at(8, func() { s.kv.Put("x", "1", s.done) })
		s.at(9, func() { s.kv.At("s3").GetStale("x", s.done) })
		s.at(10, func() { s.kv.At("s3").Get("x", s.done) })
		s.at(30, func() { s.kv.At("s3").GetStale("x", s.done) })
	}, "x=1@1 [] of 1: <nil>", "x=@0 [] of 0: <nil>", "=@0 [] of 0: the replica knows no leader", "x=1@1 [] of 1: <nil>")
}

// The cut is too short for an election, so s3 still knows its leader when it is asked, and lacks the write.
func TestReadWaitsUntilItsReplicaHasCaughtUp(t *testing.T) {
	runScript(t, "0s crash s3 for=1s\n20s cut s3 | s1,s2 for=500ms", func(s *script) {
		s.p.After(20100*sim.Millisecond, func() { s.kv.Put("x", "1", s.done) })
		s.p.After(20600*sim.Millisecond, func() { s.kv.At("s3").Get("x", s.done) })
	}, "x=1@1 [] of 1: <nil>", "x=1@1 [] of 1: <nil>")
}

// The first crash keeps s3 from leading.
func TestIdleReplicaCatchesUpWithoutARequest(t *testing.T) {
	runScript(t, "0s crash s3 for=1s\n20s cut s3 | s1,s2 for=30s", func(s *script) {
		s.at(22, func() { s.kv.Put("x", "1", s.done) })
		s.at(60, func() { s.kv.At("s3").GetStale("x", s.done) })
	}, "x=1@1 [] of 1: <nil>", "x=1@1 [] of 1: <nil>")
}

func TestWatchRepeatsNothingAtAReplicaThatIsBehind(t *testing.T) {
	runScript(t, "0s cut s3 | s1,s2 for=1m\n15s cut client | s1 for=20s", func(s *script) {
		s.at(8, func() { s.store.Put("x", "1") })
		s.at(80, func() { s.store.Put("x", "2") })
		s.kv.At("s1", "s3").Watch("x", 0, s.done)
	}, "=@0 [{x 1 1 false}] of 1: <nil>", "=@0 [] of 0: no answer in time", "=@0 [{x 2 2 false}] of 2: <nil>")
}

func TestWritesSurviveCrashOfAllReplicas(t *testing.T) {
	runScript(t, "5s crash s1,s2,s3 for=5s", func(s *script) {
		s.at(1, func() { s.kv.Put("x", "1", s.done) })
		s.at(6, func() { s.kv.Get("x", s.done) })
		s.at(11, func() { s.kv.GetStale("x", s.done) })
		s.at(20, func() { s.kv.Get("x", s.done) })
	}, "x=1@1 [] of 1: <nil>", "=@0 [] of 0: no answer in time", "x=1@1 [] of 1: <nil>", "x=1@1 [] of 1: <nil>")
}

func TestWipedReplicaStaysSilent(t *testing.T) {
	runScript(t, "5s wipe s1 for=1s", func(s *script) {
		s.at(1, func() { s.kv.Put("x", "1", s.done) })
		s.at(10, func() { s.kv.GetStale("x", s.done) })
		s.at(12, func() { s.kv.GetStale("x", s.done) })
	}, "x=1@1 [] of 1: <nil>", "=@0 [] of 0: no answer in time", "x=1@1 [] of 1: <nil>")
}

func TestClientAndStoreOutliveAnyIdleReplica(t *testing.T) {
	for _, victim := range names[:3] {
		runScript(t, "10s crash "+victim+" for=1m", func(s *script) {
			var put func()
			put = func() {
				s.kv.CompareAndSwap("x", 0, "1", func(r response, err error) {
					if r.Value == "" {
						s.at(1, put)
					}
				})
			}
			s.at(20, put)
			s.at(40, func() {
				s.kv.Get("x", s.done)
				if leader := s.store.Leader(); leader == "" || leader == victim {
					t.Errorf("%s is down, and the leader is %q", victim, leader)
				}
			})
		}, "x=1@1 [] of 1: <nil>")
	}
}

func TestIdleStoreCausesNoEvents(t *testing.T) {
	for _, faults := range []string{"", "5s crash s1 for=5s", "5s crash s2,s3 for=5s", "0s cut s3 | s1,s2 for=10s"} {
		for _, replicas := range []int{3, 5} {
			pending := -1
			mustReplay(t, "seed 1\n"+faults, func(b *bed) {
				raftkv.Add(b, names[:replicas]...)
				b.At(sim.Time(sim.Minute), "count", func() { pending = b.Pending() })
			})
			if pending != 0 {
				t.Errorf("%d replicas, %q: %d events are pending after a minute", replicas, faults, pending)
			}
		}
	}
}

func TestLeaderIsStable(t *testing.T) {
	longtest.BeforeMerge(t, "it has a whole search")
	mustPass(t, simtest.Config{Seeds: 20}, func(b *bed) {
		store := raftkv.Add(b, names[:3]...)
		b.Stable("the leader", func() (value, wanted any) { return store.Leader(), nil })
	})
}
