package simtest_test

import (
	"fmt"
	"math"
	"testing"
	"time"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/sim"
	"gyre/simtest"
)

// A reader returns the values of a Stable check, given the seconds so far and those in which another host was down.
type reader func(second, down int) (value, wanted any)

func (read reader) build(b *simtest.Bed[word]) {
	second, down := 0, 0
	other := b.AddProcess("other", func(*simtest.Process[word]) {})
	host(b, "clock", every(sim.Second, func(sim.Time, *sim.Outbox[word]) {
		second++
		if !b.Up(other) {
			down++
		}
	}))
	b.Stable("the value", func() (value, wanted any) { return read(second, down) })
}

const outage = "10s crash other for=2m"

type pod struct {
	node    int
	load    float64
	started time.Time
	labels  map[string]any
	onExit  func()
}

func mapOf[K comparable, V any](n int, entry func(i int) (K, V)) map[K]V {
	m := map[K]V{}
	for i := range n {
		k, v := entry(i)
		m[k] = v
	}
	return m
}

func interval(from, to int) (list []int) {
	for i := from; i < to; i++ {
		list = append(list, i)
	}
	return list
}

func TestStableComparesContent(t *testing.T) {
	shared, cycle := &pod{}, map[int]any{}
	cycle[0] = cycle
	for name, c := range map[string]struct {
		value func(second int) any
		want  string
	}{
		"changed in place": {func(s int) any { shared.node = s % 2; return map[string]*pod{"web": shared} }, "[web].node = 1"},
		"deep inside":      {func(s int) any { return pod{labels: map[string]any{"a": pod{node: s % 2}}} }, ".labels[a].node"},
		"printed alike":    {func(s int) any { return [][]string{{"a b"}, {"a", "b"}}[s%2] }, "keeps changing"},
		"only the type":    {func(s int) any { return []any{1, uint(1)}[s%2] }, "keeps changing"},
		"only the order":   {func(s int) any { return []int{s % 2, 1 - s%2} }, "[0] = 1"},
		"nil and zero":     {func(s int) any { return []*pod{nil, {}}[s%2] }, "keeps changing"},
		"a time":           {func(s int) any { return pod{started: time.Unix(int64(s), 0)} }, "at .started"},
		"equal copies": {func(s int) any {
			return []*pod{{load: math.NaN(), started: time.Unix(1, 0).In(time.FixedZone("", s))}}
		}, ""},
		"a function": {func(int) any { return pod{onExit: func() {}} }, "cannot be compared: it contains a func()"},
		"a channel":  {func(int) any { return []any{make(chan int)} }, "it contains a chan int"},
		"a cycle":    {func(int) any { return cycle }, "it refers to itself"},
		"equal keys": {func(int) any { return map[*pod]int{{}: 1, {}: 2} }, "have the same content"},
		"too large":  {func(int) any { return make([]bool, 2e6) }, "over 1000000 values"},
	} {
		read := reader(func(s, _ int) (any, any) { return c.value(s), nil })
		expectFinding(t, name, replay(t, simtest.Config{}, "", read.build), c.want)
	}
}

func TestIncomparableValueCannotBeAccepted(t *testing.T) {
	c, read := simtest.Config{Dir: t.TempDir()}, reader(func(int, int) (any, any) { return 1, t.Log })
	goTest(t, func(tb testing.TB) { simtest.Test(tb, c, read.build) }, "gyre.accept", "later").
		expect(t, true, `"the value" returns a value that cannot be compared`, "Return only the data")
	check.Equal(t, "saved files", len(savedFiles(t, c.Dir)), 0)
}

func TestProgressIsStable(t *testing.T) {
	n := longtest.OrAtNight(40, 400)
	for name, read := range map[string]reader{
		"each shard moves once": func(_, down int) (any, any) {
			return mapOf(n, func(i int) (int, bool) { return i, i < down }), nil
		},
		"shards move between lists": func(_, down int) (any, any) {
			return map[string][]int{"a": interval(down, n), "b": interval(0, min(down, n))}, nil
		},
		"each pod is replaced once": func(_, down int) (any, any) {
			return mapOf(n, func(i int) (string, int) { return fmt.Sprint(i, i < down), 1 }), nil
		},
		"a rolling restart outlasts the deadline": func(s, _ int) (any, any) {
			return mapOf(n, func(i int) (int, bool) { return i, i != s/8 }), nil
		},
		"a queue outlasts the deadline": func(s, _ int) (any, any) { return min(s, 8*n) % 2, min(s, 4*n) },
		"each edit is a long ramp":      func(s, _ int) (any, any) { return max(s%20, 20-s%20), s / 10 },
		"each edit is a rolling update": func(s, _ int) (any, any) { return min(s%15, 10) % 2, s / 15 },
		"each edit restarts another key": func(s, _ int) (any, any) {
			return map[string]int{"a": s / 3, "b": s % 3}, map[string]int{"a": s / 3, "b": 0}
		},
		"a standby takes over the edits": func(s, down int) (any, any) { return []int{(s - down) % 2, down % 2}, s / 2 },
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, outage, read.build), "")
	}
}

