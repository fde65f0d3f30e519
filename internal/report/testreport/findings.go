package testreport

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/gotest/investigate"
)

// withCommand returns a finding with the command that reproduces it, if it has occurred.
func (c *Command) withCommand(f gotest.Finding) finding.Finding {
	if f.Failure != nil {
		f.Command = c.reproduceCommand(f.Failure)
	}
	return f.Finding
}

// printStale says for each stale finding why its schedule no longer fits.
func printStale(w io.Writer, r *gotest.Result) {
	for _, f := range r.Details {
		if f.State == finding.Stale && f.Detail != "" {
			printRemark(w, cli.Stale, "%s is stale: %s.", f.Files[0], f.Detail)
		}
	}
}

// printFindings prints the list of findings with which the output ends, and what the user can do about them.
func printFindings(w io.Writer, r *gotest.Result) {
	list := r.Findings
	if len(list) == 0 {
		return
	}
	fmt.Fprint(w, "\n", finding.List(list, pageWidth()))
	failsWithFile := func(f finding.Finding) bool { return f.Fails && len(f.Files) > 0 }
	if slices.ContainsFunc(list, failsWithFile) && r.AcceptErr == nil {
		printLines(w, "To list a finding without failing, run: gyre replay --accept REASON FILE")
	}
	if slices.ContainsFunc(list, func(f finding.Finding) bool { return f.State == finding.Fixed }) {
		printLines(w, "Keep the file of a fixed finding as a regression test, or delete it.")
	}
}

// printFile says which file has the schedule of a failure. If it could not be written, it prints the content.
func printFile(w io.Writer, f *investigate.Failure) {
	switch {
	case f.UnsavedText != "":
		fmt.Fprintf(w, "    To keep it, run:\nmkdir -p %s && cat > %s <<'END'\n%sEND\n",
			cli.Quote(filepath.Dir(f.UnsavedFile)), cli.Quote(f.UnsavedFile), f.UnsavedText)
	case f.NewlySaved:
		fmt.Fprintf(w, "    Saved to %s\n", f.File())
	case f.Refreshed:
		fmt.Fprintf(w, "    Refreshed %s to fit the code\n", f.File())
	case f.Replayed:
		fmt.Fprintf(w, "    Replayed from %s\n", f.File())
	}
}

// printProblems names the tests that have no verdict, grouped by reason.
func printProblems(w io.Writer, r *gotest.Result) {
	// The line of a package that does not build says so already.
	problems := slices.DeleteFunc(slices.Clone(r.Problems), func(p campaign.Problem) bool { return p.Outranks })
	if len(problems) > 0 {
		fmt.Fprint(w, "\n", campaign.Summary(problems, pageWidth()))
	}
}
