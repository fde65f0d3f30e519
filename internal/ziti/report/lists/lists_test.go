package lists

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/model"
	"gyre/scenarios/plan"
)

func TestTableOmitsANameThatTheUsageHas(t *testing.T) {
	for _, c := range []struct {
		item   Item
		asJSON bool
		want   string
	}{
		{Item{Name: "cut", Text: "text"}, false, "cut  text\n"},
		{Item{Name: "cut", Form: "TIME cut", Text: "text"}, false, "TIME cut  text\n"},
		{Item{Name: "cut", Form: "cutter", Text: "text"}, false, "cut  cutter  text\n"},
		{Item{Name: "cut", Text: "A->B"}, true, `{"name":"cut","text":"A->B"}` + "\n"},
	} {
		var out strings.Builder
		if err := Print(&out, []Item{c.item}, c.asJSON); err != nil || out.String() != c.want {
			t.Errorf("got %q, %v, want %q", &out, err, c.want)
		}
	}
}

func TestEveryListHasNamedItems(t *testing.T) {
	for _, list := range All() {
		if items := list.Items(); len(items) == 0 || slices.ContainsFunc(items, func(i Item) bool { return i.Name == "" }) {
			t.Errorf("%s is empty or has an item without a name", list.Name)
		}
	}
}

func TestNumberOfASplitBugSelectsBothParts(t *testing.T) {
	list, _ := Containing("S11")
	items, err := list.Select([]string{"s11"})
	if err != nil || len(items) != 2 || items[0].Name != "S11" || items[1].Name != "S64" {
		t.Fatalf("got %v, %v, want S11 and S64", items, err)
	}
	if open, fixed := items[0].Text, items[1].Text; !strings.Contains(open, "Not fixed") ||
		!strings.Contains(fixed, "Fixed in v2.0.7") || !strings.Contains(fixed, "-a 2.1.0-pre2") {
		t.Errorf("want an open part and a fixed one, got:\n%s\n%s", open, fixed)
	}
}

func TestBugSaysWhatShowsIt(t *testing.T) {
	for want, bug := range map[string]model.BugInfo{
		"; a cure: why":             {Cure: true, Reason: "why"},
		"; not shown: why":          {Reason: "why"},
		"; web: no-spin (livelock)": {Scenario: "web", Property: "no-spin", Rung: "lasso"},
	} {
		bug.Bug, bug.Belief, bug.Issue = model.B14, "belief", "ziti#1"
		what := "a router sends all its creates at once"
		if bug.Cure {
			what = bug.Belief
		}
		if got := describeBug(&bug); !strings.HasPrefix(got, what+" (ziti#1)") || !strings.HasSuffix(got, want) {
			t.Errorf("got %q, want it to begin with %q and end in %q", got, what, want)
		}
	}
	if got := namesIn([]model.Release{model.Ziti210, model.Ziti118}); strings.Join(got, " ") != "ziti-1.1.8 ziti-2.1.0" {
		t.Errorf("the releases are %q", got)
	}
}

func TestDirectiveNamesItsLanguageUnlessBothHaveIt(t *testing.T) {
	var inModel, inPrograms int
	for _, item := range listDirectives() {
		if !strings.HasPrefix(item.Text, "Real programs. ") {
			inModel++
		}
		if !strings.HasPrefix(item.Text, "OpenZiti. ") {
			inPrograms++
		}
	}
	if inModel != len(plan.Directives()) || inPrograms != len(scenario.Directives()) {
		t.Errorf("the list has %d directives of the model and %d of real programs, want %d and %d",
			inModel, inPrograms, len(plan.Directives()), len(scenario.Directives()))
	}
}

func TestListsLeaveOutWhatAnItemLacks(t *testing.T) {
	versions, clientBugs, bugs := model.AllVersions(), model.ClientCatalogue(), model.Catalogue()
	for i, item := range listVersions()[:len(versions)] {
		if v := versions[i]; strings.Contains(item.Name, " to ") != (v.First != v.Last) {
			t.Errorf("the range from %s to %s is called %q", v.First, v.Last, item.Name)
		}
	}
	for i, item := range listClientBugs() {
		if issue := clientBugs[i].Issue; strings.Contains(item.Text, "("+issue+")") != (issue != "none") {
			t.Errorf("with the issue %s: %s", issue, item.Text)
		}
	}
	for i, item := range listBugs() {
		bug := bugs[i]
		if strings.Contains(item.Text, "; a switch in ") != (len(bug.Releases) > 0) ||
			strings.Contains(item.Text, "; "+bug.AlwaysIn()+" has it") != (len(bug.Inherent) == 1) ||
			strings.Contains(item.Text, "; "+bug.AlwaysIn()+" have it") != (len(bug.Inherent) > 1) ||
			(item.Form == "-") != (bug.ShownIn() == "") {
			t.Errorf("%s, %s: %s", item.Name, item.Form, item.Text)
		}
	}
}
