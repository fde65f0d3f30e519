package main

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/ziti/fuzz"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// workersMax bounds --workers.
const workersMax = 1024

// campaignConfig validates the flags and returns the configuration of a campaign on the model.
func (f *fuzzFlags) campaignConfig(cmd *cobra.Command) (fuzz.Config, error) {
	config := fuzz.Config{
		First: 1, For: f.duration, Workers: f.workers, Strategy: f.strategy, Corpus: f.corpus, Resume: f.resume,
		StopFirst: f.stopAtFirst, Known: f.known, Twice: true, Accept: f.accept,
	}
	if err := finding.CheckReason(f.accept); err != nil && cmd.Flags().Changed("accept") {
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

	if err := f.checkValues(cmd); err != nil {
		return config, err
	}
	hasNoLimit := f.seeds == "" && f.duration == 0
	endsByItself := f.strategy == "sweep" && f.scenario != "" // it tries each fault once
	if hasNoLimit && !endsByItself {
		config.For = defaultFuzzTime
	}
	if err := f.configureGenerator(&config); err != nil {
		return config, err
	}
	err := f.parseSeedFlags(&config)
	return config, err
}

// chooseAlgorithms stores in c the algorithms that the flags select, and their settings. With --known, the default is
// to run only the releases that can still change.
func (f *fuzzFlags) chooseAlgorithms(cmd *cobra.Command, c *fuzz.Config) (err error) {
	if len(f.known) > 0 && !cmd.Flags().Changed("algorithm") {
		f.algorithm = maintainedAlgorithms()
		resumes := f.earlier != nil
		f.current = !resumes // makes the report's header mention this default
	}
	if c.Algorithms, err = f.algorithms(cmd); err != nil {
		return err
	}
	return f.resolveSettings(cmd, c)
}

// configureGenerator stores in c which faults the generated scenarios may have, and how long they wait for convergence.
func (f *fuzzFlags) configureGenerator(c *fuzz.Config) error {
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
func (f *fuzzFlags) checkValues(cmd *cobra.Command) error {
	var strategies []string
	for _, s := range fuzz.Strategies() {
		strategies = append(strategies, s[0]) // the name, without the description
	}
	switch {
	case !slices.Contains(strategies, f.strategy):
		return cli.Usage("unknown --strategy %q%s", f.strategy, cli.Hint(f.strategy, strategies))
	case f.workers < 1 || f.workers > workersMax:
		return cli.Usage("--workers %d: write a number from 1 to %d", f.workers, workersMax)
	case f.duration < 0 || cmd.Flags().Changed("for") && f.duration == 0:
		return cli.Usage("--for %s: write a positive duration, as in 10m", f.duration)
	case f.faultFree && f.scenario != "":
		return cli.Usage("--fault-free applies only to generated scenarios: omit --scenario")
	case f.corpus == "":
		return cli.Usage("--corpus is empty: name a directory")
	case f.seeds != "" && f.seed != "":
		return cli.Usage("--seed and --seeds: give one of them")
	}
	return nil
}

// loadScenarioAndAlgorithms loads the scenario of --scenario into c. A resumed campaign takes its scenario and
// algorithms from the journal instead, unless the command line overrides them, because built-in scenarios and
// default algorithms change between versions of Gyre.
func (f *fuzzFlags) loadScenarioAndAlgorithms(c *fuzz.Config) (err error) {
	resumes := f.earlier != nil
	choosesAlgorithms := f.asked["algorithm"] || f.asked["bug"] || f.asked["without"]
	if resumes && !choosesAlgorithms {
		if c.Algorithms, err = f.earlier.Algorithms(); err != nil {
			return cli.Usage("--resume: %w", err)
		}
	}
	if resumes && !f.asked["scenario"] {
		if c.Scenario, err = f.earlier.Scenario(); err != nil || c.Scenario != nil {
			return err
		}
	}
	if f.scenario != "" {
		c.Scenario, err = loadScenario(f.scenario)
	}
	return err
}

// resolveSettings stores in c the settings of the model that the campaign runs with. An OpenZiti version in --algorithm
// stands for an algorithm plus some settings, so these are stored too, in place of the version.
func (f *fuzzFlags) resolveSettings(cmd *cobra.Command, c *fuzz.Config) (err error) {
	if err := checkSettings(f.set); err != nil {
		return err
	}
	if c.Set, err = f.commonSettings(c.Algorithms); err != nil {
		return err
	}
	var names []string
	for i := range c.Algorithms {
		names = append(names, c.Algorithms[i].Name)
		c.Algorithms[i].Version = ""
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
func (f *fuzzFlags) parseHolds(c *fuzz.Config) (err error) {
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
func (f *fuzzFlags) parseSeedFlags(c *fuzz.Config) (err error) {
	if f.seed != "" {
		if c.First, err = sim.ParseSeed(f.seed); err != nil {
			return cli.Usage("--seed: %w", err)
		}
	}
	if f.seeds != "" {
		if c.First, c.Count, err = parseSeedRange(f.seeds); err != nil {
			return err
		}
	}
	if f.shard != "" {
		c.Shard, c.Shards, err = parseShard(f.shard)
	}
	return err
}

// checkLeaveOut checks that --leave-out names only directives that can be generated. These are the timed steps of a
// scenario, as opposed to the directives of its head, which describe the cluster.
func (f *fuzzFlags) checkLeaveOut() error {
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

// parseSeedRange parses the inclusive range A..B of --seeds into the first seed and the number of seeds.
func parseSeedRange(text string) (first sim.Seed, count uint64, err error) {
	firstText, lastText, ok := strings.Cut(text, "..")
	if !ok {
		return 0, 0, cli.Usage("--seeds %q: write the first and the last, as in 1..1000", text)
	}
	first, err = sim.ParseSeed(firstText)
	if err != nil {
		return 0, 0, cli.Usage("--seeds %q: %w", text, err)
	}
	last, err := sim.ParseSeed(lastText)
	if err != nil {
		return 0, 0, cli.Usage("--seeds %q: %w", text, err)
	}
	if last < first {
		return 0, 0, cli.Usage("--seeds %q: the last seed is less than the first (write %s..%s)", text, lastText, firstText)
	}
	// The range of all seeds has one more than a uint64 can count. No search gets to its last seed.
	return first, min(uint64(last-first), math.MaxUint64-1) + 1, nil
}

// parseShard parses the value i/n of --shard, where i counts from 1.
func parseShard(text string) (i, n int, err error) {
	indexText, countText, _ := strings.Cut(text, "/")
	i, errI := strconv.Atoi(indexText)
	n, errN := strconv.Atoi(countText)
	const maxShards = 100_000
	if errI != nil || errN != nil || n < 1 || n > maxShards || i < 1 || i > n {
		return 0, 0, cli.Usage("--shard %q: write i/n with i from 1 to n, as in 2/8", text)
	}
	return i, n, nil
}

// unjournaledFlags lists the flags that the journal omits, because they do not affect which scenarios a campaign
// runs.
var unjournaledFlags = []string{"resume", "corpus", "json", "verbose", "color", "workers", "junit", "sarif", "sarif-at",
	"summary", "html", "accept", "base", "build"}

// journaledFlags returns the given flags in command-line form, so that the journal can save them for --resume.
func journaledFlags(cmd *cobra.Command) []string {
	flags := []string{}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains(unjournaledFlags, f.Name) {
			return
		}
		if f.Value.Type() == "bool" && f.Value.String() == "true" {
			flags = append(flags, "--"+f.Name)
			return
		}
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		flags = append(flags, "--"+f.Name+"="+value)
	})
	return flags
}

// restoreFlags sets the flags that the journal of the resumed campaign has saved.
func (f *fuzzFlags) restoreFlags(cmd *cobra.Command) error {
	j, err := fuzz.FindJournal(f.corpus, f.shard)
	if err != nil {
		return cli.Usage("--resume: %w", err)
	}
	f.earlier = j
	return f.setJournaledFlags(cmd, j.Flags, j.Path)
}

// setJournaledFlags sets the flags that were read from a journal. Flags on the command line take precedence, and --seed
// and --seeds override each other.
func (f *fuzzFlags) setJournaledFlags(cmd *cobra.Command, flags []string, journal string) error {
	given := map[string]bool{}
	cmd.Flags().Visit(func(f *pflag.Flag) { given[f.Name] = true })
	f.asked = given
	for _, flag := range flags {
		name, value, hasValue := strings.Cut(strings.TrimPrefix(flag, "--"), "=")
		if !hasValue {
			value = "true"
		}
		seedsOverridden := (name == "seed" || name == "seeds") && (given["seed"] || given["seeds"])
		if given[name] || seedsOverridden {
			continue
		}
		if err := cmd.Flags().Set(name, value); err != nil {
			return cli.Usage("--resume: %s:2: %w", journal, err) // The flags are on the journal's second line.
		}
	}
	return nil
}

// maintainedAlgorithms returns the newest release and the reference, as a value for --algorithm. Only these can
// still change, so failures of older releases are not worth reporting as new.
func maintainedAlgorithms() string {
	all := model.Algorithms()
	newest := slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Name == "reference" }) - 1
	return all[newest].Name + "," + all[newest+1].Name
}
