package page

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/explain"
	"gyre/internal/harness/evidence"
	"gyre/internal/report/ci"
)

func TestCasesAreGroupedByPropertyWorstFirst(t *testing.T) {
	of := func(algorithm, property string, status ci.Status, runs uint64) ci.Case {
		return ci.Case{Bucket: evidence.Bucket{Algorithm: algorithm, Property: property}, Status: status, Runs: runs}
	}
	c := &Cases{Rules: []ci.Rule{{ID: "p", Text: "why"}}, Report: &ci.Report{Cases: []ci.Case{
		of("a", "q", ci.Known, 1), of("a", "p", ci.Known, 9), of("b", "p", ci.New, 2), of("c", "p", ci.New, 3),
		of("a", "r", ci.Holds, 0), of("b", "q", ci.Holds, 0), of("a", "s", ci.Holds, 0),
	}}}
	var got []string
	for _, group := range c.Violated() {
		text := group.ID + " (" + group.Text + "):"
		for _, x := range group.Cases {
			text += fmt.Sprint(" ", x.Runs)
		}
		got = append(got, text)
	}
	if want := []string{"p (why): 3 2 9", "q (): 1"}; !slices.Equal(got, want) {
		t.Errorf("violated: %q, want %q", got, want)
	}
	if got, want := c.Held(), [][2]string{{"a", "r, s"}, {"b", "q"}}; !slices.Equal(got, want) {
		t.Errorf("held: %q, want %q", got, want)
	}
}

func TestUpToThreeFailuresStartExpanded(t *testing.T) {
	failed, known := ci.Case{Status: ci.New}, ci.Case{Status: ci.Known}
	for n, want := range map[int]bool{3: true, 4: false} {
		c := &Cases{Report: &ci.Report{Cases: append(slices.Repeat([]ci.Case{failed}, n), known)}}
		if c.StartsExpanded(&failed) != want || c.StartsExpanded(&known) {
			t.Errorf("of %d failures, one is expanded: %t", n, c.StartsExpanded(&failed))
		}
	}
}

// The picture is 720 by 160 pixels with a margin of 4, and its axes end where the longer campaign does.
func TestCoverageCurveSharesItsAxesWithTheEarlierCampaign(t *testing.T) {
	c := &Cases{History: &campaign.History{Reached: []int{5, 10}}}
	if got := c.Curve(c.History); got != "360,80 716,4 716,4" {
		t.Errorf("alone: %s", got)
	}
	c.Earlier = &campaign.History{Reached: []int{1, 2, 3, 20}}
	if got := c.Curve(c.History); got != "182,118 360,80 360,80" {
		t.Errorf("beside a longer one: %s", got)
	}
}

func TestCauseHasAPictureWithItsDecidingStep(t *testing.T) {
	steps := []explain.Step{{Actor: "rtr1", Peer: "ctl1", Text: "asks"}, {Actor: "ctl1", Text: "drops it", Decides: true}}
	report := &ci.Report{Causes: []ci.Cause{{Title: "orphan", Picture: &explain.Explanation{Steps: steps}}}}
	var html strings.Builder
	if err := WriteCases(&html, &Cases{Report: report}); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`(?s)orphan.*<svg.*asks.*-step decides">.*drops it.*Each finding`).MatchString(html.String()) {
		t.Errorf("the picture is missing, or hidden among the details:\n%s", &html)
	}
}

func TestOnlyAGreenPageSaysThatItHasPassed(t *testing.T) {
	known := []ci.Case{{Status: ci.Known}}
	for want, report := range map[string]*ci.Report{
		"Passed: nothing is violated":           {},
		"Passed. Findings: 1 known":             {Cases: known},
		"Findings: 1 new":                       {Cases: []ci.Case{{Status: ci.New}}},
		"Findings: the command failed, 1 known": {Cases: known, Exit: 3},
	} {
		var html strings.Builder
		if err := WriteCases(&html, &Cases{Report: report}); err != nil || !strings.Contains(html.String(), "<h1>"+want+"<") {
			t.Errorf("the heading is not %q: %v", want, err)
		}
	}
}
