package openziti

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"gyre"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gitbase"
	"gyre/internal/report/ci"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/play"
)

// The model is compiled into Gyre, so an edit of a checkout has no effect on an installed command. This file keeps the
// verdict about one model from passing for a verdict about the other.

// rebuiltVariable is set in the environment of a command that runEdited has built.
const rebuiltVariable = "GYRE_REBUILT"

// staleModel returns a sentence that says how the model of this program differs from that of the checkout around the
// working directory. It returns "" if they are the same, or if there is no checkout.
func staleModel() string {
	root, err := checkout.Root()
	if err != nil {
		return ""
	}
	difference, ok := differenceByRoot.Load(root)
	if !ok {
		difference = describeDifference(root)
		differenceByRoot.Store(root, difference)
	}
	return difference.(string)
}

// differenceByRoot keeps the results of describeDifference, which reads hundreds of files.
var differenceByRoot sync.Map

func describeDifference(root string) string {
	switch files, err := checkout.Differences(gyre.ModelSource, os.DirFS(root)); {
	case err != nil:
		return fmt.Sprintf("The model of this checkout cannot be read (%v).", err)
	case len(files) > 0:
		return "The model of this checkout differs in " + cli.Printable(cli.Few(files)) + "."
	}
	return ""
}

// commandWords returns the user's command without the name of the program.
func commandWords(cmd *cobra.Command) []string {
	return slices.Concat(strings.Fields(cmd.CommandPath())[1:], cmd.Flags().Args(),
		command.GivenFlags(cmd, command.AnyFlag))
}

// whichModel says which model a command runs, and returns the command that runs the checkout's. Both results are
// empty if that makes no difference.
func whichModel(cmd *cobra.Command) (text, instead string) {
	difference := staleModel()
	if difference == "" {
		return "", ""
	}
	keep := func(flag string) bool { return flag != command.PartFlag }
	return fmt.Sprintf("This result is for the model that is built into gyre %s. %s To run that one:", cli.Version(),
		difference), "go tool " + command.Rewritten(cmd, strings.TrimPrefix(cmd.CommandPath(), "gyre "), keep)
}

// namingModel carries out a command, and then says what the user may not have meant to simulate: routers without
// ha.enabled, or another model than the checkout's.
func namingModel(cmd *cobra.Command, run func() error) error {
	text, instead := whichModel(cmd) // run may change the flags.
	err := remindingOfHA(cmd, run)
	if text != "" {
		fmt.Fprintf(cmd.ErrOrStderr(), "%s    %s\n", cli.Hang("gyre: warning: "+text, cli.Width(cli.PageWidth), 2), instead)
	}
	return err
}

// onModel applies namingModel to a command and its subcommands.
func onModel(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return namingModel(cmd, func() error { return run(cmd, args) })
	}
	for _, sub := range cmd.Commands() {
		onModel(sub)
	}
	return cmd
}

// reportsOf returns the report files of a command, which get the warning of namingModel too.
func reportsOf(cmd *cobra.Command, flags *command.CIFlags) command.Reports {
	reports := flags.Reports()
	if !reports.Asked() {
		return reports
	}
	if text, instead := whichModel(cmd); text != "" {
		reports.Finish = func(report *ci.Report, end error) error {
			report.Notices = append(report.Notices, ci.Notice{Text: text + " " + instead})
			return flags.Finish(report, end)
		}
	}
	return reports
}

// runEdited builds Gyre from the checkout, and has that carry out the command. If it does not build, there is no
// verdict.
func runEdited(cmd *cobra.Command) error {
	if os.Getenv(rebuiltVariable) != "" {
		return cli.Exit(cli.Inconclusive, errors.New("no verdict: even a fresh build lacks the model of this checkout\n"+
			"was it edited during the build, or does GOFLAGS have an overlay?"))
	}
	fmt.Fprintln(cmd.ErrOrStderr(), "gyre: building this checkout, whose model differs from that of the command")
	program, err := checkout.Build(cmd.Context())
	if err != nil {
		return cli.Exit(cli.Inconclusive, fmt.Errorf("no verdict: this checkout does not build\n%w", err))
	}
	cli.AtSignal(func() {}) // The child gets the signal too, and decides how to end.
	outcome, err := command.RunGyre(cmd, program, commandWords(cmd), rebuiltVariable+"=1")
	if err != nil || outcome == cli.Holds {
		return err
	}
	return cli.Exit(outcome, nil)
}

// baseVariable names the revision that has the unedited model, in place of HEAD. The value none means that there is
// no such revision.
const baseVariable = "GYRE_BASE"

// openUnedited returns the model without the edits since the merge base of HEAD and ref, which may be empty. It returns
// nil if there are no such edits. The caller must call done.
func openUnedited(ctx context.Context, ref string) (unedited judge.Base, done func()) {
	done, setting := func() {}, os.Getenv(baseVariable)
	if _, err := checkout.Root(); err != nil || setting == "none" && ref == "" {
		return nil, done
	}
	revision, err := gitbase.Find(ctx, cmp.Or(ref, setting, "HEAD"))
	if err != nil && setting == "" { // The sources are in no repository.
		return nil, done
	}
	var base *guilty.Base
	if err == nil {
		base, err = guilty.OpenBase(ctx, revision)
	}
	switch {
	case err != nil: // That matters only once a violation has to be compared.
		return func(model.Algorithm) compare.Side { return failingSide(err) }, done
	case len(base.Files) == 0:
		return nil, done
	}
	return base.Side, base.Close
}

// unchangedModel is the base of a change that does not edit the model.
func unchangedModel(a model.Algorithm) compare.Side {
	if _, err := checkout.Root(); err != nil {
		return failingSide(err)
	}
	return judge.InProcess(a, play.Run)
}

func failingSide(err error) compare.Side {
	return func(context.Context, []compare.Case) ([]compare.Observation, error) { return nil, err }
}