func TestNeitherEditsNorOtherKeysHideASpin(t *testing.T) {
	for name, c := range map[string]struct {
		plan string
		read reader
	}{
		"beside edits":             {"", func(s, _ int) (any, any) { return s % 2 * s, s / 15 }},
		"beside frequent edits":    {outage, func(s, down int) (any, any) { return down % 2, s / 2 }},
		"just after many edits":    {outage, func(s, down int) (any, any) { return max(down, 60) % 2, min(s, 70) }},
		"long after many edits":    {"", func(s, _ int) (any, any) { return min(max(s, 80), 140) % 2, min(s, 50) }},
		"beside a key that counts": {"", func(s, _ int) (any, any) { return []int{min(s, 90) % 2, min(s, 90) + 2}, nil }},
		"after edits of another key": {"", func(s, _ int) (any, any) {
			return map[int]int{1: min(s, 50), 2: min(s, 100) % 2}, map[int]int{1: min(s, 50), 2: 0}
		}},
		"with fresh names": {outage, func(_, down int) (any, any) { return map[int]bool{down: true}, nil }},
		"with fresh names, beside edits": {"", func(s, _ int) (any, any) {
			return mapOf(s%2, func(int) (int, bool) { return s, true }), s / 15
		}},
		"one key after another": {"", func(s, _ int) (any, any) {
			return mapOf(50, func(i int) (int, int) { return i, (s + i) / 50 % 2 }), nil
		}},
		"a leak": {"", func(s, _ int) (any, any) { return interval(0, s/50), nil }},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, c.plan, c.read.build), "keeps changing")
	}
}

func TestSpinShowsWhenEndlessEditsAreStopped(t *testing.T) {
	for spins, want := range map[bool]string{true: "this run stops user", false: ""} {
		expectFinding(t, fmt.Sprint(spins), replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			address, edits := 0, 0
			store := b.AddProcess("store", func(p *simtest.Process[word]) {
				p.Receive = func(sim.NodeID, word) { edits++ }
				p.Every(sim.Second, func() {
					if spins || address < edits {
						address++
					}
				})
			})
			host(b, "user", every(sim.Second, func(_ sim.Time, out *sim.Outbox[word]) { out.Datagram(store, "edit") }))
			b.Stable("the address", func() (value, wanted any) { return address, edits })
		}), want)
	}
}

func TestStatedSettleIsNotExtended(t *testing.T) {
	read := reader(func(s, _ int) (any, any) { return interval(0, min(s/10, 15)), nil })
	expectFinding(t, "default", replay(t, simtest.Config{}, "", read.build), "")
	expectFinding(t, "stated", replay(t, simtest.Config{Settle: 2 * sim.Minute}, "", read.build), "keeps changing")
}

func TestSavedFindingOfStableKeepsItsRules(t *testing.T) {
	const record = "cause: the value: the value keeps changing (oscillates before its deadline) (needs: crash)\n" +
		`identity: {"notation":"simtest","kind":"the value","message":"the value keeps changing",` +
		`"class":"oscillates before its deadline","needs":["crash"]}` + "\n\n"
	moves := reader(func(_, down int) (any, any) { return interval(0, down), nil })
	expectFinding(t, "an old file", replay(t, simtest.Config{}, record+outage, moves.build), "oscillation")
	expectFinding(t, "a new file", replay(t, simtest.Config{}, record+"rules 3\n"+outage, moves.build), "")
	spins := reader(func(s, _ int) (any, any) { return s % 2, s / 15 })
	expectFinding(t, "an old file, with edits", replay(t, simtest.Config{}, record+outage, spins.build), "")
}
