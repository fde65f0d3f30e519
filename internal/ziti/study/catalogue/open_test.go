package catalogue

import (
	"path"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

func find(t *testing.T, name string) *OpenBug {
	t.Helper()
	bug, err := FindOpenBug(name)
	check.Must(t, err)
	return bug
}

// A report to OpenZiti comes with a command, which must neither say "unknown" nor blame another bug.
func TestScenarioShowsItsOwnBugAndItsFixRemovesIt(t *testing.T) {
	for _, bug := range OpenBugs().Bugs {
		if bug.Shows == "" {
			continue
		}
		t.Run(bug.Name, func(t *testing.T) {
			if !slices.Contains([]string{"S09", "S15", "S31"}, bug.Name) {
				longtest.BeforeMerge(t, "a diagnosis takes dozens of runs")
			}
			t.Parallel()
			d, err := Demonstrate(bug)
			check.Must(t, err)
			if steps := d.Buggy.NotCarriedOut(); steps != nil {
				t.Errorf("not carried out: %q", steps)
			}
			if compare.CostNamed(bug.Shows) != nil {
				return // Only violations are diagnosed.
			}
			v := d.Buggy.Report.Verdict(bug.Shows)
			if doubts := doubt.Violations(d.Buggy, bug.LastVersion()); doubt.Status(&v, doubts) != verdict.Violated {
				t.Errorf("the violation is in doubt: %+v", doubts)
			}
			names, err := attribution.Diagnose(d.Buggy, bug.Shows, func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
				o.Set = model.SettingsOf(bug.LastVersion())
				return play.Run(p, o)
			})
			check.Must(t, err)
			check.Equal(t, "the diagnosis", names, []string{bug.FixName()})
		})
	}
}

func TestDemonstrateRejectsAScenarioThatDoesNotShowTheBug(t *testing.T) {
	longtest.BeforeMerge(t, "it tries many seeds of each scenario")
	for _, c := range []struct{ scenarioOf, fix, shows, want string }{
		{"S33", "S09", "reachable", "violated, and violated with the fix"},
		{"S33", "S33", "no-spin", "holds, and holds with the fix"},
		{"S31", "S33", "outage-ms", "the time of a lost service is"},
		{"S33", "S33", "orphan-ms", "the time with an orphan is"},
	} {
		_, err := Demonstrate(&OpenBug{Name: c.fix, Scenario: find(t, c.scenarioOf).Scenario, Shows: c.shows})
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}

func TestEveryFixAndScenarioHasAnEntry(t *testing.T) {
	for _, c := range model.SuspectCures() {
		find(t, c.Suspect.String())
	}
	for _, file := range scenarios.PathsIn("scenarios/suspects") {
		name, _, _ := strings.Cut(path.Base(file), "-")
		find(t, name)
	}
	for _, file := range scenarios.PathsIn("scenarios/suspects/scenes") {
		if name := strings.TrimSuffix(path.Base(file), ".txt"); !slices.Contains(OpenBugs().Harmless, name) {
			find(t, name)
		}
	}
}

func TestFixedBugsAreThoseWhoseFixesTheNewestReleaseHas(t *testing.T) {
	for _, c := range model.SuspectCures() {
		check.Equal(t, c.Suspect.String()+" is fixed", find(t, c.Suspect.String()).IsFixed(),
			model.Newest().Fixes().Has(c.Suspect))
	}
}

func TestEveryMistakeHasAFix(t *testing.T) {
	for _, bug := range OpenBugs().Bugs {
		_, err := model.ParseSwitches(bug.FixName(), model.SuspectFix)
		story, _ := scenarios.AtPath(bug.Scenario)
		hasFix := bug.Fix != "" || err == nil || bug.RealCode && strings.Contains(story, "\n# Fix: ")
		if !hasFix && bug.Deliberate == "" {
			t.Errorf("%s has no fix", bug.Name)
		}
	}
}

func TestOldNumberCoversThePartThatWasSplitOff(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"S11", "S11"}: true, {"S11", "S64"}: true, {"S37", "S66"}: true, {"S42", "S65"}: true,
		{"S64", "S11"}: false, {"S11", "S66"}: false,
	} {
		check.Equal(t, pair[0]+" covers "+pair[1], Covers(pair[0], pair[1]), want)
	}
	check.Equal(t, "the entry for a number that has none of its own", find(t, "s8").Name, "S62")
}

func TestFixedBugCitesTheCommitThatHasIt(t *testing.T) {
	newest := OpenBugs().Commits["ziti"]
	check.Equal(t, "the commit of S11", find(t, "S11").Source[0].Commit, newest)
	check.Equal(t, "the commit of S46", find(t, "S46").Source[0].Commit[:9], "804f55abb")
}

func TestEveryEntryHasItsLinesAndPreconditions(t *testing.T) {
	for _, bug := range OpenBugs().Bugs {
		if bug.Title == "" || bug.Source == nil || bug.Preconditions == nil {
			t.Errorf("%s lacks its title, its lines or its preconditions", bug.Name)
		}
		if bug.Withdrawn == "" && (bug.Symptom == "" || !bug.RealCode && (bug.Shows == "") == (bug.NotShown == "")) {
			t.Errorf("%s needs a symptom, and either shows or not-shown", bug.Name)
		}
		if isWithdrawn := strings.HasSuffix(attribution.Named(bug.Name).Title, "(withdrawn)"); isWithdrawn != (bug.Withdrawn != "") {
			t.Errorf("%s: package attribution disagrees about whether it is withdrawn", bug.Name)
		}
		for _, f := range bug.Facts {
			if fact := facts.Of(f.ID); fact.Open != bug.IsOpen() || bug.IsFixed() && fact.Fixed == nil {
				t.Errorf("%s: the row %s of package facts disagrees about whether it is fixed", bug.Name, f.ID)
			}
		}
		if bug.Seen != "" && bug.Steps == "" {
			t.Errorf("%s says what a real cluster did, but not how it was tried", bug.Name)
		}
		if _, ok := scenarios.AtPath(bug.Scenario); !ok {
			t.Errorf("%s: there is no scenario %q", bug.Name, bug.Scenario)
		}
	}
}

func TestBugsThatNeedAManualDeleteAreThoseWhoseScenariosHaveOne(t *testing.T) {
	for _, bug := range OpenBugs().Bugs {
		text, _ := scenarios.AtPath(bug.Scenario)
		p, err := plan.Parse(bug.Scenario, text)
		check.Must(t, err)
		deletes := slices.ContainsFunc(p.Steps, func(d plan.Directive) bool { return d.Verb == "delete" })
		check.Equal(t, bug.Name+": manual-delete", bug.ManualDelete, deletes)
	}
}

func TestPermalinkNeedsAFullCommitAndARange(t *testing.T) {
	commit := strings.Repeat("a", 40)
	parse := func(at string) (*Open, error) {
		return parseOpen("commits: {ziti: " + commit + ", edge: 804f55abb}\nbugs: [{source: [{at: '" + at + "'}]}]")
	}
	open, err := parse("ziti/router/env/ctrls.go:3-9")
	check.Must(t, err)
	check.Equal(t, "permalink", open.Bugs[0].Source[0].Permalink(),
		"https://github.com/openziti/ziti/blob/"+commit+"/router/env/ctrls.go#L3-L9")
	for _, at := range []string{"ziti/a.go", "ziti/a.go:9-3", "ziti/a.go:0-3", "ziti/a.go:1-500", "edge/a.go:1-2", "zrok/a.go:1-2"} {
		if _, err := parse(at); err == nil {
			t.Errorf("%s is accepted", at)
		}
	}
}
