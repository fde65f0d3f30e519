package sim

import (
	"maps"
	"slices"
	"testing"
)

type letter string

func (l letter) Canon(c *Canon) { c.Str("", string(l)) }

// writer sends its letters to host 1, which keeps them, or sends them back.
type writer struct {
	letters []letter
	echoes  bool
	got     letter
}

func (n *writer) Canon(c *Canon) { n.got.Canon(c) }

// Step implements Node. A writer dials host 1 and sends its letters. It records the letters it receives, and may
// echo them.
func (n *writer) Step(_ Time, in *Input[letter], out *Outbox[letter]) {
	switch {
	case in.Kind == Boot && n.letters != nil:
		out.Dial(1, "")
	case in.Kind == Up:
		for _, l := range n.letters {
			out.Send(in.Conn, l)
		}
	case in.Kind == Deliver:
		n.got += in.Msg
		if n.echoes {
			out.Send(in.Conn, in.Msg)
		}
	}
}

// runSteered runs a world of the given nodes for one second, letting choose pick each next event.
func runSteered(t *testing.T, choose func(s *Steering[letter], moves int) int, nodes ...*writer) {
	w := New[letter](Config{Link: Link{Latency: 10 * Millisecond, Jitter: Millisecond}, Heap: true, Events: 1000})
	for _, n := range nodes {
		w.AddHost("host", nil, func(uint32) Node[letter] { return n })
	}
	var s *Steering[letter]
	s = w.Steer(func(moves []NodeID) int { return choose(s, len(moves)) })
	for i := range nodes {
		w.Start(NodeID(i + 1))
	}
	if err := w.RunUntil(Time(Second)); err != nil {
		t.Fatal(err)
	}
}

// TestSteeringReachesEveryInterleaving finds every order in which letters can arrive, also if it omits states that it
// has seen.
func TestSteeringReachesEveryInterleaving(t *testing.T) {
	var runs [2]int
	for i, forgets := range []bool{true, false} {
		got, seen := map[letter]bool{}, map[uint64]bool{}
		for todo := [][]int{nil}; len(todo) > 0; todo = todo[1:] {
			reader, path := &writer{}, []int{}
			runSteered(t, func(s *Steering[letter], moves int) (move int) {
				if len(path) < len(todo[0]) {
					move = todo[0][len(path)]
				} else if forgets || !seen[s.State()] {
					seen[s.State()] = true
					for other := 1; other < moves; other++ {
						todo = append(todo, append(slices.Clone(path), other))
					}
				}
				path = append(path, move)
				return move
			}, reader, &writer{letters: []letter{"a", "b"}}, &writer{letters: []letter{"x", "y"}})
			got[reader.got] = true
			runs[i]++
		}
		if all := slices.Sorted(maps.Keys(got)); !slices.Equal(all, []letter{"abxy", "axby", "axyb", "xaby", "xayb", "xyab"}) {
			t.Error(all)
		}
	}
	if runs[0] != 70 || runs[1] >= runs[0] { // two sequences of four events can be merged in 70 ways
		t.Error(runs)
	}
}

// TestSteeringAdvancesTimeDuringPingPong: time passes for hosts that answer each other forever, about as fast as
// without steering.
func TestSteeringAdvancesTimeDuringPingPong(t *testing.T) {
	reader := &writer{echoes: true}
	runSteered(t, func(*Steering[letter], int) int { return 0 }, reader, &writer{letters: []letter{"a"}, echoes: true})
	if n := len(reader.got); n < 45 || n > 65 {
		t.Errorf("%d round trips in a second", n)
	}
}
