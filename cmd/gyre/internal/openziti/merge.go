package openziti

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/report/night"
	"gyre/internal/textfile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/scenarios/corpusfile"
)

// MergeCorpora copies the corpus files that args names to the directory into.
func MergeCorpora(cmd *cobra.Command, args, known []string, into string) error {
	return withModel(cmd, func() error {
		if len(known) > 0 {
			if err := CompareShards(cmd, args, known, into); err != nil {
				return err
			}
			if paths, _ := corpus.Find(args); len(paths) == 0 { // Shards that have found nothing have only journals.
				return nil
			}
		}
		files, unreadable, err := readCorpus(args, cmd.ErrOrStderr())
		if err != nil {
			return err
		}
		if err := corpus.Merge(cmd.OutOrStdout(), into, files); err != nil {
			return err
		}
		return unreadableError(unreadable)
	})
}

// CompareShards saves a regression test in the directory into for each rate that has risen in the sum of the shards
// below dirs. The baseline is in one of the directories known.
func CompareShards(cmd *cobra.Command, dirs, known []string, into string) error {
	if _, err := corpus.Find(known); err != nil { // A mistyped directory must not pass for one without a baseline.
		return cli.Exit(cli.BadUsage, err)
	}
	b, err := readBaseline("", known)
	if err != nil || b == nil {
		return err
	}
	journals, err := corpus.FindFunc(dirs, func(path string) bool { return filepath.Ext(path) == ".journal" })
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	isOther := func(path string) bool { return !strings.HasPrefix(filepath.Base(path), "campaign-") }
	journals = slices.DeleteFunc(journals, isOther)
	regressions, err := fuzz.CompareShards(cmd.Context(), fuzz.Config{Baseline: b, Known: known, Corpus: into}, journals)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	for _, r := range regressions {
		fmt.Fprintf(cmd.OutOrStdout(), "%s has risen in the sum of the shards (%s): %s\n", r.Sign(), r.Rises[0], r.File)
	}
	return nil
}

// reachTime limits ReachOfShards with its build, which takes minutes with a cold cache.
const reachTime = 10 * time.Minute

// ReachOfShards returns which statements of the model that have changed since a commit the shards with these journals
// have reached. It returns nil if there are none. found has their findings.
func ReachOfShards(ctx context.Context, journals, known []string, found, since string) (*reach.Report, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, reachTime, fmt.Errorf("measuring that takes over %v", reachTime))
	defer cancel()
	base, err := gitbase.Find(ctx, since)
	if err != nil {
		return nil, errors.New("git does not find that commit here (a shallow clone must fetch the history)")
	}
	defer base.Close()
	b, err := readBaseline("", known)
	if err != nil {
		return nil, err
	}
	config := fuzz.Config{Baseline: b, Known: known, Corpus: found, Workers: runtime.GOMAXPROCS(0)}
	return fuzz.ReachOfShards(ctx, config, journals, base)
}

// ReadJournal returns the progress of a shard.
func ReadJournal(path string) (night.Journal, error) {
	j, err := fuzz.ReadJournal(path)
	if err != nil {
		return night.Journal{}, err
	}
	first, algorithms := j.Search()
	return night.Journal{First: first.String(), Seeds: uint64(j.Seeds), Ended: j.Ended, Versions: algorithms}, nil
}

// Covered says what the shards with these journals have searched exhaustively, or returns "" if nothing.
func Covered(journals []string) string {
	if sum := fuzz.CoveredBy(journals); sum.Runs > 0 {
		return "The search has covered " + sum.String() + "."
	}
	return ""
}

// RecordedVersion returns the model of a recording, and its name for --algorithm, which may be a version. Both are
// empty for another file of the model. An error means that the file is damaged.
func RecordedVersion(path, text string) (version, label string, err error) {
	if !IsCorpusFile(path) {
		return "", "", nil
	}
	e, err := corpus.Parse(path, text)
	if stale, ok := corpusfile.Stale(err); ok {
		e, err = stale.Entry, nil
	}
	if err != nil || e.IsTest() {
		return "", "", err
	}
	return e.Algorithm, e.Label(), nil
}

// RegressionTests returns the corpus files in dirs that are no recordings. That includes damaged ones.
func RegressionTests(dirs []string) []string {
	paths, _ := corpus.Find(dirs) // CompareShards reports the error.
	return slices.DeleteFunc(paths, func(path string) bool {
		text, _ := corpus.Text(path)
		version, _, _ := RecordedVersion(path, text)
		return version != ""
	})
}

// blamesFile tells the replay of a merge what is known about the edits that cause its failures.
const blamesFile = "shard-blames.json"

// SaveBlames leaves blames for a replay that has dir among its known directories.
func SaveBlames(dir string, blames night.Blames) error {
	text, err := json.Marshal(blames)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, blamesFile), text, 0o666)
}

type savedBlames struct{ night.Blames }

// readBlames returns what SaveBlames has left in dirs.
func readBlames(dirs []string) (saved savedBlames) {
	for _, dir := range dirs {
		if text, err := textfile.Read(filepath.Join(dir, blamesFile), finding.MaxFileSize); err == nil {
			_ = json.Unmarshal([]byte(text), &saved.Blames) // The experiment finds whatever is missing.
		}
	}
	return saved
}

// restore gives the failures their saved results, and returns those that still need an experiment. A shard does not
// know the last green night, with which an experiment may succeed where its own has not.
func (s savedBlames) restore(failures []*explanation.Failure) (rest []*explanation.Failure) {
	for _, f := range failures {
		f.Blame = s.ByPath[f.File]
		if f.Blame == nil || s.LastGreen != "" && !f.Blame.IsKnown() && !f.Blame.Old {
			rest = append(rest, f)
		}
	}
	return rest
}
