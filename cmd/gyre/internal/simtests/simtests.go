// Package simtests carries out the verbs for the tests that use package simtest, by running go test.
package simtests

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/cmd/gyre/internal/subject"
	"gyre/internal/campaign/viatest"
	"gyre/internal/cli"
	"gyre/internal/explain/handover"
	"gyre/internal/finding"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/report/reportfile"
	"gyre/internal/report/simtestreport"
	"gyre/internal/textfile"
	"gyre/sim"
)

// Subject is the tests that use package simtest or gyretest, and the files that they save. Only those tests can
// run them, so its verbs run go test.
var Subject = &subject.Subject{
	Name: "simtest",
	Flags: map[string]string{
		"run":    subject.GoTestFlagNames + " run",
		"fuzz":   subject.GoTestFlagNames + " run simtest",
		"replay": subject.GoTestFlagNames,
		"shrink": subject.GoTestFlagNames,
		"trace":  subject.GoTestFlagNames + " from to at near",
		"report": subject.GoTestFlagNames,
		"debug":  subject.GoTestFlagNames,
	},
	Kinds: []finding.Kind{finding.TestScenario, finding.ProgramsFile},
	Owns: func(verb, path string) bool {
		if viatest.TestOf(path) == "" {
			return false
		}
		// Earlier releases of gyretest saved plain scenarios, without a cause. The model has always run those.
		text, _ := textfile.Begin(path)
		_, isOfModel := scenario.Language(text)
		saved, err := finding.Read(path)
		return verb == "replay" || !isOfModel || err != nil || !saved.Cause.IsZero()
	},
	IsSaved: func(f finding.Listed) bool {
		return f.Is(f.Kind, filepath.Ext(f.Path) == viatest.Extension) && viatest.TestOf(f.Path) != ""
	},
	BatchOf: func(path string) subject.BatchKey {
		if _, _, err := viatest.PackageOf(path); err != nil && !subject.IsDirectory(path) {
			return subject.BatchKey{Damaged: path}
		}
		return subject.BatchKey{}
	},
	Open: func(name string, _ subject.ScenarioFile) (subject.Target, error) {
		return savedPlan(name), nil
	},
	OpenPackages: func(b subject.Batch) subject.Searcher { return simtestPackages{dirs: b.Args} },
	Replay: func(cmd *cobra.Command, f *subject.ReplayFlags, b subject.Batch) error {
		job := newJob(cmd)
		job.Accept, job.Stop, job.ExplainKnown = f.Accept, f.Stop.Rule(), f.Verbose || len(b.Args) == 1
		return reportJob(cmd, &f.OutputFlags, &f.CI, func() (*viatest.Result, error) {
			return job.Replay(cmd.Context(), b.Args)
		})
	},
}

// newJob returns go test with the flags and arguments that the user has given for it.
func newJob(cmd *cobra.Command) viatest.Job {
	_, testArgs := command.Operands(cmd)
	return viatest.Job{Flags: subject.GivenGoFlags(cmd, subject.GoTestFlagNames+" run"), Args: testArgs, Kill: killTree}
}

// killTree ends the go command and, where they can be listed, its descendants. It would not end the test binary itself.
func killTree(goCommand *os.Process) error {
	tree := proctree.List(goCommand.Pid)
	err := goCommand.Kill()
	for _, member := range tree {
		if p, err := os.FindProcess(member.PID); err == nil {
			_ = p.Kill() // It may have ended.
		}
	}
	return err
}

// reportJob calls work, prints its result and writes the reports.
func reportJob(cmd *cobra.Command, out *command.OutputFlags, files *command.CIFlags,
	work func() (*viatest.Result, error),
) error {
	color, err := out.Colorful()
	if err := cmp.Or(err, files.Check()); err != nil {
		return err
	}
	start := time.Now()
	result, workErr := whileGoTestRuns(cmd, work)
	if result == nil { // An interrupted job has both a result and an error.
		return workErr
	}
	if out.JSON {
		err = simtestreport.JSON(cmd.OutOrStdout(), result, time.Since(start))
	} else {
		simtestreport.Print(cmd.OutOrStdout(), result, color)
	}
	err = cmp.Or(err, workErr)
	if outcome := result.Outcome(); err == nil && outcome != cli.Holds {
		err = cli.Exit(outcome, nil)
	}
	return files.Finish(simtestreport.CI(reportfile.New(cmd.CommandPath(), start), result), err)
}

// whileGoTestRuns calls work with a line of progress, and lets Ctrl-C end the context of cmd.
func whileGoTestRuns(cmd *cobra.Command, work func() (*viatest.Result, error)) (*viatest.Result, error) {
	ctx, stop := cli.Interruptible(cmd.ErrOrStderr(), "ending go test", "what was found is saved")
	defer stop()
	cmd.SetContext(ctx)
	live := cli.NewLive(cmd.ErrOrStderr(), false /* only on a terminal */)
	defer live.Clear()
	live.Show(func() string { return "running go test" })
	return work()
}

// simtestPackages are the directories of packages whose tests use simtest.
type simtestPackages struct {
	dirs    []string
	pattern string // selects their tests, unless it is empty or the user gives -run
}

func (p simtestPackages) search(cmd *cobra.Command, job viatest.Job, out *command.OutputFlags,
	files *command.CIFlags,
) error {
	if p.pattern != "" && !cmd.Flags().Changed("run") {
		job.Flags = append(job.Flags, "-run", p.pattern)
	}
	job.ExplainKnown = out.Verbose
	return reportJob(cmd, out, files, func() (*viatest.Result, error) { return job.Search(cmd.Context(), p.dirs) })
}

