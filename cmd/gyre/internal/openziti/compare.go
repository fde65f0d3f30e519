package openziti

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/gitbase"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/checkout"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/probe"
	"gyre/internal/ziti/campaign/regression"
	"gyre/internal/ziti/campaign/suite"
	"gyre/internal/ziti/study/ranking"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// compareFlags has the flags of gyre compare.
type compareFlags struct {
	algorithmFlags
	base, seed     string
	seeds          int
	fixes, json    bool
	summary, color string

	suspects map[string]string // for each check that only the new side has failed, the command of the first such pair
}

// namedSeeds is the default number of seeds for each scenario that the user names.
const namedSeeds = 64

// compareCommand returns the command gyre compare.
func compareCommand() *cobra.Command {
	f := &compareFlags{}
	cmd := &cobra.Command{
		Use:   "compare [SCENARIO...]",
		Short: "Say what an edit, a fix or another release cures, breaks and costs",
		Long: `Compare runs two algorithms on the same scenarios and seeds: by default the newest release at HEAD and in the
working tree, with the fixes switched on that the working tree adds. The scenarios are drills, the fixed ones and
generated ones, unless you name some, or directories of them. That takes less than a CPU minute after the builds.

An edit that changes the reference, or only an older release, is compared there too. If it changes no run at all,
it passes as a refactoring, and the changed statements that no run has executed are listed. If the runs have executed
none of them, there is no verdict.

An edit shifts schedules, so some runs always differ. A measure gets a row only if far more pairs of runs differ in one
direction than in the other, in all scenarios together or with fresh seeds of one. The row counts all pairs, and its
command shows one. Below the rows, each scenario that got worse appears once, with its cause, and then the hunks
that break a check. A long report is shortened; --json and --summary have all of it.

A check that is cured may still fail. Compare counts those runs and names the smallest. It also tries a cured scenario
with more terminators: SCENARIO+40 has 40 more for each line of services, on each of its routers.

gyre list properties says what each check demands. To break one on purpose, add the line ALGORITHM CHECK: REASON to
gyre.waivers, at the top of the checkout or else in this directory. Its failures are still counted.

Exit codes: 0 nothing is broken, whatever it costs; 1 something is broken; 2 bad usage; 3 no verdict; 130 interrupted.`,
		Example: `  gyre compare
  gyre compare --base main --summary summary.md
  gyre compare -a ziti-1.8.0,ziti-2.1.0
  gyre compare late-policy --without S33
  gyre compare --set request-timeout=10s
  gyre compare --fixes`,
		Args: cobra.ArbitraryArgs,
		ValidArgsFunction: func(cmd *cobra.Command, _ []string, typed string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return CompleteScenario(cmd, nil, typed)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return remindingOfHA(cmd, func() error { return f.run(cmd, args) })
		},
	}
	f.register(cmd, model.Newest().Name)
	flags := cmd.Flags()
	flags.Lookup("algorithm").Usage = "two algorithms or versions, as OLD,NEW, or the one that you have edited"
	flags.Lookup("without").Usage = "compare the algorithm with itself plus these fixes, as in S11,S33 or P1"
	flags.Lookup("bug").Usage = "compare the algorithm with itself plus these bugs, as in B24"
	flags.StringSliceVar(&f.set, "set", nil, "change a setting on the new side, as in request-timeout=10s")
	command.RegisterCompletion(cmd, "set", completeSettings)
	flags.StringVar(&f.base, "base", "HEAD", "compare the working tree with the merge base of HEAD and `REF`")
	command.SeedCountVar(flags, &f.seeds, 0, fmt.Sprintf("run so many generated scenarios (default %d), or seeds of each "+
		"named one (%d), however long it takes", suite.DefaultSize, namedSeeds))
	flags.StringVar(&f.seed, "seed", "", "show the one pair of runs of a scenario that has this seed")
	flags.BoolVar(&f.fixes, "fixes", false, fmt.Sprintf("rank the fixes of the newest release by the outages that they "+
		"remove from %d generated scenarios", ranking.DefaultSize))
	flags.BoolVar(&f.json, "json", false, "print one JSON object, schema "+compareSchema)
	flags.StringVar(&f.summary, "summary", "", "write Markdown to this file, for a pull request")
	command.RegisterColor(cmd, &f.color)
	return cmd
}

