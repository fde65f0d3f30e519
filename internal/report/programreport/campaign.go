package programreport

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/gosim/program"
	"gyre/internal/redact"
)

// A Printer shows a campaign on the terminal, or as JSON.
type Printer struct {
	Live  *cli.Live
	Start time.Time
	Color bool

	out    io.Writer
	asJSON bool
	mu     sync.Mutex // guards Live, since failures are shrunk on the workers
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
	return fmt.Sprintf("%s  %s of virtual time  %s", cli.Plural(int(r.Seeds), "run"), display.Time(r.Virtual),
		cli.Wall(time.Since(p.Start)))
}

// Progress updates the progress line after a seed.
func (p *Printer) Progress(r *program.Result) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Live.Show(func() string {
		if r.IsUntested { // The user should not have to wait for the end to learn that.
			return p.Totals(r) + "  no verdict: see gyre run"
		}
		if r.Pending > 0 {
			return p.Totals(r) + "  " + cli.Plural(r.Pending, "failure") + " to shrink"
		}
		return p.Totals(r)
	})
}

// KeepAlive shows the elapsed time while a long run leaves nothing else to show, until stop is called.
func (p *Printer) KeepAlive() (stop func()) {
	return cli.Every(time.Second, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.Live.ShowIfIdle(func() string { return "a long run is under way  " + cli.Wall(time.Since(p.Start)) })
	})
}

// Replayed updates the progress line while saved findings are replayed.
func (p *Printer) Replayed(what string, done, total int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Live.Show(func() string {
		return fmt.Sprintf("replayed %d of %d %s  %s", done, total, what, cli.Wall(time.Since(p.Start)))
	})
}

// Shrinking updates the progress line while a failure is being shrunk.
func (p *Printer) Shrinking(f *program.Finding) {
	p.mu.Lock()
	defer p.mu.Unlock()
	showShrinking(p.Live, f)
}

// Explaining updates the progress line while a failure is being explained.
func (p *Printer) Explaining(runs int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	showExplaining(p.Live, runs)
}

// Found prints a finding with its explanation. One that has just been shrunk also has its whole scenario, so that it is
// not lost even if it could not be saved.
func (p *Printer) Found(f *campaign.Failure[*program.Case]) {
	if p.asJSON || f.Saving == campaign.Replayed && f.Case.Explanation == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Live.Clear()
	found := f.Case.Finding
	fmt.Fprintf(p.out, "%s  %s  %s\n  %s\n", found.Plan.Name, cli.PaintVerdict(p.Color, "violated"),
		found.Violation.Proven(), found.Violation)
	e := WithDebug(found.Explanation, found.Plan, f.File)
	switch {
	case f.Saving == campaign.Replayed:
		Because(p.out, found.Violation, e)
	case f.Finding.State == finding.Preexisting:
		printExplanation(p.out, e)
		printShrunk(p.out, found, found.Text(), "the base has it too, so it is not saved\n"+copyAdvice)
	default:
		printExplanation(p.out, e)
		Shrunk(p.out, found, f.File)
	}
	fmt.Fprintln(p.out)
}

// Campaign prints the result of a fuzzing campaign: the verdict with the totals, the assertions that no run satisfied,
// the findings, and what was not checked.
func (p *Printer) Campaign(s *program.Search, r *program.Result, outcome cli.Outcome) error {
	if p.asJSON {
		return JSON(p.out, r, outcome, time.Since(p.Start))
	}
	verdict := string(outcome)
	switch {
	case outcome == cli.Inconclusive:
		verdict = "unknown"
	case outcome == cli.Holds && anyOccurred(r.Findings):
		verdict = "nothing new"
	case outcome == cli.BadUsage || outcome == cli.InternalError:
		verdict = "error"
	}
	fmt.Fprintf(p.out, "%s  %s  %s\n", s.Base.Name, cli.PaintVerdict(p.Color, verdict),
		p.Totals(r)+Unchecked(r.Requests.Unchecked))
	Requests(p.out, s.Base, &r.Requests)
	printUnmet(p.out, s)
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

// Findings formats the notes of a campaign or a replay, the list of its findings, and its problems.
func Findings(r *program.Result) string {
	var b strings.Builder
	for _, note := range redact.Value(r.Notes) {
		Note(&b, note)
	}
	width := cli.Width(cli.PageWidth)
	return b.String() + finding.List(redact.Value(r.Findings), width) + campaign.Summary(redact.Value(r.Problems), width)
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
