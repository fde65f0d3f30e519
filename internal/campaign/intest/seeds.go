package intest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"gyre/internal/cli"
	"gyre/sim"
)

var (
	seedFlag  = flag.String("gyre.seed", "", "the seed to run, or the first of several: decimal, 0x hex or a commit hash")
	seedsFlag = new(int)
)

func init() {
	flag.Var(cli.SeedCount{Count: seedsFlag, First: seedFlag}, "gyre.seeds", "the `seeds` to run: how many, or A..B")
}

// SeedsGiven reports whether the command line selects seeds.
func SeedsGiven() bool { return *seedFlag != "" || *seedsFlag != 0 }

// oneSeed reports whether the command line selects exactly one seed, by its value.
func oneSeed() bool { return *seedFlag != "" && *seedsFlag <= 1 }

// ApplySeeds overrides a test's first seed and number of seeds with the flags that were given. -gyre.seed without
// -gyre.seeds selects exactly one seed.
func ApplySeeds(first *sim.Seed, count *int) error {
	if *seedFlag != "" {
		seed, err := sim.ParseSeed(*seedFlag)
		if err != nil {
			return fmt.Errorf("-gyre.seed: %w", err)
		}
		*first, *count = seed, 1
	}
	if *seedsFlag < 0 {
		return fmt.Errorf("-gyre.seeds: %d is not a valid number of seeds (use 1 or more)", *seedsFlag)
	}
	if *seedsFlag > 0 {
		*count = *seedsFlag
	}
	if *count < 0 {
		return fmt.Errorf("%d is not a valid number of seeds (use 1 or more, or 0 for the default)", *count)
	}
	return nil
}

// SeedCommand returns the go test command that reruns one seed of the test. It must be run in the root of the module.
func (o *Options) SeedCommand(seed sim.Seed) string {
	return fmt.Sprintf("%s -gyre.seed %s", o.command(), seed)
}

// command returns the go test command that runs the test. It must be run in the root of the module.
func (o *Options) command() string {
	return fmt.Sprintf("go test %s -run %s", cli.Quote(o.Package), cli.Quote(RunPattern(o.Test)))
}

// RunPattern returns the regular expression for -run that selects one test.
func RunPattern(test string) string {
	parts := strings.Split(test, "/")
	for i, part := range parts {
		parts[i] = "^" + regexp.QuoteMeta(part) + "$"
	}
	return strings.Join(parts, "/")
}

// packageDir returns the directory of the package under test, relative to the root of its module. It relies on go test
// running tests in that directory, and returns "." if it finds no go.mod.
func packageDir() string {
	here, err := os.Getwd()
	if err != nil {
		return "."
	}
	for root := here; ; root = filepath.Dir(root) {
		if _, err := os.Stat(filepath.Join(root, "go.mod")); err == nil {
			rel, err := filepath.Rel(root, here)
			if err != nil || rel == "." {
				return "."
			}
			return "./" + filepath.ToSlash(rel)
		}
		if root == filepath.Dir(root) {
			return "."
		}
	}
}
