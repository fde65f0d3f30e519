// Package programreport says what has come of runs of real programs: for people, and for CI.
package programreport

import (
	"fmt"
	"io"

	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/safefile"
)

// Because prints what belongs to a violation.
func Because(w io.Writer, v *program.Violation) {
	for _, line := range v.Because {
		fmt.Fprintln(w, "   ", line)
	}
}

// Shrinking returns a function that shows how far a finding has shrunk, and saves the best so far.
func Shrinking(l *cli.Live, to string, failed *error) func(f *program.Finding) {
	saved := ""
	return func(f *program.Finding) {
		l.Show(func() string {
			return fmt.Sprintf("shrinking: %s left  %s", cli.Plural(len(f.Plan.Steps), "directive"), cli.Plural(f.Plays, "play"))
		})
		if text := f.Text(); text != saved && *failed == nil {
			saved, *failed = text, safefile.Replace(to, text)
		}
	}
}

// Shrunk says what is left of a finding, which was saved to a file.
func Shrunk(w io.Writer, f *program.Finding, to string) {
	end := "repeat it with: gyre run " + cli.Quote(to)
	if f.Stopped {
		end = "stopped before nothing was left to try\ngo on with: gyre shrink " + cli.Quote(to)
	}
	fmt.Fprintf(w, "\n%s\n%s shrunk to %d in %s; %s\n", f.Text(), cli.Plural(f.From, "directive"), len(f.Plan.Steps),
		cli.Plural(f.Plays, "play"), end)
}

// Unmet lists what a search has not judged, such as the programs' own assertions that no plan has met.
func Unmet(w io.Writer, s *program.Search) {
	const shown = 5
	for i, line := range s.Unjudged {
		if i == shown {
			fmt.Fprintf(w, "note: and %d more\n", len(s.Unjudged)-shown)
			break
		}
		fmt.Fprintln(w, "note:", line)
	}
	all := s.Unmet()
	if len(all) == 0 {
		return
	}
	fmt.Fprintln(w, "\nNo plan has met these assertions of the programs, so nothing is known of what they stand for:")
	for _, a := range all {
		fmt.Fprintf(w, "  %s  %s\n", a, a.Place)
	}
}

// Recovered says from which states of the disk the programs do not recover, after each loss of power. It reports
// whether there are such states.
func Recovered(w io.Writer, all []program.Recovery) (failed bool) {
	const shown = 10
	for _, r := range all {
		fmt.Fprintf(w, "%s  %s of the disk", r.What, cli.Plural(r.Tried, "state"))
		if r.After > 0 {
			fmt.Fprintf(w, ", up to %s later", cli.Plural(r.After, "operation"))
		}
		if r.All {
			fmt.Fprint(w, ", which are all")
		}
		if len(r.Failed) == 0 {
			fmt.Fprintln(w, ": the programs recover from each")
			continue
		}
		failed = true
		fmt.Fprintf(w, ": the programs do not recover from %d\n", len(r.Failed))
		for i, f := range r.Failed {
			if i == shown {
				fmt.Fprintf(w, "  and %d more\n", len(r.Failed)-shown)
				break
			}
			fmt.Fprintf(w, "  after=%d state=%d  %s  %s\n", f.After, f.State, f.Proven(), f.Violation)
		}
	}
	return failed
}
