package bugreport

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/study/catalogue"
)

func reportOn(t *testing.T, name string) string {
	t.Helper()
	bug, err := catalogue.FindOpenBug(name)
	check.Must(t, err)
	text, err := Markdown(bug)
	check.Must(t, err)
	return text
}

// These are a full report, one with only the lines and preconditions, one without a demonstration, a withdrawn one,
// and one from the real code.
func TestReportsMatchGoldenFiles(t *testing.T) {
	for _, name := range []string{"S15", "S43", "S10", "S39", "raft-log"} {
		golden.CheckFile(t, "testdata/"+name+".golden", reportOn(t, name))
	}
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
		return b.ManualDelete != manualDelete || b.Withdrawn != "" || b.Deliberate != "" || b.RealCode
	})
	outages := func(b *catalogue.OpenBug) catalogue.Outages { return *cmp.Or(b.Outages, &catalogue.Outages{}) }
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

// designs returns the list of the entries that OpenZiti has on purpose.
func designs() (text string) {
	for _, b := range catalogue.OpenBugs().Bugs {
		if b.Deliberate != "" {
			text += "- " + b.Name + ": " + b.Title + ".\n"
		}
	}
	return text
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
	indexes := []string{table(false), table(true), designs()}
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
		if isOpen := bug.Withdrawn == ""; strings.Contains(page, bug.Name) != isOpen {
			t.Errorf("%s: the page has to name the open bugs, and no withdrawn one", bug.Name)
		}
	}
	sample := catalogue.OpenBugs().Sample
	if want := fmt.Sprintf("%d of %d have an outage", sample.Outages, sample.Scenarios); !strings.Contains(page, want) {
		t.Errorf("the page does not say that %s", want)
	}
}

func TestCountsLeaveOutTheStartOfTheCluster(t *testing.T) {
	i := slices.IndexFunc(catalogue.OpenBugs().Bugs, func(b *catalogue.OpenBug) bool { return b.Name == "S03" })
	text, err := Markdown(catalogue.OpenBugs().Bugs[i])
	check.Must(t, err)
	// The bug is that the router asks for nothing. With the fix, each of the three controllers tells it to.
	if want := "| Create requests from the first step on | 0 | 3 |"; !strings.Contains(text, want) {
		t.Errorf("the report lacks %q:\n%s", want, text)
	}
}
