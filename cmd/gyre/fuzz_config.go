package main

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// workersMax bounds --workers.
const workersMax = 1024

// config checks the flags.
func (f *fuzzFlags) config(cmd *cobra.Command) (campaign.Config, error) {
	c := campaign.Config{
		First: 1, For: f.wall, Workers: f.workers, Strategy: f.strategy, Corpus: f.corpus, Resume: f.resume,
		StopFirst: f.first, Known: f.known, Twice: true,
	}
	if f.noShrink {
		c.Shrink = -1
	}
	var err error
	if len(f.known) > 0 && !cmd.Flags().Changed("algorithm") {
		f.algorithm, f.current = current(), f.earlier == nil
	}
	if c.Algorithms, err = f.algorithms(cmd); err != nil {
		return c, err
	}
	if err := f.settings(cmd, &c); err != nil {
		return c, err
	}
	if err := f.contrast(&c); err != nil {
		return c, err
	}
	if err := f.subject(&c); err != nil {
		return c, err
	}
	var names []string
	known := false
	for _, s := range campaign.Strategies() {
		names = append(names, s[0])
		known = known || s[0] == f.strategy
	}
	switch {
	case !known:
		return c, cli.Usage("unknown --strategy %q%s", f.strategy, cli.Hint(f.strategy, names))
	case f.workers < 1 || f.workers > workersMax:
		return c, cli.Usage("--workers %d: write a number from 1 to %d", f.workers, workersMax)
	case f.wall < 0 || cmd.Flags().Changed("for") && f.wall == 0:
		return c, cli.Usage("--for %s: write a positive duration, as in 10m", f.wall)
	case f.calm && f.scenario != "":
		return c, cli.Usage("--fault-free applies only to generated scenarios: omit --scenario")
	case f.corpus == "":
		return c, cli.Usage("--corpus is empty: name a directory")
	case f.seeds != "" && f.seed != "":
		return c, cli.Usage("--seed and --seeds: give one of them")
	case f.strategy == "sweep" && f.scenario != "" && f.seeds == "" && f.wall == 0: // each disturbance once
	case f.seeds == "" && f.wall == 0:
		c.For = forUsual
	}
	if err := f.directives(); err != nil {
		return c, err
	}
	c.Generate.Without, c.Generate.FaultFree = f.leaveOut, f.calm
	if len(c.Algorithms) == 1 && c.Algorithms[0].Release == model.Ideal {
		c.Generate.Settle = model.Ideal
	}
	return c, f.part(&c)
}

// subject loads the scenario. A campaign that is resumed goes on with the one it had, and with the algorithms it had:
// built-in scenarios and what is played by default change between versions of Gyre.
func (f *fuzzFlags) subject(c *campaign.Config) (err error) {
	if f.earlier != nil && !f.asked["algorithm"] && !f.asked["bug"] && !f.asked["without"] {
		if c.Algorithms, err = f.earlier.Algorithms(); err != nil {
			return cli.Usage("--resume: %w", err)
		}
	}
	if f.earlier != nil && !f.asked["scenario"] {
		if c.Scenario, err = f.earlier.Scenario(); err != nil || c.Scenario != nil {
			return err
		}
	}
	if f.scenario != "" {
		c.Scenario, err = load(f.scenario)
	}
	return err
}

