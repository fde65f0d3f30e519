package program

import (
	"strings"
	"testing"

	"gyre/internal/finding"
	"gyre/internal/testkit/programtest"
)

func TestNewFindingKeepsTheAcceptanceOfTheSameBug(t *testing.T) {
	cause := func(kind string, needs ...string) finding.Cause {
		return finding.Cause{Notation: finding.OfFaults, Kind: kind, Needs: needs}
	}
	unshrunk := finding.Cause{Notation: finding.OfFaults, Kind: "same", Unshrunk: true}
	for _, c := range []struct {
		cause   finding.Cause
		stopped bool
		want    string
	}{
		{finding.Cause{}, false, "same [no faults] known"},
		{cause("same"), false, "same [no faults] known"},
		{cause("same", "crash"), true, "same [faults: crash] known"},
		{cause("same", "crash"), false, "same [no faults] "},
		{unshrunk, true, "same [not shrunk] "},
		{cause("other"), false, "same [no faults] "},
	} {
		p := mustParse(t, "# note\n# kv: 1s a: oops\n# detail\nseed 1\n"+twoServers+"# later")
		p.Target, p.Accepted, p.collectAll = c.cause, "known", true
		f := NewFinding(p, &Outcome{Violation: &Violation{Property: "same", cause: unshrunk, Because: []string{"  detail"}}})
		f.Stopped = c.stopped
		if r := f.Record(); r.Cause.String()+" "+r.Accepted != c.want || f.Plan.collectAll || f.Plan.Target.Kind != "same" {
			t.Errorf("%+v: the record is %+v, and the target %+v", c.cause, r, f.Plan.Target)
		}
		programtest.WantList(t, "notes", f.Notes, "note; later")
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
