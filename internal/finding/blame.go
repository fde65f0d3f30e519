package finding

import (
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/wrap"
)

// A Blame is the result of the experiment that looks for the hunks of a change that cause a finding. It explains the
// finding, and has no effect on its state.
type Blame struct {
	Base string `json:"base,omitempty"` // the commit to which subsets of the change were applied
	// Inconclusive is a clause that says why nothing is blamed. It is empty if and only if there are Hunks.
	Inconclusive string `json:"inconclusive,omitempty"`
	// Old means that the finding needs no edit: Base, the oldest commit that was to be tried, has it too.
	Old bool `json:"old,omitempty"`

	// Deciding means that there was no experiment. Each of Hunks is a changed line at which the failure is decided.
	Deciding bool `json:"deciding,omitempty"`

	// Commit has brought the Hunks, and Subject is the first line of its message. Both are empty if the hunks are not
	// committed, or if no single commit is known.
	Commit  string `json:"commit,omitempty"`
	Subject string `json:"subject,omitempty"`

	Hunks    []Hunk `json:"hunks,omitempty"`
	Of       int    `json:"of,omitempty"`       // the number of hunks among which they were sought
	Evidence string `json:"evidence,omitempty"` // sentences that say which runs have confirmed them
	// Event is the first step of the failing run that differs without the hunks, if the subject can tell. Difference has
	// its lines.
	Event      *Event   `json:"event,omitempty"`
	Difference []string `json:"difference,omitempty"`
	// Unexplained names the failures of the finding, such as its tests, for which no hunks are known.
	Unexplained []string `json:"unexplained,omitempty"`
}

// A NamedBlame is the result for one of several failures of a finding. Blame is nil if that was not tried.
type NamedBlame struct {
	Name string
	*Blame
}

// JoinBlames returns the result for a whole finding, which has the hunks of all its failures.
func JoinBlames(results []NamedBlame) *Blame {
	if len(results) == 0 {
		return nil
	}
	first := results[max(0, slices.IndexFunc(results, NamedBlame.IsKnown))].Blame
	if len(results) == 1 || first == nil {
		return first
	}
	sum := *first
	sum.Hunks = nil
	var evidence []string
	for _, r := range results {
		sum.Old = sum.Old && r.Blame != nil && r.Old
		if !r.IsKnown() {
			sum.Unexplained = append(sum.Unexplained, r.Name)
			continue
		}
		if r.Commit != sum.Commit {
			sum.Commit, sum.Subject = "", ""
		}
		added := slices.DeleteFunc(slices.Clone(r.Hunks), func(h Hunk) bool { return slices.Contains(sum.Hunks, h) })
		if len(added) > 0 {
			sum.Hunks = append(sum.Hunks, added...)
			evidence = append(evidence, fmt.Sprintf("For %s, it is %s. %s", r.Name, cli.Few(r.names()), r.Evidence))
		}
	}
	if len(evidence) > 1 {
		sum.Evidence, sum.Event, sum.Difference = cli.Printable(strings.Join(evidence, " ")), nil, nil
	}
	sum.Of = max(sum.Of, len(sum.Hunks))
	return &sum
}

// A Hunk is an edit that causes a finding.
type Hunk struct {
	File string `json:"file"`
	// Line and EndLine are the first and the last line in the working tree. For a hunk that only removes lines, both are
	// the line that follows these.
	Line     int    `json:"line"`
	EndLine  int    `json:"endLine"`
	Function string `json:"function,omitempty"`
	Diff     string `json:"diff"` // the lines of a unified diff, without its headers
}

// String names the hunk, as in "cache.go:12 in Cache.Get".
func (h Hunk) String() string {
	if h.Function == "" {
		return fmt.Sprintf("%s:%d", h.File, h.Line)
	}
	return fmt.Sprintf("%s:%d in %s", h.File, h.Line, h.Function)
}

// IsKnown reports whether b, which may be nil, blames some hunks.
func (b *Blame) IsKnown() bool { return b != nil && len(b.Hunks) > 0 }

// Key is the same for findings that have the same guilty hunks, and empty if these are not known.
func (b *Blame) Key() string {
	if !b.IsKnown() {
		return ""
	}
	return strings.Join(b.names(), "\n")
}

// SharesHunk reports whether some hunk is guilty in both results, which may be nil.
func (b *Blame) SharesHunk(other *Blame) bool {
	return b.IsKnown() && other.IsKnown() &&
		slices.ContainsFunc(b.names(), func(name string) bool { return slices.Contains(other.names(), name) })
}

func (b *Blame) names() (names []string) {
	for _, h := range b.Hunks {
		names = append(names, h.String())
	}
	return names
}

// isNearlyAll reports whether so many of the hunks are blamed that a list of them would only repeat the change.
func (b *Blame) isNearlyAll() bool {
	const fewHunks = 3
	return !b.Deciding && len(b.Hunks) > fewHunks && 5*len(b.Hunks) >= 4*b.Of
}

// String sums up the result in a clause.
func (b *Blame) String() string {
	if !b.IsKnown() {
		return "no edit is blamed: " + b.Inconclusive
	}
	text := fmt.Sprintf("caused by %s (%d of %s since %.8s)", cli.Few(b.names()), len(b.Hunks), cli.Plural(b.Of, "hunk"),
		b.Base)
	switch {
	case b.Deciding:
		text = fmt.Sprintf("decided at %s (changed since %.8s)", cli.Few(b.names()), b.Base)
	case b.Commit != "" && b.isNearlyAll():
		text = fmt.Sprintf("caused by commit %.8s %q, which cannot be narrowed down to fewer than %d of its %s",
			b.Commit, b.Subject, len(b.Hunks), cli.Plural(b.Of, "hunk"))
	case b.Commit != "":
		text = fmt.Sprintf("caused by %s (commit %.8s %q)", cli.Few(b.names()), b.Commit, b.Subject)
	case b.isNearlyAll():
		text = fmt.Sprintf("caused by the change since %.8s, which cannot be narrowed down to fewer than %d of its %s",
			b.Base, len(b.Hunks), cli.Plural(b.Of, "hunk"))
	}
	if len(b.Unexplained) > 0 {
		text += "; for " + cli.Few(b.Unexplained) + ", the cause is not known"
	}
	return text
}

// diff returns the lines of the guilty hunks, each hunk below a heading that names it. Only their context is cut to
// the width, since the end of another line may be all that has changed.
func (b *Blame) diff(width int) (lines []string) {
	for _, h := range b.Hunks {
		lines = append(lines, cli.Printable("@@ "+h.String()))
		for line := range strings.Lines(h.Diff) {
			line = cli.Printable(strings.ReplaceAll(strings.TrimRight(line, " \r\n"), "\t", "  "))
			if strings.HasPrefix(line, " ") {
				line = cli.Truncate(line, width, "...")
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// Details returns the lines that follow the summary: the diff, the evidence and the first difference. There are none
// if b, which may be nil, blames nothing or nearly everything.
func (b *Blame) Details(width int) []string {
	if !b.IsKnown() || b.isNearlyAll() {
		return nil
	}
	lines := append(b.diff(width), wrap.Words(b.Evidence, width)...)
	for _, line := range b.Difference {
		lines = append(lines, cli.Printable(line))
	}
	return lines
}
