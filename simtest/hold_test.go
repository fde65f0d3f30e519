package simtest_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
	"gyre/simtest"
)

type process = simtest.Process[word]

var noFaults = simtest.Config{Seeds: 1, Faults: []string{}}

// spinsBesideEdits have a value for each second, beside edits that change what is wanted in the given seconds.
var spinsBesideEdits = map[string]struct {
	value  func(s int) any
	wanted func(s int) int
}{
	"endless":               {func(s int) any { return s % 2 * s }, func(s int) int { return s / 15 }},
	"long after many edits": {func(s int) any { return min(max(s, 80), 140) % 2 }, func(s int) int { return min(s, 50) }},
	"with fresh names": {
		func(s int) any { return mapOf(s%2, func(int) (int, bool) { return s, true }) }, func(s int) int { return s / 15 },
	},
}

func TestHeldEditsHideNoSpin(t *testing.T) {
	for name, c := range spinsBesideEdits {
		expectFinding(t, name, replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			loop, user := 0, 0
			b.AddProcess("host", func(p *process) {
				p.Every(sim.Second, func() { loop++ })
				p.Every(sim.Second, func() { user++ })
			})
			b.Stable("the value", func() (value, wanted any) { return c.value(loop), c.wanted(user) })
		}), "to end the edits, this run holds the timer of the callback at hold_test.go")
	}
}

// repeat calls f periodically. All its timers have the same callback.
func repeat(p *process, period sim.Duration, f func()) {
	p.After(period, func() { f(); repeat(p, period, f) })
}

func TestOnlyTheTimerOfTheEditsIsHeld(t *testing.T) {
	for name, startEditing := range map[string]func(p *process, edit func()){
		"directly":      func(p *process, edit func()) { p.Every(sim.Second, edit) },
		"by a helper":   func(p *process, edit func()) { repeat(p, sim.Second, edit) },
		"after a delay": func(p *process, edit func()) { p.Every(sim.Second, func() { p.After(3*sim.Second, edit) }) },
		"by a message":  func(p *process, _ func()) { p.Every(sim.Second, func() { p.Datagram(2, "edit") }) },
		"after an answer": func(p *process, edit func()) {
			repeat(p, sim.Second, func() { p.Request(2, "", sim.Second, func(word, bool) { edit() }) })
		},
	} {
		for spins, want := range map[bool]string{true: "keeps changing", false: "<nil>"} {
			r := simtest.Run(noFaults, func(b *simtest.Bed[word]) {
				address, edits := 0, 0
				b.AddProcess("loop", func(p *process) {
					startEditing(p, func() { edits++ })
					repeat(p, sim.Minute, func() {
						if spins || address < edits {
							address = max(address+1, edits)
						}
					})
				})
				b.AddProcess("store", func(p *process) {
					p.Receive = func(sim.NodeID, word) { edits++ }
					p.Serve = func(_ sim.NodeID, m word, reply func(word)) { reply(m) }
				})
				b.Stable("the address", func() (value, wanted any) { return address, edits })
			})
			expectFinding(t, name, fmt.Sprint(r.Finding), want)
			check.Equal(t, name+" has a note", strings.Contains(r.String(), "not checked"), false)
		}
	}
}

func TestEditsThatCannotBeHeldGiveANote(t *testing.T) {
	for want, build := range map[string]func(b *simtest.Bed[word]){
		"both makes the edits and changes the value": reader(func(s, _ int) (any, any) { return s, s / 15 }).build,
		"no timer makes its edits": func(b *simtest.Bed[word]) {
			edits := 0
			b.SetLink(b.AddProcess("a", func(p *process) {
				p.Datagram(2, "")
				p.Receive = func(_ sim.NodeID, m word) { edits++; p.Datagram(2, m) }
			}), b.AddProcess("b", func(p *process) { p.Receive = p.Datagram }), sim.Link{Latency: sim.Second})
			b.Stable("the value", func() (value, wanted any) { return edits, edits })
		},
		"only if the timer that makes the edits is held": func(b *simtest.Bed[word]) {
			edits, term, heardAt := 0, 0, sim.Time(0)
			b.AddProcess("leader", func(p *process) { p.Every(sim.Second, func() { edits++; p.Datagram(2, "heartbeat") }) })
			b.AddProcess("follower", func(p *process) {
				p.Receive = func(sim.NodeID, word) { heardAt = b.Now() }
				p.Every(sim.Minute, func() { term += int(min(1, b.Now().Sub(heardAt)/(5*sim.Second))) })
			})
			b.Stable("the term", func() (value, wanted any) { return term, edits })
		},
	} {
		r := simtest.Run(noFaults, build)
		expectFinding(t, want, fmt.Sprint(r.Finding), "<nil>")
		for _, part := range []string{"was not checked", want, "declare them with Bed.Op"} {
			expectFinding(t, want, r.String(), part)
		}
	}
}
