package scenarios_test

import (
	"cmp"
	"flag"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/sim"
)

// corpusDir is the corpus of the repository.
const corpusDir = "../" + corpus.Dir

var (
	firstSeed = flag.String("gyre.seed", "", "first seed of TestSeeds: decimal, 0x hex or a commit hash")
	seedCount = new(int)
	chosen    = flag.String("gyre.algorithm", "", "version of OpenZiti, as in 1.2.2, for TestSeeds, FuzzSeed and the rapid tests")
	saveTo    = flag.String("gyre.corpus", corpusDir, "directory in which failures are saved as regression tests")
)

func init() {
	flag.Var(cli.SeedCount{Count: seedCount, First: firstSeed}, "gyre.seeds",
		"the `seeds` of TestSeeds: how many, or A..B (0: one with -gyre.seed, or else a sample)")
}

func parseFirstSeed(t testing.TB) sim.Seed {
	t.Helper()
	first, err := sim.ParseSeed(cmp.Or(*firstSeed, "1"))
	if err != nil {
		t.Fatalf("-gyre.seed: %v", err)
	}
	if *seedCount < 0 {
		t.Fatalf("-gyre.seeds: %d is no number of seeds", *seedCount)
	}
	return first
}

// sampleSeeds is the number of seeds that TestSeeds runs without flags.
const sampleSeeds = 32

// TestSeeds is the campaign "gyre fuzz --known corpus --seeds A..B" on the newest release and the reference. It shrinks
// and explains each new failure, and saves it in the corpus as a regression test.
//
//	go test ./scenarios -run TestSeeds                                # a sample
//	go test ./scenarios -run TestSeeds -gyre.seed=47                  # one seed
//	go test ./scenarios -run TestSeeds -gyre.seed=1 -gyre.seeds=200   # a range, and all fixed scenarios
//	go test ./scenarios -run TestSeeds -gyre.algorithm=1.2.2          # another version
//
// After an edit of the model, and before a merge, the sample spends most of its time on the drills and the other fixed
// scenarios of the baseline. They catch far more mistakes in a second than generated scenarios do. It ends at the first
// failure.
func TestSeeds(t *testing.T) {
	if a, ok := chosenAlgorithm(t); ok {
		searchVersion(t, a)
		return
	}
	b, err := baseline.Read(filepath.Join(corpusDir, baseline.FileName))
	if err != nil {
		t.Fatal(err)
	}
	c := fuzz.Config{
		Algorithms: []model.Algorithm{model.Newest(), plantest.Algorithm(t, "reference")},
		First:      parseFirstSeed(t), Count: uint64(*seedCount), Workers: runtime.GOMAXPROCS(0), Twice: true,
		Known: []string{corpusDir}, Corpus: *saveTo, NoJournal: true, Baseline: b,
		Note: func(note cli.Note) { t.Log(note) },
	}
	var done func()
	c.Base, done = guilty.OpenEarlier(t.Context(), "")
	defer done()
	switch {
	case c.Count == 0 && *firstSeed == "":
		c.Count, c.Depth, c.StopFirst = sampleSeeds, baseline.Brief, true
		if guilty.IsUnedited(b) && !longtest.On() {
			c.Depth = baseline.None
		}
	case c.Count <= 1:
		c.Count, c.Depth = 1, baseline.None
	}
	r, err := fuzz.Run(t.Context(), c)
	if err != nil {
		t.Error(err)
	}
	if r == nil {
		return
	}
	t.Logf("ran %s, %s and %s of the baseline's scenarios", cli.Plural(int(r.Seeds), "seed"),
		cli.Plural(len(r.Tests), "regression test"), cli.Plural(r.Baseline.Runs, "run"))
	t.Logf("known causes excuse %s", cli.Plural(int(r.Excused), "seed"))
	t.Logf("porcupine has checked %s", cli.Plural(int(r.Porcupine), "passing run"))
	if failures := r.Failures(); len(failures) > 0 {
		reportFailures(t, failures...)
	} else if outcome := r.Verdict.Outcome(); outcome != cli.Holds {
		t.Errorf("the campaign has ended as %s\n%s", outcome, campaign.Summary(r.Verdict.Problems, cli.PageWidth))
	}
}

// reportFailures fails the test with a description of saved failures. Paths and commands are for the root of the
// repository.
func reportFailures(t *testing.T, failures ...*explanation.Failure) {
	t.Helper()
	for _, f := range failures {
		if f.File == "" {
			continue
		}
		if filepath.Dir(f.File) == filepath.Clean(corpusDir) {
			f.File = strings.TrimPrefix(filepath.ToSlash(f.File), "../")
			f.Command = corpus.TestCommand(f.File)
		} else if path, err := filepath.Abs(f.File); err == nil {
			f.File, f.Command = path, "go run ./cmd/gyre replay "+cli.Quote(path)
		}
		f.Notes = append(f.Notes, "It is saved as "+f.File+".")
		t.Log("saved " + f.File)
	}
	guilty.InTest(t, failures)
	t.Error(describeFailures(failures...))
}

func describeFailures(failures ...*explanation.Failure) string {
	const goTestIndent = 8
	layout := explanation.Options{Width: cli.PageWidth - goTestIndent, Verbose: testing.Verbose()}
	return "\n" + strings.TrimSpace(explanation.Reports(explanation.Group(failures), layout))
}
