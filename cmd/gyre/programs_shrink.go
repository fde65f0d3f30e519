package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/program"
	"gyre/internal/report/programreport"
	"gyre/internal/safefile"
)

// shrink reduces a failing scenario of real programs to a minimal case. A saved finding is replaced, and keeps
// its notes. Any other scenario gets a new file beside it, from which the same command resumes.
func (ps *programsSubject) shrink(cmd *cobra.Command, f *shrinkFlags) error {
	path, p := ps.name, ps.plan
	// These are the only flags that apply to real programs.
	if err := applyProgramFlags(cmd, p, "seed", "output", "budget"); err != nil {
		return err
	}
	if path == standardInput {
		path = "stdin.txt"
	}
	outPath := f.out
	if outPath == "" && (p.HasFoundName() || p.IsFinding()) {
		outPath = path
	} else if outPath == "" {
		outPath = strings.TrimSuffix(path, ".txt") + ".shrunk.txt"
	}
	const alsoWithoutTerminal = true
	w, progress := cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), alsoWithoutTerminal)
	originalSteps := len(p.Steps)
	// Resume from the output of an earlier invocation, but never overwrite an unrelated file.
	if text, err := os.ReadFile(outPath); err == nil && outPath != path {
		earlier, err := program.Parse(outPath, string(text))
		if err != nil || !earlier.Like(p) || isOtherFinding(earlier, p) {
			return cli.Usage("%s exists, and is not a shrunk form of %s (remove it, or save elsewhere with -o)", outPath, path)
		}
		p = earlier
	}

	// Check that the scenario fails, and in the way that it records, if it records one.
	outcome, err := runPrograms(p)
	if err != nil {
		return err
	}
	if outcome.Violation == nil {
		return cli.Usage("%s violates nothing with seed %s: there is nothing to shrink", p.Name, p.Seed)
	}
	found := program.NewFinding(p, outcome)
	found.From = originalSteps
	if recorded := p.Cause.Symptom; recorded != "" && recorded != found.Cause().Symptom {
		return cli.Usage("%s no longer shows the failure that it records, but this one: %s\n"+
			"To shrink that, copy the file without its cause line.", path, outcome.Violation)
	}

	fmt.Fprintf(w, "shrinking %s for %s\n", p.Name, outcome.Violation.Proven())
	// Shrink found in place. Each smaller scenario is saved at once, so neither a first nor a second Ctrl-C loses it.
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "the best so far is saved", "the best so far is saved")
	defer stop()
	var saveErr error
	search := program.Search{Base: p, Budget: f.budget, Reseed: true}
	search.Smaller = programreport.Shrinking(progress, outPath, &saveErr)
	search.Reduce(ctx, found)
	progress.Clear()
	if saveErr == nil {
		saveErr = safefile.Replace(outPath, found.TextAt(outPath))
	}
	if saveErr != nil {
		programreport.Shrunk(w, found, "") // without a file name, since it was not saved
		return cli.Exit(cli.BadUsage, saveErr)
	}
	programreport.Shrunk(w, found, outPath)
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	return nil
}

// isOtherFinding reports whether the two plans are saved findings with different causes.
func isOtherFinding(a, b *program.Plan) bool {
	if a.Cause.Symptom == "" || b.Cause.Symptom == "" {
		return false
	}
	if a.Cause.Unshrunk || b.Cause.Unshrunk {
		return a.Cause.Symptom != b.Cause.Symptom
	}
	return a.Cause.String() != b.Cause.String()
}
