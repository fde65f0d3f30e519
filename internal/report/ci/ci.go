// Package ci renders the results of a campaign or a replay for CI systems: as JUnit XML, which all of them show, as
// SARIF 2.1.0 for code scanning, and as Markdown with Mermaid for the summary of a job. It returns text; the caller
// writes it.
//
// In all three formats a finding is one case. Its bucket and its cause identify it: as the name in JUnit, as
// fingerprints in SARIF. Neither contains a seed, a time or a path, so a CI system recognizes a finding that comes
// back.
//
// A new format needs its writer in this package, a field and a row of formats in package reportfile, and its flag in
// cmd/gyre/internal/command/ci.go.
package ci

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/explain"
	"gyre/internal/finding"
	"gyre/internal/harness/evidence"
)

// Status is the result of a case.
type Status int

// Results of a case, best first.
const (
	Holds        Status = iota // No run violated the property.
	LeftOut                    // The check was skipped, and Detail says why.
	Fixed                      // The state finding.Fixed.
	Stale                      // The state finding.Stale.
	Recorded                   // The violation in a corpus file still reproduces as recorded.
	Waived                     // There is no verdict, but a waiver excuses that.
	Known                      // The state finding.Known.
	Preexisting                // The state finding.Preexisting.
	Warning                    // A timing assumption that is new or still failing, but must not fail the job.
	Changed                    // Replaying a corpus file gave another result than the recorded one.
	StillFailing               // The state finding.StillFailing.
	New                        // The state finding.New.
	Bad                        // There is no verdict, because of an internal error, an unreadable file or a limit.
)

// String returns the word that reports show.
func (s Status) String() string {
	return [...]string{
		Holds: "holds", LeftOut: "skipped", Recorded: "as recorded", Warning: "warning", Changed: "changed", Bad: "error",
		Fixed: string(finding.Fixed), Stale: string(finding.Stale), Known: string(finding.Known),
		StillFailing: string(finding.StillFailing), New: string(finding.New),
		Preexisting: string(finding.Preexisting), Waived: "waived",
	}[s]
}

// Failed reports whether the status should fail a CI job.
func (s Status) Failed() bool { return s >= Changed }

// Case is one entry of a report: a bucket of equivalent violations, or a property that no run violated.
type Case struct {
	Bucket evidence.Bucket // evidence and class are empty if the property holds
	Status Status
	// Finding is the finding that the case reports, or nil if the case is none. SetFinding sets it.
	Finding *finding.Finding
	// Problem says why the case has no verdict, or is nil. SetProblem sets it.
	Problem *campaign.Problem

	Detail string // a few words if the status does not say everything, such as: holds now, not readable
	Runs   uint64 // runs with this result; 0 if the number has no meaning
	Seed   string
	File   string // corpus file; empty if there is none
	First  int    // line of File at which the scenario begins, from 1; 0 if unknown
	Last   int    // line of File at which the scenario ends
	Size   int    // number of directives in the scenario
	Drawn  int    // number of directives before shrinking; 0 if unknown

	Text    string   // what happened, in one sentence
	More    []string // further lines, which follow the explanation
	Plan    string   // text of the scenario
	Trace   []string // trace lines around the violation
	Diagram string   // Mermaid diagram of the dispute or the trace
	Repeat  string   // command that reproduces the result
	Wall    time.Duration

	// Explanation says why the run has failed, or is nil. All formats render it, so More need not repeat it.
	Explanation *explain.Explanation

	// These are for Go tests, and may be nil.
	Source     *Place // the line at which the test fails or, if that is not known, at which it is declared
	Traces     *Traces
	Exhaustive *Exhaustive
}

// Name returns the stable name of a case, which consists of the property, the evidence and the causal class.
func (c *Case) Name() string {
	b := c.Bucket
	b.Algorithm = ""
	return b.String()
}

// Report is the result of a command.
type Report struct {
	// Tolerates is set if the command reports a violation that need not fail it. Its summary gets no green mark.
	Tolerates bool

	Tool    string      // name of the command: gyre fuzz
	Version string      // of Gyre
	Command string      // the command line
	Facts   [][2]string // figures, name and value
	Cases   []Case
	// Causes sums up the cases that fail, if several of them may have one cause. Reports for people begin with it.
	Causes  []Cause
	Rules   []Rule   // properties of this command's own
	Notices []Notice // problems of the command itself
	Start   time.Time
	Wall    time.Duration
	Exit    int    // exit code
	Cause   *Place // the change that is to blame for what is new, if the caller knows it
	Home    string // a file of the repository, such as the scenario, for alerts that have no file of their own
	Tests   bool   // the cases are Go tests: the class of a bucket is the test, and its algorithm the package

	Seeds uint64 // how many a search has run; under gyre test, the most of any test that has passed
	Night *Night // set if the report joins the shards of a campaign

	// GitHubDir is set in a job of GitHub. It leads from the root of the repository to the directory to which the paths
	// of the report are relative.
	GitHubDir string
}

