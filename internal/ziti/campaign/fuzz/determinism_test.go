package fuzz

import (
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/replay"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestCheckDeterminismLocatesDivergence uses a shared counter to make the second run differ.
func TestCheckDeterminismLocatesDivergence(t *testing.T) {
	names := &model.Names{Nodes: []string{"", "rtr1"}}
	played := 0
	run := func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
		played++
		if watch != nil {
			for i := range 3 {
				m := model.Msg{Kind: model.NoteDesired, N: 1}
				if i == 2 {
					m.N = uint16(played)
				}
				watch.Effect(sim.Stamp{Node: 1}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
			}
		}
		return &play.Outcome{Digest: uint64(played), Events: 3, Names: names}, nil
	}
	first, _ := run(nil)
	got := CheckDeterminism(first, run)
	if !strings.Contains(got, "first diverging line, number 3:\n") || !strings.Contains(got, "~ desired n=3") ||
		!strings.Contains(got, "~ desired n=4") {
		t.Error(got)
	}
	if got := CheckDeterminism(first, func(sim.Observer[model.Msg]) (*play.Outcome, error) { return first, nil }); got != "" {
		t.Errorf("equal runs: %s", got)
	}
}

// TestRepeatedRunsCompareRaftImplementations: the sample that runs twice shows it if the two engines of raft part.
func TestRepeatedRunsCompareRaftImplementations(t *testing.T) {
	c := config(t, "ziti-2.1.0", 3*recheckEvery)
	c.Strategy, c.Twice = "uniform", true
	c.runPlan = func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		out := &play.Outcome{Plan: p, Algorithm: o.Algorithm, Names: p.Names(), Digest: 1}
		if o.Lean {
			out.Digest = 2
		}
		return out, nil
	}
	r := run(t, c)
	if !strings.Contains(r.Diverged, "digest 0000000000000002 after 0 events, then 0000000000000001") {
		t.Fatalf("%d runs were played twice: %q", r.Twice, r.Diverged)
	}
	edit := &finding.Blame{Commit: "0123456789", Hunks: []finding.Hunk{{File: "model/raftlog/lean.go", Line: 7}}}
	problem := r.Verdict.Problems[0]
	for want, b := range map[string]*finding.Blame{
		"caused by model/raftlog/lean.go:7 (commit 01234567": edit,
		"is not known: no history":                           {Inconclusive: "no history"},
		"do what etcd's raft does":                           nil,
		"Report this bug":                                    {Inconclusive: "it fails too", Old: true},
	} {
		r.Verdict.Problems[0] = problem
		r.blameDisagreement(b)
		text := campaign.Summary(r.Verdict.Problems, 1000)
		if !strings.Contains(text, want) || !strings.Contains(text, "the two implementations of raft disagree") ||
			strings.Contains(text, "nondeterminism") || strings.Contains(text, "Report") != (b != nil && b.Old) {
			t.Errorf("want %q in: %s", want, text)
		}
	}
}

func TestAssertionThatAnEditMakesFailIsNoBugToReport(t *testing.T) {
	edit := &finding.Blame{Hunks: []finding.Hunk{{File: "model/a.go"}}}
	r := &Result{Tests: []*replay.File{{File: "edited"}, {File: "old"}}}
	r.Tests[0].Finding.Blame = edit
	for _, test := range r.Tests {
		p := campaign.Problem{Outcome: cli.InternalError, Name: test.File, Remedy: "Report it."}
		r.Verdict.Problems = append(r.Verdict.Problems, p)
	}
	r.blameAssertions()
	if p := r.Verdict.Problems; !strings.Contains(p[0].Remedy, "revert the edit") || p[1].Remedy != "Report it." {
		t.Errorf("got %v", p)
	}
}
