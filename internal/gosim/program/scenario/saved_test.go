package scenario

import (
	"strings"
	"testing"
)

func TestOnlyProseAboveAHeaderBecomesAComment(t *testing.T) {
	const header = "# kv: 1s a: oops"
	for text, want := range map[string]string{
		"A title\n\n# note\n" + header + "\nmore": "# A title\n\n# note\n" + header + "\nmore",
		"A title\n# note":                         "A title\n# note",
		"A title\nkv: 1s a: oops":                 "A title\nkv: 1s a: oops",
		"host a runs ./kv\n" + header:             "host a runs ./kv\n" + header,
		"1s crash a\n" + header:                   "1s crash a\n" + header,
	} {
		lines := strings.Split(text, "\n")
		if commentOutTitle(lines); strings.Join(lines, "\n") != want {
			t.Errorf("have %q, want %q", lines, want)
		}
	}
}

func TestFindingKnowsTheNameOfItsScenario(t *testing.T) {
	for _, c := range []struct {
		plan      Plan
		foundName bool
	}{
		{Plan{Name: "kv"}, false}, {Plan{Name: "kv-found"}, true}, {Plan{Name: "kv-found-12"}, true},
		{Plan{Name: "3fa9", Origin: "/scenarios/kv.txt"}, false},
	} {
		if c.plan.ScenarioName() != "kv" || c.plan.HasFoundName() != c.foundName {
			t.Errorf("%s: scenario %q; named as a finding: %t", c.plan.Name, c.plan.ScenarioName(), c.plan.HasFoundName())
		}
	}
}
