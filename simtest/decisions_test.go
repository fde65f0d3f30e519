package simtest_test

import (
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"gyre/sim"
	"gyre/simtest"
)

func nextLine() string {
	_, _, line, _ := runtime.Caller(1)
	return fmt.Sprint("decisions_test.go:", line+1)
}

// A timer removes a member, whose next ping adds it again. Another timer acts on what a cache has last said.
func TestCycleShowsWhatEachChangeWasDecidedOn(t *testing.T) {
	var remover string
	got := replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
		isMember := true
		registry := b.AddProcess("registry", func(p *process) {
			p.Receive = func(_ sim.NodeID, m word) { isMember = m == "add" }
		})
		leader := b.AddProcess("leader", func(p *process) {
			isDead := false
			p.Receive = func(_ sim.NodeID, m word) {
				if m == "ping" {
					p.Datagram(registry, "add")
				}
				isDead = isDead || m == "stale-answer"
			}
			remover = nextLine()
			p.Every(10*sim.Second, func() {
				if isDead {
					p.Datagram(registry, "remove")
				}
			})
		})
		b.AddProcess("member", func(p *process) { p.Every(3*sim.Second, func() { p.Datagram(leader, "ping") }) })
		b.AddProcess("cache", func(p *process) { p.Datagram(leader, "stale-answer") })
		b.Stable("the value", func() (value, wanted any) { return isMember, nil })
	})
	_, steps, _ := strings.Cut(got, "The steps that lead to each change")
	steps, _, _ = strings.Cut(steps, "\n\n")
	steps = regexp.MustCompile(`\s+`).ReplaceAllString(steps, " ")
	for _, want := range []string{
		"cache > leader stale-answer (last heard)", "leader timer at " + remover, "leader > registry remove now false",
		"member > leader ping", "leader > registry add now true",
	} {
		expectFinding(t, "the steps", steps, want)
	}
}

func TestHostsInAValueHaveTheirNames(t *testing.T) {
	type placement struct {
		Host  sim.NodeID
		Shard int
	}
	for want, value := range map[string]func(owner sim.NodeID) any{
		"now w2":             func(owner sim.NodeID) any { return owner },
		"now .owner = w2":    func(owner sim.NodeID) any { return struct{ owner sim.NodeID }{owner} },
		"now [7] = w2":       func(owner sim.NodeID) any { return map[int]sim.NodeID{7: owner} },
		"now [0] = w2":       func(owner sim.NodeID) any { return []any{owner} },
		"now [w2] = 7":       func(owner sim.NodeID) any { return map[sim.NodeID]int{owner: 7} },
		"now [{w2 1}] = tru": func(owner sim.NodeID) any { return map[placement]bool{{owner, 1}: true} },
		"now 0":              func(owner sim.NodeID) any { return owner % 3 },
	} {
		expectFinding(t, want, replay(t, simtest.Config{}, "", func(b *simtest.Bed[word]) {
			owner := sim.NodeID(2)
			b.AddProcess("db", func(p *process) { p.Every(sim.Second, func() { owner = 5 - owner }) })
			b.AddProcess("w1", func(*process) {})
			b.AddProcess("w2", func(*process) {})
			b.Stable("the value", func() (any, any) { return value(owner), nil })
		}), want)
	}
}

func TestPassSaysWhatWasChecked(t *testing.T) {
	passes := func() error { return nil }
	got := simtest.Run(simtest.Config{Seeds: 2}, func(b *simtest.Bed[word]) {
		b.AddProcess("host", func(*process) {})
		b.Always("safe", passes)
		b.Eventually("live", passes)
		b.Stable("calm", func() (value, wanted any) { return 0, nil })
	}).String()
	expectFinding(t, "a pass", got, `
checked: "safe" held after every event
checked: "live" became true within 2m of the last fault, and stayed true
checked: "calm" stopped changing after the last fault, and also during faults that never heal`)

	output := testIn(t, t.TempDir(), func(b *simtest.Bed[word]) {
		spinning(b)
		b.Always("safe", passes)
	}, "gyre.accept", "later").output
	if !strings.Contains(output, `checked: "safe"`) || strings.Contains(output, "stopped changing") {
		t.Error("beside an accepted spin:", output)
	}
}
