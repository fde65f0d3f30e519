package programreport

import (
	"fmt"
	"io"
	"strings"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
)

// A Printer shows a campaign on the terminal, or as JSON.
type Printer struct {
	Live  *cli.Live
	Start time.Time

	out    io.Writer
	asJSON bool
}

// NewPrinter returns a printer for a campaign that begins now.
func NewPrinter(out io.Writer, live *cli.Live, asJSON bool) *Printer {
	return &Printer{Live: live, Start: time.Now(), out: out, asJSON: asJSON}
}

// Totals says how much the campaign has run. It counts only generated scenarios, so a campaign that a saved finding or
// the scenario as written has ended has no totals.
func (p *Printer) Totals(r *program.Result) string {
	if r.Seeds == 0 {
		return "before the first generated scenario had finished  " + cli.Wall(time.Since(p.Start))
	}
	return fmt.Sprintf("%s  %s of virtual time  %s", cli.Plural(int(r.Seeds), "run"), r.Virtual,
		cli.Wall(time.Since(p.Start)))
}

// Progress updates the progress line after a seed.
func (p *Printer) Progress(r *program.Result) { p.Live.Show(func() string { return p.Totals(r) }) }

// Replayed updates the progress line while saved findings are replayed.
func (p *Printer) Replayed(what string, done, total int) {
	p.Live.Show(func() string {
		return fmt.Sprintf("replayed %d of %d %s  %s", done, total, what, cli.Wall(time.Since(p.Start)))
	})
}

// Shrinking updates the progress line while a failure is being shrunk.
func (p *Printer) Shrinking(f *program.Finding) { showShrinking(p.Live, f) }

// Found prints a finding that has just been shrunk, with its whole scenario, so that it is not lost even if it could
// not be saved.
func (p *Printer) Found(r *program.Reproducer) {
	if p.asJSON {
		return
	}
	p.Live.Clear()
	fmt.Fprintf(p.out, "%s  violated  %s\n  %s\n", r.Plan.Name, r.Violation.Proven(), r.Violation)
	Shrunk(p.out, r.Finding, r.File)
	fmt.Fprintln(p.out)
}

// Campaign prints the result of a fuzzing campaign: the verdict with the totals, the assertions that no run satisfied,
// and the findings. If the outcome is inconclusive, unknown says why.
func (p *Printer) Campaign(c *program.Campaign, r *program.Result, outcome cli.Outcome, unknown string) error {
	if p.asJSON {
		return JSON(p.out, r, outcome, time.Since(p.Start))
	}
	verdict := string(outcome)
	switch {
	case outcome == cli.Inconclusive:
		verdict = "unknown  " + unknown
	case outcome == cli.Holds && anyOccurred(r.Findings):
		verdict = "nothing new"
	case outcome == cli.BadUsage || outcome == cli.InternalError:
		verdict = "error"
	}
	fmt.Fprintf(p.out, "%s  %s  %s\n", c.Base.Name, verdict, p.Totals(r))
	printUnmet(p.out, &c.Search)
	fmt.Fprint(p.out, Findings(r))
	if outcome == cli.Holds && !anyOccurred(r.Findings) {
		fmt.Fprint(p.out, cli.Hang(passCaveat, cli.Width(cli.PageWidth), 0))
	}
	return nil
}

// passCaveat says what a campaign without a failure has shown.
const passCaveat = "This is a sample, not a proof: the scenario's expectations and the built-in checks held under " +
	"the faults of these seeds. Other faults may break them, and nothing else was checked. To search further, use " +
	"--for or more --seeds."

func anyOccurred(findings []finding.Finding) bool {
	for _, f := range findings {
		if f.State.Occurred() {
			return true
		}
	}
	return false
}

// AddNotes adds notes for the user to the result of a campaign: the unsupported features that the programs used, what
// could not be checked, how many operations of clients were answered, and how to continue after an interruption.
func AddNotes(r *program.Result, c *program.Campaign, interrupted bool) {
	const maxUnjudged = 5
	r.Notes = append(r.Notes, c.Missing...)
	r.Notes = append(r.Notes, c.Unjudged[:min(len(c.Unjudged), maxUnjudged)]...)
	if len(c.Unjudged) > maxUnjudged {
		r.Notes = append(r.Notes, fmt.Sprintf("and %d more", len(c.Unjudged)-maxUnjudged))
	}
	if answered := c.Answered(); answered.Calls > 0 {
		r.Notes = append(r.Notes, answered.String())
	}
	if note := c.SweepNote(r.Seeds); note != "" {
		r.Notes = append(r.Notes, note)
	}
	if r.Resumed > 0 {
		r.Notes = append(r.Notes, "resumed after "+cli.Plural(int(r.Resumed), "run"))
	}
	if interrupted && c.Corpus != "" {
		r.Notes = append(r.Notes, "to continue, run: "+c.ResumeCommand())
	}
}

// Findings formats the notes of a campaign or a replay, and the list of its findings.
func Findings(r *program.Result) string {
	var b strings.Builder
	for _, note := range r.Notes {
		fmt.Fprintln(&b, "note:", strings.TrimSpace(note))
	}
	return b.String() + finding.List(r.Findings, cli.Width(cli.PageWidth))
}

// printUnmet prints the assertions of the programs that no run satisfied.
func printUnmet(w io.Writer, s *program.Search) {
	unmet := s.Unmet()
	if len(unmet) == 0 {
		return
	}
	fmt.Fprintln(w, "\nNo run satisfied these assertions, so the cases they describe are untested:")
	for _, a := range unmet {
		fmt.Fprintf(w, "  %s  %s\n", cli.Printable(a.String()), a.Place)
	}
}
