// Package programreport formats the results of simulating real programs, for terminals and for CI.
package programreport

import (
	"cmp"
	"fmt"
	"io"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/program"
	"gyre/internal/safefile"
)

// Shrinking returns a callback for program.Search.Smaller. It shows progress and saves each smaller scenario to
// the file to, so that an interrupt loses nothing. The first write error is stored in *failed and ends the saving.
func Shrinking(p *Printer, to string, failed *error) func(f *program.Finding) {
	saved := ""
	return func(f *program.Finding) {
		p.Shrinking(f)
		if text := f.TextAt(to); text != saved && *failed == nil {
			saved, *failed = text, safefile.Replace(to, text)
		}
	}
}

func showShrinking(l *cli.Live, f *program.Finding) {
	l.Show(func() string {
		return fmt.Sprintf("shrinking: %s left  %s", cli.Plural(len(f.Plan.Steps), "directive"), cli.Plural(f.Runs, "run"))
	})
}

// Shrunk prints a shrunk finding, and the command that reproduces it or continues shrinking. file is where it was
// saved, or empty if that failed.
func Shrunk(w io.Writer, f *program.Finding, file string) {
	text, end := f.Scenario(), "reproduce it with: "+program.RunCommand(file)
	if file == "" {
		text, end = f.Text(), "it could not be saved\n"+copyAdvice
	} else if f.Stopped {
		end = "shrinking stopped early\ncontinue with: gyre shrink " + cli.QuotePath(file)
	}
	printShrunk(w, f, text, end)
}

const copyAdvice = "To reproduce it, copy the lines above into a file beside the programs."

// printShrunk prints the text of a finding and what shrinking has achieved, followed by end.
func printShrunk(w io.Writer, f *program.Finding, text, end string) {
	before, runs := cli.Plural(f.From, "directive"), cli.Plural(f.Runs, "run")
	result := fmt.Sprintf("%s shrunk to %d in %s", before, len(f.Plan.Steps), runs)
	if f.From == 0 {
		result = "it has no fault to shrink"
	} else if len(f.Plan.Steps) == f.From {
		result = fmt.Sprintf("%s kept after %s of shrinking", before, runs)
	}
	fmt.Fprintf(w, "\n%s\n%s; %s\n", display.Scenario(text), result, end)
}

// Recovered prints, for each simulated power loss, how many disk states (choices of which unsynced writes survive) were
// tried, and from which of them the programs failed to recover. It reports whether there was any such failure.
func Recovered(w io.Writer, recoveries []program.Recovery) (failed bool) {
	const maxShown = 10
	for _, r := range recoveries {
		fmt.Fprintf(w, "%s  %s", display.Directive(r.What), cli.Plural(r.Tried, "disk state"))
		// The power loss was also postponed, by up to r.After disk operations.
		if r.After > 0 {
			fmt.Fprintf(w, ", up to %s later", cli.Plural(r.After, "operation"))
		}
		if r.All {
			fmt.Fprint(w, " (exhaustive)")
		}
		if len(r.Failed) == 0 {
			fmt.Fprintln(w, ":", cmp.Or(r.Unknown, "the programs recover from each"))
			continue
		}
		failed = true
		fmt.Fprintf(w, ": the programs do not recover from %d\n", len(r.Failed))
		for i, f := range r.Failed {
			if i == maxShown {
				fmt.Fprintf(w, "  and %d more\n", len(r.Failed)-maxShown)
				break
			}
			fmt.Fprintf(w, "  after=%d state=%d  %s  %s\n", f.After, f.State, f.Proven(), f.Violation)
		}
	}
	return failed
}
