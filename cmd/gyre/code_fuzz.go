package main

import (
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/ziti/realcode"
	"gyre/scenarios/play"
	"gyre/sim"
)

// shrinkCode is how long fuzz looks for a smaller story. A play takes half a minute.
const shrinkCode = 10 * time.Minute

func (f *fuzzFlags) codeFlag(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.code, "code", nil, "search for scenarios in which the real code of this `CHECKOUT` fails\n"+
		"and the model does not, or which leave other terminators in the end")
}

// fuzz searches for generated scenarios in which OpenZiti's real code and the model differ, and saves each new kind of
// difference to the corpus.
func (realCodeSubject) fuzz(cmd *cobra.Command, f *fuzzFlags) error {
	s, err := f.codeSearch(cmd)
	if err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", "what was found is saved")
	defer stop()
	out, l, start := cmd.OutOrStdout(), cli.NewLive(cmd.ErrOrStderr(), true), time.Now()
	fmt.Fprintf(out, "%s from seed %s, %s; %s known in %s\n", s.Ziti.Version, s.First, lasting(s),
		cli.Plural(len(s.Known), "failure"), f.corpus)
	var last realcode.Tally
	fresh := 0
	sum := func(t realcode.Tally) string {
		return fmt.Sprintf("%s  %d new, %d known  %s simulated in %s  %s for shrinking", cli.Plural(t.Stories, "scenario"), fresh,
			t.Again, t.Virtual/sim.Second*sim.Second, cli.Wall(time.Since(start)), cli.Plural(t.Shrinks, "run"))
	}
	s.Played = func(t realcode.Tally) {
		last = t
		l.Show(func() string { return sum(t) })
	}
	s.Found = func(found *realcode.Finding) (bool, error) {
		fresh++
		l.Clear()
		return !f.first, f.saveCode(out, found)
	}
	err = s.Run(ctx)
	l.Clear()
	fmt.Fprintln(out, sum(last))
	switch {
	case err != nil:
		return notPlayed(err)
	case ctx.Err() != nil:
		return cli.Exit(cli.Interrupted, nil)
	case fresh > 0:
		return cli.Exit(cli.Violated, nil)
	}
	return nil
}

// lasting says when a search ends.
func lasting(s *realcode.Search) string {
	if s.For > 0 {
		return "for " + s.For.String()
	}
	return cli.Plural(int(s.Count), "seed")
}

// saveCode saves a finding and prints it.
func (f *fuzzFlags) saveCode(out io.Writer, found *realcode.Finding) error {
	path, err := found.Save(f.corpus)
	if err != nil {
		return err
	}
	size := fmt.Sprintf("shrunk from %s to %d in %s", cli.Plural(found.From, "directive"), len(found.Story.Steps),
		cli.Plural(found.Plays, "run"))
	_, err = fmt.Fprintf(out, "new  %s     %s\n     gyre run %s --code %s\n",
		cli.Hang(found.Fails.Text, cli.Width(cli.PageWidth), 5), size, cli.Quote(path), cli.Quote(f.code[0]))
	return err
}

// codeSearch returns the search that the flags ask for.
func (f *fuzzFlags) codeSearch(cmd *cobra.Command) (*realcode.Search, error) {
	have := []string{"code", "algorithm", "for", "seed", "seeds", "workers", "corpus", "stop-at-first", "no-shrink"}
	if err := only(cmd, "cannot be combined with --code", have); err != nil {
		return nil, err
	}
	s := &realcode.Search{First: 1, For: f.wall, Shrink: shrinkCode, Workers: f.workers}
	var err error
	switch {
	case f.workers < 1 || f.workers > workersMax:
		return nil, cli.Usage("--workers %d: write a number from 1 to %d", f.workers, workersMax)
	case f.seeds != "":
		s.First, s.Count, err = seedRange(f.seeds)
	case f.seed != "":
		s.First, err = sim.ParseSeed(f.seed)
	}
	if err != nil {
		return nil, cli.Usage("%w", err)
	}
	if s.For == 0 && s.Count == 0 {
		s.For = forUsual
	}
	if f.noShrink {
		s.Shrink = 0
	}
	if s.Known, err = realcode.Kinds(f.corpus); err != nil {
		return nil, cli.Usage("--corpus: %w", err)
	}
	if s.Ziti, err = realcode.BuildAll(f.code); err != nil {
		return nil, cli.Usage("--code: %w", err)
	}
	if err := sandbox.Enter(); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	if err := f.variant.like(cmd, s.Ziti); err != nil {
		return nil, err
	}
	algorithms, err := f.algorithms(cmd)
	if err != nil {
		return nil, err
	}
	s.Model = play.Options{Algorithm: algorithms[0]}
	return s, nil
}
