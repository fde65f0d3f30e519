package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
)

// A batch is saved files or packages that one process can run.
type batch struct {
	subject *subject
	batchKey
	args []string
}

// A batchKey is what the members of a batch have in common, besides their subject.
type batchKey struct {
	module  string // the directory in which the go command must run; empty for the working directory
	race    bool   // they need the race detector
	tags    string // the build tags with which they were saved
	damaged string // a file that cannot be run, and must not keep the others from it
	types   bool   // the schedules are those of gyre test --types
}

type batches []batch

// add adds a saved file or a package to the batch that fits it.
func (all *batches) add(s *subject, arg string) {
	b := batch{subject: s}
	if s.batchOf != nil {
		b.batchKey = s.batchOf(arg)
	}
	i := slices.IndexFunc(*all, func(other batch) bool { return other.subject == s && other.batchKey == b.batchKey })
	if i < 0 {
		i, *all = len(*all), append(*all, b)
	}
	(*all)[i].args = append((*all)[i].args, arg)
}

func (all batches) args() (args []string) {
	for _, b := range all {
		args = append(args, b.args...)
	}
	return args
}

// subjects returns the subjects that have a batch, in the order of their table.
func (all batches) subjects() []*subject {
	return slices.DeleteFunc(slices.Clone(subjects), func(s *subject) bool {
		return !slices.ContainsFunc(all, func(b batch) bool { return b.subject == s })
	})
}

// runApart carries out a verb for each batch in turn, and writes one set of reports about all. Each batch gets a
// process of its own, because a subject may enter the sandbox, from which there is no way back.
func (all batches) runApart(cmd *cobra.Command, verb string, files *ciFlags) error {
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
	if isOn(cmd, "json") || len(all) == 1 {
		text = io.Discard
	}
	report, outcome := reportfile.New(cmd.CommandPath(), time.Now()), cli.Holds
	var endings []cli.Outcome
	for i, b := range all {
		ended, part, err := b.runInChild(cmd, verb, len(all), filepath.Join(temp, fmt.Sprint(i)))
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

// runInChild carries out a verb for the batch, which is one of n, and returns its outcome and its report.
func (b batch) runInChild(cmd *cobra.Command, verb string, n int, partFile string) (cli.Outcome, *ci.Report, error) {
	ended, err := runGyre(cmd, b.commandLine(cmd, verb, n, partFile))
	if err != nil {
		return ended, nil, err
	}
	part, err := reportfile.ReadPart(partFile)
	if err != nil { // The child has ended before it had results, and has said why.
		notice := ci.Notice{Error: true, Text: fmt.Sprintf("%s did not run (%s)", cli.Few(b.args), ended)}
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
		rows = append(rows, []string{ending, b.subject.name + ": " + cli.Few(b.args)})
	}
	fmt.Fprint(w, "Summary:\n", cli.LayOut(rows, cli.Width(cli.PageWidth), func(row, column int, cell string) string {
		return cli.PaintVerdict(color && column == 0, cell)
	}))
}

// stopsAfter reports whether the flags end the command after a batch that has failed with this report.
func stopsAfter(cmd *cobra.Command, part *ci.Report) bool {
	isNew := func(c ci.Case) bool { return c.Finding != nil && c.Finding.Fails && c.Finding.State == finding.New }
	return isOn(cmd, "failfast") || isOn(cmd, "stop-at-first") && slices.ContainsFunc(part.Cases, isNew)
}

// commandLine returns the arguments of the process for a batch, which is one of n and leaves its report in partFile.
func (b batch) commandLine(cmd *cobra.Command, verb string, n int, partFile string) []string {
	child := findVerb(cmd, verb)
	words := append([]string{verb, "--" + partFlag, partFile}, command.GivenFlags(cmd, func(flag string) bool {
		isOfParent := slices.Contains(reportfile.WithFlags("html", "for"), flag)
		return !isOfParent && child.Flags().Lookup(flag) != nil && b.subject.takes(verb, flag)
	})...)
	if total, err := cmd.Flags().GetDuration("for"); err == nil && cmd.Flags().Changed("for") &&
		b.subject.takes(verb, "for") {
		words = append(words, "--for", (total / time.Duration(n)).String())
	}
	for _, arg := range b.args {
		if isFlag(arg) {
			arg = "./" + arg
		}
		words = append(words, arg)
	}
	if _, testArgs := command.Operands(cmd); len(testArgs) > 0 && b.subject.openPackages != nil {
		words = append(append(words, "--"), testArgs...)
	}
	return words
}

// runGyre runs this program with other arguments, and returns its outcome. The terminal sends Ctrl-C to the child too,
// but SIGTERM has to be passed on.
func runGyre(cmd *cobra.Command, args []string) (cli.Outcome, error) {
	self, err := os.Executable()
	if err != nil {
		return "", err
	}
	child := exec.Command(self, args...)
	child.Stdin, child.Stdout, child.Stderr = os.Stdin, cmd.OutOrStdout(), cmd.ErrOrStderr()
	if checked, ok := child.Stdout.(checkedStdout); ok { // The child must see the terminal.
		child.Stdout = checked.Unchecked()
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)
	defer close(signals)
	defer signal.Stop(signals)
	if err := child.Start(); err != nil {
		return "", err
	}
	go func() {
		for s := range signals {
			_ = child.Process.Signal(s) // It may have ended.
		}
	}()
	if err := child.Wait(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		return "", err
	}
	return outcomeOfExit(child.ProcessState.ExitCode()), nil
}
