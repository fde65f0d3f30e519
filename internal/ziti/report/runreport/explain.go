package runreport

import (
	"fmt"
	"time"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/scenarios/play"
)

// Why returns the sentence about why a property matters.
func Why(property string) string {
	for _, p := range checker.AllProperties() {
		if p.Name == property {
			return p.Why
		}
	}
	return ""
}

// printChains explains each violation with --verbose: why the property matters, which terminator is concerned, and the
// steps that led to the violation.
func (r *Report) printChains() {
	if !r.Verbose {
		return
	}
	for _, o := range r.Runs {
		for i := range o.Report.Verdicts {
			if v := &o.Report.Verdicts[i]; v.Status == verdict.Violated && o.Fault == nil {
				r.printChain(o, v)
			}
		}
	}
}

// printChain prints one violation with the definition of its property, followed by the steps that caused it.
func (r *Report) printChain(o Run, v *verdict.Verdict) {
	subject := ""
	if v.Subject.Router != 0 {
		subject = ", " + play.Subject(o.Names, v.Subject)
	}
	name := cli.Paint(r.Color, cli.Bold, v.Property)
	text := fmt.Sprintf("%s, %s%s: %s", Name(o.Algorithm), name, subject, Why(v.Property))
	fmt.Fprintf(r.W, "chain    %s", cli.Hang(text, cli.Width(cli.Unlimited), 9))
	r.printSteps(explanation.Chain(v, o.Names))
	fmt.Fprintln(r.W)
}

// printSteps prints an explanation, which may be nil, below a heading that stands for its summary.
func (r *Report) printSteps(e *explain.Explanation) {
	if e == nil {
		return
	}
	e.Summary = ""
	for i := range e.Steps { // The verdicts and gyre trace have milliseconds too.
		e.Steps[i].At = e.Steps[i].At.Truncate(time.Millisecond)
	}
	for _, line := range e.AllLines(min(cli.Width(cli.PageWidth), cli.PageWidth)) {
		fmt.Fprintln(r.W, line)
	}
}

// printDisputes shows one period of each spin: which node wrote what, and which read made it do so.
func (r *Report) printDisputes() {
	for _, o := range r.Runs {
		for i := range o.Report.Verdicts {
			v := &o.Report.Verdicts[i]
			if d := v.Dispute; d != nil && o.Fault == nil {
				r.printDispute(o, v, d)
			}
		}
	}
}

// printDispute prints one cycle of a spin (an endless loop that creates and deletes a terminator): the kind of
// loop, and what each node read and wrote. With --verbose it adds a Mermaid diagram.
func (r *Report) printDispute(o Run, v *verdict.Verdict, d *verdict.Dispute) {
	terminator := play.Subject(o.Names, v.Subject)
	text := fmt.Sprintf("%s, %s, %s: %s", Name(o.Algorithm), terminator, cli.Paint(r.Color, cli.Bold, d.Class), d.Why)
	fmt.Fprintf(r.W, "dispute  %s", cli.Hang(text, cli.Width(cli.Unlimited), len("dispute  ")))
	r.printSteps(explanation.WithCause(v, o.Names))
	if r.Verbose {
		fmt.Fprintf(r.W, "\n%s", d.Mermaid())
	}
	fmt.Fprintln(r.W)
}