func (f *compareFlags) run(cmd *cobra.Command, args []string) error {
	if err := f.check(cmd, args); err != nil {
		return err
	}
	if isStale() {
		return runEdited(cmd, command.Arguments(cmd))
	}
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "finishing the current runs", "there is no verdict")
	defer stop()
	const logWithoutTerminal = true
	live := cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	report, err := f.compare(ctx, cmd, func(text string) { live.Show(func() string { return text }) })
	live.Clear()
	switch {
	case ctx.Err() != nil:
		return f.printSuspects(cmd)
	case errors.As(err, new(cli.OutcomeError)):
		return err
	case err != nil:
		return cli.Exit(cli.Inconclusive, fmt.Errorf("no verdict: %w", err))
	}
	return f.print(cmd.OutOrStdout(), report)
}

// check refuses bad flags before anything is built.
func (f *compareFlags) check(cmd *cobra.Command, args []string) error {
	given := cmd.Flags().Changed
	for _, setting := range f.set {
		name, value, _ := strings.Cut(setting, "=")
		if err := new(model.DefaultParams()).Set(name, value); err != nil {
			return cli.Usage("--set %s: %w", setting, err)
		}
	}
	switch _, err := cli.Colorful(f.color); {
	case err != nil:
		return err
	case given("seeds") && (f.seeds < 1 || f.seeds > samplesMax):
		return cli.Usage("--seeds %d: write a number from 1 to %d", f.seeds, samplesMax)
	case given("seed") && (len(args) != 1 || given("seeds")):
		return cli.Usage("--seed shows one pair of runs: name one scenario, and omit --seeds")
	case f.fixes && len(args) > 0:
		return cli.Usage("--fixes counts generated scenarios: omit %s", args[0])
	case f.fixes:
		allowed := []string{"fixes", "seeds", "json", "summary", "color"}
		if err := command.AllowOnlyFlags(cmd, "cannot be combined with --fixes", allowed); err != nil {
			return err
		}
	}
	return nil
}

func (f *compareFlags) compare(ctx context.Context, cmd *cobra.Command, progress func(string)) (*comparison, error) {
	if f.fixes {
		return f.rank(ctx, progress)
	}
	cases, err := f.cases(cmd.Flags().Args())
	if err != nil {
		return nil, err
	}
	c := &comparison{Outcome: cli.Holds}
	defer c.close()
	if err := f.chooseSides(ctx, cmd, c); err != nil || c.before == nil {
		return c, err
	}
	if cmd.Flags().Changed("seed") {
		return c, f.showPair(ctx, c, cases, progress)
	}
	if err := f.compareSides(ctx, cmd, c, cases, progress); err != nil {
		return nil, err
	}
	if cmd.Flags().NArg() > 0 && c.Skipped > 0 {
		fmt.Fprintln(cmd.ErrOrStderr(), "gyre:", cli.Omit(cmd.Context(), "%s", c.Why))
		c.Outcome = cli.Worse(c.Outcome, cli.Inconclusive)
	}
	if c.base != nil && !cmd.Flags().Changed("algorithm") {
		return f.compareOthers(ctx, cmd, c, cases, progress)
	}
	if c.base != nil && c.Differ == 0 {
		return c, c.judgeRefactoring(ctx, progress, c.runsOfNewSide(c.Pairs))
	}
	return c, nil
}

// compareSides runs the cases on both sides of c. extra are flags that the commands of the result need.
func (f *compareFlags) compareSides(
	ctx context.Context, cmd *cobra.Command, c *comparison, cases []compare.Case, progress func(string), extra ...string,
) (err error) {
	c.readWaivers()
	config := compare.Config{
		Old: c.before, New: c.after(), Cases: cases, Waived: c.Waived, NameBugs: true, Progress: progress,
	}
	if f.seeds == 0 {
		config.Budget = compare.DefaultBudget
	}
	sideFlags := []string{"algorithm", "bug", "without", "set", "base"}
	flags := append(command.GivenFlags(cmd, func(flag string) bool { return slices.Contains(sideFlags, flag) }), extra...)
	config.Surveyed = func(p *compare.Pair) { f.noteSuspects(p, flags) }
	if c.Result, err = compare.Run(ctx, config); err != nil {
		return err
	}
	c.Outcome = c.Result.Outcome()
	setCommands(c.Rows, flags...)
	for i, w := range c.Worse {
		c.Worse[i].Command = pairCommand(w.Scenario, w.Seed, flags)
	}
	if run, check, ok := c.FirstBroken(); ok && c.base != nil {
		c.Blame = c.base.Blame(ctx, c.algorithm, run.Tolerating(c.Waived...), check, c.harmed(run, check), progress)
	}
	c.Cures, err = findCures(ctx, c.Result, c.after(), flags, progress)
	return err
}

