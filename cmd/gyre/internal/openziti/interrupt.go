package openziti

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/campaign/compare"
)

// A lateInterrupt lets Ctrl-C end the process until hasOccurred is first called, and only notes it from then on. A run
// of the model cannot be stopped halfway, so waiting for it is only worthwhile once there is a result to report.
type lateInterrupt struct {
	w       io.Writer
	ctx     context.Context
	release func()
}

func (l *lateInterrupt) hasOccurred() bool {
	if l.ctx == nil {
		l.ctx, l.release = cli.Interruptible(l.w, "finishing the current runs", "there is no verdict")
	}
	return l.ctx.Err() != nil
}

func (l *lateInterrupt) stop() {
	if l.release != nil {
		l.release()
	}
}

// interruptedExit returns the error of a command that has reported on a part of its runs. exitErr is what that part
// alone would give.
func interruptedExit(exitErr error) error {
	_, cause := cli.OutcomeOf(exitErr)
	return cli.Exit(cli.Interrupted, errors.Join(cause, errors.New("interrupted: the results are only those so far")))
}

// noteSuspects remembers the checks that only the new side of a pair fails. flags choose the two sides.
func (f *compareFlags) noteSuspects(p *compare.Pair, flags []string) {
	if f.suspects == nil {
		f.suspects = map[string]string{}
	}
	for check := range p.New.Failures {
		if _, failsBefore := p.Old.Failures[check]; !failsBefore && f.suspects[check] == "" {
			f.suspects[check] = pairCommand(p.Case.Name, p.Case.Seed.String(), slices.Clone(flags))
		}
	}
}

// printSuspects ends an interrupted comparison with the failures that it has seen.
func (f *compareFlags) printSuspects(cmd *cobra.Command) (err error) {
	if len(f.suspects) == 0 {
		return cli.Exit(cli.Interrupted, nil)
	}
	text := "Only the new side has failed in these runs. One run may differ by chance, so there is no verdict.\n\n"
	for _, check := range slices.Sorted(maps.Keys(f.suspects)) {
		text += fmt.Sprintf("    %s  # %s\n", f.suspects[check], check)
	}
	w := cmd.OutOrStdout()
	if f.json {
		w = cmd.ErrOrStderr()
	}
	fmt.Fprint(w, text)
	if f.summary != "" {
		summary := reportfile.Output{Flag: "--summary", Path: f.summary, Kind: reportfile.Summary}
		err = summary.Save("## gyre compare\n\n" + cli.Safe(text))
	}
	return interruptedExit(err)
}
