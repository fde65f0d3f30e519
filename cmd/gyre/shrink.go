package main

import (
	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/openziti"
	"gyre/internal/cli"
)

type shrinkFlags struct {
	out    string
	budget int
	model  openziti.ShrinkFlags
}

// shrinkCommand returns the command gyre shrink, which reduces a failing scenario to a minimal case.
func shrinkCommand() *cobra.Command {
	var f shrinkFlags
	cmd := &cobra.Command{
		Use:   "shrink FILE",
		Short: "Shrink a failing scenario to a minimal case",
		Long: `Shrink removes directives, nodes, services and settings from a failing scenario, and makes its times earlier
and rounder. It keeps a change only if the scenario still violates the same property, with evidence as strong and the
same causal class, and still belongs to the same bug. Comments are kept. FILE is a built-in scenario, a scenario file
(also of real programs), a corpus file, or - for standard input.

The smallest scenario so far is saved after every step, beside FILE or to the path of -o. So Ctrl-C loses nothing, and
the same command resumes from there. A path that ends in .trace is written as a corpus file, any other as a scenario.

Exit codes: 0 shrunk, or already minimal; 2 bad usage or input, or nothing is violated; 130 interrupted.`,
		Example: `  gyre shrink minority-leader --algorithm ziti-1.1.8 --property no-orphan
  gyre shrink mine.txt -a ziti-1.0.0 -o corpus/ziti-1.0.0-no-spin-mine.trace
  gyre shrink FINDING.trace`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) != 1 {
				return cli.Usage("gyre shrink needs one file: a scenario or a corpus file")
			}
			s, err := openSubject(args[0], &f.model.Overrides)
			if err != nil {
				return err
			}
			return s.shrink(cmd, &f)
		},
		ValidArgsFunction: openziti.CompleteScenario,
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "output", "o", "", "where to save (default: beside the file, as in NAME.shrunk.txt)")
	flags.IntVar(&f.budget, "budget", 0, "maximum number of runs (default 2000)")
	f.model.Register(cmd)
	return cmd
}

// forModel returns the flags of the model, completed by those that all subjects have.
func (f *shrinkFlags) forModel() *openziti.ShrinkFlags {
	f.model.Output, f.model.Budget = f.out, f.budget
	return &f.model
}
