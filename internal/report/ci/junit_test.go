package ci

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

func TestJUnitCountsTheCasesOfEachSuiteAndOfAll(t *testing.T) {
	r := &Report{Start: time.Unix(0, 0), Facts: [][2]string{{"runs", "7"}}}
	for _, s := range []Status{Holds, New, Bad, Bad, Known, Stale, LeftOut} {
		r.Cases = append(r.Cases, Case{Bucket: evidence.Bucket{Algorithm: "a"}, Status: s, Wall: time.Second})
	}
	r.Cases = append(r.Cases, Case{Bucket: evidence.Bucket{Algorithm: "b"}, Status: Warning})
	text := JUnit(r)
	for _, want := range []string{
		`<testsuites name="" tests="8" failures="1" errors="2" skipped="4"`,
		`<testsuite name="a" tests="7" failures="1" errors="2" skipped="3" time="7.000" timestamp="1970-01-01T00:00:00">`,
		`<property name="version"`, `<property name="runs" value="7">`,
	} {
		if !strings.Contains(text, want) {
			t.Errorf("no %s in\n%s", want, text)
		}
	}
	if strings.Count(text, "<testsuite ") != 2 {
		t.Errorf("want no suite for notices:\n%s", text)
	}
}

func TestJUnitTellsFindingsOfOneBucketApart(t *testing.T) {
	found, other := caseWith(finding.New, true), Case{Bucket: evidence.Bucket{Property: "other"}}
	for want, cases := range [][]Case{{found, other}, {found, {Bucket: found.Bucket}}, {found, found}} {
		if text := JUnit(&Report{Cases: cases}); strings.Count(text, `name="no-spin [id]`) != want {
			t.Errorf("want %d names with an id in\n%s", want, text)
		}
	}
}

func TestJUnitOutputOfCasesThatDoNotFail(t *testing.T) {
	for want, c := range map[string]Case{
		"in TestA\naccepted: harmless":        caseWith(finding.Known, false),
		"fixed: title":                        caseWith(finding.Fixed, false),
		"why":                                 {Status: Recorded, Text: "why"},
		"exhaustive search complete: all 3":   {Exhaustive: &Exhaustive{true, "all 3"}},
		"exhaustive search incomplete: a few": {Exhaustive: &Exhaustive{false, "a few"}},
	} {
		got := toJUnitCase(&Report{}, &c)
		if got.Out != want || (got.Properties != nil) != (c.Exhaustive != nil) {
			t.Errorf("got %+v, want the output %q", got, want)
		}
		if got.Skipped != nil && *got.Skipped != (junitResult{Message: "known: title"}) {
			t.Errorf("it is skipped with %+v", *got.Skipped)
		}
	}
	if got := noticeSuite(&Report{Notices: []Notice{{Text: "interrupted"}}}).Cases[0].Out; got != "interrupted" {
		t.Errorf("the output of a notice is %q", got)
	}
}

func TestJUnitPointsToTheSourceIfThereIsNoFile(t *testing.T) {
	for file, want := range map[string]string{"": "a_test.go:3", "saved": "saved:1"} {
		c := toJUnitCase(&Report{}, &Case{File: file, First: 1, Source: &Place{"a_test.go", 3}})
		if got := fmt.Sprint(c.File, ":", c.Line); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestJUnitFailureHasAllThatIsKnown(t *testing.T) {
	c := caseWith(finding.New, true)
	c.Seed, c.File, c.Repeat = "7", "saved", "gyre replay"
	c.More, c.Plan, c.Trace = []string{"more"}, "plan\n", []string{"one", "two"}
	for c, want := range map[*Case]junitResult{
		{Status: New}: {Message: "new"},
		&c: {"new: title", "no-spin", "bucket    kv no-spin\nseed      7\nfile      saved\nreproduce gyre replay\n" +
			"in TestA\nmore\n\nplan\n\none\ntwo\n"},
	} {
		if got := *toJUnitCase(&Report{}, c).Failure; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestJUnitHasTheWholeOfALongText(t *testing.T) {
	text := strings.Repeat("output\n", 1000) + "the last line"
	got := toJUnitCase(&Report{}, &Case{Status: New, Text: text}).Failure
	if len(got.Message) > textMax || !strings.Contains(got.Text, text) {
		t.Errorf("the message has %d bytes, and the text %d", len(got.Message), len(got.Text))
	}
}

func TestJUnitMessageLeavesRemarksToTheBody(t *testing.T) {
	for _, status := range []Status{New, Bad, Known, Warning, Preexisting, Fixed} {
		text := JUnit(&Report{Cases: []Case{{Status: status, Text: "web is missing; a repair should take 1s + 2s"}}})
		hasShortMessage := status == Fixed || strings.Contains(text, `: web is missing"`)
		if !hasShortMessage || !strings.Contains(text, "should take 1s + 2s") {
			t.Errorf("want a short message, and the rest below it:\n%s", text)
		}
	}
}