// A Cause describes one or more cases that fail for the same reason.
type Cause struct {
	State finding.State
	Title string
	Text  string // laid out for a terminal

	// A page shows these, and Text only on request.
	Short   string // Text without the scenario and the events
	Picture *explain.Explanation

	Key   string   // identifies it within the report
	Files []string // of its cases; Text describes the first
}

// Place is a line of a file.
type Place struct {
	File string
	Line int
}

// Notice is a problem of the command itself, such as an interruption.
type Notice struct {
	Error bool // the result is not reliable
	Text  string
}

// Rule describes a property.
type Rule struct {
	ID   string
	Text string // in one sentence
}

// counts returns how many cases have each status.
func (r *Report) counts() map[Status]int {
	n := map[Status]int{}
	for i := range r.Cases {
		n[r.Cases[i].Status]++
	}
	return n
}

// Failed reports whether the report should fail a CI job.
func (r *Report) Failed() bool { return r.Exit != 0 || r.hasFailedCase() || r.hasErrorNotice() }

// HasPassed reports whether the report may say so. Its counts do not, since known findings do not fail it.
func (r *Report) HasPassed() bool { return !r.Failed() && !r.Tolerates }

func (r *Report) hasFailedCase() bool {
	return slices.ContainsFunc(r.Cases, func(c Case) bool { return c.Status.Failed() })
}

func (r *Report) hasErrorNotice() bool {
	return slices.ContainsFunc(r.Notices, func(n Notice) bool { return n.Error })
}

// AllNotices returns the notices that reports show. If nothing else accounts for an exit code other than 0, one of
// them does, so that no report of a failed command looks green.
func (r *Report) AllNotices() []Notice {
	if r.Exit == 0 || r.hasFailedCase() || r.hasErrorNotice() {
		return r.Notices
	}
	text := fmt.Sprintf("The command ended with exit code %d. Its output says why.", r.Exit)
	return append(slices.Clone(r.Notices), Notice{Error: true, Text: text})
}

// casesWhere returns the cases that pick selects, the worst status first.
func (r *Report) casesWhere(pick func(*Case) bool) []*Case {
	var list []*Case
	for i := range r.Cases {
		if pick(&r.Cases[i]) {
			list = append(list, &r.Cases[i])
		}
	}
	slices.SortStableFunc(list, Compare)
	return list
}

// Compare orders cases for reports: the worst status first, and within a status by rank, so that timing assumptions
// come last.
func Compare(a, b *Case) int {
	return cmp.Or(cmp.Compare(b.Status, a.Status), cmp.Compare(a.rank(), b.rank()))
}

// Sorted returns all cases, the worst first.
func (r *Report) Sorted() []*Case { return r.casesWhere(func(*Case) bool { return true }) }

// Outcome summarizes the report in one line by counting the cases of each status, as in "2 new, 1 known".
func (r *Report) Outcome() string {
	counts := r.counts()
	var parts []string
	if r.Failed() && !r.hasFailedCase() {
		parts = append(parts, "the command failed")
	}
	for _, s := range []Status{
		New, StillFailing, Changed, Bad, Warning, Preexisting, Known, Waived, Recorded, Stale, Fixed, Holds, LeftOut,
	} {
		// Tests that pass are worth counting, but properties that hold are not.
		if counts[s] > 0 && (s != Holds || r.Tests) {
			parts = append(parts, describeCount(counts[s], s))
		}
	}
	switch {
	case len(parts) > 0:
		return strings.Join(parts, ", ")
	case r.Tests:
		return "no test was run"
	}
	return "nothing is violated"
}

// Merge adds the results of another report to r. The cases stay Go tests only if those of both reports are.
func (r *Report) Merge(other *Report) {
	if len(other.Cases) > 0 {
		r.Tests = other.Tests && (r.Tests || len(r.Cases) == 0)
	}
	r.Cases, r.Notices = append(r.Cases, other.Cases...), append(r.Notices, other.Notices...)
	r.Causes = append(r.Causes, other.Causes...)
	r.Seeds += other.Seeds
	for _, rule := range other.Rules {
		if !slices.Contains(r.Rules, rule) {
			r.Rules = append(r.Rules, rule)
		}
	}
}
