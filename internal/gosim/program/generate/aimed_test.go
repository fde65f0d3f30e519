package generate

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// learned returns a generator whose baseline has taken a minute and so many events. In it, a has replied to c once for
// each of so many kinds of requests, one a second, and all the time to one more.
func learned(t *testing.T, lines string, requests int, events uint64) *Generator {
	g := &Generator{Base: programtest.MustParse(t, "host a,b runs ./kv\nclient c runs ./kv\nsettle 5s\n"+lines), First: 1}
	var a scenario.Activity
	for i := range 5000 {
		kind := scenario.MessageKind{From: "a", To: "c", IsReply: true, Request: "GET"}
		if i%100 == 0 && i/100 < requests {
			kind.Request = fmt.Sprint("POST", i)
		}
		a.Traffic.Add(kind, scenario.Sent{From: "a", To: "c", After: sim.Time(i) * sim.Time(10*sim.Millisecond), N: 1})
	}
	g.Learn(&a, &expect.Outcome{Ready: sim.Never, Events: events, Virtual: sim.Minute})
	return g
}

func TestEachKindOfReplyIsLostWithinSixteenSeeds(t *testing.T) {
	for _, requests := range []int{1, 7, 8, 31} {
		g, lost := learned(t, "", requests, 100), map[sim.Time]bool{}
		for seed := range sim.Seed(16) {
			for _, p := range g.Aimed(seed + 1) {
				for _, d := range p.Steps {
					lost[d.At] = lost[d.At] || d.Verb == scenario.LoseMessage && p.Seed == g.First
				}
			}
		}
		for i := range requests {
			if !lost[sim.Time(i)*sim.Time(sim.Second)] {
				t.Errorf("of %d rare replies, number %d is never lost", requests, i)
			}
		}
	}
}

func TestSeedsInjectOnlyWhatTheScenarioAllows(t *testing.T) {
	longtest.BeforeMerge(t, "it generates many scenarios")
	const strict = "expect progress within 30s while 1 of a despite stalls\n"
	for lines, want := range map[string]string{
		"":                             "map[crash:true cut:true lose-message:true pause:true stall:true stop:true unplug:true]",
		"faults none\n" + strict:       "map[]",
		"faults break":                 "map[lose-message:true]",
		"faults lose-message":          "map[lose-message:true]",
		"faults network on b":          "map[]",
		"faults crash on b":            "map[crash:true]",
		"faults default until 9s":      "map[lose-message:true]",
		"outages up to 2s":             "map[lose-message:true]",
		"faults stall\n" + strict:      "map[stall:true]",
		"faults cut\noutages up to 1m": "map[cut:true]",
	} {
		g, verbs := learned(t, lines, 3, 100), map[string]bool{}
		for seed := range sim.Seed(600) {
			aimed := g.Aimed(seed + 1)
			for _, p := range aimed {
				for _, d := range p.Steps { // An interleaved plan has none.
					verbs[d.Verb] = true
				}
			}
			for _, p := range append(aimed, g.Plan(seed+1)) {
				if !p.HasOnlyAllowedFaults() {
					t.Fatalf("seed %d:\n%s", seed+1, p)
				}
			}
		}
		if got := fmt.Sprint(verbs); got != want {
			t.Errorf("%q:\nhave %s\nwant %s", lines, got, want)
		}
	}
}

// Programs with fast tickers have events in proportion to the length of a run.
func TestLongOutagesAddLittleToTheCostOfASearch(t *testing.T) {
	const seeds = 12 * 128
	g := learned(t, "", 0, 1_000_000)
	var total, longest sim.Duration
	for seed := range sim.Seed(seeds) {
		for _, p := range g.Aimed(seed + 1) {
			total, longest = total+p.LongestOutage(), max(longest, p.LongestOutage())
		}
	}
	if total > seeds*sim.Minute/4 || longest < sim.Hour {
		t.Errorf("%d runs of a minute have outages of %s in all, and of at most %s", seeds, total, longest)
	}
}
