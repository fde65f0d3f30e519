package openziti

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/parallel"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/model"
	"gyre/scenarios/play"
)

// noBaseline is the value of --baseline that turns the comparison off.
const noBaseline = "none"

// readBaseline reads the baseline that --baseline names or else, if there is one, that of the first of the known
// directories that has one.
func readBaseline(flag string, known []string) (b *baseline.Baseline, err error) {
	for _, dir := range known {
		if _, err := os.Lstat(filepath.Join(dir, baseline.FileName)); err == nil && flag == "" {
			flag = filepath.Join(dir, baseline.FileName)
		}
	}
	if flag == "" || flag == noBaseline {
		return nil, nil
	}
	if b, err = baseline.Read(flag); err != nil {
		return nil, cli.Exit(cli.BadUsage, err)
	}
	return b, nil
}

// A recorder is gyre corpus baseline.
type recorder struct {
	dir     string
	missing bool

	release    model.Algorithm
	old, fresh *baseline.Baseline  // old has no counts if it is missing, or not comparable
	oldRuns    baseline.FailedRuns // nil if there are none
	runs       baseline.FailedRuns
	live       *cli.Live
	done, all  int

	isUncompared bool // the old baseline is outdated or damaged
}

// baselineCommand returns the command gyre corpus baseline, which alone writes the baseline.
func baselineCommand() *cobra.Command {
	var r recorder
	cmd := &cobra.Command{
		Use:   "baseline [SCENARIO...]",
		Short: "Record how often the newest release fails, for campaigns to compare with",
		Long: `Baseline runs the built-in scenarios, those of the suspects and those of the corpus with many seeds, variations
of them, and generated scenarios. It writes how often each property is violated to the corpus's file
baseline, and which runs have failed to baseline.runs.gz. It lists the verdicts and costs that have changed since
the last recording. That takes about five CPU minutes. If the corpus has a baseline of an earlier release, that is
recorded too, as in baseline-ziti-2.1.0, until you delete it.

gyre fuzz --known reports what fails clearly more often than the baseline says. So record only after a change whose
effect is intended, and review the difference. With scenarios as arguments, only these are recorded, or added until the
next full recording.`,
		Example: `  gyre corpus baseline
  gyre corpus baseline --missing
  gyre corpus baseline early-remove`,
		Args: cobra.ArbitraryArgs,
		RunE: r.run,
	}
	cmd.Flags().StringVar(&r.dir, "corpus", corpus.Dir, "directory of the corpus")
	cmd.Flags().BoolVar(&r.missing, "missing", false, "record only the scenarios that are new or have changed")
	return cmd
}

func (r *recorder) run(cmd *cobra.Command, args []string) error {
	if r.missing && len(args) > 0 {
		return cli.Usage("--missing finds the scenarios itself: name none")
	}
	newest := filepath.Join(r.dir, baseline.FileName)
	stored, _ := baseline.Read(newest) // The recording of the newest release reports an error.
	for _, release := range baseline.Releases() {
		path := baseline.EarlierPath(newest, release.Name)
		isStored := stored != nil && stored.Algorithm == release.Name && !r.missing && len(args) == 0
		switch _, err := os.Lstat(path); {
		case release.Name == model.Newest().Name:
			path = newest
		case err != nil && !isStored:
			continue
		}
		one := recorder{dir: r.dir, missing: r.missing, release: release}
		if err := one.write(cmd, path, args); err != nil {
			return err
		}
	}
	return nil
}

// write records the baseline at path.
func (r *recorder) write(cmd *cobra.Command, path string, args []string) error {
	todo, err := r.prepare(path, args)
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", "the baseline stays as it was")
	defer stop()
	const logWithoutTerminal = true
	r.live = cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	err = r.record(ctx, todo, len(args) == 0 && len(r.fresh.Generated) == 0)
	r.live.Clear()
	if ctx.Err() != nil {
		return cli.Exit(cli.Interrupted, nil)
	}
	if err == nil {
		err = r.fresh.WriteRuns(r.runs)
	}
	if err == nil {
		err = safefile.Replace(r.fresh.Path, r.fresh.String())
	}
	if err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	r.printChanges(cmd.OutOrStdout(), todo)
	return nil
}

