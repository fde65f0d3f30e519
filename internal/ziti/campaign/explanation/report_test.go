package explanation

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const corpusDir = "../../../../corpus/"

func reportOf(f *Failure, width int) string { return Report(Cause{f}, Options{Width: width}) }

func oneLine(f *Failure) string { return strings.Join(strings.Fields(reportOf(f, 80)), " ") }

func savedFailure(t *testing.T, name string) *Failure {
	e, err := corpus.Read(corpusDir + name)
	check.Must(t, err)
	if !e.IsTest() {
		e.Plan = plantest.Violating(t, e.Plan, e.Algorithm, e.Property)
	}
	return OfEntry(e, "file", finding.New)
}

// wantInOrder requires that a text has some parts in this order, however it is wrapped.
func wantInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := strings.Join(strings.Fields(text), " ")
	for _, want := range parts {
		var ok bool
		if _, rest, ok = strings.Cut(rest, want); !ok {
			t.Fatalf("%q is missing, or comes too early:\n%s", want, text)
		}
	}
}

// longBlame fills the room that a report has for an edit.
var longBlame = &finding.Blame{
	Hunks: []finding.Hunk{{File: "model/a.go", Diff: strings.Repeat("+"+strings.Repeat("code ", 15)+"\n", 5)}}, Of: 1,
	Event: &finding.Event{
		Node: "rtr1", Text: strings.Repeat("acts ", 40), Other: "Without the edit, it does not", File: "model/a.go",
		Source: strings.Repeat("code ", 14),
	},
}

// checkFits requires that the report of a failure fits the screen, also beside a long edit and long notes, and that it
// keeps what a reader cannot do without.
func checkFits(t *testing.T, f *Failure) {
	t.Helper()
	for _, blame := range []*finding.Blame{nil, longBlame} {
		f.Blame = blame
		text := reportOf(f, 80)
		if strings.Count(text, "\n") > 40 || cli.Height(text, 80) != strings.Count(text, "\n") {
			t.Errorf("this does not fit 40 lines of 80 columns:\n%s", text)
		}
		wantInOrder(t, text, "new: ", f.Sign, "Scenario", "cluster", "reproduce gyre replay file")
		f.Notes = []string{strings.Repeat("A note. ", 200)}
	}
}

func TestReportOfEachSavedFailureFitsTheScreen(t *testing.T) {
	paths, err := filepath.Glob(corpusDir + "*" + corpus.Extension)
	if err != nil || len(paths) < 100 {
		t.Fatalf("the corpus has %d files (%v)", len(paths), err)
	}
	for _, path := range longtest.Every(10, paths) {
		checkFits(t, savedFailure(t, filepath.Base(path)))
	}
}

func TestReportOfEachGeneratedFailureFitsTheScreen(t *testing.T) {
	longtest.BeforeMerge(t, "it replays scenarios that are not shrunk")
	a, failures := plantest.Algorithm(t, "ziti-1.4.0"), 0
	for seed := range sim.Seed(60) {
		p := generate.Plan(seed+1, generate.Config{Controllers: 3, Routers: 3, Services: 6, OneRelease: true})
		o, err := play.Run(p, play.Options{Algorithm: a, Events: 200_000, NoDigest: true, Lean: true, Hush: true})
		check.Must(t, err)
		for _, property := range o.Violated() {
			failures++
			checkFits(t, &Failure{
				State: finding.New, Algorithm: a.Name, Sign: property, Plan: p, Outcome: o, Command: "gyre replay file",
			})
		}
	}
	if failures < 15 {
		t.Errorf("only %d failures were tried", failures)
	}
}

func TestGuiltyLinesAreNeitherCutNorLeftOut(t *testing.T) {
	f := savedFailure(t, "ziti-2.1.0+B24-no-orphan-early-remove.trace")
	line := "if " + strings.Repeat("condition && ", 8) + "last { return }"
	f.Blame = &finding.Blame{
		Hunks: []finding.Hunk{{File: "model/a.go", Diff: " context\n" + strings.Repeat("+"+line+"\n", 20) + "\\ and 3 more\n"}},
		Of:    1, Evidence: "Runs have shown it.", Event: &finding.Event{File: "model/a.go", Source: "} else " + line},
	}
	text := reportOf(f, 80)
	for _, text := range []string{text, Edit(f.Blame, 80)} {
		if strings.Count(text, "+"+line+"\n") != 20 || !strings.Contains(text, "and 3 more") || strings.Contains(text, "context") {
			t.Errorf("want all changed lines, and no others:\n%s", text)
		}
	}
	wantInOrder(t, text, "Scenario", "Deciding event", "} else "+line, "edit caused by model/a.go")
	wantInOrder(t, Report(Cause{f}, Options{Width: 80, Verbose: true}), "20m0s after the last change",
		"Each step causes the next", "got remove-request", "context", line, "Runs have shown it.")
}

func TestSpinIsToldWithItsCauseOneCycleItsBugAndItsFix(t *testing.T) {
	a := plantest.Algorithm(t, "1.2.2")
	f := &Failure{Algorithm: a.Name, Version: a.Version, Sign: "no-spin", Command: "gyre run s.txt", Plan: plantest.Parse(t,
		"cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\nlink rtr1->ctl1 latency=8ms\n"+
			"5s disconnect rtr1->ctl2\n10s connect rtr1->ctl2\n20s settle 1s")}
	unexplained := *f
	plantest.FindSeed(t, f.Plan, func(p *plan.Plan) bool { // With some seeds, an earlier version passes too.
		*f = unexplained
		f.Plan = p
		f.Advise()
		return strings.Contains(oneLine(f), "upgrade to 2.0.9")
	})
	wantInOrder(t, reportOf(f, 80), "created and deleted over and over (no-spin in 1.2.2)", "web on rtr1: ",
		"not linearizable", "Scenario:", "connect rtr1->ctl2", "Cause:", "ctl2 did not know rtr1's session", "One cycle",
		"rtr1 still believed ctl2", "bug B01: ", "fix upgrade to 2.0.9", ". 1.3.", "but", "reproduce gyre run s.txt")
}

