package openziti

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/shard"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/small"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// campaignConfig validates the flags and returns the configuration of a campaign on the model.
func (f *FuzzFlags) campaignConfig(cmd *cobra.Command) (fuzz.Config, error) {
	config := fuzz.Config{
		First: 1, For: f.Duration, Workers: f.Workers, Strategy: f.strategy, Corpus: f.Corpus, Resume: f.Resume,
		StopFirst: f.StopAtFirst || f.FailFast, // Only new findings fail a campaign of the model.
		Known:     f.Known, Twice: true, Accept: f.Accept,
	}
	if err := finding.CheckReason(f.Accept); err != nil && cmd.Flags().Changed("accept") {
		return config, cli.Usage("--accept: %w", err)
	}
	if f.noShrink {
		config.Shrink = -1 // A negative budget turns shrinking off.
	}
	if err := f.chooseAlgorithms(cmd, &config); err != nil {
		return config, err
	}
	if err := f.parseHolds(&config); err != nil {
		return config, err
	}
	if err := f.loadScenarioAndAlgorithms(&config); err != nil {
		return config, err
	}
	if err := f.dropUnableAlgorithms(cmd, &config); err != nil {
		return config, err
	}
	if err := f.resolveSettings(cmd, &config); err != nil {
		return config, err
	}

	if err := f.checkValues(cmd); err != nil {
		return config, err
	}
	hasNoLimit := f.Seeds == "" && f.Duration == 0
	endsByItself := f.strategy == "sweep" && f.scenario != "" // it tries each fault once
	if hasNoLimit && !endsByItself {
		config.For = command.DefaultFuzzTime
	}
	if err := f.configureGenerator(&config); err != nil {
		return config, err
	}
	err := f.parseSeedFlags(&config)
	if err == nil {
		config.Baseline, err = readBaseline(f.baseline, f.baselineDirs())
	}
	if f.baseline == "" && !cmd.Flags().Changed("base") && guilty.IsUnedited(config.Baseline) {
		config.Depth = baseline.None
	}
	return config, err
}

// chooseAlgorithms stores in c the algorithms that the flags select. The default is to run only the
// releases that can still change. A scenario or a switch may be about any release, unless --known makes the campaign a
// gate.
func (f *FuzzFlags) chooseAlgorithms(cmd *cobra.Command, c *fuzz.Config) (err error) {
	switch isAboutAny := f.scenario != "" || len(f.bugs)+len(f.without) > 0; {
	case cmd.Flags().Changed("algorithm"):
	case isAboutAny && len(f.Known) == 0:
		f.algorithm = "all"
	default:
		f.algorithm = maintainedAlgorithms()
		resumes := f.earlier != nil
		f.current = !resumes // makes the report's header mention this default
	}
	c.Algorithms, err = f.algorithms(cmd)
	return err
}

// baselineDirs returns the directories in which the campaign looks for a baseline. Without one, a mistake in the model
// would pass as known if the fix of a documented bug removes its violations. A baseline has no rates for the user's own
// scenario, so that is compared only on request.
func (f *FuzzFlags) baselineDirs() []string {
	if len(f.Known) > 0 || f.scenario != "" {
		return f.Known
	}
	return []string{f.Corpus, corpus.Dir}
}

// configureGenerator stores in c which faults the generated scenarios may have, and how long they wait for convergence.
func (f *FuzzFlags) configureGenerator(c *fuzz.Config) error {
	if err := f.checkLeaveOut(); err != nil {
		return err
	}
	c.Generate.Without, c.Generate.FaultFree = f.leaveOut, f.faultFree
	// If only the ideal algorithm runs, the time that a generated scenario allows for converging is chosen to suit it.
	if len(c.Algorithms) == 1 && c.Algorithms[0].Release == model.Ideal {
		c.Generate.Settle = model.Ideal
	}
	return nil
}

