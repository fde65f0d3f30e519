package runreport_test

import (
	"slices"
	"testing"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/ziti/report/runreport"
	"gyre/model"
	"gyre/scenarios/play"
)

// TestWhereNamesVersionRanges names versions. A run is a letter: lower case for routers without ha.enabled, upper case
// for those with it.
func TestWhereNamesVersionRanges(t *testing.T) {
	versions := []runreport.Version{
		{model.Versions{First: "v0.34.0", Last: "v1.0.0"}, 'a', 'a'},
		{model.Versions{First: "v1.1.0", Last: "v1.1.7"}, 'b', 'b'},
		{model.Versions{First: "v1.1.8", Last: "v1.2.0"}, 'c', 'C'},
		{model.Versions{First: "v1.2.1", Last: "v1.2.2"}, 'd', 'D'},
		{model.Versions{First: "v1.3.0", Last: "v1.3.3"}, 'e', 'e'},
		{model.Versions{First: "v2.0.0-pre12", Last: "v2.0.0"}, 'f', 'f'},
		{model.Versions{First: "v2.1.0-pre2", Last: "v2.1.0-pre2"}, 'g', 'g'},
	}
	for runs, want := range map[string]string{
		"":            "",
		"abcCdDefg":   "every version",
		"abcd":        "up to 1.2.2 (in 1.1.8 and later only if ha.enabled is off)",
		"CDefg":       "from 1.1.8 on (1.1.8 to 1.2.2 only if ha.enabled is on)",
		"cD":          "1.1.8 to 1.2.2 (1.1.8 to 1.2.0 only if ha.enabled is off, in 1.2.1 and later only if ha.enabled is on)",
		"cd":          "1.1.8 to 1.2.2, only if ha.enabled is off",
		"af":          "up to 1.0.0, 2.0.0",
		"bfg":         "1.1.0 to 1.1.7, from 2.0.0 on",
		"g":           "2.1.0-pre2",
		"abcCdDe":     "up to 1.3.3",
		"bcCdDf":      "1.1.0 to 1.2.2, 2.0.0",
		"abcCdDefgXY": "every version",
	} {
		is := func(run int) bool { return slices.Contains([]byte(runs), byte(run)) }
		if have := runreport.Where(versions, is, true); have != want {
			t.Errorf("%s: %q, want %q", runs, have, want)
		}
	}
	holds := func(run int) bool { return slices.Contains([]byte("CDefg"), byte(run)) }
	if have := runreport.Where(versions, holds, false); have != "from 1.3.0 on" {
		t.Errorf("without what depends: %q", have)
	}
	versions[2].Last = versions[2].First
	matches := func(run int) bool { return slices.Contains([]byte("CdD"), byte(run)) }
	if have := runreport.Where(versions, matches, true); have != "1.1.8 to 1.2.2 (1.1.8 only if ha.enabled is on)" {
		t.Errorf("a condition on one version: %q", have)
	}
}

// TestEachPropertyHasItsOwnSummary: each property has words of its own for its violation.
func TestEachPropertyHasItsOwnSummary(t *testing.T) {
	for _, p := range checker.Properties() {
		o := &play.Outcome{Report: checker.Report{Verdicts: []verdict.Verdict{{Property: p.Name, Status: verdict.Violated}}}}
		if runreport.Summarize(o, "").Words == "fails" {
			t.Errorf("%s: say in failures what the system does then", p.Name)
		}
	}
}
