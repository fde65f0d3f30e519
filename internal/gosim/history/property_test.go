package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

// check runs the checker that an expect line names.
func check(t testing.TB, expect string, h *History) (Result, error) {
	t.Helper()
	name, options, _ := strings.Cut(expect, " ")
	m, _ := FindModel(name)
	c, err := m.NewChecker(options)
	if err != nil {
		t.Fatal(err)
	}
	if err := h.Validate(m); err != nil {
		return Result{}, err
	}
	return c.Check(h)
}

func mustCheck(t testing.TB, expect string, h *History) Result {
	t.Helper()
	r, err := check(t, expect, h)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// smallHistory returns a history of a few operations, about half of which have a bug in them.
func smallHistory(seed uint64, w workload, calls int) *History {
	bug := []server{forgetful, unlocked, unlocked, staleReads}[seed%4]
	return simulation{3, calls, w, sometimes(1+int(seed/4%3), bug), 7, true}.run(seed)
}

// Windows of one to three operations make even these histories go through checkpoints and back again.
func TestRegistersAgreeWithBruteForce(t *testing.T) {
	violated := 0
	for seed := range uint64(1500) {
		h := smallHistory(seed, registerCalls, 9)
		want := !hasOrder(store{}, h.Ops, true)
		var ops []*registerOp
		for _, o := range h.Ops {
			if r, _ := parseRegisterOp(o); o.Status != Aborted {
				ops = append(ops, r)
			}
		}
		for _, size := range []int{1 + int(seed%5), windowSize} {
			v, decided := newRegister(ops).check(size)
			if !decided || (v != nil) != want {
				t.Fatalf("seed %d, windows of %d: violation %+v, decided %t, for\n%s", seed, size, v, decided, h)
			}
			if v != nil && hasOrder(store{}, v.Ops, true) {
				t.Fatalf("seed %d: these operations do not contradict each other:\n%s", seed, strings.Join(v.Lines, "\n"))
			}
		}
		if want {
			violated++
		}
	}
	if violated < 150 || violated > 1350 {
		t.Errorf("%d histories are not linearizable, which tests only one side", violated)
	}
}

func TestCountersAgreeWithBruteForce(t *testing.T) {
	mixedCalls := choose(1, "incr x 2", "incr x 2", "incr x -2", "incr x 4", "incr x 0", "incr x -1", "count x", "count x")
	for i, w := range []workload{counterCalls, signedCalls, mixedCalls} {
		violated := 0
		for seed := range uint64(700) {
			h := smallHistory(seed, w, 8)
			want := !hasOrder(store{}, h.Ops, true)
			if r := mustCheck(t, "counter", h); (r.Violation != nil) != want || r.Omitted != "" {
				t.Fatalf("workload %d, seed %d: %+v for\n%s", i, seed, r, h)
			}
			if want {
				violated++
			}
		}
		if violated < 70 || violated > 630 {
			t.Errorf("workload %d: %d histories are not linearizable, which tests only one side", i, violated)
		}
	}
}

// Whether a read is a sum of unanswered increments is the subset sum problem.
func TestCounterThatIsTooHardSaysSo(t *testing.T) {
	h := &History{}
	for i := range 40 {
		h.Record(Client{ID: i}, 0, fmt.Sprint("call incr x ", 2000+2*i))
	}
	for _, line := range []string{"call incr x 2", "return", "call count x", "return 40001"} {
		h.Record(Client{ID: 40}, 0, line)
	}
	if r := mustCheck(t, "counter", h); r.Violation != nil || !strings.Contains(r.Omitted, "only the bounds") {
		t.Errorf("%+v", r)
	}
}

// These checkers ask for less than an order of all operations. They must never object to a history that has one, and
// should object to most that have none.
func TestCheckersAreSoundAgainstBruteForce(t *testing.T) {
	for _, c := range []struct {
		expect   string
		workload workload
		realTime bool
	}{
		{"set", setCalls, true}, {"queue fifo", queueCalls, true}, {"serializable", txnCalls, false},
		{"strict-serializable", txnCalls, true},
	} {
		wrong, found := 0, 0
		for seed := range uint64(500) {
			h := smallHistory(seed, c.workload, 7)
			v, legal := mustCheck(t, c.expect, h).Violation, hasOrder(store{}, h.Ops, c.realTime)
			if v != nil && legal {
				t.Fatalf("%s, seed %d: false alarm: %s\n%s", c.expect, seed, v.Text, h)
			}
			if !legal {
				wrong++
			}
			if v != nil {
				found++
			}
		}
		t.Logf("%s: found %d of %d", c.expect, found, wrong)
		if wrong < 40 || found < wrong*3/4 {
			t.Errorf("%s: found %d of %d wrong histories", c.expect, found, wrong)
		}
	}
}

// Once a last transaction has read all lists, every dependency is known, and the graph decides exactly.
func TestTransactionsAreDecidedExactlyAfterAFinalRead(t *testing.T) {
	for seed := range uint64(600) {
		var final store
		bug := sometimes(1+int(seed/2%2), []server{unlocked, staleReads}[seed%2])
		keep := func(s store, call []string, snapshot store) string { final = s; return bug(s, call, snapshot) }
		h := simulation{3, 5, txnCalls, keep, 0, true}.run(seed)
		h.Record(Client{}, 1e9, "call txn read k0 read k1")
		h.Record(Client{}, 1e9, fmt.Sprint("return ", final["k0"], final["k1"]))
		for expect, realTime := range map[string]bool{"serializable": false, "strict-serializable": true} {
			if v := mustCheck(t, expect, h).Violation; (v == nil) != hasOrder(store{}, h.Ops, realTime) {
				t.Fatalf("%s, seed %d: violation %+v for\n%s", expect, seed, v, h)
			}
		}
	}
}

// TestPlantedBugsAreFoundAndNamed runs long histories with timeouts and aborts. An empty class means that the model
// holds.
func TestPlantedBugsAreFoundAndNamed(t *testing.T) {
	longtest.BeforeMerge(t, "it checks hundreds of long histories")
	registerClasses := []string{classStaleRead, classLostWrite, classLostUpdate, classRefusedCAS}
	// This server appends to the latest state, but reads from the snapshot unless it has written.
	readCommitted := func(s store, call []string, snapshot store) string {
		if call[1] == verbAppend || len(call) > 6 || call[3] == "read" {
			return s.execute(call)
		}
		return unlocked(s, call, snapshot)
	}
	for _, c := range []struct {
		expect   string
		workload workload
		server   server
		classes  []string
	}{
		{"linearizable", uniqueCalls, correct, nil},
		{"linearizable", uniqueCalls, sometimes(31, forgetful), registerClasses},
		{"linearizable", registerCalls, correct, nil},
		{"linearizable", registerCalls, sometimes(31, forgetful), registerClasses},
		{"set", setCalls, correct, nil},
		{"set", setCalls, sometimes(101, forgetful), []string{"missing element"}},
		{"set", setCalls, sometimes(101, twice), []string{classDuplicate}},
		{"counter", signedCalls, correct, nil},
		{"counter", counterCalls, sometimes(11, forgetful), []string{"count too low", classLostUpdate}},
		{"counter", counterCalls, sometimes(11, twice), []string{"count too high"}},
		{"counter", signedCalls, sometimes(101, forgetful), []string{"count too low", "count too high", "impossible count"}},
		{"queue fifo", queueCalls, correct, nil},
		{"queue", choose(1, "enqueue x N", "dequeue x", "dequeue x"), sometimes(11, forgetful),
			[]string{"missing element", classDuplicate}},
		{"strict-serializable", txnCalls, correct, nil},
		{"serializable", txnCalls, staleReads, nil},
		{"strict-serializable", txnCalls, staleReads, []string{"G-single-realtime"}},
		{"snapshot-isolation", txnCalls, firstCommitterWins, nil},
		{"serializable", txnCalls, firstCommitterWins, []string{"G2-item"}},
		{"read-committed", txnCalls, readCommitted, nil},
		{"snapshot-isolation", txnCalls, readCommitted, []string{classLostUpdate}},
	} {
		for seed := range uint64(3) {
			h := simulation{4, 1500, c.workload, c.server, 100, true}.run(seed)
			r := mustCheck(t, c.expect, h)
			v := r.Violation
			switch {
			case r.Unknown != "" || (v == nil) != (c.classes == nil):
				t.Errorf("%s, seed %d: want %q, got %+v %s", c.expect, seed, c.classes, v, r.Unknown)
			case v == nil:
			case !slices.Contains(c.classes, v.Class), len(v.Ops) > maxListed:
				t.Errorf("%s, seed %d: want %q with few operations, got %s\n%s", c.expect, seed, c.classes, v.Text,
					strings.Join(v.Lines, "\n"))
			}
		}
	}
}

// BenchmarkCheck checks 100,000 operations of ten clients, of which one in a thousand times out. In the broken
// variants, operations near the end lose their effect.
func BenchmarkCheck(b *testing.B) {
	for _, c := range []struct {
		name, expect string
		workload     workload
	}{
		{"one-register", "linearizable", uniqueCalls},
		{"cas-append", "linearizable", choose(3, "get K", "get K", "put K S", "cas K S S", "append K N", "delete K")},
		{"set", "set", setCalls}, {"counter", "counter", counterCalls},
		{"queue", "queue fifo", queueCalls}, {"txn", "strict-serializable", txnCalls},
	} {
		for _, broken := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/broken=%t", c.name, broken), func(b *testing.B) {
				calls, bug := 0, sometimes(5, forgetful)
				h := simulation{10, 100_000, c.workload, func(s store, call []string, _ store) string {
					calls++
					if broken && calls > 98_000 {
						return bug(s, call, nil)
					}
					return s.execute(call)
				}, 1000, false}.run(1)
				for b.Loop() {
					r := mustCheck(b, c.expect, h)
					if r.Unknown != "" || (r.Violation != nil) != broken {
						b.Fatalf("%+v", r)
					}
					if r.Omitted != "" {
						b.Log(r.Omitted)
					}
				}
			})
		}
	}
}
