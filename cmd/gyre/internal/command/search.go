package command

import (
	"cmp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/shard"
	"gyre/sim"
)

// DefaultFuzzTime is the default duration of a campaign.
const DefaultFuzzTime = time.Minute

// WorkersMax bounds --workers.
const WorkersMax = 1024

// SearchFlags are the flags of gyre fuzz that mean the same for every subject.
type SearchFlags struct {
	OutputFlags
	StopFlags
	Duration time.Duration
	Seeds    string
	Seed     string
	Workers  int
	Shard    string
	Resume   bool
	Known    []string
	Accept   string
	Base     string
	Corpus   string // The caller registers it, because its default is that of one subject.

	asked map[string]bool
}

// Register adds the flags to cmd.
func (f *SearchFlags) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.DurationVar(&f.Duration, "for", 0, "stop after this time, as in 10m (default without --seeds: 1m, "+
		"but tests have their own number of seeds)")
	flags.StringVar(&f.Seeds, "seeds", "", "seeds to run: A..B inclusive, or N for 1..N")
	flags.StringVar(&f.Seed, "seed", "", "first seed: decimal, 0x hex or a commit hash (default 1)")
	flags.IntVarP(&f.Workers, "workers", "j", runtime.GOMAXPROCS(0), "number of parallel runs")
	f.StopFlags.Register(cmd)
	f.OutputFlags.Register(cmd, "explain known findings too; for the model, print statistics of the scenarios")
	flags.StringVar(&f.Shard, "shard", "", "run only the i-th of n shards of the seeds: i/n, i from 1")
	flags.BoolVar(&f.Resume, "resume", false, "continue the campaign in --corpus with its original flags")
	flags.StringSliceVar(&f.Known, "known", nil, "more corpora of known findings, which are only read")
	flags.StringVar(&f.Accept, "accept", "", "mark the findings as known, for this `REASON`")
	flags.StringVar(&f.Base, "base", "", BaseUsage)
}

// Asked reports whether the command line of a resumed campaign has the flag, as opposed to its journal.
func (f *SearchFlags) Asked(flag string) bool { return f.asked[flag] }

// ParseSeedRange parses the value of --seeds: an inclusive range A..B, or a number N, which stands for 1..N.
func ParseSeedRange(text string) (first sim.Seed, count uint64, err error) {
	if first, count, err = cli.ParseSeeds(text); err != nil {
		return 0, 0, cli.Usage("--seeds %q: %w", text, err)
	}
	return first, count, nil
}

// SeedCountVar defines the flag --seeds for a command whose seeds begin with 1. It takes N or 1..N.
func SeedCountVar(flags *pflag.FlagSet, count *int, value int, usage string) {
	*count = value
	flags.Var(cli.SeedCount{Count: count}, "seeds", usage)
}

// SelectSeeds returns the consecutive seeds that the values of --seed, --seeds and --shard select for a test. count is
// 0 if they do not end. A shard is a range too, because only that covers all scheduling strategies evenly.
func SelectSeeds(seedText, seedsText, shardText string) (first sim.Seed, count uint64, err error) {
	const shardDistance = 1_000_000_000_000 // between the first seeds of shards that have no last seed
	part := shard.Shard{Index: 1, Count: 1}
	if shardText != "" {
		if part.Index, part.Count, err = ParseShard(shardText); err != nil {
			return 0, 0, err
		}
	}
	switch {
	case seedText != "" && seedsText != "":
		return 0, 0, cli.Usage("--seed and --seeds both name the first seed: give only one")
	case strings.Contains(seedText, ".."):
		return 0, 0, cli.Usage("--seed %s is a range (did you mean --seeds?)", seedText)
	case seedsText == "":
		if first, err = sim.ParseSeed(cmp.Or(seedText, "1")); err != nil {
			return 0, 0, cli.Usage("--seed: %w", err)
		}
		return first + sim.Seed(part.Index-1)*shardDistance, 0, nil
	}
	if first, count, err = ParseSeedRange(seedsText); err != nil {
		return 0, 0, err
	}
	from, n := part.Range(uint64(first), count)
	return sim.Seed(from), n, CheckShards(seedsText, count, part)
}

// CheckShards returns a usage error if the count seeds that --seeds names leave some shard without any. It would be
// green although it has searched nothing.
func CheckShards(seedsText string, count uint64, part shard.Shard) error {
	if count > 0 && count < uint64(part.Count) {
		return cli.Usage("--seeds %s cannot be divided among %d shards: give more seeds", seedsText, part.Count)
	}
	return nil
}

// ParseShard parses the value i/n of --shard, where i counts from 1.
func ParseShard(text string) (i, n int, err error) {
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
var unjournaledFlags = reportfile.WithFlags("resume", "corpus", "json", "verbose", "color", "workers", "html", "accept",
	"base", "build", "partial-report")

// JournaledFlags returns the given flags in command-line form, so that the journal can save them for --resume.
func JournaledFlags(cmd *cobra.Command) []string {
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

// SetJournaledFlags sets the flags that were read from a journal. Flags on the command line take precedence, and --seed
// and --seeds override each other.
func (f *SearchFlags) SetJournaledFlags(cmd *cobra.Command, flags []string, journal string) error {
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
