package fuzzreport

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// printed returns what print writes, with the white space within each line reduced to single spaces.
func printed(p Printer, print func(*Printer)) string {
	var out strings.Builder
	p.Out, p.Live = &out, cli.NewLive(nil, false)
	print(&p)
	lines := strings.Split(out.String(), "\n")
	for i := range lines {
		lines[i] = strings.Join(strings.Fields(lines[i]), " ")
	}
	return strings.Join(lines, "\n")
}

// resultWithFinding returns the result of a campaign with one new finding, which is saved and not shrunk.
func resultWithFinding(t *testing.T) (*fuzz.Result, *fuzz.Finding) {
	f := &fuzz.Finding{Seed: 7, Count: 3, Drawn: 9, File: "a.trace", Text: "it spins", State: finding.New,
		Plan: plantest.Parse(t, "# a restart\ncluster controllers=1 routers=1\n1s restart rtr1\nsettle 1s\n")}
	f.Bucket = verdict.Bucket{Algorithm: "new", Property: "no-spin", Rung: "lasso", Class: "echo"}
	r := &fuzz.Result{Findings: []*fuzz.Finding{f}}
	r.Verdict.Findings = []finding.Finding{{ID: finding.ID(f.Cause()), Cause: f.Cause(), State: finding.New, Fails: true}}
	return r, f
}

