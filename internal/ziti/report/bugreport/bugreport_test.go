package bugreport

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/study/catalogue"
	"gyre/internal/ziti/study/ranking"
	"gyre/model"
)

// reportOn returns a report without the searches.
func reportOn(t *testing.T, name string) string { return searchedReportOn(t, name, Budget{}) }

func searchedReportOn(t *testing.T, name string, budget Budget) string {
	t.Helper()
	bug, err := catalogue.FindOpenBug(name)
	check.Must(t, err)
	text, err := Markdown(t.Context(), bug, budget)
	check.Must(t, err)
	return text
}

// ofTheRun matches the diagram of a report and the rows with its costs.
var ofTheRun = regexp.MustCompile(`(?m)^sequenceDiagram\n(  .*\n)*|^\|[^|]*\| \d.*\n| --seed \d+`)

// These are a full report, one with only the lines and preconditions, one without a demonstration, a withdrawn one,
// one from the real code, and a fixed one.
func TestReportsMatchGoldenFiles(t *testing.T) {
	for _, name := range []string{"S15", "S43", "S10", "S39", "raft-log", "S46"} {
		golden.CheckFile(t, "testdata/"+name+".golden", ofTheRun.ReplaceAllString(reportOn(t, name), ""))
	}
	expectPatterns(t, reportOn(t, "S15"), `(?s)participant ctl1.*ctl1 is the leader.*1m0s scenario: host web on rtr1.*`+
		`hosts web as t1.*rtr1-xctl1: \S+ create t1 \(lost\).*becomes the leader.*commits the create of t1.*`+
		`->>rtr1: \S+ create t1: ok.*no further step`, `\| Longest time without terminator \| [23]m\S* \| \S+ \|`)
}

func TestTheBugsThatMatterMostHaveFullReports(t *testing.T) {
	longtest.BeforeMerge(t, "it runs ten scenarios three times")
	for _, name := range []string{"S03", "S05", "S06", "S09", "S11", "S15", "S24", "S33", "S34", "S36"} {
		text := reportOn(t, name)
		for _, want := range []string{
			"Still in v", "## Preconditions", "#L", "## On a real cluster", "\ncluster controllers=", "sequenceDiagram", "->>",
			"## Proposed fix", "| with the fix |\n|---|--:|--:|\n| ", "The fix removes", "**Limits:**", "## Related issues",
		} {
			if !strings.Contains(text, want) {
				t.Errorf("the report on %s lacks %q", name, want)
			}
		}
	}
}

// table returns the rows of the index for the bugs that need a manual delete, or for the others. Only a bug whose fix
// removes outages, or that a real cluster has shown, gets a row of its own.
func table(manualDelete bool) string {
	bugs := slices.DeleteFunc(slices.Clone(catalogue.OpenBugs().Bugs), func(b *catalogue.OpenBug) bool {
		return b.ManualDelete != manualDelete || !b.IsOpen() || b.Deliberate != "" || b.RealCode
	})
	outages := func(b *catalogue.OpenBug) ranking.Effect {
		e, _ := storedRanking().Of(b.Name)
		return e
	}
	slices.SortStableFunc(bugs, func(a, b *catalogue.OpenBug) int {
		return outages(b).Removed - outages(b).Added - (outages(a).Removed - outages(a).Added)
	})
	text := "| bug | what goes wrong | outages removed | added | real cluster |\n|---|---|--:|--:|---|\n"
	var rest []string
	for _, b := range bugs {
		o, seen := outages(b), "not tried"
		if b.Unconfirmed {
			seen = "not confirmed"
		} else if b.Seen != "" {
			seen = "seen"
		}
		if o.Removed < 2 && seen != "seen" || b.FixedBy != "" {
			rest = append(rest, "- "+b.Name+": "+b.Title+".\n")
			continue
		}
		text += fmt.Sprintf("| %s | %s | %d | %d | %s |\n", b.Name, b.Title, o.Removed, o.Added, seen)
	}
	slices.Sort(rest)
	return text + "\n<details><summary>Bugs that are rarer, or do less harm</summary>\n\n" + strings.Join(rest, "") +
		"\n</details>\n"
}

// firstFixes returns the paragraph that names the fixes which remove most outages.
func firstFixes() string {
	r := storedRanking()
	var best []any
	for _, e := range r.Each[:3] {
		best = append(best, e.Fixes[0], e.Removed-e.Added)
	}
	return fmt.Sprintf("%d of %d have an outage. Less the outages that they add,\n", r.Each[0].Outages, r.Size) +
		fmt.Sprintf("**the three fixes that remove most are those of %s (%d), %s (%d) and %s (%d).**\n", best...) +
		fmt.Sprintf("Together, %s remove %d of the %d outages in %d other scenarios, and add %d.\n",
			strings.Join(r.Set.Fixes, ", "), r.Set.Removed, r.Set.Outages, r.Size, r.Set.Added)
}

