package replay

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/explanation"
)

// A Summary has the results of many replays.
type Summary struct {
	Files       []*File
	Regressions []*baseline.Regression // Verdict has their findings
	Verdict     campaign.Verdict
}

// setState gives a file the state of its finding. If the files are compared with known ones, that is also the status of
// a file that still fails.
func (s *Summary) setState(r *File, compared bool) {
	r.Finding = s.Verdict.Lookup(r.Cause)
	r.State, r.Reason = r.Finding.State, r.Finding.Reason
	if compared && (r.Status == AsRecorded || r.Status == Drifted) {
		r.Status = string(r.State)
	}
	for _, other := range r.others {
		r.Others = append(r.Others, s.Verdict.Lookup(other.cause))
	}
}

// An Unsaved is a violation that the scenario of a file has now, and for whose finding no file stands.
type Unsaved struct {
	File    string
	Bucket  verdict.Bucket
	Finding finding.Finding
}

// Unsaved returns such violations in the order of the files. Several may have the same finding.
func (s *Summary) Unsaved() (all []Unsaved) {
	for _, r := range s.Files {
		for _, other := range r.others {
			if f := s.Verdict.Lookup(other.cause); len(f.Files) == 0 {
				all = append(all, Unsaved{File: r.File, Bucket: other.Labelled(), Finding: f})
			}
		}
	}
	return all
}

// WithoutVerdict returns the problems, except those of files whose verdict differs from their recording. The text of
// such a file says all.
func (s *Summary) WithoutVerdict() []campaign.Problem {
	hasVerdict := func(p campaign.Problem) bool { return p.Outcome == cli.Violated }
	return slices.DeleteFunc(slices.Clone(s.Verdict.Problems), hasVerdict)
}

// Failures returns the regression tests that fail the replay.
func (s *Summary) Failures() (all []*explanation.Failure) {
	for _, r := range s.Files {
		if r.Failure != nil && r.Finding.Fails {
			all = append(all, r.Failure)
		}
	}
	return all
}

// SetBlames copies the Blame of each of the Failures to its file and its finding. It also marks the findings that are
// reported as one.
func (s *Summary) SetBlames() {
	byFinding := map[string][]*explanation.Failure{}
	for _, r := range s.Files {
		if r.Failure != nil && r.Finding.Fails {
			byFinding[r.Finding.ID] = append(byFinding[r.Finding.ID], r.Failure)
		}
	}
	sameAs := explanation.Repeats(byFinding)
	for _, r := range s.Files {
		if r.Failure != nil {
			r.Blame, r.Finding.Blame, r.Finding.SameAs = r.Failure.Blame, r.Failure.Blame, sameAs[r.Finding.ID]
		}
	}
	for i, f := range s.Verdict.Findings {
		s.Verdict.Findings[i].SameAs = sameAs[f.ID]
	}
}

// Reported returns the failures that get a report: those of Failures, and the recordings that fail the replay.
func (s *Summary) Reported() []*explanation.Failure {
	all := s.Failures()
	for _, r := range s.Files {
		if r.Entry != nil && !r.Entry.IsTest() && (r.Status == New || r.Status == StillFailing) {
			all = append(all, r.recordedFailure(len(all) < maxAdvised))
		}
	}
	return all
}

// recordedFailure returns the failure of a recording. With namesBugs, experiments look for its bugs.
func (r *File) recordedFailure(namesBugs bool) *explanation.Failure {
	if r.recording == nil {
		r.recording = explanation.OfEntry(r.Entry, r.File, r.State)
		r.recording.Command = "gyre run " + cli.Quote(r.File) + " -a " + cli.Quote(r.label())
		if namesBugs {
			r.recording.Advise()
		}
	}
	return r.recording
}

// maxAdvised is the number of failures whose bugs a replay names. Each takes seconds.
const maxAdvised = 10

