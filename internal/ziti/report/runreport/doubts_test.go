package runreport

import (
	"slices"
	"testing"

	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestSoleDoubtIsTheWholeResultOfOnePassingRun(t *testing.T) {
	d := doubt.Doubt{RunAs: "so", Why: "why"}
	for name, change := range map[string]func(*Report){
		"one doubt":        func(*Report) {},
		"two doubts":       func(r *Report) { r.Runs[0].suppose(nil, d, d) },
		"two runs":         func(r *Report) { r.Others = r.Runs },
		"versions":         func(r *Report) { r.Versions = []Version{{}} },
		"update":           func(r *Report) { r.Update = true },
		"nondeterministic": func(r *Report) { r.Runs[0].Diverged = "somewhere" },
		"limit":            func(r *Report) { r.Runs[0].Limit = &sim.Limit{} },
		"outage":           func(r *Report) { r.Runs[0].suppose([]string{"web"}, d) },
	} {
		r := reportOf(craftedRun(t, "reference", holds("converges")))
		r.Runs[0].suppose(nil, d)
		change(r)
		want := ""
		if name == "one doubt" {
			want = "why. Run so, it converges."
			wantPrinted(t, r, r.printSummary)
			wantPrinted(t, r, r.printConclusion, "unknown: "+want)
		}
		if got := r.soleDoubt(); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestDoubtOfSeveralRunsIsPrintedOnce(t *testing.T) {
	run := func() Run { return craftedRun(t, "reference", holds("converges")) }
	shared, own := doubt.Doubt{RunAs: "so", Why: "shared"}, doubt.Doubt{RunAs: "so", Why: "own"}
	r := reportOf(run(), run(), run())
	r.Runs[0].suppose(nil, own, shared)
	r.Runs[1].suppose(nil, shared)
	r.Runs[2].suppose([]string{"web"})
	wantPrinted(t, r, r.printSummary, "unknown reference, reference", "ends in an outage reference",
		"Run so, it converges. But own.", "Run so, it converges. But shared.")

	groups := r.groupByOutcome()
	r.Versions = []Version{{}} // Of a group of versions only the newest run counts.
	wantPrinted(t, r, func() { r.printDoubts(groups) }, "Run so, it converges. But shared.")
}

func TestLastLinesNameTheRunThatADoubtIsAbout(t *testing.T) {
	r := reportOf(craftedRun(t, "reference", holds("converges")), craftedRun(t, "ziti-1.0.0", violated("no-spin")))
	r.Runs[1].suppose(nil, doubt.Doubt{RunAs: "so", Why: "why"})
	if got := r.withResult("why"); got != "why. Run so, ziti-1.0.0 spins." {
		t.Errorf("got %q", got)
	}
}

func TestRunStandsForTheNewestVersionThatHasIt(t *testing.T) {
	r := reportOf(craftedRun(t, "reference"), craftedRun(t, "reference"), craftedRun(t, "reference"))
	r.Versions = []Version{{model.Versions{Last: "old"}, 0, 1}, {model.Versions{Last: "new"}, 0, 3}}
	for run, want := range []string{"new", "old", ""} {
		if got := r.version(run); got != want {
			t.Errorf("run %d stands for %q, want %q", run, got, want)
		}
	}
}

func TestPinnedVersionsAreNamedBesideTheTestedOne(t *testing.T) {
	p := plantest.Parse(t, "# mixed\ncluster controllers=1 routers=2\nsettle 1m\n")
	r := &Report{Plan: p}
	if got := r.withPinned("tested"); got != "tested" {
		t.Errorf("without pinned versions: %q", got)
	}
	p.Versions = []plan.Version{{Nodes: []string{"rtr1"}, Release: "1.1.5"}}
	upgrade := plan.Directive{Verb: "upgrade", Word: "1.6.7"}
	p.Steps = []plan.Directive{upgrade, upgrade, {Verb: "other", Word: "1.5.0"}}
	if got := r.withPinned("tested"); got != "tested, with rtr1 at 1.1.5 and an upgrade to 1.6.7" {
		t.Errorf("got %q", got)
	}
	if got := doubt.VersionsIn(p, "v1.3.3"); !slices.Equal(got, []string{"v1.3.3", "v1.1.5", "v1.6.7"}) {
		t.Errorf("the versions are %q", got)
	}
}
