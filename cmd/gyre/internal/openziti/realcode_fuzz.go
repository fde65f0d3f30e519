package openziti

import (
	"errors"
	"fmt"
	"io"
	"math"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/ziti/upstream/realcode"
	"gyre/scenarios/play"
	"gyre/sim"
)

// codeShrinkTime limits how long gyre fuzz --code shrinks a finding. One run takes about half a minute.
const codeShrinkTime = 10 * time.Minute

func (f *FuzzFlags) registerCode(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.code, "code", nil, "find scenarios in which the real code of this `CHECKOUT` fails "+
		"and the model does not, or the two end with different terminators")
}

// fuzzCode searches for generated scenarios in which OpenZiti's real code and the model differ, and saves each new
// kind of difference to the corpus.
func (f *FuzzFlags) fuzzCode(cmd *cobra.Command) error {
	search, err := f.codeSearch(cmd)
	if err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", "what was found is saved")
	defer stop()
	const logWithoutTerminal = true
	out, progress, start := cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal), time.Now()
	fmt.Fprintf(out, "%s from seed %s, %s; %s known in %s\n", search.Ziti.Version, search.FirstSeed,
		describeBudget(search), cli.Plural(len(realcode.SavedFiles(f.Corpus)), "failure"), f.Corpus)

	var lastTally realcode.Tally
	newFindings := 0
	totals := func(t realcode.Tally) string {
		wholeSeconds := t.Virtual / sim.Second * sim.Second
		return fmt.Sprintf("%s  %d new, %d known  %s simulated in %s  %s for shrinking",
			cli.Plural(t.Scenarios, "scenario"), newFindings, t.KnownFailures, wholeSeconds,
			cli.Wall(time.Since(start)), cli.Plural(t.ShrinkRuns, "run"))
	}
	search.OnProgress = func(t realcode.Tally) {
		lastTally = t
		progress.Show(func() string { return totals(t) })
	}
	search.OnFinding = func(found *campaign.Failure[*realcode.Finding]) {
		newFindings++
		progress.Clear()
		f.printCodeFinding(out, found)
	}
	verdict, err := search.Run(ctx)
	progress.Clear()
	fmt.Fprintln(out, totals(lastTally))
	fmt.Fprint(out, campaign.Summary(verdict.Problems, cli.Width(cli.PageWidth)))
	switch {
	case err != nil:
		return cli.Join(verdict.Exit(), command.ClassifyRunError(err))
	case len(verdict.SaveErrors) > 0:
		return cli.Exit(cli.Worse(verdict.Outcome(), cli.BadUsage), errors.Join(verdict.SaveErrors...))
	case verdict.Interrupted:
		return cli.Exit(cli.Interrupted, nil)
	}
	return verdict.Exit()
}

// describeBudget describes when a search ends: after a duration or after a number of seeds.
func describeBudget(s *realcode.Search) string {
	if s.TimeLimit > 0 {
		return "for " + s.TimeLimit.String()
	}
	if s.Count > math.MaxInt {
		return fmt.Sprint(s.Count, " seeds")
	}
	return cli.Plural(int(s.Count), "seed")
}

// printCodeFinding prints a difference between the real code and the model, with the command that reproduces it or, if
// it could not be saved, with its scenario.
func (f *FuzzFlags) printCodeFinding(out io.Writer, failure *campaign.Failure[*realcode.Finding]) {
	found := failure.Case
	fmt.Fprintf(out, "new  %s     shrunk from %s to %d in %s\n", cli.Hang(found.Failure.Text, cli.Width(cli.PageWidth), 5),
		cli.Plural(found.OriginalSteps, "directive"), len(found.Scenario.Steps), cli.Plural(found.ShrinkRuns, "run"))
	if failure.File == "" {
		fmt.Fprintf(out, "not saved:\n%s", display.Scenario(found.Scenario.String()))
		return
	}
	fmt.Fprintf(out, "     gyre run %s --code %s\n", cli.Quote(failure.File), cli.Quote(f.code[0]))
}

// codeSearch validates the flags of gyre fuzz --code, builds the checkouts, enters the sandbox and returns the
// configured search. The build comes first because it may need the network.
func (f *FuzzFlags) codeSearch(cmd *cobra.Command) (*realcode.Search, error) {
	allowed := []string{"code", "algorithm", "for", "seed", "seeds", "workers", "corpus", "no-shrink",
		"stop-at-first", "failfast"}
	if err := command.AllowOnlyFlags(cmd, "cannot be combined with --code", allowed); err != nil {
		return nil, err
	}
	search := &realcode.Search{
		FirstSeed: 1, TimeLimit: f.Duration, ShrinkLimit: codeShrinkTime, Workers: f.Workers,
		Corpus: f.Corpus, StopFirst: f.StopAtFirst || f.FailFast,
	}
	var err error
	switch {
	case f.Workers < 1 || f.Workers > command.WorkersMax:
		return nil, cli.Usage("--workers %d: write a number from 1 to %d", f.Workers, command.WorkersMax)
	case f.Seeds != "":
		search.FirstSeed, search.Count, err = command.ParseSeedRange(f.Seeds)
	case f.Seed != "":
		search.FirstSeed, err = sim.ParseSeed(f.Seed)
	}
	if err != nil {
		return nil, cli.Usage("%w", err)
	}
	if search.TimeLimit == 0 && search.Count == 0 {
		search.TimeLimit = command.DefaultFuzzTime
	}
	if f.noShrink {
		search.ShrinkLimit = 0
	}
	if search.Ziti, err = realcode.BuildAll(f.code); err != nil {
		return nil, cli.Usage("--code: %w", err)
	}
	if err := sandbox.Enter(); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	if err := f.algorithmFlags.defaultToReleaseOf(cmd, search.Ziti); err != nil {
		return nil, err
	}
	algorithms, err := f.algorithms(cmd)
	if err != nil {
		return nil, err
	}
	search.Model = play.Options{Algorithm: algorithms[0]}
	return search, nil
}
