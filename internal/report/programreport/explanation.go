package programreport

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/redact"
)

// Because prints the supporting lines of a violation, and then its explanation, which may be nil. It leaves out the
// lines about writes that the explanation shows too.
func Because(w io.Writer, v *expect.Violation, e *explain.Explanation) {
	for _, line := range v.Because {
		repeats := func(s explain.Step) bool {
			write, changes, _ := strings.Cut(line, ": ")
			return s.Kind == explain.Write && strings.HasSuffix(write, s.Actor+" "+s.Text) && strings.HasPrefix(s.Note, changes)
		}
		if e == nil || e.Omitted > 0 || !slices.ContainsFunc(e.Steps, repeats) {
			fmt.Fprintln(w, "   ", redact.Text(line))
		}
	}
	printExplanation(w, e)
}

func printExplanation(w io.Writer, e *explain.Explanation) {
	fmt.Fprint(w, e.Text("  ", cli.Width(cli.PageWidth)))
}

// showExplaining shows the progress of an explanation.
func showExplaining(l *cli.Live, runs int) {
	l.Show(func() string { return "explaining the failure  " + cli.Plural(runs, "run") })
}

// WithDebug returns a copy of e with the command that opens a debugger in the run of p, which is saved in file and may
// need further flags. The command stops at the first deciding step of a Go program, or else at the last step of one.
// WithDebug returns e itself if that is nil, or if there is no file or no such step.
func WithDebug(e *explain.Explanation, p *scenario.Plan, file string, flags ...string) *explain.Explanation {
	if e == nil || file == "" {
		return e
	}
	var best *explain.Step
	for _, s := range e.Steps {
		if p.GroupOf(s.Actor).Requests != nil { // Gyre's own client is of no interest, but the server of its request is.
			s.Actor, s.Stack = s.Peer, nil
		}
		g := p.GroupOf(s.Actor)
		isOfGoProgram := s.Kind != explain.Fault && g.Names != nil && g.Cluster == nil && p.GroupServer(g) == nil
		if isOfGoProgram && (best == nil || !best.Decides) {
			best = &s
		}
	}
	if best == nil {
		return e
	}
	words := slices.Concat([]string{"gyre debug", cli.QuotePath(file)}, flags,
		[]string{"--host", best.Actor, "--at", best.At.String()})
	if len(best.Stack) > 0 {
		words = append(words, "--break", cli.Quote(best.Stack[0].Position()))
	}
	with := *e
	with.Debug = strings.Join(words, " ")
	return &with
}
