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

// foundFile is what the name of a scenario ends with that gyre fuzz has found.
const foundFile = "-found.txt"

// shrink reduces a failing scenario of real programs to a minimal case. A file that gyre fuzz wrote is replaced. Any
// other scenario gets a new file beside it, from which the same command resumes.
func (ps *programsSubject) shrink(cmd *cobra.Command, f *shrinkFlags) error {
	path, p := ps.name, ps.plan
	if err := seeded(cmd, p, "seed", "output", "budget"); err != nil {
		return err
	}
	if path == standardInput {
		path = "stdin.txt"
	}
	to := f.out
	if to == "" && strings.HasSuffix(path, foundFile) {
		to = path
	} else if to == "" {
		to = strings.TrimSuffix(path, ".txt") + ".shrunk.txt"
	}
	w, l := cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), true)
	from := len(p.Steps)
	if text, err := os.ReadFile(to); err == nil && to != path {
		earlier, err := program.Parse(to, string(text))
		if err != nil || !earlier.Like(p) {
			return cli.Usage("%s exists, and is not a shrunk form of %s (remove it, or save elsewhere with -o)", to, path)
		}
		p = earlier
	}
	o, err := playPrograms(p)
	if err != nil {
		return err
	}
	if o.Violation == nil {
		return cli.Usage("%s violates nothing with seed %s: there is nothing to shrink", p.Name, p.Seed)
	}
	fmt.Fprintf(w, "shrinking %s for %s\n", p.Name, o.Violation.Proven())
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "the best so far is saved", "the best so far is saved")
	defer stop()
	var failed error
	s := program.Search{Base: p, Budget: f.budget, Reseed: true, Smaller: programreport.Shrinking(l, to, &failed)}
	found := &program.Finding{Outcome: o, Plan: p, From: from}
	s.Reduce(ctx, found)
	l.Clear()
	if failed == nil {
		failed = safefile.Replace(to, found.Text())
	}
	if failed != nil {
		return cli.Exit(cli.BadUsage, failed)
	}
	programreport.Shrunk(w, found, to)
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	return nil
}
