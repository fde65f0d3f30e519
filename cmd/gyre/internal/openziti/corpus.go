package openziti

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/fuzz"
)

// corpusCommand returns the command gyre corpus, which only groups its subcommands.
func corpusCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "corpus",
		Short: "Maintain the corpus of saved failures, and its baseline",
		Example: `  gyre corpus stats
  gyre corpus minimise --dry-run
  gyre corpus merge shard-1 shard-2`,
		Args: cobra.ArbitraryArgs,
		RunE: command.RunGroup,

		DisableFlagsInUseLine: true,
	}
	cmd.AddCommand(statsCommand(), onModel(minimiseCommand()), onModel(mergeCommand()), onModel(baselineCommand()))
	return cmd
}

// readCorpus reads the corpus files that args names. It prints an error to errs for each unreadable file and goes
// on, and returns the number of such files.
func readCorpus(args []string, errs io.Writer) (files []corpus.File, unreadable int, err error) {
	paths, err := findCorpus(args)
	if err != nil {
		return nil, 0, err
	}
	for _, path := range paths {
		e, err := corpus.Read(path)
		if err != nil {
			unreadable++
			for line := range strings.Lines(err.Error()) {
				fmt.Fprintf(errs, "gyre: %s\n", strings.TrimSpace(line))
			}
			continue
		}
		files = append(files, corpus.File{Path: path, Entry: e})
	}
	return files, unreadable, nil
}

// unreadableError returns the final error of a command that skipped unreadable files, or nil if it skipped none.
func unreadableError(unreadable int) error {
	if unreadable > 0 {
		return cli.Exit(cli.BadUsage, fmt.Errorf("%s could not be read", cli.Plural(unreadable, "file")))
	}
	return nil
}

// statsCommand returns the command gyre corpus stats, which counts the saved failures in each bucket. A bucket is a
// group of failures of the same kind.
func statsCommand() *cobra.Command {
	asJSON := false
	cmd := &cobra.Command{
		Use:   "stats [PATH...]",
		Short: "Count the corpus files in each bucket: algorithm, property, evidence and causal class",
		Example: `  gyre corpus stats
  gyre corpus stats shard-1 shard-2 --json`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			files, unreadable, err := readCorpus(args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if err := corpus.Stats(cmd.OutOrStdout(), files, asJSON); err != nil {
				return err
			}
			return unreadableError(unreadable)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print one JSON object per bucket and line, schema "+corpus.StatsSchema)
	return cmd
}

// minimiseCommand returns the command gyre corpus minimise, which keeps only the smallest file of each bucket (a group
// of saved failures of the same kind).
func minimiseCommand() *cobra.Command {
	dryRun := false
	cmd := &cobra.Command{
		Use:   "minimise [PATH...]",
		Short: "Delete corpus files whose bucket has a smaller file",
		Long: `Minimise keeps the smallest file of each bucket and deletes the others. It first replays the one to keep.
If that file no longer violates its property, it stays for you to inspect, and the next smallest file stays as well.`,
		Example: `  gyre corpus minimise --dry-run
  gyre corpus minimise corpus`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			files, unreadable, err := readCorpus(args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if err := corpus.Minimise(cmd.OutOrStdout(), files, dryRun); err != nil {
				return err
			}
			return unreadableError(unreadable)
		},
	}
	cmd.Flags().BoolVarP(&dryRun, "dry-run", "n", false, "only print what would be deleted")
	return cmd
}

// mergeCommand returns the command gyre corpus merge, which copies findings from other corpora.
func mergeCommand() *cobra.Command {
	var into string
	var known []string
	cmd := &cobra.Command{
		Use:   "merge PATH...",
		Short: "Copy the files of other corpora into one, without overwriting any",
		Long: `Merge copies corpus files to the directory --into, by default ` + corpus.Dir + `/. It skips findings that are
already there. If a file name is taken, it adds a hash of the finding. Run minimise afterwards to drop redundant
files.

With --known it also adds up the runs of the shards whose journals it finds, and compares their rates with the
baseline, as one campaign would have. For each rate that has risen it saves a regression test, which gyre replay
then reports.`,
		Example: `  gyre corpus merge shard-1 shard-2
  gyre corpus merge --into nightly artifacts/*/corpus`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Usage("gyre corpus merge needs directories or files to merge (see gyre corpus merge --help)")
			}
			if len(known) > 0 {
				if err := compareShards(cmd, args, known, into); err != nil {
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
		},
	}
	cmd.Flags().StringVar(&into, "into", corpus.Dir, "directory to merge into; it is created if necessary")
	cmd.Flags().StringArrayVar(&known, "known", nil, "`DIR` with the baseline, as given to the shards of gyre fuzz")
	return cmd
}

// compareShards saves a regression test in the directory into for each rate that has risen in the sum of the shards
// below dirs. The baseline is in one of the directories known.
func compareShards(cmd *cobra.Command, dirs, known []string, into string) error {
	if _, err := corpus.Find(known); err != nil { // A mistyped directory must not pass for one without a baseline.
		return cli.Exit(cli.BadUsage, err)
	}
	b, err := readBaseline("", known)
	if err != nil || b == nil {
		return err
	}
	journals, err := corpus.FindExtension(dirs, ".journal")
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
