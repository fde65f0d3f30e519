package simtest_test

import (
	"errors"
	"strings"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

// relay builds a world in which a passes a command on to b at its next tick, and b to c, which must never get it. A
// bystander keeps sending to b and c.
func relay(b *simtest.Bed[word]) {
	arrived := false
	c := host(b, "c", node{step: func(_ sim.Time, in *sim.Input[word], _ *sim.Outbox[word]) {
		arrived = arrived || in.Msg == "second"
	}})
	middle := host(b, "b", node{step: func(_ sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
		if in.Msg == "first" {
			out.Datagram(c, "second")
		}
	}})
	a := host(b, "a", node{step: func(_ sim.Time, in *sim.Input[word], out *sim.Outbox[word]) {
		if in.Msg == "go" {
			out.Arm(7, sim.Second)
		} else if in.Kind == sim.Expire {
			out.Datagram(middle, "first")
		}
	}})
	host(b, "bystander", node{step: func(_ sim.Time, _ *sim.Input[word], out *sim.Outbox[word]) {
		out.Datagram(middle, "noise")
		out.Datagram(c, "noise")
		out.Arm(1, 2*sim.Millisecond)
	}})
	b.Op("go", 1, func(int) { b.Command(a, "go") })
	b.Always("c gets nothing", func() error { return map[bool]error{true: errors.New("it did")}[arrived] })
}

func TestFindingHasTheChainOfItsCausesAndNoBystander(t *testing.T) {
	f, err := simtest.Replay(simtest.Config{}, "seed 1\n1s go 0\n3s heal", relay)
	if err != nil {
		t.Fatal(err)
	}
	const want = `the failure shows after the last:
  1s      a      go
  2s      a      timer at causes_test.go:26
  2s      a > b  first
  2.005s  b > c  second

`
	if !strings.Contains(f.String(), want) {
		t.Errorf("have\n%s\nwant\n%s", f, want)
	}
}

func TestCheckThatNeverHoldsHasNoChainOfCauses(t *testing.T) {
	f, err := simtest.Replay(simtest.Config{Settle: sim.Second}, "seed 1", func(b *simtest.Bed[word]) {
		relay(b)
		b.Eventually("never", func() error { return errors.New("no") })
	})
	if err != nil || f.Property != "never" || strings.Contains(f.String(), "causes the next") {
		t.Errorf("have %v, %v", f, err)
	}
}