func (p simtestPackages) Run(cmd *cobra.Command, f *subject.RunFlags) (err error) {
	job := newJob(cmd)
	job.Stop, job.Count = f.Stop.Rule(), 1
	if job.First, err = sim.ParseSeed(cmp.Or(cmd.Flags().Lookup("seed").Value.String(), "1")); err != nil {
		return cli.Usage("--seed: %w", err)
	}
	return p.search(cmd, job, &f.OutputFlags, &f.CI)
}

func (p simtestPackages) Fuzz(cmd *cobra.Command, f *subject.FuzzFlags) error {
	if err := f.CheckCampaignValues(cmd); err != nil {
		return err
	}
	job := newJob(cmd)
	job.Accept, job.Stop, job.For = f.Accept, f.Rule(), f.Duration
	first, count, err := command.SelectSeeds(f.Seed, f.Seeds, f.Shard)
	if err != nil {
		return err
	}
	job.First, job.Count = first, count
	if count == 0 && (f.Seed != "" || f.Shard != "") { // Only without any of these does a test choose its own seeds.
		job.For = cmp.Or(job.For, command.DefaultFuzzTime)
	}
	return p.search(cmd, job, &f.OutputFlags, &f.CI)
}

// savedPlan is the path of a file that a test has saved with package simtest.
type savedPlan string

// itsTest returns the test that has saved the file.
func (s savedPlan) itsTest() (simtestPackages, error) {
	dir, file, err := viatest.PackageOf(string(s))
	if err != nil {
		return simtestPackages{}, cli.Exit(cli.BadUsage, err)
	}
	return simtestPackages{[]string{dir}, viatest.Pattern(file)}, nil
}

// Run replays the file, which fails the run even if it is accepted. With --seed it runs its test with that seed.
func (s savedPlan) Run(cmd *cobra.Command, f *subject.RunFlags) error {
	test, err := s.itsTest()
	if err != nil {
		return err
	}
	if cmd.Flags().Changed("seed") {
		return test.Run(cmd, f)
	}
	job := newJob(cmd)
	job.ExplainKnown = true
	return reportJob(cmd, &f.OutputFlags, &f.CI, func() (*viatest.Result, error) {
		result, err := job.Replay(cmd.Context(), []string{string(s)})
		if err == nil {
			result.ExcusesNothing = true
		}
		return result, err
	})
}

func (s savedPlan) Fuzz(cmd *cobra.Command, f *subject.FuzzFlags) error {
	test, err := s.itsTest()
	if err != nil {
		return err
	}
	return test.Fuzz(cmd, f)
}

// reproduce replays the file with a request, and returns its failure. If there is none, it prints why.
func (s savedPlan) reproduce(cmd *cobra.Command, request viatest.Request) (*viatest.Failure, error) {
	job := newJob(cmd)
	job.Request = request
	job.ExplainKnown = true
	result, err := whileGoTestRuns(cmd, func() (*viatest.Result, error) {
		return job.Replay(cmd.Context(), []string{string(s)})
	})
	if err != nil {
		return nil, err
	}
	if failure := result.FailureOf(string(s)); failure != nil {
		return failure, nil
	}
	simtestreport.Print(cmd.ErrOrStderr(), result, false /* no colours */)
	if outcome := result.Outcome(); outcome != cli.Holds && outcome != cli.Violated {
		return nil, cli.Exit(outcome, nil)
	}
	return nil, cli.Exit(cli.Inconclusive, subject.NoLongerFails(string(s)))
}

// record returns the events of the file's failing run.
func (s savedPlan) record(cmd *cobra.Command) (*handover.Run, error) {
	failure, err := s.reproduce(cmd, viatest.Request{Record: true})
	switch {
	case err != nil:
		return nil, err
	case failure.Run == nil:
		return nil, cli.Exit(cli.Inconclusive, errors.New("the test has not handed over the events of "+string(s)))
	}
	return failure.Run, nil
}

func (s savedPlan) Shrink(cmd *cobra.Command, f *subject.ShrinkFlags) error {
	return f.ShrinkSaved(cmd, string(s), func(finding.Saved) (string, error) {
		failure, err := s.reproduce(cmd, viatest.Request{Shrink: true, Budget: f.Budget})
		if err != nil {
			return "", err
		}
		return failure.Text, nil
	})
}

func (s savedPlan) Trace(cmd *cobra.Command, f *subject.TraceFlags) error {
	if _, err := f.Options(cmd, nil, f.Nodes()); err != nil { // The hosts are not known until the test has run.
		return err
	}
	run, err := s.record(cmd)
	if err != nil {
		return err
	}
	options, err := f.Options(cmd, nil, run.Hosts)
	if err != nil {
		return err
	}
	return simtestreport.Trace(cmd.OutOrStdout(), viatest.TestOf(string(s)), run, options)
}

func (s savedPlan) Report(cmd *cobra.Command, f *subject.ReportFlags) error {
	run, err := s.record(cmd)
	if err != nil {
		return err
	}
	isOfGoTest := func(flag string) bool { return strings.Contains(subject.GoTestFlagNames, flag) }
	reproduce := command.Rewritten(cmd, "run", isOfGoTest)
	if err := reportfile.SavePage(f.Output, simtestreport.Page(viatest.TestOf(string(s)), run, reproduce)); err != nil {
		return err
	}
	return f.Announce(cmd)
}

func (s savedPlan) Debug(cmd *cobra.Command, _ *subject.DebugFlags) error {
	if err := subject.NeedTerminal(cmd); err != nil {
		return err
	}
	run, err := s.record(cmd)
	if err != nil {
		return err
	}
	return simtestreport.Screen(viatest.TestOf(string(s)), run).Show()
}
