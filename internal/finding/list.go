package finding

import (
	"cmp"
	"fmt"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/wrap"
)

// Count summarizes findings by state, as in "2 new, 1 known". It returns "no findings" if there are none.
func Count(findings []Finding) string {
	n := map[State]int{}
	for _, f := range findings {
		if f.SameAs == "" {
			n[f.State]++
		}
	}
	var parts []string
	for _, state := range States {
		if n[state] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n[state], state))
		}
	}
	return cmp.Or(strings.Join(parts, ", "), "no findings")
}

// List formats the list of findings with which a command ends, for a terminal of the given width. It returns "" if
// there are none. Paths are never wrapped, so that they can be copied.
func List(findings []Finding, width int) string {
	if len(findings) == 0 {
		return ""
	}
	stateWidth := 0
	for _, f := range findings {
		stateWidth = max(stateWidth, len(f.State))
	}
	indent := strings.Repeat(" ", stateWidth+4) // the column of states has two spaces on each side
	var b strings.Builder
	fmt.Fprintf(&b, "Findings: %s\n", Count(findings))
	shown := map[string]bool{} // the guilty hunks whose diffs have been listed
	for _, f := range findings {
		if f.SameAs != "" {
			continue
		}
		var lines []string
		for _, paragraph := range append([]string{f.Title()}, f.Remarks()...) {
			lines = append(lines, wrap.Words(oneLine(paragraph), max(width-len(indent), minTextWidth))...)
		}
		if len(f.Files) > 0 {
			lines = append(lines, describeFiles(f.Files))
		}
		if f.Blame.IsKnown() && !shown[f.Blame.Key()] {
			shown[f.Blame.Key()] = true
			lines = append(lines, f.Blame.Details(max(width-len(indent), minTextWidth))...)
		}
		fmt.Fprintf(&b, "  %-*s  %s\n", stateWidth, f.State, strings.Join(lines, "\n"+indent))
	}
	return b.String()
}

// minTextWidth keeps the list readable on a very narrow terminal.
const minTextWidth = 20

// Title returns the line that names the finding for people.
func (f *Finding) Title() string { return display.Cause(cmp.Or(f.Summary, f.Cause)) }

// Remarks returns what a reader needs to know besides the title and the state. All reports use these words.
func (f *Finding) Remarks() (remarks []string) {
	if len(f.Subjects) > 0 {
		remarks = append(remarks, "in "+cli.Few(f.Subjects))
	}
	if f.Rank == Timing {
		remarks = append(remarks, f.timingRemark())
	}
	switch f.State {
	case Known:
		label := "accepted: "
		if f.LacksAcceptance {
			label = "reason: "
		}
		remarks = append(remarks, label+f.Reason)
	case Fixed:
		remarks = append(remarks, "its reproducer passes, and so does a search around it")
		if f.Reason != "" {
			remarks = append(remarks, "it is still accepted, so the run would not fail if it came back")
		}
	case Stale:
		remark := "it did not occur, but whether it is fixed is not known"
		if len(f.Notes) == 0 {
			remark += ": its reproducer no longer fits the code, or the search around it is incomplete"
		}
		remarks = append(remarks, remark)
	case New, StillFailing, Preexisting: // these need no explanation, or have it in their notes
	}
	remarks = append(remarks, f.Notes...)
	if f.Blame != nil {
		remarks = append(remarks, f.Blame.String())
	}
	return remarks
}

func (f *Finding) timingRemark() string {
	remark := "a timing assumption"
	if f.Delay > 0 {
		remark += fmt.Sprintf(": a delay of %v suffices", f.Delay)
	}
	if f.IsWarning() {
		remark += " (only a warning)"
	}
	return remark
}

func describeFiles(files []string) string {
	first := oneLine(files[0])
	if len(files) == 1 {
		return first
	}
	return fmt.Sprintf("%s and %d more", first, len(files)-1)
}
