package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/report/lists"
	"gyre/internal/ziti/shrinkfile"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
)

type shrinkFlags struct {
	overrides
	property string
	holds    string
	out      string
	budget   int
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
			const withCode = false // This command has no --code flag.
			s, err := openSubject(args[0], &f.overrides, withCode)
			if err != nil {
				return err
			}
			return s.shrink(cmd, &f)
		},
		ValidArgsFunction: completeScenario,
	}
	f.register(cmd, "") // --algorithm has no fixed default.
	flags := cmd.Flags()
	flags.Lookup("algorithm").Usage = "release to shrink for (default: the oldest that violates something, or the file's)"
	flags.StringVarP(&f.property, "property", "p", "",
		"property that must stay violated (default: the first, or the file's)")
	flags.StringVarP(&f.out, "output", "o", "", "where to save (default: beside the file, as in NAME.shrunk.txt)")
	flags.StringVar(&f.holds, "holds", "",
		"algorithm in which the property must hold (default: the release without the bug)")
	registerCompletion(cmd, "holds", completeAlgorithms)
	flags.IntVar(&f.budget, "budget", 0, "maximum number of runs (default 2000)")
	registerCompletion(cmd, "property", cobra.FixedCompletions(propertyNames(), cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

func propertyNames() []string {
	var names []string
	for _, i := range lists.Properties() {
		names = append(names, i.Name)
	}
	return names
}

// shrink reduces a scenario of the model to a minimal case that violates the same property.
func (s *modelSubject) shrink(cmd *cobra.Command, f *shrinkFlags) error {
	job := &shrinkfile.Job{Plan: s.plan}
	// The description of a built-in scenario is no note, and would not be true of the shrunk one.
	if _, builtin := scenarios.Load(s.name); !builtin {
		job.Notes = shrinkfile.NotesOf(s.plan, s.text)
	}
	return f.runJob(cmd, s.name, job)
}

// shrink reduces the scenario of a corpus file. The file supplies the defaults of --algorithm and --property.
func (s savedFailure) shrink(cmd *cobra.Command, f *shrinkFlags) error {
	entry, err := corpus.Read(string(s))
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	f.algorithm = cmp.Or(f.algorithm, entry.Algorithm)
	f.property = cmp.Or(f.property, entry.Property)
	notes := slices.Concat(entry.Notes, shrinkfile.NotesOf(entry.Plan, ""))
	return f.runJob(cmd, string(s), &shrinkfile.Job{Plan: entry.Plan, Entry: entry, Notes: notes})
}

// runJob completes a shrink job from the flags and runs it. file is the input, beside which the result is saved unless
// --output names another place.
func (f *shrinkFlags) runJob(cmd *cobra.Command, file string, job *shrinkfile.Job) error {
	if cmd.Flags().Changed("budget") && f.budget < 1 {
		return cli.Usage("--budget %d: write a number from 1", f.budget)
	}
	if err := f.findViolation(cmd, job); err != nil {
		return err
	}
	// holds is an algorithm in which the property must keep holding, so that the smaller scenario shows the same bug.
	holds, err := f.baseline(job.Options.Algorithm)
	if err != nil {
		return err
	}
	job.Budget, job.Holds, job.To = f.budget, holds, cmp.Or(f.out, shrinkfile.Beside(file))
	return job.Run(cmd.OutOrStdout(), cmd.ErrOrStderr())
}

// baseline returns the algorithm in which the property must keep holding while the scenario shrinks: the one that
// --holds names or, if a has bugs enabled, the same release without them. It returns the zero value if there is
// none.
func (f *shrinkFlags) baseline(a model.Algorithm) (model.Algorithm, error) {
	name := f.holds
	if name == "" && a.Bugs != 0 {
		name, _, _ = strings.Cut(a.Name, "+")
	}
	if name == "" {
		return model.Algorithm{}, nil
	}
	return lookupAlgorithm("--holds", name)
}

// findViolation runs the job's scenario in each chosen release until one violates the requested property, or any
// property if none was requested. It stores that release and violation in the job as the target to preserve.
func (f *shrinkFlags) findViolation(cmd *cobra.Command, job *shrinkfile.Job) error {
	if names := append(propertyNames(), verdict.Fault); f.property != "" && !slices.Contains(names, f.property) {
		return cli.Usage("unknown property %q%s", f.property, cli.Hint(f.property, names))
	}
	if f.algorithm == "" {
		f.algorithm = defaultAlgorithms(job.Plan, "all")
	}
	releases, err := f.runOptions(cmd)
	if err != nil {
		return err
	}
	defer showProgress(cmd.ErrOrStderr(), job.Plan, releases)()
	for _, options := range releases {
		// A release that cannot run the scenario is skipped, unless it is the only one. Then Run says why.
		if canRun := job.Plan.Plays(options.Algorithm) == nil; !canRun && len(releases) > 1 {
			continue
		}
		out, err := play.Run(job.Plan, options)
		if err != nil {
			return cli.Exit(cli.BadUsage, err)
		}
		for _, property := range out.Violated() {
			if f.property == "" || f.property == property {
				// The bucket is the kind of violation: its property, its evidence and the class of its cause.
				job.Options, job.Bucket = options, out.Explain(property).Buckets[0]
				return nil
			}
		}
	}
	what, where := "anything", f.algorithm
	if f.property != "" {
		what = f.property
	}
	if where == "all" {
		where = "any release"
	}
	return cli.Usage("%s does not violate %s in %s: there is nothing to shrink", job.Plan.Name, what, where)
}