// checkValues returns a usage error if a flag has a value that is not allowed, or conflicts with another flag.
func (f *FuzzFlags) checkValues(cmd *cobra.Command) error {
	var strategies []string
	for _, s := range fuzz.Strategies() {
		strategies = append(strategies, s[0]) // the name, without the description
	}
	switch {
	case !slices.Contains(strategies, f.strategy):
		return cli.Usage("unknown --strategy %q%s", f.strategy, cli.Hint(f.strategy, strategies))
	case f.Workers < 1 || f.Workers > command.WorkersMax:
		return cli.Usage("--workers %d: write a number from 1 to %d", f.Workers, command.WorkersMax)
	case f.Duration < 0 || cmd.Flags().Changed("for") && f.Duration == 0:
		return cli.Usage("--for %s: write a positive duration, as in 10m", f.Duration)
	case f.faultFree && f.scenario != "":
		return cli.Usage("--fault-free applies only to generated scenarios: omit --scenario")
	case f.Corpus == "":
		return cli.Usage("--corpus is empty: name a directory")
	case f.Seeds != "" && f.Seed != "":
		return cli.Usage("--seed and --seeds: give one of them")
	}
	return nil
}

// loadScenarioAndAlgorithms loads the scenario of --scenario into c. A resumed campaign takes its algorithms from the
// journal, unless the command line overrides them, because the default ones change between versions of Gyre. It
// reads its scenario anew, so that the results of an older form cannot pass for those of today's.
func (f *FuzzFlags) loadScenarioAndAlgorithms(c *fuzz.Config) (err error) {
	resumes := f.earlier != nil
	if resumes {
		journaled, err := f.earlier.Algorithms()
		if err != nil {
			return cli.Usage("--resume: %w", err)
		}
		// The journal's flags name releases in place of versions, and an old journal has no versions at all.
		isSame := func(chosen, old model.Algorithm) bool {
			return chosen.Name == old.Name && (chosen.Version == old.Version || !f.Asked("algorithm") || old.Version == "")
		}
		choosesAlgorithms := f.Asked("algorithm") || f.Asked("bug") || f.Asked("without")
		f.keepsAlgorithms = !choosesAlgorithms || slices.EqualFunc(c.Algorithms, journaled, isSame)
		if f.keepsAlgorithms {
			c.Algorithms = journaled
		}
	}
	if f.scenario != "" {
		c.Scenario, err = loadScenario(f.scenario)
	}
	if err != nil && resumes && !f.Asked("scenario") {
		return cli.Usage("--resume: %w\nif the scenario of the campaign has moved, name it with --scenario", err)
	}
	return err
}

// dropUnableAlgorithms removes from c the algorithms that Gyre has added, and that cannot run the user's scenario. It
// refuses one that the user has named if that would skip the scenario, or the whole of --strategy small.
func (f *FuzzFlags) dropUnableAlgorithms(cmd *cobra.Command, c *fuzz.Config) error {
	isNamed := f.areNamed(cmd)
	var able []model.Algorithm
	var skipped []error
	for _, a := range c.Algorithms {
		if isNamed && c.Strategy == "small" && !small.RunsIn(a) {
			return cli.Usage("--strategy small: each of its scenarios has a program, which %s does not support", a.Name)
		}
		if err := cmp.Or(c.Scenario, new(plan.Plan)).Plays(a); err != nil {
			skipped = append(skipped, err)
		} else {
			able = append(able, a)
		}
	}
	if skipped != nil && (isNamed || able == nil) {
		return cli.Usage("%w", skipped[0])
	}
	for _, err := range skipped {
		fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Remark(cli.NotApplicable, "skipped: %v", err))
	}
	c.Algorithms = able
	return nil
}