// prepare reads the old baseline, copies what stays of it to the fresh one, and returns the scenarios to record.
func (r *recorder) prepare(path string, names []string) (todo []baseline.Scenario, err error) {
	saved, err := corpus.ReadAll([]string{r.dir})
	if err != nil {
		return nil, err
	}
	r.fresh = &baseline.Baseline{Path: path, Algorithm: r.release.Name, Generator: baseline.Generator()}
	r.runs = baseline.FailedRuns{}
	isPartial := r.missing || len(names) > 0
	r.old, err = baseline.Read(path)
	if err != nil && isPartial && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	isUsable := err == nil && r.old.IsFor(r.fresh.Algorithm)
	if err == nil && isPartial && !isUsable {
		return nil, fmt.Errorf("%s was recorded with another release, generator or checker (record it all again)", path)
	}
	if err == nil && isPartial && r.old.Edited {
		return nil, fmt.Errorf("%s has been edited (restore it, or record all of it again)", path)
	}
	if !isUsable {
		r.old, r.isUncompared = &baseline.Baseline{Path: path}, !errors.Is(err, fs.ErrNotExist)
	}
	r.fresh.Complete = len(names) == 0 || r.old.Complete
	if r.oldRuns, err = r.old.ReadRuns(); err != nil && isPartial {
		return nil, err
	}
	if isPartial {
		r.fresh.Generated = r.old.Generated
		r.runs.Take(r.oldRuns, baseline.GeneratedRuns)
	}
	if len(names) > 0 {
		r.runs.Take(r.oldRuns, "")
		r.fresh.Entries = slices.Clone(r.old.Entries)
		return r.named(names)
	}
	all, err := baseline.Scenarios(saved)
	for _, s := range all {
		if e := r.old.Entry(s.Hash); e != nil && r.missing {
			kept := *e
			kept.Name = s.Name
			r.fresh.Put(kept)
			r.runs.Take(r.oldRuns, s.Hash)
		} else {
			todo = append(todo, s)
		}
	}
	return todo, err
}

// named loads the scenarios that the user has named.
func (r *recorder) named(names []string) (all []baseline.Scenario, err error) {
	for _, name := range names {
		p, err := loadScenario(name)
		if err != nil {
			return nil, err
		}
		s := baseline.NewScenario(name, p)
		if e := r.old.Entry(s.Hash); e != nil {
			s.Name = e.Name
		}
		all = append(all, s)
	}
	return all, nil
}

// record adds the entries of the scenarios to the fresh baseline and, if generated is set, the generated scenarios.
func (r *recorder) record(ctx context.Context, todo []baseline.Scenario, generated bool) (err error) {
	const runsPerScenario = 20 // in runs of generated scenarios, for the progress bar
	r.all = len(todo) * runsPerScenario
	if generated {
		r.all += fuzz.RecordedSeeds
	}
	recorded := 0
	for e, err := range parallel.Try(len(todo), func(i int) (baseline.Entry, error) {
		return baseline.Meter{Algorithm: r.release, Run: play.Run}.Record(todo[i])
	}) {
		if err := errors.Join(err, ctx.Err()); err != nil {
			return err
		}
		r.fresh.Put(e)
		r.runs.Put(todo[recorded], &e)
		recorded++
		r.advance(runsPerScenario)
	}
	if generated {
		var failed []int
		r.fresh.Generated, failed, err = fuzz.RecordGenerated(ctx, r.release, fuzz.RecordedSeeds, func() { r.advance(1) })
		r.runs[baseline.GeneratedRuns] = append([]int{}, failed...)
	}
	return err
}

func (r *recorder) advance(steps int) {
	r.done += steps
	r.live.Show(func() string { return cli.Bar(float64(r.done) / float64(r.all)) })
}

// printChanges says what has changed in the recorded scenarios, and what campaigns will no longer report.
func (r *recorder) printChanges(w io.Writer, recorded []baseline.Scenario) {
	if r.isUncompared {
		fmt.Fprintln(w, "not checked: whether a rate has risen (the old baseline is outdated or damaged)")
	}
	if changes := r.fresh.ChangesSince(r.old); changes != nil {
		fmt.Fprint(w, compare.Table(changes, false), "The last three columns count groups of runs. ",
			"gyre compare tries fresh seeds too.\n\n")
	}
	for _, rise := range r.fresh.RisesSince(r.old) {
		fmt.Fprint(w, "risen    ", cli.Hang(cli.Printable(rise.Sign+" in "+rise.String()), cli.Width(cli.Unlimited), 9))
	}
	for _, text := range r.fresh.DroppedSince(r.old) {
		fmt.Fprint(w, "dropped  ", cli.Hang(cli.Printable(text), cli.Width(cli.PageWidth)-9, 9))
	}
	fmt.Fprintf(w, "%s: %d of %s recorded\n", r.fresh.Path, len(recorded), cli.Plural(len(r.fresh.Entries), "scenario"))
}