// otherSample is the number of cases that show whether an edit changes the runs of another algorithm.
const otherSample = 64

// compareOthers completes the comparison of an edit in the newest release. It also compares the reference, if the edit
// changes its runs. If the edit has changed neither, it compares the first other algorithm that is changed. The result
// is the comparison with the worst outcome, and has the other one.
func (f *compareFlags) compareOthers(
	ctx context.Context, cmd *cobra.Command, newest *comparison, cases []compare.Case, progress func(string),
) (*comparison, error) {
	unchanged := []probe.Request{newest.runsOfNewSide(newest.Pairs)}
	others := model.Algorithms()
	slices.Reverse(others) // The reference comes first.
	for _, a := range append(others, model.NextAlgorithm(), model.GossipAlgorithm()) {
		if a.Name == model.Newest().Name {
			if newest.Differ > 0 {
				break
			}
			continue
		}
		progress("looking for the edit in " + a.Name)
		c := &comparison{algorithm: a, base: newest.base, before: newest.base.Side(a)}
		c.nameRevisions(a)
		pairs, err := compare.RunPairs(ctx, c.before, c.after(), cases[:min(len(cases), otherSample)])
		if err == nil && !slices.ContainsFunc(pairs, (*compare.Pair).Differs) {
			unchanged = append(unchanged, c.runsOfNewSide(pairs))
			continue
		}
		if err == nil {
			err = f.compareSides(ctx, cmd, c, cases, progress, "-a", a.Name)
		}
		switch {
		case newest.Differ == 0:
			return c, err
		case newest.Outcome == cli.Violated || c.Outcome == cli.Holds:
			newest.Also = c
			return newest, err
		}
		c.Also = newest
		return c, err
	}
	if newest.Differ == 0 {
		return newest, newest.judgeRefactoring(ctx, progress, unchanged...)
	}
	return newest, nil
}

// setCommands gives each row the command that shows its example. flags choose the two sides.
func setCommands(rows []compare.Row, flags ...string) {
	for i, row := range rows {
		rows[i].Command = pairCommand(row.Scenario, row.Seed, flags)
	}
}

func pairCommand(scenario, seed string, flags []string) string {
	if i := slices.Index(flags, "--algorithm"); i >= 0 {
		flags[i] = "-a"
	}
	return command.Line([]string{"compare", scenario, "--seed", seed}, flags)
}

// cases returns the runs of the named scenarios, which take turns, or else those of the suite.
func (f *compareFlags) cases(names []string) (all []compare.Case, err error) {
	if len(names) == 0 {
		return suite.Cases(cmp.Or(f.seeds, suite.DefaultSize)), nil
	}
	if names, err = expandDirectories(names); err != nil {
		return nil, err
	}
	var firsts []compare.Case
	for _, name := range names {
		p, err := loadGrown(name)
		if _, _, isAlgorithm := model.RunAs(name); err != nil && isAlgorithm {
			return nil, command.Refuse(name+" is no scenario", "gyre compare -a "+cli.Quote(strings.Join(names, ",")))
		} else if err != nil {
			return nil, err
		}
		c := compare.NewCase(name, compare.Named, p)
		if own, ok := suite.Lookup(name); ok && own.Scenario == c.Scenario {
			c.Limits, c.Events = own.Limits, own.Events
		} else if IsCorpusFile(name) {
			if saved, err := corpus.Read(name); err == nil {
				c.Limits = regression.DrillLimits(saved)
			}
		}
		firsts = append(firsts, c)
	}
	for n := range sim.Seed(cmp.Or(f.seeds, namedSeeds)) {
		for _, c := range firsts {
			c.Seed += n
			all = append(all, c)
		}
	}
	return all, nil
}

