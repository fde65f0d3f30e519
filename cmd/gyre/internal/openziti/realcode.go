package openziti

import (
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"gyre/checker/verdict"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/gosim/program"
	"gyre/internal/gosim/program/world"
	"gyre/internal/gosim/sandbox"
	"gyre/internal/report/reportfile"
	"gyre/internal/ziti/report/codereport"
	"gyre/internal/ziti/report/runreport"
	"gyre/internal/ziti/upstream/realcode"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// codeFlags holds the flags that run a scenario on OpenZiti's real code.
type codeFlags struct {
	paths []string
	keep  string
}

func (f *codeFlags) register(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&f.paths, "code", nil, "also run it on real controllers and routers, built from this "+
		"`CHECKOUT` of OpenZiti; a second one is for some of them, as in rtr1=../old (docs/openziti/real-code.md)")
	cmd.Flags().StringVar(&f.keep, "keep", "", "with --code: a `DIR` for the files of all hosts, and for the "+
		"scenario of real programs, which gyre trace accepts")
}

// runOnCode runs the scenario both in the model and on OpenZiti's real code, and prints the verdicts side by side. It
// fails if the real code violates a property, or ends with other terminators than the model.
func (s *Scenario) runOnCode(cmd *cobra.Command, f *RunFlags) error {
	p := s.plan
	allowed := reportfile.WithFlags("code", "keep", "algorithm", "bug", "without", "seed", "set", "twice", "color")
	refused := command.AllowOnlyFlags(cmd, "cannot be combined with --code", allowed)
	if err := errors.Join(refused, f.CI.Check()); err != nil {
		return err
	}
	binaries, err := realcode.BuildAll(f.code.paths)
	if err != nil {
		return cli.Usage("--code: %w", err)
	}
	if err := sandbox.Enter(); err != nil {
		return cli.Exit(cli.BadUsage, err)
	}

	// Choose the release of the model to compare with.
	if err := f.defaultToReleaseOf(cmd, binaries); err != nil {
		return err
	}
	options, err := f.runOptions(cmd, p)
	if err != nil {
		return err
	}
	if len(options) != 1 {
		return cli.Usage("--code: the code is compared with one release of the model, as in -a ziti-2.1.0")
	}
	options[0].Set = f.settings() // Only --set applies: the real code has its own version's settings.
	dir, remove, err := f.code.workDir()
	if err != nil {
		return cli.Usage("--keep: %w", err)
	}
	defer remove()
	start := time.Now()
	both, err := f.runModelAndCode(cmd, p, options[0], binaries, dir)
	if err != nil {
		return err
	}

	printModelAndCode(cmd.OutOrStdout(), p, both, options[0].Algorithm.Name, binaries.Version, start)
	var exitErr error
	if n := len(both.Code.Skipped); n > 0 {
		note := cli.Omit(cmd.Context(), "the real code has not carried out %s", cli.Plural(n, "step"))
		fmt.Fprintln(cmd.OutOrStdout(), note)
		exitErr = cli.Exit(cli.Inconclusive, nil) // The reports need to know it too.
	}
	violated := both.Code.Violation != nil || both.Code.Detector.Status() == verdict.Violated
	differsFromModel := both.Failure().Kind != ""
	if violated || differsFromModel {
		exitErr = cli.Exit(cli.Violated, nil)
	}
	return f.CI.Finish(codereport.CI(p, both, binaries, start), exitErr)
}

// printModelAndCode prints the verdicts of a release of the model beside those of a version of the real code, and how
// the two runs of p differ. start is when the runs began.
func printModelAndCode(out io.Writer, p *plan.Plan, both *realcode.Pair, release, version string, start time.Time) {
	code := both.Code
	fmt.Fprintf(out, "%s: %s\n\n", p.Name, runreport.Headline(p))
	rows := [][]string{{"", "property", "verdict", "what happened"}}
	rows = append(rows, codereport.VerdictRows("model, "+release, both.Model)...)
	rows = append(rows, codereport.VerdictRows("code, "+version, code.World)...)
	io.WriteString(out, cli.LayOut(rows, cli.Width(cli.PageWidth), nil))
	codereport.Notes(out, realcode.Differences(both.Model, code.World), code)
	fmt.Fprintf(out, "\n%s of virtual time in %s, seed %s, run hash %016x\n", display.Time(code.Virtual),
		cli.Wall(time.Since(start)), both.Seed, code.Digest)
}

// defaultToReleaseOf sets the algorithm to the release of the model that represents the version of the real code,
// unless --algorithm was given. It fails if the checkout has no tags to derive the version from.
func (v *algorithmFlags) defaultToReleaseOf(cmd *cobra.Command, ziti realcode.Program) error {
	if cmd.Flags().Changed("algorithm") {
		return nil
	}
	a, _, ok := model.ForVersion(ziti.Version)
	if !ok || !ziti.HasVersion() {
		return cli.Usage("--code: the checkout has no tags, so its version is unknown (fetch them: git fetch --tags " +
			"--unshallow; or name the release of the model to compare with, as in -a ziti-2.1.0)")
	}
	v.algorithm = a.Name
	return nil
}

// workDir returns the directory for the files of a run and a function that cleans it up. The directory of --keep
// must be empty and is never removed.
func (f *codeFlags) workDir() (dir string, remove func(), err error) {
	if f.keep != "" {
		if list, _ := os.ReadDir(f.keep); len(list) > 0 {
			return "", nil, fmt.Errorf("%s is not empty", f.keep)
		}
		return f.keep, func() {}, os.MkdirAll(f.keep, 0o777)
	}
	dir, err = os.MkdirTemp("", "gyre-code")
	return dir, func() { os.RemoveAll(dir) }, err
}

// runModelAndCode runs the scenario in the model and on the real code. With --twice it runs the real code again,
// and reports nondeterminism if the two runs differ.
func (f *RunFlags) runModelAndCode(cmd *cobra.Command, p *plan.Plan, o play.Options, ziti realcode.Program,
	dir string) (*realcode.Pair, error) {
	const logWithoutTerminal = false
	progress := cli.NewLive(cmd.ErrOrStderr(), logWithoutTerminal)
	defer progress.Clear()
	observers, runLog := []sim.Observer[world.Message]{&programProgress{live: progress}}, new(world.RunLog)
	if f.Twice {
		observers = append(observers, runLog)
	}
	both, err := realcode.RunBoth(p, o, ziti, dir, observers...)
	if err != nil {
		return nil, command.ClassifyRunError(err)
	}
	if !f.Twice {
		return both, nil
	}
	divergence, err := runLog.Again(program.Run, both.Stage.Plan, both.Code.Outcome, &programProgress{live: progress})
	if err != nil || divergence == "" {
		return both, err
	}
	return nil, cli.Exit(cli.Nondeterministic,
		fmt.Errorf("nondeterminism: two runs of the code diverge here:\n%s", divergence))
}

// programProgress is an observer that shows how much virtual time a run of real programs has covered.
type programProgress struct{ live *cli.Live }

func (o *programProgress) Input(s sim.Stamp, _ *sim.Input[world.Message]) {
	o.live.Show(func() string { return "running the real code: " + display.Time(s.At) })
}
func (o *programProgress) Effect(sim.Stamp, *sim.Effect[world.Message]) {}
func (o *programProgress) Event(sim.Time, sim.Outside)                  {}
