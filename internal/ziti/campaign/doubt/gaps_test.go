package doubt

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/zitibase/facts"
	"gyre/scenarios"
)

// untouchable has the reports without a scenario that no run can be wrong about, each with the reason.
var untouchable = map[string]string{
	"ziti#4369":      "the model has it as B56",
	"ziti#3558":      "no property says which terminator a call takes",
	"ziti#3471":      "a scenario states the number of terminators itself",
	"ziti#3318":      "the model has it as B29",
	"ziti#3841":      "no directive lets only one side open connections",
	"ziti#3164":      "every router of a scenario has its listeners",
	"ziti#4198":      "no property is about links",
	"ziti#2520":      "the report names no circumstances",
	"ziti#2441":      "no property is about the text of errors",
	"edge#1509":      "the model has it as B11",
	"sdk-golang#573": "no property is about the load of the management API",
	"sdk-golang#818": "no property is about what applications do",
	"sdk-golang#884": "no directive loses a single message",
	"sdk-golang#999": "no property is about the side that calls",
	"ziti#3919":      "the report names no circumstances",
	"ziti#2508":      "the model has the nearest known cause as B31",
	"ziti#1339":      "its versions are older than the model, which is a doubt of its own",
	"sdk-golang#22":  "the report names no circumstances",
	"ziti#1936":      "the model has it, and its outages are too short to violate a property",
	"sdk-golang#501": "the model has it, and its outages are too short to violate a property",
}

func TestEveryReportWithoutAScenarioIsAGapOrUntouchable(t *testing.T) {
	var listed []string
	for _, r := range scenarios.Reports() {
		if r.Name != "" {
			continue
		}
		issue, _, _ := strings.Cut(r.Issues, ", ")
		listed = append(listed, issue)
		isGap := slices.ContainsFunc(gaps, func(g gap) bool { return slices.Contains(g.reports, issue) })
		isGap = isGap || slices.ContainsFunc(faults, func(f fault) bool { return facts.Of(f.id).Issue == issue })
		if isGap == (untouchable[issue] != "") {
			t.Errorf("%s needs either a condition in gaps.go or a reason in this file", issue)
		}
	}
	for _, g := range gaps {
		for _, issue := range g.reports {
			if !slices.Contains(listed, issue) {
				t.Errorf("reports.table lacks %s", issue)
			}
		}
	}
}