// chooseSides stores in c what is compared. c.before stays nil if that is a change which leaves the model as it is.
func (f *compareFlags) chooseSides(ctx context.Context, cmd *cobra.Command, c *comparison) error {
	chosen, err := parseAlgorithms(f.algorithm, nil, cmd.ErrOrStderr())
	if err == nil && len(f.bugs)+len(f.without) > 0 {
		var variants []model.Algorithm
		variants, err = f.algorithms(cmd)
		chosen = append(chosen, variants...)
	}
	switch {
	case err != nil:
		return err
	case len(chosen) > 2 || len(chosen) == 1 && strings.Contains(f.algorithm, ","):
		return cli.Usage("-a: name two different algorithms, or one and its --without or --bug")
	case len(chosen) == 1 && f.set != nil:
		chosen = append(chosen, chosen[0])
	case len(chosen) == 1:
		c.algorithm = chosen[0]
		return c.openBase(ctx, f.base)
	}
	if cmd.Flags().Changed("base") {
		return cli.Usage("--base compares one algorithm with its edited self: name only one, and omit --set")
	}
	c.before, c.algorithm = judge.InProcess(chosen[0], play.Run), chosen[1]
	c.old, c.Old, c.New = chosen[0], fullName(chosen[0]), fullName(chosen[1])
	c.set = f.set
	if c.set != nil {
		c.New += " with " + strings.Join(c.set, ", ")
	}
	return nil
}

func fullName(a model.Algorithm) string {
	if a.Version == "" {
		return a.Name
	}
	return a.Version + " as " + a.Name
}

// openBase makes the old side the algorithm at the merge base of HEAD and ref.
func (c *comparison) openBase(ctx context.Context, ref string) (err error) {
	if _, err := checkout.Root(); err != nil {
		return command.Refuse("there is no edit to compare: this directory is not in a checkout of Gyre",
			"gyre compare -a "+baseline.Before(model.Newest()).Name+","+model.Newest().Name, "gyre compare --without S33")
	}
	if c.revision, err = gitbase.Find(ctx, ref); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}
	if c.base, err = guilty.OpenBase(ctx, c.revision); err != nil {
		return err
	}
	old := c.algorithm
	if len(c.base.Files) > 0 {
		added, err := c.base.NewFixes(ctx)
		if err != nil {
			return err
		}
		if fixed, err := old.WithSwitches(old.Switches().Union(added)); err == nil { // Other releases have no fixes.
			c.algorithm = fixed
			old, _ = old.WithSwitches(old.Switches().Minus(added))
		}
		c.before = c.base.Side(old)
	}
	c.nameRevisions(old)
	return nil
}

func (c *comparison) nameRevisions(old model.Algorithm) {
	c.Old, c.New = fmt.Sprintf("%s at %.8s", fullName(old), c.base.Commit), fullName(c.algorithm)+" in the working tree"
}

// showPair runs the one scenario among the cases with the seed of --seed.
func (f *compareFlags) showPair(
	ctx context.Context, c *comparison, cases []compare.Case, progress func(string),
) (err error) {
	if cases[0].Name != cases[1].Name {
		return cli.Usage("--seed shows one pair of runs: name one scenario, and not a directory")
	}
	if cases[0].Seed, err = sim.ParseSeed(f.seed); err != nil {
		return cli.Usage("--seed: %w", err)
	}
	c.readWaivers()
	pairs, err := compare.RunPairs(ctx, c.before.Waiving(c.Waived), c.after().Waiving(c.Waived), cases[:1])
	if err != nil {
		return err
	}
	c.Pair = pairs[0]
	switch {
	case c.Pair.Skipped() != "":
		return cli.Usage("%s", c.Pair.Skipped())
	case c.Pair.Broken(c.Waived...) != "":
		c.Outcome = cli.Violated
	}
	c.explainPair(ctx, progress)
	return nil
}

// rank carries out --fixes.
func (f *compareFlags) rank(ctx context.Context, progress func(string)) (*comparison, error) {
	newest := model.Newest()
	r, err := ranking.Rank(ctx, ranking.Config{
		Fixes: probe.Fixes().List(), Size: cmp.Or(f.seeds, ranking.DefaultSize), Progress: progress,
		With: func(fixes model.Switches) compare.Side {
			a, _ := newest.WithSwitches(fixes) // They are its own.
			return judge.InProcess(a, play.Run)
		},
	})
	if err != nil {
		return nil, err
	}
	for _, e := range append(slices.Clip(r.Each), r.Set) {
		setCommands(e.Worse, "--without", strings.Join(e.Fixes, ","))
	}
	return &comparison{Old: newest.Name, New: "each of its fixes", Outcome: cli.Holds, Ranking: r}, nil
}