// designs returns the list of the entries that OpenZiti has on purpose.
func designs() (text string) {
	for _, b := range catalogue.OpenBugs().Bugs {
		if b.Deliberate != "" {
			text += "- " + b.Name + ": " + b.Title + ".\n"
		}
	}
	return text
}

// fixedBugs returns the list of the bugs that OpenZiti has fixed, with an item for each set of versions.
func fixedBugs() (text string) {
	names := map[string][]string{}
	for _, b := range catalogue.OpenBugs().Bugs {
		if b.IsFixed() {
			names[b.FixedIn()] = append(names[b.FixedIn()], b.Name)
		}
	}
	for _, versions := range slices.Sorted(maps.Keys(names)) {
		text += "- In `" + versions + "`: " + strings.Join(names[versions], ", ") + ".\n"
	}
	return text
}

func TestReportOnAFixedBugComparesTheLastReleaseThatHasIt(t *testing.T) {
	text := searchedReportOn(t, "S46", Budget{Seeds: 1})
	expectPatterns(t, text, `\*\*Fixed in v2\.0\.9, v2\.1\.0-pre3: do not report`, `-a 2\.1\.0-pre2.`,
		`-a ziti-2\.1\.0,ziti-2\.1\.0-S46,`+model.Newest().Name, `violate .reachable. \| [1-5] \| 0 \| 0 \|`)
	for _, wrong := range []string{"Still in", "Proposed", "today", "Generated scenarios"} {
		check.Equal(t, "the report has "+wrong, strings.Contains(text, wrong), false)
	}
}

func TestReportOnASplitBugHasBothParts(t *testing.T) {
	expectPatterns(t, reportOn(t, "S10"), `^# An ER/T`, `(?s)## Split off as S64: .*Fixed in v2\.0\.7`)
}

func TestReportSaysWhetherTheBehaviourIsDeliberate(t *testing.T) {
	for name, want := range map[string]bool{"S29": true, "S49": true, "S10": false} {
		check.Equal(t, name, strings.Contains(reportOn(t, name), "deliberate design with a cost"), want)
	}
}

func TestIndexAgreesWithTheCatalogue(t *testing.T) {
	const path = "../../../../docs/openziti/open-bugs.md"
	data, err := os.ReadFile(path)
	check.Must(t, err)
	const opening, closing = "<!-- index -->\n", "<!-- /index -->\n"
	parts := strings.Split(string(data), opening)
	indexes := []string{firstFixes(), table(false), table(true), designs(), fixedBugs()}
	if len(parts)-1 != len(indexes) {
		t.Fatalf("the page has %d indexes, want %d", len(parts)-1, len(indexes))
	}
	page := parts[0]
	for i, part := range parts[1:] {
		_, after, _ := strings.Cut(part, closing)
		page += opening + indexes[i] + closing + after
	}
	golden.CheckFile(t, path, page)

	for _, bug := range catalogue.OpenBugs().Bugs {
		if strings.Contains(page, bug.Name) != (bug.Withdrawn == "") {
			t.Errorf("%s: the page has to name the open and the fixed bugs, and no withdrawn one", bug.Name)
		}
	}
}

func TestCountsLeaveOutTheStartOfTheCluster(t *testing.T) {
	text := reportOn(t, "S03")
	// The bug is that the router asks for nothing. With the fix, each of the three controllers tells it to.
	if want := "| Create requests from the first step on | 0 | 3 |"; !strings.Contains(text, want) {
		t.Errorf("the report lacks %q:\n%s", want, text)
	}
}

func expectPatterns(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("the report does not match %q:\n%s", pattern, text)
		}
	}
}

func TestReportSaysWhichSeedsAndOrdersItHasTried(t *testing.T) {
	budget := Budget{Seeds: 1, Orders: 300_000}
	text := searchedReportOn(t, "S33", budget)
	expectPatterns(t, text, "the seeds 1 to 5 ", `violate .reachable. \| 5 \| 0 \| 0 \|`,
		`\| today \| reachable is violated with no switch`,
		`\| with the fix \| reachable is violated with a crash.* -a `+model.Newest().Name+`-S33 --order \w+`,
		`fixes \| incomplete: (the default schedule passes|all schedules with at most 1 switch pass)`)
	check.Equal(t, "it doubts the search", strings.Contains(text, "does not show that the fix works"), false)
	check.Equal(t, "the report a second time", searchedReportOn(t, "S33", budget), text)
}

func TestReportClaimsNothingOfAnExplorationThatMissesTheBug(t *testing.T) {
	expectPatterns(t, searchedReportOn(t, "S09", Budget{Orders: 1}),
		`fixes \| unknown: no schedule ran to its end`, "does not show that the fix works")
}
