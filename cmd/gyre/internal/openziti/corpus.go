package openziti

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/corpus"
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
	cmd.AddCommand(statsCommand(), onModel(minimiseCommand()), onModel(baselineCommand()))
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
