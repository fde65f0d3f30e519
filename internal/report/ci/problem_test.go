package ci

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/joshdk/go-junit"
	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"

	"gyre/internal/campaign"
	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

// junitResults reads the JUnit XML of r back, and returns a line for each test case.
func junitResults(t *testing.T, r *Report) (lines []string) {
	t.Helper()
	suites, err := junit.Ingest([]byte(JUnit(r)))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range suites {
		for _, c := range s.Tests {
			lines = append(lines, fmt.Sprintf("%s | %s | %s | %s", s.Name, c.Name, c.Status, c.Message))
		}
	}
	return lines
}

// sarifRunOf reads the SARIF log of r back, and validates it.
func sarifRunOf(t *testing.T, r *Report) *sarif.Run {
	t.Helper()
	log, err := sarif.FromString(SARIF(r, properties))
	if err == nil {
		err = log.Validate()
	}
	if err != nil {
		t.Fatal(err)
	}
	return log.Runs[0]
}

func TestProblemsAppearOnceInEachReport(t *testing.T) {
	database := func(test, waived string) campaign.Problem {
		return campaign.Problem{Name: test, Reason: "they need a database", Remedy: "Start one.", Detail: "refused", Waived: waived}
	}
	problems := []campaign.Problem{
		database("TestA", ""), {Reason: "time ran out", Remedy: "Wait."}, database("TestB", ""), database("TestC", "none in CI"),
	}
	test := Case{Bucket: evidence.Bucket{Algorithm: "kv", Property: "no-spin", Class: "TestA"}}
	test.SetProblem(problems[0])
	r := &Report{Tool: "gyre test", Tests: true, Exit: 3, Cases: []Case{test}}
	r.AddProblems(problems)

	const start = "Start one. There is no verdict, because they need a database."
	const waived = "Waived (none in CI): not checked, because they need a database."
	if diff := cmp.Diff([]string{
		"kv | TestA | error | " + start,
		"gyre test problems | time ran out | error | Wait. There is no verdict, because time ran out.",
		"gyre test problems | TestB | error | " + start,
		"gyre test problems | TestC | skipped | " + waived,
	}, junitResults(t, r)); diff != "" {
		t.Error(diff)
	}

	var results []string
	fingerprints := map[string]bool{}
	for _, result := range sarifRunOf(t, r).Results {
		results = append(results, fmt.Sprint(*result.RuleID, " ", result.Level, " ", len(result.Suppressions)))
		fingerprints[result.PartialFingerprints["primaryLocationLineHash"]] = true
	}
	const failed = "no-verdict error 0"
	if diff := cmp.Diff([]string{failed, failed, failed, "no-verdict note 1"}, results); diff != "" || len(fingerprints) != 4 {
		t.Error(diff, fingerprints)
	}

	want := "## ❌ gyre test: 3 without a verdict, 1 waived\n\n" + start + "\n\n- TestA: refused\n- TestB: refused\n\n" +
		"Wait. There is no verdict, because time ran out.\n\n\n" + waived + "\n\n- TestC: refused\n\n"
	if diff := cmp.Diff(want, Summary(r)); diff != "" {
		t.Error(diff)
	}
}

func TestPreexistingFindingIsListedAndDoesNotFail(t *testing.T) {
	const note = "the base has it too"
	c := Case{Bucket: evidence.Bucket{Algorithm: "kv", Property: "no-spin"}}
	c.SetFinding(finding.Finding{ID: "id", State: finding.Preexisting, Summary: "title", Notes: []string{note}})
	r := &Report{Tool: "gyre fuzz", Cases: []Case{c}}
	if got := junitResults(t, r); len(got) != 1 || got[0] != "kv | no-spin | skipped | pre-existing: title" {
		t.Error(got)
	}
	if got := sarifRunOf(t, r).Results; len(got) != 1 || got[0].Level != "note" || *got[0].BaselineState != "unchanged" {
		t.Error(SARIF(r, properties))
	}
	if got := Summary(r); !strings.HasPrefix(got, "## ✅ gyre fuzz: 1 pre-existing\n") {
		t.Error(got)
	}
	for _, text := range []string{JUnit(r), SARIF(r, properties), Summary(r)} {
		if !strings.Contains(text, note) {
			t.Errorf("the note is missing:\n%s", text)
		}
	}
}

func TestEachStateOfAFindingHasAStatus(t *testing.T) {
	for _, state := range finding.States {
		if got := caseWith(state, true).Status.String(); got != string(state) {
			t.Errorf("%s has the status %s", state, got)
		}
	}
}

func TestNoReportOfAFailedCommandLooksGreen(t *testing.T) {
	for s := Holds; !s.Failed(); s++ {
		r := &Report{Tool: "gyre fuzz", Exit: 3, Cases: []Case{{Status: s}}, Notices: []Notice{{Text: "a note"}}}
		if got := strings.Join(junitResults(t, r), "\n"); !strings.Contains(got, "| error | The command ended with exit code 3") {
			t.Errorf("%s: %s", s, got)
		}
		if *sarifRunOf(t, r).Invocations[0].ExecutionSuccessful {
			t.Errorf("%s: the execution is successful", s)
		}
		if got := Summary(r); !strings.HasPrefix(got, "## ❌ gyre fuzz: the command failed") {
			t.Errorf("%s: %s", s, got)
		}
	}
}
