package program

import (
	"strings"
	"testing"
)

func TestNewFindingKeepsTheAcceptanceOfTheSameBug(t *testing.T) {
	for _, c := range []struct {
		cause            Cause
		accepted, shrunk bool
	}{
		{Cause{}, true, false},
		{Cause{Symptom: "same"}, true, true},
		{Cause{Symptom: "same", Unshrunk: true}, true, false},
		{Cause{Symptom: "other"}, false, false},
	} {
		p := mustParse(t, "# note\n# kv: 1s a: oops\n# detail\nseed 1\n"+twoServers+"# later")
		p.Cause, p.Accepted, p.collectAll = c.cause, "known", true
		f := NewFinding(p, &Outcome{Violation: &Violation{symptom: "same", Because: []string{"  detail"}}})
		if (f.Accepted != "") != c.accepted || f.shrunkBefore != c.shrunk || f.Plan.collectAll ||
			f.Plan.Cause.Symptom != "same" {
			t.Errorf("%+v: %+v, with the cause %+v", c.cause, f, f.Plan.Cause)
		}
		wantList(t, "notes", f.Notes, "note; later")
	}
}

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
		{Plan{Name: "3fa9", origin: "/scenarios/kv.txt"}, false},
	} {
		if c.plan.ScenarioName() != "kv" || c.plan.HasFoundName() != c.foundName {
			t.Errorf("%s: scenario %q; named as a finding: %t", c.plan.Name, c.plan.ScenarioName(), c.plan.HasFoundName())
		}
	}
}
