package page_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
	"gyre/internal/report/page"
)

const markup = `<img src=x onerror="alert(1)">`

// pageOfTests returns the page of a failure whose two runs differ in one step each, and of two tests that pass.
func pageOfTests(t *testing.T) string {
	t.Helper()
	bucket := func(test string) evidence.Bucket {
		return evidence.Bucket{Algorithm: "shop", Property: "any-order", Class: test}
	}
	common := &ci.Step{Who: "g8", Position: "a.go:1", Code: strings.Repeat("long", 100)}
	report := &ci.Report{Tool: "gyre test", Tests: true, Cases: []ci.Case{
		{Bucket: bucket("TestFails"), Status: ci.New, Text: markup, Traces: &ci.Traces{Compared: true, Rows: []ci.TraceRow{
			{Failing: common, Passing: common},
			{Passing: &ci.Step{Who: "g8", Note: "exits"}},
			{Failing: &ci.Step{Who: "g9", Position: "a.go:2", Code: markup}},
		}}},
		{Bucket: bucket("TestSmall"), Exhaustive: &ci.Exhaustive{Complete: true, Text: "all 6 interleavings pass"}},
		{Bucket: bucket("TestLarge"), Exhaustive: &ci.Exhaustive{Text: "it uses sockets"}},
	}}
	report.AddProblems([]campaign.Problem{
		{Name: "TestOrders", Reason: "they need a database", Remedy: "Start one.", Detail: markup},
		{Name: "TestUsers", Reason: "they need a database", Remedy: "Start one.", Waived: "CI has none"},
	})
	old := ci.Case{Bucket: bucket("TestOld")}
	old.SetFinding(finding.Finding{State: finding.Preexisting, Summary: "lost update", Notes: []string{"the base has it too"}})
	report.Cases = append(report.Cases, old)
	var b strings.Builder
	rules := []ci.Rule{{ID: "any-order", Text: "A test passes under every schedule."}}
	if err := page.WriteCases(&b, &page.Cases{Report: report, Rules: rules}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPageOfTestsClaimsOnlyWhatWasShown(t *testing.T) {
	text := pageOfTests(t)
	for part, wanted := range map[string]bool{
		">complete</strong>: <bdi>all 6": true, ">incomplete</strong>: <bdi>it uses sockets": true,
		"passes under every schedule": false, markup: false,
		"<h1>1 new, 1 without a verdict, 1 pre-existing, 1 waived, 2 passed</h1>": true, "the base has it too": true,
		`"case violated"><p class="result"><bdi>Start one. There is no verdict, because they need a database.`: true,
		`"case"><p class="result"><bdi>Waived (CI has none)`:                                                   true, "<li><bdi>TestOrders: &lt;img": true,
	} {
		if strings.Contains(text, part) != wanted {
			t.Errorf("the page has %s: %v", part, !wanted)
		}
	}
}

func TestBrowserShowsTheFailingScheduleBesideThePassingOne(t *testing.T) {
	c := start(t)
	file := filepath.Join(t.TempDir(), "tests.html")
	if err := os.WriteFile(file, []byte(pageOfTests(t)), 0o666); err != nil {
		t.Fatal(err)
	}
	c.open(file)
	c.wait(`document.readyState == "complete" && document.querySelector(".traces")`)
	c.eval(`var cell = (row, column) => document.querySelector(".traces").rows[row].cells[column];
		var box = (row, column) => cell(row, column).getBoundingClientRect();
		var colour = (row, column) => getComputedStyle(cell(row, column)).backgroundColor`)
	for _, width := range []int{1200, 400} {
		c.call("Emulation.setDeviceMetricsOverride",
			map[string]any{"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": false}, nil)
		for _, claim := range []string{
			`cell(0, 0).innerText == "Failing schedule" && cell(0, 1).innerText == "Passing schedule"`,
			`box(1, 0).top == box(1, 1).top && box(1, 0).right <= box(1, 1).left && box(1, 0).width > innerWidth / 3`,
			`document.documentElement.scrollWidth <= innerWidth`,
			`cell(2, 0).innerText == "" && cell(2, 1).innerText == "g8 exits"`,
			`cell(3, 0).innerText.includes("<img") && cell(3, 1).innerText == ""`,
			`new Set([colour(1, 0), colour(2, 1), colour(3, 0)]).size == 3 && colour(2, 0) == colour(1, 0)`,
		} {
			if c.eval(claim) != "true" {
				t.Errorf("at a width of %d pixels, this is false: %s", width, claim)
			}
		}
	}
	for _, fault := range c.faults {
		t.Error(fault)
	}
}
