package command

import (
	"math"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/sim"
)

// DefaultFuzzTime is the default duration of a campaign.
const DefaultFuzzTime = time.Minute

// WorkersMax bounds --workers.
const WorkersMax = 1024

// SearchFlags are the flags of gyre fuzz that mean the same for every subject.
type SearchFlags struct {
	Duration    time.Duration
	Seeds       string
	Seed        string
	Workers     int
	StopAtFirst bool
	Shard       string
	Resume      bool
	Known       []string
	Accept      string
	Base        string
	// The caller registers these two, because their help speaks of the subjects.
	Corpus string
	JSON   bool

	asked map[string]bool
}

// Register adds the flags to cmd.
func (f *SearchFlags) Register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.DurationVar(&f.Duration, "for", 0, "stop after this time, as in 10m (default 1m, "+
		"unless --seeds is given or a scenario is swept)")
	flags.StringVar(&f.Seeds, "seeds", "", "seeds to run, A..B inclusive")
	flags.StringVar(&f.Seed, "seed", "", "first seed: decimal, 0x hex or a commit hash (default 1)")
	flags.IntVarP(&f.Workers, "workers", "j", runtime.GOMAXPROCS(0), "number of parallel runs")
	flags.BoolVar(&f.StopAtFirst, "stop-at-first", false, "stop at the first new finding")
	flags.StringVar(&f.Shard, "shard", "", "run only the i-th of n shards of the seeds: i/n, i from 1")
	flags.BoolVar(&f.Resume, "resume", false, "continue the campaign in --corpus with its original flags")
	flags.StringSliceVar(&f.Known, "known", nil, "more corpora of known findings, which are only read")
	flags.StringVar(&f.Accept, "accept", "", "mark the findings as known, for this `REASON`")
	flags.StringVar(&f.Base, "base", "", BaseUsage)
}

// Asked reports whether the command line of a resumed campaign has the flag, as opposed to its journal.
func (f *SearchFlags) Asked(flag string) bool { return f.asked[flag] }

// ParseSeedRange parses the inclusive range A..B of --seeds into the first seed and the number of seeds.
func ParseSeedRange(text string) (first sim.Seed, count uint64, err error) {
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
	"base", "build")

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
