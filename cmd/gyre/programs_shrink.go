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

// foundSuffix ends the name of a failing scenario that gyre fuzz has saved.
const foundSuffix = "-found.txt"

// shrink reduces a failing scenario of real programs to a minimal case. A file that gyre fuzz wrote is replaced. Any
// other scenario gets a new file beside it, from which the same command resumes.
func (ps *programsSubject) shrink(cmd *cobra.Command, f *shrinkFlags) error {
	path, p := ps.name, ps.plan
	if err := applyProgramFlags(cmd, p, "seed", "output", "budget"); err != nil {
		return err
	}
	if path == standardInput {
		path = "stdin.txt"
	}
	outPath := f.out
	if outPath == "" && strings.HasSuffix(path, foundSuffix) {
		outPath = path
	} else if outPath == "" {
		outPath = strings.TrimSuffix(path, ".txt") + ".shrunk.txt"
	}
	w, progress := cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), true)
	originalSteps := len(p.Steps)
	if text, err := os.ReadFile(outPath); err == nil && outPath != path {
		earlier, err := program.Parse(outPath, string(text))
		if err != nil || !earlier.Like(p) {
			return cli.Usage("%s exists, and is not a shrunk form of %s (remove it, or save elsewhere with -o)", outPath, path)
		}
		p = earlier
	}
	o, err := runPrograms(p)
	if err != nil {
		return err
	}
	if o.Violation == nil {
		return cli.Usage("%s violates nothing with seed %s: there is nothing to shrink", p.Name, p.Seed)
	}
	fmt.Fprintf(w, "shrinking %s for %s\n", p.Name, o.Violation.Proven())
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "the best so far is saved", "the best so far is saved")
	defer stop()
	var saveErr error
	search := program.Search{Base: p, Budget: f.budget, Reseed: true}
	search.Smaller = programreport.Shrinking(progress, outPath, &saveErr)
	found := &program.Finding{Outcome: o, Plan: p, From: originalSteps}
	search.Reduce(ctx, found)
	progress.Clear()
	if saveErr == nil {
		saveErr = safefile.Replace(outPath, found.Text())
	}
	if saveErr != nil {
		return cli.Exit(cli.BadUsage, saveErr)
	}
	programreport.Shrunk(w, found, outPath)
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	return nil
}
