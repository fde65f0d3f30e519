package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/ziti/corpus"
)

func corpusCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "corpus",
		Short: "Keep the corpus small and meaningful: stats, minimise, merge",
		Example: `  gyre corpus stats
  gyre corpus minimise --dry-run
  gyre corpus merge shard-1 shard-2`,
		Args: cobra.ArbitraryArgs,
		RunE: group,

		DisableFlagsInUseLine: true,
	}
	cmd.AddCommand(statsCommand(), minimiseCommand(), mergeCommand())
	return cmd
}

// readCorpus reads all files that the arguments name. It prints an error for each file that it cannot read, and counts
// them.
func readCorpus(args []string, errs io.Writer) (files []corpus.File, bad int, err error) {
	paths, err := findCorpus(args)
	if err != nil {
		return nil, 0, err
	}
	for _, path := range paths {
		e, err := corpus.Read(path)
		if err != nil {
			bad++
			for line := range strings.Lines(err.Error()) {
				fmt.Fprintf(errs, "gyre: %s\n", strings.TrimSpace(line))
			}
			continue
		}
		files = append(files, corpus.File{Path: path, Entry: e})
	}
	return files, bad, nil
}

// unreadableExit returns the error of a command that left out unreadable files.
func unreadableExit(bad int) error {
	if bad > 0 {
		return cli.Exit(cli.BadUsage, fmt.Errorf("%s could not be read", cli.Plural(bad, "file")))
	}
	return nil
}

func statsCommand() *cobra.Command {
	asJSON := false
	cmd := &cobra.Command{
		Use:   "stats [PATH...]",
		Short: "Count the corpus files of each bucket: algorithm, property, rung and causal class",
		Example: `  gyre corpus stats
  gyre corpus stats shard-1 shard-2 --json`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			files, bad, err := readCorpus(args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if err := corpus.Stats(cmd.OutOrStdout(), files, asJSON); err != nil {
				return err
			}
			return unreadableExit(bad)
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "one JSON object per bucket and line, schema "+corpus.StatsSchema)
	return cmd
}

func minimiseCommand() *cobra.Command {
	dry := false
	cmd := &cobra.Command{
		Use:   "minimise [PATH...]",
		Short: "Drop corpus files that add nothing: a smaller one of the same bucket is there",
		Long: `Minimise keeps the smallest file of each bucket and deletes the others. The one that stays is played first: if
it does not violate its property any more it stays all the same, for people to look at, and so does the next.`,
		Example: `  gyre corpus minimise --dry-run
  gyre corpus minimise corpus`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			files, bad, err := readCorpus(args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if err := corpus.Minimise(cmd.OutOrStdout(), files, dry); err != nil {
				return err
			}
			return unreadableExit(bad)
		},
	}
	cmd.Flags().BoolVarP(&dry, "dry-run", "n", false, "only say what would be deleted")
	return cmd
}

func mergeCommand() *cobra.Command {
	into := ""
	cmd := &cobra.Command{
		Use:   "merge PATH...",
		Short: "Copy the files of other corpora into one; nothing is overwritten",
		Long: `Merge copies corpus files into --into, by default ` + corpus.Dir + `/. A finding that is there already is
passed by; to a name that is taken a hash of the finding is added. To drop what adds nothing, minimise afterwards.`,
		Example: `  gyre corpus merge shard-1 shard-2
  gyre corpus merge --into nightly artifacts/*/corpus`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cli.Usage("gyre corpus merge needs folders or files to merge (see gyre corpus merge --help)")
			}
			files, bad, err := readCorpus(args, cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			if err := corpus.Merge(cmd.OutOrStdout(), into, files); err != nil {
				return err
			}
			return unreadableExit(bad)
		},
	}
	cmd.Flags().StringVar(&into, "into", corpus.Dir, "folder to merge into; it is made if need be")
	return cmd
}