func TestReportAndPictureShowTheEventThatDecides(t *testing.T) {
	f := savedFailure(t, "ziti-2.1.0+B24-no-orphan-early-remove.trace")
	if text := reportOf(f, 80); strings.Contains(text, "Deciding") {
		t.Errorf("no experiment has named a bug, but:\n%s", text)
	}
	f.Bug = "B24: its title"
	wantInOrder(t, reportOf(f, 80), "Deciding event:", "With the fix", "model/controller/", "bug B24: ", "fix ")
	steps := Cause{f}.Picture().Steps
	if !slices.ContainsFunc(steps, func(s explain.Step) bool { return s.Who() == "rtr1 > ctl1" }) {
		t.Errorf("no request has an arrow: %+v", steps)
	}
	i := slices.IndexFunc(steps, func(s explain.Step) bool { return s.Decides })
	if i < 0 || len(steps[i].Stack) != 1 || steps[i].Stack[0].Line != f.deciding.Line || len(steps) < 5 ||
		!slices.IsSortedFunc(steps, func(a, b explain.Step) int { return int((a.At - b.At) / time.Millisecond) }) {
		t.Errorf("want the deciding step in its place among the others: %+v", steps)
	}
}

func TestIntendedCostHasAWayToGreen(t *testing.T) {
	for sign, want := range map[string]string{
		"more-creates": "gyre corpus baseline", "recovers-in-time": "gyre replay --accept REASON", "no-orphan": "",
	} {
		f := &Failure{Algorithm: "ziti-2.1.0", Sign: sign, Plan: plantest.Builtin(t, "quiet-start"), Blame: longBlame}
		if want != "" {
			f.Limits = "some"
		}
		if text := oneLine(f); !strings.Contains(text, want) || strings.Contains(text, "is intended") != (want != "") {
			t.Errorf("%s: want %q in: %s", sign, want, text)
		}
	}
}

func TestHeadlineOfSurplusTerminatorsDoesNotSayThatOneIsMissing(t *testing.T) {
	for _, sign := range []string{"agree", "converges", "no-duplicate"} {
		o := new(play.Outcome)
		for _, property := range []string{"agree", "converges", "no-duplicate"} {
			o.Report.Verdicts = append(o.Report.Verdicts, verdict.Verdict{Property: property, Status: verdict.Violated})
		}
		if title := (Cause{{Sign: sign, Outcome: o}}).Title(); !strings.Contains(title, "listed more than once") {
			t.Errorf("%s: %s", sign, title)
		}
	}
}

var names = &model.Names{Nodes: []string{"", "ctl1", "rtr1"}, Services: []string{"", "web"}}

func TestBriefVerdictNamesTerminatorsByTheirServices(t *testing.T) {
	for _, c := range []struct {
		property, who string
		index         uint16
		want          string
	}{
		{"", "who", 0, "web on rtr1: what"}, {"", "who", 1, "who: what"}, {"", "", 0, "what"},
		{"no-orphan", "", 0, "at the end the controllers still list a terminator of web that rtr1 no longer hosts"},
		{"no-missing", "", 0, "at the end the controllers lack a terminator of web that rtr1 should host"},
		{"no-duplicate", "", 0, "at the end the controllers list a terminator of web on rtr1 more than once"},
	} {
		v := verdict.Verdict{
			Property: c.property, Status: verdict.Violated, Parts: verdict.Sentence{Who: c.who, What: "what", More: "more"},
			Subject: verdict.Subject{Router: 2, Service: 1, Index: c.index},
		}
		if have := strings.TrimSuffix(BriefVerdict(v, names), " (-v counts them)"); have != c.want {
			t.Errorf("have %q, want %q", have, c.want)
		}
	}
}

func TestCycleLeavesOutAsidesAndIsBounded(t *testing.T) {
	turn := func(party string, did ...verdict.Deed) verdict.Turn {
		return verdict.Turn{At: 10, Party: party, Did: did}
	}
	asks := verdict.Deed{What: "asked for", Term: "rtr1#1"}
	aside := verdict.Deed{What: "answered about", Term: "rtr1#9", Aside: true}
	for _, c := range []struct {
		at    sim.Time
		turns []verdict.Turn
		want  string
	}{
		{5, []verdict.Turn{turn("rtr1", asks, aside, verdict.Deed{What: "waited"}), turn("ctl1", aside)},
			"One cycle: rtr1 asked for the terminator, waited"},
		{5, []verdict.Turn{turn("rtr1", asks), turn("ctl1", verdict.Deed{What: "deleted", Term: "rtr1#2"})},
			"One cycle: rtr1 asked for rtr1#1 ctl1 deleted rtr1#2"},
		{20, slices.Repeat([]verdict.Turn{turn("rtr1", asks)}, 20),
			"One cycle of an earlier spin: " + strings.Repeat("rtr1 asked for the terminator ", 2) + "(18 more steps not shown)"},
	} {
		cycle := briefCycle(&verdict.Verdict{At: c.at, Dispute: &verdict.Dispute{Turns: c.turns}}, names, 2)
		lines := (&report{Options: Options{Width: 80}}).table(cycle)
		have := strings.Join(strings.Fields(strings.Join(lines, " ")), " ")
		if have != c.want {
			t.Errorf("have %q, want %q", have, c.want)
		}
	}
}
