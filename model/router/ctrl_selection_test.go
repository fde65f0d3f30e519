package router

import (
	"fmt"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// TestMapIterationFavoursFirstEntry: of three entries of a map the first comes first in 6 of 8 walks, and the others in
// one each.
func TestMapIterationFavoursFirstEntry(t *testing.T) {
	maker, _ := fakes()
	b := newBench(t, config(model.Ziti210), maker)
	first := map[int]int{}
	b.r.mapEntries = []uint8{0, 1, 2}
	for range 8000 {
		first[b.r.randomMapStart()]++
	}
	for place, want := range []int{6000, 1000, 1000} {
		if have := first[place]; have < want-150 || have > want+150 {
			t.Errorf("place %d comes first in %d of 8000 walks, want about %d", place, have, want)
		}
	}
}

// TestMapCopyRotatesControllers: controllers have places in the order in which they were registered, unless a walk that
// copied the map began elsewhere. A copy draws only if there is something to turn round.
func TestMapCopyRotatesControllers(t *testing.T) {
	turned := 0
	for seed := range sim.Seed(800) {
		cfg := config(model.Ziti210)
		cfg.Seed = seed
		maker, _ := fakes()
		b := newBench(t, cfg, maker)
		drawn := b.r.mapOrderRNG.Drawn()
		b.connect(3)
		b.connect(1)
		if b.r.mapOrderRNG.Drawn() != drawn {
			t.Fatal("two controllers have one order")
		}
		b.connect(2)
		b.step(disconnectFrom(2))
		switch have := fmt.Sprint(b.r.mapEntries); have {
		case "[2 0]":
		case "[0 2]":
			turned++
		default:
			t.Fatalf("places %s", have)
		}
	}
	if turned < 120 || turned > 260 { // 1/8 at the first copy, 1/8 for each of the three places at the second
		t.Errorf("%d of 800 orders are turned round", turned)
	}
}

// look is what the choosers know of a controller.
type seen struct {
	registered, connected, unresponsive bool
	latency                             sim.Duration
}

// foldAny and foldModel are the two folds as openziti/ziti has them, over one order.
func foldAny(order []int, s []seen, connected bool) int {
	current := -1
	for _, i := range order {
		if s[i].registered && (current < 0 || moreResponsive(s[i], s[current], connected)) {
			current = i
		}
	}
	return current
}

// foldModel is the oracle for modelUpdateChannel: it returns the position of the controller that is chosen if the
// map is iterated in the given order, or -1.
func foldModel(order []int, s []seen, connected bool, leader int) int {
	current := -1
	for _, i := range order {
		if !s[i].registered {
			continue
		}
		if current < 0 ||
			(moreResponsive(s[i], s[current], connected) && current != leader) ||
			(!s[i].unresponsive && i == leader) {
			current = i
		}
	}
	return current
}

// moreResponsive is the oracle for isMoreResponsive. connected says whether the release prefers connected
// controllers.
func moreResponsive(a, b seen, connected bool) bool {
	switch {
	case connected && a.connected && !b.connected:
		return true
	case connected && b.connected && !a.connected:
		return false
	case a.unresponsive && !b.unresponsive:
		return false
	case !a.unresponsive && b.unresponsive:
		return true
	default:
		return a.latency < b.latency
	}
}

// orders are those in which a walk over a small map can go.
var orders = [][]int{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}

// TestChoiceOfControllerFollowsMapOrder tries every combination of three controllers and leader: the result must be one
// of those some order gives, all of them must come up, and where there is only one nothing may be drawn.
func TestChoiceOfControllerFollowsMapOrder(t *testing.T) {
	var states []seen
	for i := range 9 {
		states = append(states, seen{
			registered: i > 0, connected: (i-1)&1 != 0, unresponsive: (i-1)&2 != 0, latency: sim.Duration((i - 1) & 4),
		})
	}
	for _, release := range []model.Release{model.Ziti100, model.Ziti210} {
		maker, _ := fakes()
		b := newBench(t, config(release), maker)
		for n := range 9 * 9 * 9 {
			s := []seen{states[n%9], states[n/9%9], states[n/81]}
			b.r.mapEntries = b.r.mapEntries[:0]
			for i, s := range s {
				if s.registered {
					b.r.mapEntries = append(b.r.mapEntries, uint8(i))
				}
				ch := &b.r.channels[i]
				ch.registered, ch.phase = s.registered, phaseBackoff
				if s.connected {
					ch.phase = phaseReady
				}
				ch.heartbeat.unresponsive, ch.heartbeat.latency = s.unresponsive, s.latency
			}
			compareChooser(t, b, fmt.Sprint("any ", s), b.r.anyChannel, func(o []int) int {
				return foldAny(o, s, b.r.profile.prefersConnected)
			})
			for leader := -1; leader < 3; leader++ {
				b.r.leader = sim.NodeID(leader + 1)
				compareChooser(t, b, fmt.Sprint("model ", s, leader), b.r.modelUpdateChannel, func(o []int) int {
					return foldModel(o, s, b.r.profile.prefersConnected, leader)
				})
			}
		}
	}
}

// compareChooser checks that choose returns exactly those controllers that the oracle fold gives for some map
// order, and that it uses random numbers only if there are several.
func compareChooser(t *testing.T, b *bench, what string, choose func() *channel, fold func([]int) int) {
	t.Helper()
	want := map[sim.NodeID]bool{}
	for _, o := range orders {
		want[sim.NodeID(fold(o)+1)] = true
	}
	drawn := b.r.mapOrderRNG.Drawn()
	have := map[sim.NodeID]bool{}
	for range 200 {
		got := controllerOf(choose())
		if !want[got] {
			t.Fatalf("%s: chose %d, no order does (%v)", what, got, want)
		}
		have[got] = true
	}
	if len(have) != len(want) {
		t.Errorf("%s: chose among %v, want %v", what, have, want)
	}
	if drew := b.r.mapOrderRNG.Drawn() > drawn; drew != (len(want) > 1) {
		t.Errorf("%s: drew %v among %v", what, drew, want)
	}
}