// settings reads --set. If -a names versions, it replaces them by their algorithms and settings: the journal keeps the
// flags, and --resume must play the same with another table of versions.
func (f *fuzzFlags) settings(cmd *cobra.Command, c *campaign.Config) (err error) {
	if err := checkSettings(f.set); err != nil {
		return err
	}
	if c.Set, err = f.common(c.Algorithms); err != nil {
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
	typed := f.set
	err = cmd.Flags().Set("algorithm", strings.Join(names, ","))
	for _, s := range c.Set[:len(c.Set)-len(typed)] {
		err = errors.Join(err, cmd.Flags().Set("set", s))
	}
	return err
}

// contrast reads --holds, the algorithm to compare with.
func (f *fuzzFlags) contrast(c *campaign.Config) (err error) {
	if f.holds == "" {
		return nil
	}
	if c.Holds, err = lookup("--holds", f.holds); err != nil {
		return err
	}
	if slices.ContainsFunc(c.Algorithms, func(a model.Algorithm) bool { return a.Name == c.Holds.Name }) {
		return cli.Usage("--holds %s: the algorithm cannot be compared with itself (choose others with --algorithm)", f.holds)
	}
	return nil
}

// part reads --seed, --seeds and --shard.
func (f *fuzzFlags) part(c *campaign.Config) (err error) {
	if f.seed != "" {
		if c.First, err = sim.ParseSeed(f.seed); err != nil {
			return cli.Usage("--seed: %w", err)
		}
	}
	if f.seeds != "" {
		if c.First, c.Count, err = seedRange(f.seeds); err != nil {
			return err
		}
	}
	if f.shard != "" {
		c.Shard, c.Shards, err = shard(f.shard)
	}
	return err
}

// directives checks --leave-out.
func (f *fuzzFlags) directives() error {
	var have []string
	for _, h := range plan.Directives() {
		if !h.Head {
			have = append(have, h.Verb)
		}
	}
	for _, verb := range f.leaveOut {
		if !slices.Contains(have, verb) {
			return cli.Usage("--leave-out: unknown directive %q%s", verb, cli.Hint(verb, have))
		}
	}
	return nil
}

// seedRange reads A..B.
func seedRange(text string) (first sim.Seed, count uint64, err error) {
	a, b, ok := strings.Cut(text, "..")
	if !ok {
		return 0, 0, cli.Usage("--seeds %q: write the first and the last, as in 1..1000", text)
	}
	first, err = sim.ParseSeed(a)
	if err != nil {
		return 0, 0, cli.Usage("--seeds %q: %w", text, err)
	}
	last, err := sim.ParseSeed(b)
	if err != nil {
		return 0, 0, cli.Usage("--seeds %q: %w", text, err)
	}
	if last < first {
		return 0, 0, cli.Usage("--seeds %q: the last seed is less than the first (write %s..%s)", text, b, a)
	}
	return first, max(1, uint64(last-first)+1), nil
}

// shard reads i/n.
func shard(text string) (i, n int, err error) {
	a, b, _ := strings.Cut(text, "/")
	i, errI := strconv.Atoi(a)
	n, errN := strconv.Atoi(b)
	const most = 100_000
	if errI != nil || errN != nil || n < 1 || n > most || i < 1 || i > n {
		return 0, 0, cli.Usage("--shard %q: write i/n with i from 1 to n, as in 2/8", text)
	}
	return i, n, nil
}

// notKept are the flags that the journal does not keep: they do not change which plans a campaign plays.
var notKept = []string{"resume", "corpus", "json", "verbose", "color", "workers", "junit", "sarif", "sarif-at",
	"summary"}

// kept returns the flags that the journal keeps for --resume.
func kept(cmd *cobra.Command) []string {
	flags := []string{}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains(notKept, f.Name) {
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

// recall sets the flags from the journal of the campaign to resume. Flags on the command line take precedence.
func (f *fuzzFlags) recall(cmd *cobra.Command) error {
	j, err := campaign.FindJournal(f.corpus, f.shard)
	if err != nil {
		return cli.Usage("--resume: %w", err)
	}
	given := map[string]bool{}
	cmd.Flags().Visit(func(f *pflag.Flag) { given[f.Name] = true })
	f.earlier, f.asked = j, given
	for _, flag := range j.Flags {
		name, value, valued := strings.Cut(strings.TrimPrefix(flag, "--"), "=")
		if !valued {
			value = "true"
		}
		if given[name] || name == "seed" && given["seeds"] || name == "seeds" && given["seed"] {
			continue
		}
		if err := cmd.Flags().Set(name, value); err != nil {
			return cli.Usage("--resume: %s:2: %w", j.Path, err)
		}
	}
	return nil
}

// current returns what may still change: the newest release and the reference. The failures of older releases are
// history, and news to nobody.
func current() string {
	all := model.Algorithms()
	newest := slices.IndexFunc(all, func(a model.Algorithm) bool { return a.Name == "reference" }) - 1
	return all[newest].Name + "," + all[newest+1].Name
}
