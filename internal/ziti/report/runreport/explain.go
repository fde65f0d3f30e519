package runreport

import (
	"fmt"
	"strings"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/trace"
	"gyre/scenarios/play"
	"gyre/sim"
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
// steps that led to the violation, newest first.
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

// printChain prints one violation with the definition of its property, followed by a table of the steps that
// caused it, newest first.
func (r *Report) printChain(o Run, v *verdict.Verdict) {
	subject := ""
	// Name the terminator and the step, if the violation has them.
	if v.Subject.Router != 0 {
		subject = ", " + play.Subject(o.Names, v.Subject)
	}
	at := ""
	if v.Step != 0 {
		at = fmt.Sprintf(", step %d", v.Step)
	}
	name := cli.Paint(r.Color, cli.Bold, v.Property)
	text := fmt.Sprintf("%s, %s%s%s: %s", o.Algorithm.Label(), name, subject, at, Why(v.Property))
	fmt.Fprintf(r.W, "chain    %s", cli.Hang(text, cli.Width(cli.Unlimited), 9))
	var rows [][]string
	for _, link := range v.Chain {
		step := "-"
		if link.Step != 0 {
			step = fmt.Sprint(link.Step)
		}
		rows = append(rows, []string{"  " + trace.Clock(link.At), step, o.Names.Name(sim.Nodes, uint64(link.Node)),
			link.What})
	}
	fmt.Fprintf(r.W, "%s\n", cli.LayOut(rows, cli.Width(cli.Unlimited), nil))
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
	text := fmt.Sprintf("%s, %s, %s: %s", o.Algorithm.Label(), terminator, cli.Paint(r.Color, cli.Bold, d.Class), d.Why)
	fmt.Fprintf(r.W, "dispute  %s", cli.Hang(text, cli.Width(cli.Unlimited), len("dispute  ")))

	const minRoom = 40 // columns, however narrow the terminal is
	pageWidth := min(cli.Width(cli.PageWidth), cli.PageWidth)
	room := max(minRoom, pageWidth-continuationIndent)
	for _, line := range d.Words(o.Names) {
		indent := "  "
		for _, part := range wrapText(line, room) {
			fmt.Fprintf(r.W, "%s%s\n", indent, part)
			indent = "  " + strings.Repeat(" ", continuationIndent)
		}
	}
	if d.Closed { // the chain of causes leads back to its start
		fmt.Fprintln(r.W, "  the cycle then repeats")
	} else {
		fmt.Fprintln(r.W, "  the rest of the cycle could not be traced")
	}
	if r.Verbose {
		fmt.Fprintf(r.W, "\n%s", d.Mermaid())
	}
	fmt.Fprintln(r.W)
}

// continuationIndent is how much further than the first line printDispute indents the other lines of a sentence.
const continuationIndent = 11

// wrapText breaks a line between words so that it fits into room columns. Continuation lines get less room,
// because the caller indents them.
func wrapText(line string, room int) []string {
	const (
		minPieceLength      = 13 // A break any nearer to the start is not worth a line.
		minContinuationRoom = 20
	)
	var lines []string
	for len([]rune(line)) > room {
		fitting := string([]rune(line)[:room])
		lastSpace := strings.LastIndex(fitting, " ")
		if lastSpace < 0 || len([]rune(line[:lastSpace])) < minPieceLength {
			break // There is no good place to break, so the rest stays too long.
		}
		lines = append(lines, line[:lastSpace])
		line = strings.TrimLeft(line[lastSpace:], " ")
		room = max(minContinuationRoom, room-continuationIndent)
	}
	return append(lines, line)
}