// Print writes the table of the files that need attention, the explanation of each file that has one, the reports of
// failures, the number of files with each status, the list of findings and the problems. With verbose, the table has
// all files, and the list has the regression tests too.
func (s *Summary) Print(w io.Writer, color, verbose bool) {
	rows, counts := [][]string{{"result", "algorithm", "violates", "evidence", "run hash", "file"}}, map[string]int{}
	for _, r := range s.Files {
		counts[r.Status]++
		if verbose || !r.isTest() && r.Status != AsRecorded && r.Status != Known {
			rows = append(rows, []string{r.Status, r.label(), r.Property, display.Evidence(r.Rung), r.Digest, r.File})
		}
	}
	// The header is faint. A status is green if it is fine, and bold red otherwise.
	paintCell := func(row, column int, cell string) string {
		switch {
		case row == 0:
			return cli.Paint(color, cli.Dim, cell)
		case column != 0:
			return cell
		case cell == AsRecorded || cell == Updated || cell == Known || cell == Fixed:
			return cli.Paint(color, cli.Green, cell)
		}
		return cli.Paint(color, cli.BoldRed, cell)
	}
	if len(rows) > 1 {
		fmt.Fprintf(w, "%s\n", cli.LayOut(rows, cli.Width(cli.Unlimited), paintCell))
	}
	for _, r := range s.Files {
		lines := r.Text
		if verbose {
			lines = slices.Concat(lines, r.Rulings)
		}
		if len(lines) == 0 {
			continue
		}
		fmt.Fprintf(w, "%s: %s\n", r.File, r.Status)
		for _, line := range lines {
			fmt.Fprintf(w, "  %s\n", line)
		}
		fmt.Fprintln(w)
	}
	layout := explanation.Options{Width: cli.Width(cli.PageWidth), Color: color, Verbose: verbose}
	reported := s.Reported()
	if len(s.Files) == 1 && s.Files[0].Status == AsRecorded && s.Files[0].Entry != nil { // The user asks about this one.
		reported = append(reported, s.Files[0].recordedFailure(true))
	}
	fmt.Fprint(w, explanation.Reports(explanation.Group(reported), layout))
	total, parts := 0, []string{}
	for _, status := range statuses {
		total += counts[status]
		if n := counts[status]; n > 0 && status == Fixed { // A regression test may have passed for years.
			parts = append(parts, fmt.Sprintf("%d passing", n))
		} else if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, status))
		}
	}
	if n := len(s.Regressions); n > 0 {
		total, parts = total+n, append(parts, fmt.Sprintf("%d with rates above the baseline", n))
	}
	fmt.Fprintf(w, "%s: %s\n", cli.Plural(total, "file"), strings.Join(parts, ", "))
	s.printFindings(w, verbose)
	if problems := campaign.Summary(s.WithoutVerdict(), cli.Width(cli.PageWidth)); problems != "" {
		fmt.Fprintf(w, "\n%s", problems)
	}
}

// knownListMax is the number of findings up to which the closing list includes the known ones.
const knownListMax = 20

// printFindings writes the closing list. A large corpus is mostly known, and those findings are only counted.
func (s *Summary) printFindings(w io.Writer, verbose bool) {
	isDescribed := func(f finding.Finding) bool {
		isOfTest := func(r *File) bool { return r.isTest() && slices.Contains(f.Files, r.File) }
		return !verbose && f.State != finding.Known && slices.ContainsFunc(s.Files, isOfTest)
	}
	listed := slices.DeleteFunc(slices.Clone(s.Verdict.Findings), isDescribed)
	total := len(listed)
	if total > knownListMax {
		listed = slices.DeleteFunc(listed, func(f finding.Finding) bool { return f.State == finding.Known })
	}
	if len(listed) > 0 {
		fmt.Fprintf(w, "\n%s", finding.List(listed, cli.Width(cli.PageWidth)))
	}
	if omitted := total - len(listed); omitted > 0 {
		fmt.Fprintf(w, "%d known findings are not listed (--json has them)\n", omitted)
	}
}
