package main

import (
	"cmp"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/finding"
	"gyre/internal/report/reportfile"
	"gyre/internal/safefile"
)

type shrinkFlags struct {
	out    string
	budget int
	model  modelFlags
}

// shrinkCommand returns the command gyre shrink, which reduces a failing scenario to a minimal case.
func shrinkCommand() *cobra.Command {
	var f shrinkFlags
	cmd := &cobra.Command{
		Use:   "shrink SCENARIO | FILE",
		Short: "Shrink a failure to a minimal case",
		Long: `Shrink removes faults, nodes, services and settings from a failing scenario, and makes its times earlier
and rounder. It keeps a change only if the scenario still violates the same property, with a proof as strong and the
same kind of cause, and still belongs to the same bug. Comments are kept. FILE is a built-in scenario, a scenario file
(also of real programs), a saved failure, or - for standard input.

The smallest scenario so far is saved after every step, beside FILE or to the path of -o. So Ctrl-C loses nothing, and
the same command resumes from there. A path that ends in .trace is written for gyre replay, any other as a scenario.

A file that gyre test or package simtest has saved is shrunk again, for example after the code has changed. The result
replaces it, unless -o names another file.

Exit codes: 0 shrunk, or already minimal; 2 bad usage or input, or nothing is violated; 3 the file of a test no longer
fails; 130 interrupted.`,
		Example: `  gyre shrink FILE                        # a saved failure, after an edit
  gyre shrink SCENARIO -a ziti-1.0.0      # a scenario, in that release
  gyre shrink SCENARIO -o corpus/a.trace  # and save it for gyre replay`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("budget") && f.budget < 1 {
				return cli.Usage("--budget %d: write a number from 1", f.budget)
			}
			t, err := openOperand(cmd)
			if err != nil {
				return err
			}
			return t.shrink(cmd, &f)
		},
		ValidArgsFunction: completeScenario,
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.out, "output", "o", "",
		"where to save (default: in place for a finding, or else as in NAME.shrunk.txt)")
	flags.IntVar(&f.budget, "budget", 0, "maximum number of runs (default: 2000, or the limit of the test)")
	f.model.register(cmd)
	registerGoTestFlags(cmd)
	return cmd
}

// shrinkSaved shrinks a file that a test has saved. shrunk returns its smaller text, which replaces the file unless
// --output names another one.
func (f *shrinkFlags) shrinkSaved(cmd *cobra.Command, path string, shrunk func(finding.Saved) (string, error)) error {
	old, err := finding.Read(path)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	out := cmp.Or(f.out, path)
	if _, err := os.Stat(out); err == nil && !finding.SameFile(out, path) {
		return cli.Usage("%s exists (remove it, or save elsewhere with -o)", out)
	}
	if err := reportfile.Writable([][2]string{{"--output", out}}); err != nil {
		return err
	}
	text, err := shrunk(old)
	if err != nil {
		return err
	}
	_, body, _ := finding.Split(text) // Gyre has just written it.
	before, after := len(significantLines(old.Body)), len(significantLines(body))
	result := fmt.Sprintf("%s shrunk to %d", cli.Plural(before, "line"), after)
	isSmaller := after < before || len(body) < len(old.Body)
	if !isSmaller {
		text, result = old.Text, "shrinking found nothing smaller"
	}
	if text != old.Text || !finding.SameFile(out, path) {
		if err := safefile.Replace(out, text); err != nil {
			return cli.Usage("%w\nThe shrunk file is:\n%s", err, text)
		}
	}
	if isSmaller {
		body = blankLines.ReplaceAllString(strings.TrimSpace(body), "\n\n") // They stand where the record was.
		fmt.Fprintf(cmd.OutOrStdout(), "%s\n\n", display.Scenario(body))
	}
	fmt.Fprintf(cmd.OutOrStdout(), "%s; it is in %s\n", result, out)
	return nil
}

var blankLines = regexp.MustCompile(`\n{3,}`)

// significantLines returns the lines of a text that are neither blank nor comments.
func significantLines(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line := strings.TrimSpace(line); line != "" && line[0] != '#' {
			lines = append(lines, line)
		}
	}
	return lines
}