func TestHeadSaysWhatEndsTheCampaign(t *testing.T) {
	const generated, grace = "generated scenarios from seed 0, ", " and up to 2s more for shrinking"
	web := &plan.Plan{Name: "web"}
	for _, c := range []struct {
		config fuzz.Config
		want   string
	}{
		{fuzz.Config{Count: 1}, generated + "1 seed"},
		{fuzz.Config{For: 10 * time.Second, Shrink: -1}, generated + "10s"},
		{fuzz.Config{For: 10 * time.Second}, generated + "10s" + grace},
		{fuzz.Config{For: 10 * time.Second, Count: 5, Shrink: 1}, generated + "5 seeds, at most 10s" + grace},
		{fuzz.Config{Count: 5, Strategy: "sweep"}, generated + "5 seeds"},
		{fuzz.Config{Count: 5, Scenario: web, First: 3}, "variations of web from seed 3, 5 seeds"},
		{fuzz.Config{Scenario: web, Strategy: "sweep"}, "disturbances of web from seed 0, each once"},
	} {
		got := strings.Join(strings.Fields(printed(Printer{Config: &c.config, Verbose: true}, (*Printer).Head)), " ")
		if !strings.Contains(got, " search "+c.want+", strategy") {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestHeadSaysWhenOlderReleasesAreLeftOut(t *testing.T) {
	config := &fuzz.Config{Algorithms: []model.Algorithm{{Name: "new"}, {Name: "reference"}}, Corpus: "dir"}
	for p, want := range map[Printer]bool{{Newest: true}: true, {Newest: true, Variant: true}: false, {}: false} {
		p.Config = config
		got := printed(p, (*Printer).Head)
		if strings.Contains(got, "new, reference (-a all adds older releases)") != want || !strings.HasSuffix(got, "\ncorpus dir\n") {
			t.Errorf("%+v:\n%s", p, got)
		}
	}
}

func TestFoundPrintsOnlyOpenFindings(t *testing.T) {
	const line = "new new no-spin (livelock) echo, seed 7, 1 directive "
	for _, c := range []struct {
		change func(*fuzz.Finding)
		want   string
	}{
		{func(*fuzz.Finding) {}, line + "a.trace\n"},
		{func(f *fuzz.Finding) { f.File = "" }, line + "not saved\n"},
		{func(f *fuzz.Finding) { f.Gone = true }, ""},
		{func(f *fuzz.Finding) { f.State = finding.Preexisting }, "pre-existing" + line[len("new"):] + "a.trace\n"},
	} {
		_, f := resultWithFinding(t)
		c.change(f)
		if got := printed(Printer{Verbose: true}, func(p *Printer) { p.Found(f) }); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestFoundIsBriefByDefault(t *testing.T) {
	_, f := resultWithFinding(t)
	got := printed(Printer{}, func(p *Printer) {
		p.Found(f)
		f.Property = "no-orphan" // of the same run
		p.Found(f)
		f.Seed, f.Property = 8, "no-spin"
		p.Found(f)
		f.Seed, f.Property = 9, "no-orphan"
		p.Found(f)
	})
	if want := "new seed 7 violates no-spin in new\nnew seed 9 violates no-orphan in new\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestJSONHasTheScenarioOnlyIfItWasNotSaved(t *testing.T) {
	_, f := resultWithFinding(t)
	for file, scenario := range map[string]string{"a.trace": "", "": f.Plan.String()} {
		f.File = file
		var got findingJSON
		err := json.Unmarshal([]byte(printed(Printer{JSON: true}, func(p *Printer) { p.Found(f) })), &got)
		want := findingJSON{Schema: Schema, Kind: "new", Cause: "new no-spin lasso echo", Algorithm: "new",
			Property: "no-spin", Rung: "lasso", Class: "echo", Seed: "7", Directives: 1, Drawn: 9, File: file,
			Text: "it spins"}
		gotScenario := got.Plan
		got.Plan = ""
		if err != nil || !cmp.Equal(got, want) || !cmp.Equal(strings.Fields(scenario), strings.Fields(gotScenario)) {
			t.Errorf("got %+v with the scenario %q, %v", got, gotScenario, err)
		}
	}
}

func TestProgressRatesExcludeResumedWork(t *testing.T) {
	for _, c := range []struct {
		resumed, total uint64
		limit          time.Duration
		want           string
	}{
		{0, 10, time.Hour, cli.Bar(0.5) + "  5/10 seeds  0 new, 0 known  15.0 runs/s  3k events/s"},
		{1, 0, 8 * time.Second, cli.Bar(0.25) + "  5 seeds  0 new, 0 known  10.0 runs/s  2k events/s"},
		{1, 0, 0, cli.Bar(0) + "  5 seeds  0 new, 0 known  10.0 runs/s  2k events/s"},
	} {
		p := &Printer{Config: &fuzz.Config{For: c.limit}, Live: cli.NewLive(nil, false)}
		p.Progress(&fuzz.Result{Resumed: c.resumed, Plays: 10, Events: 2000})
		r := &fuzz.Result{Resumed: c.resumed, Seeds: 5, Total: c.total, Plays: 30, Events: 6000, Wall: 2 * time.Second,
			Virtual: 150 * sim.Minute, Coverage: []int{3, 4}}
		p.Progress(r)
		if got, want := p.progressLine(r), c.want+"  2h virtual  7 transitions"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	for x, want := range map[float64]string{999: "999", 1e3: "1k", 999e3: "999k", 1e6: "1.00M"} {
		if got := abbreviate(x); got != want {
			t.Errorf("abbreviate(%g) = %q, want %q", x, got, want)
		}
	}
}

func TestSummarySaysWhatIsLeftToDo(t *testing.T) {
	type state struct {
		p *Printer
		r *fuzz.Result
		f *fuzz.Finding
	}
	const run = "reproduce gyre run a.trace"
	for i, c := range []struct {
		change     func(s state)
		has, lacks string
	}{
		{func(state) {}, "new 3 new no-spin livelock 1 not shrunk 7 echo no-excuse a.trace\n", "done before"},
		{func(state) {}, "1 finding not shrunk: time ran out", "not saved"},
		{func(state) {}, run, "shared"},
		{func(s state) { s.p.Verbose = false }, "new: A terminator is created and deleted, or updated, over and over", "echo"},
		{func(s state) { s.p.Config.Shrink = -1 }, run, "not shrunk"},
		{func(s state) { s.f.Shrunk = true }, run, "not shrunk"},
		{func(s state) { s.r.Verdict.Findings[0].Fails = false }, "Findings: 1 new", "not shrunk"},
		{func(s state) { s.f.Gone, s.r.Verdict.Findings[0].Fails = true, false }, "livelock 1 7", run},
		{func(s state) { s.f.File = "" }, "not saved: new no-spin (livelock) echo, seed 7: it spins", "not shrunk"},
		{func(s state) { s.r.Verdict.Interrupted = true }, "not shrunk: it was interrupted", "time ran out"},
		{func(s state) { s.r.Verdict.Interrupted = true }, "interrupted: resume with gyre fuzz --resume --corpus dir", nothingSaved},
		{func(s state) { s.r.Verdict.Interrupted, s.p.Config.Corpus = true, "" }, nothingSaved, "--resume"},
		{func(s state) { s.r.Seeds, s.r.Resumed = 5, 1 }, "seeds 5, 1 of them done before", "interrupted"},
		{func(s state) { s.p.Verbose, s.r.Resumed, s.r.Plays = false, 1, 9 }, "with 9 runs in all", "runs in 0"},
		{func(s state) { s.r.Shared, s.p.Config.Holds.Name = 2, "old" }, "shared 2 violations", "nothing is violated"},
		{func(s state) { s.r.Findings, s.r.Verdict.Findings = nil, nil }, "nothing is violated", "evidence"},
		{func(s state) { s.r.Findings, s.r.Verdict = nil, campaign.Verdict{Problems: noSeed} }, "because no seed", "nothing is violated"},
		{func(s state) { s.r.Resumed, s.r.Foreign = 3, 2 }, "2 of these only by another build", "run again"},
		{func(s state) { s.r.Unaccepted = []string{"b.trace"} }, "as known, add: --known dir", "nothing is violated"},
	} {
		r, f := resultWithFinding(t)
		p := Printer{Config: &fuzz.Config{Corpus: "dir"}, Verbose: true}
		c.change(state{&p, r, f})
		got := printed(p, func(p *Printer) { p.Summary(r) })
		if !strings.Contains(got, c.has) || strings.Contains(got, c.lacks) {
			t.Errorf("case %d: want %q and not %q in:\n%s", i, c.has, c.lacks, got)
		}
	}
	if Saved(&fuzz.Config{}) != nothingSaved ||
		!strings.HasSuffix(Saved(&fuzz.Config{Corpus: corpus.Dir}), "resume with gyre fuzz --resume") {
		t.Errorf("without a corpus: %q; with the default one: %q", Saved(&fuzz.Config{}), Saved(&fuzz.Config{Corpus: corpus.Dir}))
	}
}

var noSeed = []campaign.Problem{{Outcome: cli.Inconclusive, Reason: "no seed has finished"}}

func TestExitReportsTheMostSeriousOutcome(t *testing.T) {
	for _, c := range []struct {
		problem            cli.Outcome
		fails, interrupted bool
		want               cli.Outcome
	}{
		{cli.Nondeterministic, true, true, cli.Nondeterministic},
		{cli.InternalError, true, true, cli.InternalError},
		{cli.Inconclusive, true, true, cli.Interrupted},
		{cli.Inconclusive, true, false, cli.Violated},
		{cli.Inconclusive, false, false, cli.Inconclusive},
		{"", false, false, cli.Holds},
	} {
		r := &fuzz.Result{Verdict: campaign.Verdict{
			Findings: []finding.Finding{{Fails: c.fails}}, Problems: []campaign.Problem{{Outcome: c.problem}},
			Interrupted: c.interrupted,
		}}
		if c.problem == "" {
			r.Verdict.Problems = nil
		}
		if got, _ := cli.OutcomeOf(Exit(r)); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestCIDescribesFindingsAndIncompleteCampaigns(t *testing.T) {
	r, f := resultWithFinding(t)
	r.Seeds = 1
	report := CI(&ci.Report{}, r, &fuzz.Config{Shards: 1})
	state := r.Lookup(f.Cause())
	want := []ci.Case{{Bucket: f.Bucket, Status: ci.New, Finding: &state, Runs: 3, Seed: "7", File: "a.trace", First: 1,
		Size: 1, Drawn: 9, Text: "it spins", Plan: f.Plan.String(), Repeat: "gyre replay a.trace"}}
	if diff := cmp.Diff(want, report.Cases); diff != "" || report.Notices != nil || report.Facts[2][1] != "1/1" {
		t.Errorf("notices %v, facts %v, cases:\n%s", report.Notices, report.Facts, diff)
	}
	r = &fuzz.Result{Verdict: campaign.Verdict{Interrupted: true, Problems: noSeed}}
	report = CI(&ci.Report{}, r, &fuzz.Config{Shard: 1, Shards: 2})
	if n := report.Notices; len(n) != 1 || n[0].Error || !report.Failed() || report.Facts[2][1] != "1/2" {
		t.Errorf("notices %v, facts %v", n, report.Facts)
	}
}

func TestSummaryGivesTheExcusedShareAndOmitsPassingTests(t *testing.T) {
	passing := finding.Finding{ID: "test", State: finding.Fixed}
	r := &fuzz.Result{Seeds: 200, Excused: 25}
	r.Tests = []*replay.File{{Status: replay.Fixed, State: finding.Fixed, Finding: passing}}
	r.Verdict.Findings = []finding.Finding{passing}
	for bug, runs := range map[string]uint64{"S01": 1, "S03": 20, "S11": 3, "S41": 2} {
		k := &fuzz.KnownFinding{Count: runs}
		k.First.Bug = bug
		r.Known = append(r.Known, k)
	}
	c := &fuzz.Config{Known: []string{"corpus"}}
	for _, got := range []string{
		printed(Printer{Config: c}, func(p *Printer) { p.Summary(r) }), ci.Summary(CI(&ci.Report{}, r, c)),
	} {
		for text, want := range map[string]bool{
			"25 of 200 seeds": true, "12.5%": true, "never recreates a terminator": true,
			"repeats a refused bind": true, "leader that is dead": false, "fixed": false,
		} {
			if strings.Contains(got, text) != want {
				t.Errorf("%q should be there: %t\n%s", text, want, got)
			}
		}
	}
}

func TestProgressMovesDuringTheFixedScenarios(t *testing.T) {
	p := &Printer{Config: &fuzz.Config{For: 10 * time.Minute}, Live: cli.NewLive(nil, false)}
	r := &fuzz.Result{Baseline: &fuzz.Compared{Scenarios: 50, Planned: 200}, Wall: time.Minute}
	p.Progress(r)
	if got := p.progressLine(r); !strings.Contains(got, "25%  50/200 fixed scenarios") {
		t.Errorf("got %q", got)
	}
	r.Seeds, r.Wall = 5, 2*time.Minute
	if got := p.progressLine(r); !strings.Contains(got, "10%  5 seeds") {
		t.Errorf("after a minute of the search: got %q", got)
	}
}

func TestNewBaselineIsNotAdvisedBesideAnotherBug(t *testing.T) {
	r, f := resultWithFinding(t)
	r.Regressions = []*baseline.Regression{{Rises: []baseline.Rise{{Sign: "no-orphan"}}}}
	testOf := func(sign string) []*replay.File {
		return []*replay.File{{Failure: &explanation.Failure{Sign: sign}, Finding: finding.Finding{Fails: true}}}
	}
	for i, c := range []struct {
		findings []*fuzz.Finding
		tests    []*replay.File
		want     bool
	}{{nil, nil, true}, {nil, testOf("no-orphan"), true}, {nil, testOf("no-spin"), false}, {[]*fuzz.Finding{f}, nil, false}} {
		r.Findings, r.Tests = c.findings, c.tests
		got := printed(Printer{Config: &fuzz.Config{}}, func(p *Printer) { p.printNext(r) })
		if strings.Contains(got, "baseline") != c.want {
			t.Errorf("case %d: %s", i, got)
		}
	}
}
