package openziti

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/checker/verdict"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/shrinkfile"
	"gyre/internal/ziti/report/lists"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/plan"
)

// ShrinkFlags are the flags of gyre shrink for the model.
type ShrinkFlags struct {
	// Output and Budget are for other subjects too, so the caller registers and sets them.
	Output string
	Budget int

	Overrides
	property string
	holds    string
}

// Register adds the flags to cmd.
func (f *ShrinkFlags) Register(cmd *cobra.Command) {
	f.Overrides.Register(cmd, "") // --algorithm has no fixed default.
	flags := cmd.Flags()
	flags.Lookup("algorithm").Usage = "release to shrink for (default: the oldest that violates something, or the file's)"
	flags.StringVarP(&f.property, "property", "p", "",
		"property that must stay violated (default: the first, or the file's)")
	flags.StringVar(&f.holds, "holds", "",
		"algorithm in which the property must hold (default: the release without the bug)")
	command.RegisterCompletion(cmd, "holds", completeAlgorithms)
	command.RegisterCompletion(cmd, "property",
		cobra.FixedCompletions(propertyNames(), cobra.ShellCompDirectiveNoFileComp))
}

func propertyNames() []string {
	var names []string
	for _, i := range lists.Properties() {
		names = append(names, i.Name)
	}
	return names
}

// Shrink reduces a scenario of the model to a minimal case that violates the same property.
func (s *Scenario) Shrink(cmd *cobra.Command, f *ShrinkFlags) error {
	job := &shrinkfile.Job{Plan: s.plan}
	if s.risen != nil {
		f.algorithm = cmp.Or(f.algorithm, s.release)
		if slices.Contains(propertyNames(), s.risen.Sign()) {
			f.property = cmp.Or(f.property, s.risen.Sign())
		}
	}
	// The description of a built-in scenario is no note, and would not be true of the shrunk one.
	if _, builtin := scenarios.Load(s.name); !builtin {
		job.Notes = shrinkfile.NotesOf(s.plan, s.text)
	}
	return f.runJob(cmd, s.name, job)
}

// ShrinkSaved reduces the scenario of a corpus file. The file supplies the defaults of --algorithm and --property.
func ShrinkSaved(cmd *cobra.Command, path string, f *ShrinkFlags) error {
	entry, err := corpus.Read(path)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if entry.Limits != "" && f.algorithm == "" && f.property == "" {
		return shrinkfile.ShrinkLimited(cmd.OutOrStdout(), path, entry, cmp.Or(f.Output, shrinkfile.Beside(path)))
	}
	f.algorithm = cmp.Or(f.algorithm, entry.Label())
	if entry.OpenZiti != "" && slices.Contains(entry.Plan.Settings, plan.Setting{Name: "ha", Value: "1"}) {
		f.set = append([]string{"ha=1"}, f.set...) // Without it, the version has another tunneler, with other bugs.
	}
	if entry.Limits == "" {
		f.property = cmp.Or(f.property, entry.Property)
	}
	notes := slices.Concat(entry.Notes, shrinkfile.NotesOf(entry.Plan, ""))
	return f.runJob(cmd, path, &shrinkfile.Job{Plan: entry.Plan, Entry: entry, Notes: notes})
}

// runJob completes a shrink job from the flags and runs it. file is the input, beside which the result is saved unless
// --output names another place.
func (f *ShrinkFlags) runJob(cmd *cobra.Command, file string, job *shrinkfile.Job) error {
	if err := f.findViolation(cmd, job); err != nil {
		return err
	}
	// holds is an algorithm in which the property must keep holding, so that the smaller scenario shows the same bug.
	holds, err := f.baseline(job.Options.Algorithm)
	if err != nil {
		return err
	}
	job.Budget, job.Holds, job.To = f.Budget, holds, cmp.Or(f.Output, shrinkfile.Beside(file))
	var done func()
	job.Base, done = guilty.OpenEarlier(cmd.Context(), "")
	defer done()
	return job.Run(cmd.OutOrStdout(), cmd.ErrOrStderr())
}

// baseline returns the algorithm in which the property must keep holding while the scenario shrinks: the one that
// --holds names or, if a has bugs enabled, the same release without them. It returns the zero value if there is
// none.
func (f *ShrinkFlags) baseline(a model.Algorithm) (model.Algorithm, error) {
	name := f.holds
	if name == "" && strings.Contains(a.Name, "+") {
		name, _, _ = strings.Cut(a.Name, "+")
	}
	if name == "" {
		return model.Algorithm{}, nil
	}
	return lookupAlgorithm("--holds", name)
}

// findViolation runs the job's scenario in each chosen release until one violates the requested property, or any
// property if none was requested. It stores that release and violation in the job as the target to preserve.
func (f *ShrinkFlags) findViolation(cmd *cobra.Command, job *shrinkfile.Job) error {
	if names := append(propertyNames(), verdict.Fault); f.property != "" && !slices.Contains(names, f.property) {
		return cli.Usage("unknown property %q%s", f.property, cli.Hint(f.property, names))
	}
	if f.algorithm == "" {
		f.algorithm = defaultAlgorithms(job.Plan, "all")
	}
	releases, err := f.runOptions(cmd, job.Plan)
	if err == nil {
		err = f.checkCanRun(cmd, job.Plan, releases)
	}
	if err != nil {
		return err
	}
	defer showProgress(cmd.ErrOrStderr(), job.Plan, releases)()
	for _, options := range releases {
		// A release that cannot run the scenario is skipped, unless it is the only one. Then Run says why.
		if canRun := job.Plan.Plays(options.Algorithm) == nil; !canRun && len(releases) > 1 {
			continue
		}
		d, err := judge.Policy{Use: judge.Run}.Judge(cmd.Context(), judge.Case{Plan: job.Plan, Options: options})
		if err != nil {
			return cli.Exit(cli.BadUsage, err)
		}
		if run, property := f.target(d); run != nil {
			// The bucket is the kind of violation: its property, its evidence and the class of its cause.
			job.Plan, job.Options, job.Bucket = run.Outcome.Plan, options, run.Outcome.Explain(property).Buckets[0]
			if run.Refutation != nil {
				fmt.Fprint(cmd.OutOrStdout(), cli.Hang(run.Refutation.Text, cli.Width(cli.PageWidth), 2))
			}
			return nil
		}
	}
	what, where := "anything", f.algorithm
	if f.property != "" {
		what = f.property
	}
	if where == "all" {
		where = "any release"
	}
	if f.seed == "" && job.Plan.Seed == 0 { // gyre run may have shown a failure with another.
		where += " with seed 0 (--seed names another)"
	}
	return cli.Usage("%s does not violate %s in %s: there is nothing to shrink", job.Plan.Name, what, where)
}

// target returns the run and the violation to preserve: that of --property, or else the first that counts, or else the
// first. The run is nil if there is none.
func (f *ShrinkFlags) target(d *judge.Decision) (run *judge.Decision, property string) {
	for _, run := range d.Runs() {
		if run.Outcome.Breaks(f.property) || f.property == verdict.Fault && run.Outcome.Fault != nil {
			return run, f.property
		}
		if counting := run.Counting(); counting != nil && f.property == "" {
			return run, counting[0].Property
		}
	}
	if d.Rulings != nil && f.property == "" {
		return d, d.Rulings[0].Property
	}
	return nil, ""
}
