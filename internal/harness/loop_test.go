package harness_test

import (
	"strings"
	"testing"

	"gyre/internal/harness"
	"gyre/sim"
)

// TestLoopClaims tells a loop what happens, a word each second: a letter is an action, a small one does not count. A
// number is the state, ~ a state after a draw, + a second more, ! something from outside. What ends in = takes no time.
func TestLoopClaims(t *testing.T) {
	for _, c := range []struct {
		name, story string
		confirmed   int // -1 is no claim in the end
	}{
		{"two periods", "A 1 B 2 A 1 B 2", 0},
		{"three", "A 1 B 2 A 1 B 2 A 1", 1},
		{"four", "A 1 B 2 A 1 B 2 A 1 B 2 A 1", 2},
		{"a state that never went away", "A 1 1 1 1 1", -1},
		{"small things change nothing", "A 1 b 1 b 1 b 1", -1},
		{"with a draw", "A 1 B 2 A ~1 B 2", -1},
		{"then something else is done", "A 1 B 2 A 1 B 2 C 1", -1},
		{"then it is done late", "A 1 B 2 A 1 B 2 + A 1", -1},
		{"then it is done too soon", "A 1 B 2 A 1 B A= 1", -1},
		{"then nothing is done", "A 1 B 2 A 1 B 2 + + +", -1},
		{"no second claim after a wrong one", "A 1 B 2 A 1 B 2 C 1 A 1 B 2 A 1 B 2 A 1", -1},
		{"but one after something from outside", "A 1 B 2 A 1 B 2 C 1 ! A 1 B 2 A 1 B 2 A 1", 1},
		{"what was before does not count", "A 1 B 2 ! A 1", -1},
	} {
		l, draws := harness.Loop{}, uint64(0)
		at := sim.Time(0)
		for _, word := range strings.Fields(c.story) {
			if !strings.HasSuffix(word, "=") {
				at = at.Add(sim.Second)
			}
			state, drawn := strings.CutPrefix(word, "~")
			if drawn {
				draws++
			}
			switch first := state[0]; {
			case first == '+':
				l.Until(at)
			case first == '!':
				l.Reset()
			case first >= '0' && first <= '9':
				l.See(uint64(first), harness.Mark{At: at, Draws: draws})
			default:
				l.Act(at, uint64(first), first < 'a')
			}
		}
		if l.Held != (c.confirmed >= 0) || l.Held && l.Confirmed != uint64(c.confirmed) {
			t.Errorf("%s: held: %t, %d confirmed, want %d", c.name, l.Held, l.Confirmed, c.confirmed)
		}
	}
}

// A state that comes back after draws is no proof. How often it did may be evidence.
func TestRecurrenceAfterDrawsIsNoProof(t *testing.T) {
	l := harness.Loop{}
	for n := range 4 {
		at := sim.Time(0).Add(sim.Duration(n) * sim.Minute)
		l.Act(at, 1, true)
		l.Act(at, 2, false)
		back := l.See(7, harness.Mark{At: at, Draws: uint64(5 * n)})
		if back.Times != n || n > 0 && (back.Period != sim.Minute || back.Actions != 2 || back.Draws != 5) || l.Held {
			t.Errorf("visit %d: %+v, held: %t", n, back, l.Held)
		}
	}
}
