package lists

import (
	"slices"
	"strings"
	"testing"

	"gyre/model"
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

func TestBugSaysWhatShowsIt(t *testing.T) {
	for want, bug := range map[string]model.BugInfo{
		"; a cure: why":          {Cure: true, Reason: "why"},
		"; not shown: why":       {Reason: "why"},
		"; web: no-spin (lasso)": {Scenario: "web", Property: "no-spin", Rung: "lasso"},
	} {
		bug.Belief, bug.Issue = "belief", "ziti#1"
		if got := describeBug(&bug); got != "belief (ziti#1)"+want {
			t.Errorf("got %q, want it to end in %q", got, want)
		}
	}
	if got := namesIn([]model.Release{model.Ziti210, model.Ziti118}); strings.Join(got, " ") != "ziti-1.1.8 ziti-2.1.0" {
		t.Errorf("the releases are %q", got)
	}
}
