package simtest_test

import (
	"fmt"
	"maps"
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

// A lease prints only its holder.
type lease struct {
	holder  string
	renewed int
}

func (l lease) String() string { return l.holder }

type attempt int

func (attempt) Error() string { return "refused" }

// A view has a text, and no content.
type view func() string

func (v view) String() string { return v() }

type peer struct {
	name   string
	term   int
	leader *peer
	peers  map[string]*peer
}

// mesh returns one of n peers, each of which points to all.
func mesh(n int) *peer {
	all := mapOf(n, func(i int) (string, *peer) { return fmt.Sprint("p", i), &peer{name: fmt.Sprint("p", i)} })
	for _, p := range all {
		p.peers = maps.Clone(all)
	}
	return all["p0"]
}

func TestWantedChangesWithItsTextOrItsContent(t *testing.T) {
	c := simtest.Config{Settle: 20 * sim.Second}
	for name, wanted := range map[string]func(s int) any{
		"content":     func(s int) any { return lease{"a", s} },
		"text":        func(s int) any { return clock{} },
		"nested text": func(s int) any { return []any{clock{}} },
	} {
		expectFinding(t, name, replay(t, c, "", reader(func(s, _ int) (any, any) { clockText = s; return s, wanted(s) }).build), "makes edits")
	}
	expectFinding(t, "neither", replay(t, c, "", reader(func(s, _ int) (any, any) { return s, lease{} }).build), "keeps changing")
}

// A clock prints what it does not contain.
type clock struct{}

var clockText int

func (clock) String() string { return fmt.Sprint(clockText) }

func TestValueMayPointToItsProcess(t *testing.T) {
	expectFinding(t, "a node", replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		var node struct{ process *simtest.Process[word] }
		b.AddProcess("node", func(p *simtest.Process[word]) { node.process = p; p.Every(sim.Second, func() {}) })
		b.Stable("the node", func() (value, wanted any) { return node, nil })
	}), "")
}

func TestStableComparesContent(t *testing.T) {
	shared := &pod{}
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
		"a function":        {func(s int) any { return pod{onExit: func() { _ = s }} }, ""},
		"beside a function": {func(s int) any { return pod{node: s % 2, onExit: func() {}} }, "at .node"},
		"a channel":         {func(int) any { return []any{make(chan int)} }, ""},
		"a map in itself":   {func(int) any { m := map[int]any{}; m[0] = m; return m }, ""},
		"equal keys":        {func(int) any { return map[*pod]int{{}: 1, {}: 2} }, ""},
		"beside equal keys": {func(s int) any { return map[*pod]int{{}: s % 2, {}: 2} }, "keeps changing"},
		"peers":             {func(int) any { return mesh(8) }, ""},
		"one of the peers":  {func(s int) any { m := mesh(8); m.peers["p5"].term = s % 2; return m }, ".peers[p5].term = 1"},
		"another peer":      {func(s int) any { m := mesh(8); m.peers["p5"].leader = m.peers[fmt.Sprint("p", s%2)]; return m }, "leader.name"},
		"the end of a long list": {func(s int) any {
			list := &peer{term: s % 2}
			for range 60 {
				list = &peer{leader: list}
			}
			return list
		}, "leader.term"},
		"a renewed lease":  {func(s int) any { return lease{"a", s} }, ""},
		"renewed leases":   {func(s int) any { return map[int]any{1: &lease{"a", s}, 2: []lease{{"b", s}}} }, ""},
		"a renewed key":    {func(s int) any { return map[*lease]int{{"a", s}: 1, {"b", s}: 2} }, ""},
		"a repeated error": {func(s int) any { return attempt(s) }, ""},
		"another holder":   {func(s int) any { return []lease{{fmt.Sprint("n", s%2), s}} }, "[0].holder = n1"},
		"only the text":    {func(s int) any { return view(func() string { return fmt.Sprint(s) }) }, ""},
		"too large":        {func(int) any { return make([]bool, 2e6) }, "over 1000000 values"},
	} {
		read := reader(func(s, _ int) (any, any) { return c.value(s), nil })
		expectFinding(t, name, replay(t, simtest.Config{}, "", read.build), c.want)
	}
}

func TestIncomparableValueCannotBeAccepted(t *testing.T) {
	c, read := simtest.Config{Dir: t.TempDir()}, reader(func(int, int) (any, any) { return 1, make([]bool, 2e6) })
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
		"each edit is a rolling update": func(s, _ int) (any, any) { return min(s%15, 10) % 2, s / 15 },
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, outage, read.build), "")
	}
}

// One timer makes these edits and changes, and leaves no pause between them.
func TestWhatMayBeProgressIsNoSpin(t *testing.T) {
	for name, read := range map[string]reader{
		"each edit is a long ramp": func(s, _ int) (any, any) { return max(s%20, 20-s%20), s / 10 },
		"each edit restarts another key": func(s, _ int) (any, any) {
			return map[string]int{"a": s / 3, "b": s % 3}, map[string]int{"a": s / 3, "b": 0}
		},
		"a standby takes over the edits": func(s, down int) (any, any) { return []int{(s - down) % 2, down % 2}, s / 2 },
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, outage, read.build), "not checked")
	}
}

func TestNeitherEditsNorOtherKeysHideASpin(t *testing.T) {
	for name, c := range map[string]struct {
		plan string
		read reader
	}{
		"beside frequent edits":    {outage, func(s, down int) (any, any) { return down % 2, s / 2 }},
		"just after many edits":    {outage, func(s, down int) (any, any) { return max(down, 60) % 2, min(s, 70) }},
		"beside a key that counts": {"", func(s, _ int) (any, any) { return []int{min(s, 90) % 2, min(s, 90) + 2}, nil }},
		"after edits of another key": {"", func(s, _ int) (any, any) {
			return map[int]int{1: min(s, 50), 2: min(s, 100) % 2}, map[int]int{1: min(s, 50), 2: 0}
		}},
		"with fresh names": {outage, func(_, down int) (any, any) { return map[int]bool{down: true}, nil }},
		"one key after another": {"", func(s, _ int) (any, any) {
			return mapOf(50, func(i int) (int, int) { return i, (s + i) / 50 % 2 }), nil
		}},
	} {
		expectFinding(t, name, replay(t, simtest.Config{}, c.plan, c.read.build), "keeps changing")
	}
}

func TestStatedSettleIsNotExtended(t *testing.T) {
	read := reader(func(s, _ int) (any, any) { return interval(0, min(s/10, 15)), nil })
	expectFinding(t, "default", replay(t, simtest.Config{}, "", read.build), "")
	expectFinding(t, "stated", replay(t, simtest.Config{Settle: 2 * sim.Minute}, "", read.build), "keeps growing at [12], 2m9s after")
}
