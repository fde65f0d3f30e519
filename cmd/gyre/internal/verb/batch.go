package verb

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/gotests"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
)

type batches []subject.Batch

// add adds a saved file or a package to the batch that fits it.
func (all *batches) add(s *subject.Subject, arg string) {
	b := subject.Batch{Subject: s}
	if s.BatchOf != nil {
		b.BatchKey = s.BatchOf(arg)
	}
	i := slices.IndexFunc(*all, func(o subject.Batch) bool { return o.Subject == s && o.BatchKey == b.BatchKey })
	if i < 0 {
		i, *all = len(*all), append(*all, b)
	}
	(*all)[i].Args = append((*all)[i].Args, arg)
}

func (all batches) args() (args []string) {
	for _, b := range all {
		args = append(args, b.Args...)
	}
	return args
}

// subjects returns the subjects that have a batch, in the order of their table.
func (all batches) subjects() []*subject.Subject {
	return slices.DeleteFunc(slices.Clone(Subjects), func(s *subject.Subject) bool {
		return !slices.ContainsFunc(all, func(b subject.Batch) bool { return b.Subject == s })
	})
}

// runApart carries out a verb for each batch in turn, and writes one set of reports about all. Each batch gets a
// process of its own, because a subject may enter the sandbox, from which there is no way back.
func (all batches) runApart(cmd *cobra.Command, verb string, files *command.CIFlags) error {
	when, _ := cmd.Flags().GetString("color") // gyre report has no such flag.
	color, err := cli.Colorful(cmp.Or(when, "auto"))
	if err := cmp.Or(err, files.Check()); err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "gyre")
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	defer func() { _ = os.RemoveAll(temp) }()
	ctx, stop := cli.Interruptible(io.Discard, "", "") // The child has the same terminal, and says what it does.
	defer stop()

	text := cmd.OutOrStdout()
	if command.IsOn(cmd, "json") || len(all) == 1 {
		text = io.Discard
	}
	report, outcome := reportfile.New(cmd.CommandPath(), time.Now()), cli.Holds
	var endings []cli.Outcome
	for i, b := range all {
		ended, part, err := runInChild(cmd, b, verb, len(all), filepath.Join(temp, fmt.Sprint(i)))
		if err != nil {
			return err
		}
		fmt.Fprintln(text)
		report.Merge(part)
		outcome, endings = cli.Worse(outcome, ended), append(endings, ended)
		if ctx.Err() != nil {
			outcome = cli.Worse(outcome, cli.Interrupted)
		}
		if ctx.Err() != nil || ended == cli.ClosedPipe || ended == cli.Violated && stopsAfter(cmd, part) {
			break
		}
	}
	all.printEndings(text, endings, color)
	report.Wall = time.Since(report.Start)
	if outcome == cli.Holds {
		return files.Finish(report, nil)
	}
	return files.Finish(report, cli.Exit(outcome, nil))
}

// runInChild carries out a verb for a batch, which is one of n, and returns its outcome and its report.
func runInChild(cmd *cobra.Command, b subject.Batch, verb string, n int,
	partFile string,
) (cli.Outcome, *ci.Report, error) {
	ended, err := runGyre(cmd, childArguments(cmd, b, verb, n, partFile))
	if err != nil {
		return ended, nil, err
	}
	part, err := reportfile.ReadPart(partFile)
	if err != nil { // The child has ended before it had results, and has said why.
		notice := ci.Notice{Error: true, Text: fmt.Sprintf("%s did not run (%s)", cli.Few(b.Args), ended)}
		return cli.Worse(ended, cli.Inconclusive), &ci.Report{Notices: []ci.Notice{notice}}, nil
	}
	return ended, part, nil
}

// printEndings prints how each batch has ended, since the last one alone would hide an earlier failure. endings has
// the outcomes of those that have run.
func (all batches) printEndings(w io.Writer, endings []cli.Outcome, color bool) {
	var rows [][]string
	for i, b := range all {
		ending := "not run"
		if i < len(endings) {
			ending = string(endings[i])
		}
		rows = append(rows, []string{ending, b.Subject.Name + ": " + cli.Few(b.Args)})
	}
	fmt.Fprint(w, "Summary:\n", cli.LayOut(rows, cli.Width(cli.PageWidth), func(row, column int, cell string) string {
		return cli.PaintVerdict(color && column == 0, cell)
	}))
}

// stopsAfter reports whether the flags end the command after a batch that has failed with this report.
func stopsAfter(cmd *cobra.Command, part *ci.Report) bool {
	isNew := func(c ci.Case) bool { return c.Finding != nil && c.Finding.Fails && c.Finding.State == finding.New }
	return command.IsOn(cmd, "failfast") || command.IsOn(cmd, "stop-at-first") && slices.ContainsFunc(part.Cases, isNew)
}

// childArguments returns the arguments of the process for a batch, which is one of n and leaves its report in partFile.
func childArguments(cmd *cobra.Command, b subject.Batch, verb string, n int, partFile string) []string {
	child := command.FindVerb(cmd, verb)
	words := append([]string{verb, "--" + command.PartFlag, partFile}, command.GivenFlags(cmd, func(flag string) bool {
		isOfParent := slices.Contains(reportfile.WithFlags("html", "for"), flag)
		return !isOfParent && child.Flags().Lookup(flag) != nil && takes(b.Subject, verb, flag)
	})...)
	if total, err := cmd.Flags().GetDuration("for"); err == nil && cmd.Flags().Changed("for") &&
		takes(b.Subject, verb, "for") {
		words = append(words, "--for", (total / time.Duration(n)).String())
	}
	for _, arg := range b.Args {
		if gotests.IsFlag(arg) {
			arg = "./" + arg
		}
		words = append(words, arg)
	}
	if _, testArgs := command.Operands(cmd); len(testArgs) > 0 && b.Subject.OpenPackages != nil {
		words = append(append(words, "--"), testArgs...)
	}
	return words
}

// runGyre runs this program with other arguments, and returns its outcome.
func runGyre(cmd *cobra.Command, args []string) (cli.Outcome, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	return command.RunGyre(cmd, self, args)
}