// resolveSettings stores in c the settings of the model that the campaign runs with. An OpenZiti version in --algorithm
// stands for an algorithm plus some settings, which replace those of generated scenarios, but not the user's.
func (f *FuzzFlags) resolveSettings(cmd *cobra.Command, c *fuzz.Config) (err error) {
	if err := checkSettings(f.set); err != nil {
		return err
	}
	if f.keepsAlgorithms {
		old := f.earlier.Settings()
		if !slices.ContainsFunc(f.set, func(s string) bool { return !slices.Contains(old, s) }) {
			c.Set = old
			return nil
		}
	}
	if c.Set, err = f.commonSettings(cmp.Or(c.Scenario, new(plan.Plan)), c.Algorithms); err != nil {
		return err
	}
	var names []string
	for i := range c.Algorithms {
		names = append(names, c.Algorithms[i].Name)
	}
	if !cmd.Flags().Changed("algorithm") || f.algorithm == "all" {
		return nil
	}
	implied := c.Set[:len(c.Set)-len(f.set)] // Those of --set come last.
	return pinAlgorithmFlags(cmd, names, implied)
}

// pinAlgorithmFlags rewrites --algorithm to the given names, and adds the given settings to --set. The journal saves
// the flags, and --resume must continue the same campaign even if a version has come to stand for something else.
func pinAlgorithmFlags(cmd *cobra.Command, algorithms, settings []string) error {
	err := cmd.Flags().Set("algorithm", strings.Join(algorithms, ","))
	for _, s := range settings {
		err = errors.Join(err, cmd.Flags().Set("set", s))
	}
	return err
}

// parseHolds stores in c the baseline algorithm that --holds names. The baseline must not be one of the algorithms
// under test.
func (f *FuzzFlags) parseHolds(c *fuzz.Config) (err error) {
	if f.holds == "" {
		return nil
	}
	if c.Holds, err = lookupAlgorithm("--holds", f.holds); err != nil {
		return err
	}
	if slices.ContainsFunc(c.Algorithms, func(a model.Algorithm) bool { return a.Name == c.Holds.Name }) {
		return cli.Usage("--holds %s: the algorithm cannot be compared with itself (choose others with --algorithm)", f.holds)
	}
	return nil
}

// parseSeedFlags stores in c which seeds the campaign runs, according to --seed, --seeds and --shard.
func (f *FuzzFlags) parseSeedFlags(c *fuzz.Config) (err error) {
	if f.Seed != "" {
		if c.First, err = sim.ParseSeed(f.Seed); err != nil {
			return cli.Usage("--seed: %w", err)
		}
	}
	if f.Seeds != "" {
		if c.First, c.Count, err = command.ParseSeedRange(f.Seeds); err != nil {
			return err
		}
	}
	if f.Shard != "" {
		c.Shard, c.Shards, err = command.ParseShard(f.Shard)
	}
	return err
}

// checkLeaveOut checks that --leave-out names only directives that can be generated. These are the timed steps of a
// scenario, as opposed to the directives of its head, which describe the cluster.
func (f *FuzzFlags) checkLeaveOut() error {
	var timedVerbs []string
	for _, directive := range plan.Directives() {
		if !directive.Head {
			timedVerbs = append(timedVerbs, directive.Verb)
		}
	}
	for _, verb := range f.leaveOut {
		if !slices.Contains(timedVerbs, verb) {
			return cli.Usage("--leave-out: unknown directive %q%s", verb, cli.Hint(verb, timedVerbs))
		}
	}
	return nil
}

// restoreFlags sets the flags that the journal of the resumed campaign has saved.
func (f *FuzzFlags) restoreFlags(cmd *cobra.Command) error {
	index, count, err := command.ParseShard(cmp.Or(f.Shard, "1/1"))
	if err != nil {
		return err
	}
	j, err := fuzz.FindJournal(f.Corpus, shard.Shard{Index: index, Count: count})
	if err != nil {
		return cli.Usage("--resume: %w", err)
	}
	f.earlier = j
	return f.SetJournaledFlags(cmd, j.Flags, j.Path)
}

// maintainedAlgorithms returns the newest release and the reference, as a value for --algorithm. Only these can
// still change, so failures of older releases are not worth reporting as new.
func maintainedAlgorithms() string { return model.Newest().Name + ",reference" }
