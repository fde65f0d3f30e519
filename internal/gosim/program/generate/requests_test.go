package generate

import (
	"fmt"
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/requests/hurl"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestFirstSeedTriesToLoseAWrite(t *testing.T) {
	for rule, want := range map[string]string{
		"": "unplug n1,n2,n3 for=1s", "faults crash": "crash n1,n2,n3 for=1s", "faults network": "",
	} {
		g := &Generator{First: 1, Base: programtest.MustParse(t, programtest.ThreeServers+rule+"\nsettle 1s")}
		check.Equal(t, "plans without requests", len(g.Aimed(1)), 0)
		g.Base.Groups[1].Requests = &scenario.Requests{File: &hurl.File{}}
		got := ""
		for _, p := range g.Aimed(1) {
			got += scenario.FormatDirective(&p.Steps[0])
		}
		check.Equal(t, rule, got, want)
	}
}

func withRequests(t *testing.T, lines string) *scenario.Plan {
	p := programtest.MustParse(t, programtest.ThreeServers+lines+"\nsettle 1s")
	p.Groups[1].Requests = &scenario.Requests{File: &hurl.File{}}
	return p
}

func TestMostSeedsHaveTheirFaultsInEarlyRounds(t *testing.T) {
	const ready, seeds = sim.Time(20 * sim.Second), 200
	for name, c := range map[string]struct {
		base             *scenario.Plan
		minLate, maxLate int
	}{
		"requests":    {withRequests(t, ""), seeds / 5, seeds / 4},
		"a period":    {withRequests(t, "faults default from 1s until 1m"), seeds * 3 / 4, seeds},
		"no requests": {programtest.MustParse(t, programtest.ThreeServers+"settle 1s"), seeds * 3 / 4, seeds},
	} {
		g := &Generator{Base: c.base, Learned: Learned{ready: ready, hotspots: hotspots{{sim.Time(sim.Minute)}}}}
		late, long := 0, 0
		for seed := range sim.Seed(seeds) {
			steps := g.Plan(seed).Steps
			if len(steps) > 0 && steps[len(steps)-1].At > ready.Add(earlyRounds) {
				late++
			} else if len(steps) > 0 && steps[0].For > 10*sim.Second {
				long++
			}
		}
		if late < c.minLate || late > c.maxLate || name == "requests" && long == 0 {
			t.Errorf("with %s, %d seeds have a late fault, and %d others begin with a long one", name, late, long)
		}
	}
}

func TestLostReplyIsAnEarlyOne(t *testing.T) {
	g := &Generator{Base: withRequests(t, "")}
	for second := range sim.Time(30) {
		g.lostReplies = append(g.lostReplies, harness.Directive{At: (30 + second) * sim.Time(sim.Second), Verb: "break"})
	}
	var latest sim.Time
	for seed := range sim.Seed(400) {
		if p := g.lostReplyPlan(seed); p != nil {
			latest = max(latest, p.Steps[0].At)
		}
	}
	check.Equal(t, "the latest", latest.String(), "42s")
}

func TestShrinkingKeepsAFaultAtItsPlaceInAnEarlierRound(t *testing.T) {
	search := harness.Search[*scenario.Plan]{
		Best: withRequests(t, "47s13ms crash n1\n48s13ms start n1"), Clone: (*scenario.Plan).Clone,
		Over:  func() bool { return false },
		Steps: func(p *scenario.Plan) *[]harness.Directive { return &p.Steps },
		Fails: func(p *scenario.Plan) (*scenario.Plan, bool) {
			isInWrite := func(d harness.Directive) bool {
				return d.At.Sub(0) > 3*sim.Second && d.At.Sub(0)%sim.Second == 13*sim.Millisecond
			}
			return p, len(p.Steps) == 2 && isInWrite(p.Steps[0]) && p.Steps[1].At == p.Steps[0].At.Add(sim.Second)
		},
	}
	ShrinkOnce(&search, false, func() sim.Time { return 0 })
	check.Equal(t, "the time of the crash", search.Best.Steps[0].At.String(), "3s13ms")
}

func TestEachKindOfChangeFailsBehindTheService(t *testing.T) {
	events := &scenario.Activity{}
	for i, m := range []scenario.MessageKind{
		{From: "n1", To: "n2"}, {From: "n2", To: "n1", IsReply: true}, {From: "c", To: "n1"},
		{From: "n1", To: "c", IsReply: true, Request: "POST"}, {From: "n1", To: "c", IsReply: true, Request: "GET"},
		{From: "n1", To: "c", IsReply: true, Request: "DELETE"},
	} {
		sent := scenario.Sent{From: m.From, To: m.To, After: sim.Time(i+1) * sim.Time(sim.Second), N: 1}
		events.Traffic.Add(m, sent)
		if m.Request == "POST" || m.Request == "DELETE" {
			events.AddAcknowledgement(&hurl.Entry{Method: m.Request}, sent)
		}
	}
	for rule, want := range map[string]string{
		"":               "0: 3s997ms999us crash n2 for=1s; 2: 5s997ms999us crash n2 for=1s",
		"faults network": "",
	} {
		g := &Generator{Base: withRequests(t, rule)}
		g.Learn(events, &expect.Outcome{})
		var got []string
		for n := range uint64(4) {
			if p := g.failedChangePlan(n, sim.Seed(n)); p != nil {
				got = append(got, fmt.Sprint(n, ": ", p.Steps[0].At, " ", scenario.FormatDirective(&p.Steps[0])))
			}
		}
		programtest.WantList(t, rule, got, want)
	}
}

func TestFirstSeedsCrashEachNodeThatProgressMustOutlast(t *testing.T) {
	const promise = "expect progress within 20s while 2 of n1..n3\n"
	for lines, want := range map[string]string{
		promise:                        "[n1] 30s; [n2] 30s; [n3] 30s",
		promise + "faults crash on n2": "[n2] 30s",
		promise + "outages up to 20s":  "",
		"expect progress within 20s while 3 of n1..n3": "",
	} {
		g := &Generator{Base: withRequests(t, lines)}
		var got []string
		for n := range uint64(5) {
			if p := g.failoverPlan(n, 1); p != nil {
				got = append(got, fmt.Sprint(p.Steps[0].Nodes, p.Steps[0].For))
			}
		}
		programtest.WantList(t, lines, got, want)
	}
}
