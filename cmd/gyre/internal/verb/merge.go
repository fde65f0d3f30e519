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
	"gyre/cmd/gyre/internal/openziti"
	"gyre/cmd/gyre/internal/programs"
	"gyre/internal/campaign/reach"
	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/report/ci"
	"gyre/internal/report/night"
	"gyre/internal/report/reportfile"
	"gyre/internal/textfile"
)

// MergeCommand returns the command gyre corpus merge, which joins the results of shards.
func MergeCommand() *cobra.Command {
	var c night.Config
	var into string
	var known []string
	cmd := &cobra.Command{
		Use:   "merge PATH...",
		Short: "Join the findings of shards and of earlier nights",
		Long: `Merge copies the model's corpus files to the directory --into. It skips findings that are already there, and
overwrites nothing. Run minimise afterwards to drop redundant files.

With --known it also adds up the runs of the shards whose journals it finds, and compares their rates with the
baseline, as one campaign would have. For each rate that has risen it saves a regression test.

With --out it gives the verdict of a campaign of any subject. It collects the findings of the shards and of --earlier
in found/, replays them, and always writes summary.md, junit.xml and gyre.sarif. The summary says what is new, open or
fixed. Give that directory to the next night as --earlier. The exit code is 2 if a shard is missing or of another
campaign, else 1 if a finding is open, and else 3 if a shard has no verdict or an earlier night cannot be read.`,
		Example: `  gyre corpus merge shard-1 shard-2
  gyre corpus merge --out today --earlier yesterday --known corpus shard-*`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			ofNight := command.GivenFlags(cmd, func(flag string) bool { return flag != "into" && flag != "known" })
			switch {
			case len(args) == 0:
				return cli.Usage("gyre corpus merge needs directories or files to merge (see gyre corpus merge --help)")
			case len(ofNight) == 0:
				return openziti.MergeCorpora(cmd, args, known, into)
			case c.Out == "":
				return cli.Usage("%s needs a directory for the results: add --out DIR", ofNight[0])
			case cmd.Flags().Changed("into"):
				return cli.Usage("--into and --out both say where the findings go: give only one")
			}
			c.Shards = args
			return mergeNight(cmd, c, known)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&into, "into", openziti.DefaultCorpus, "directory to merge into; it is created if necessary")
	flags.StringArrayVar(&known, "known", nil, "`DIR` with known findings, as given to the shards")
	flags.StringVar(&c.Out, "out", "", "give a verdict, and write findings and reports to `DIR`")
	flags.StringVar(&c.Earlier, "earlier", "", "`DIR` with the results of earlier nights")
	flags.BoolVar(&c.Replayed, "replayed", false, "the shards have replayed the earlier findings")
	flags.IntVar(&c.Count, "shards", 0, "how many shards must have run")
	flags.StringVar(&c.Seed, "seed", "", "the GYRE_SEED that shards of deploy/campaign must have")
	flags.StringVar(&c.Run, "run", "", "the GYRE_RUN that they must have")
	flags.StringVar(&c.Fetch, "fetch", "", "`COMMAND` with which readers download the findings")
	return cmd
}

func mergeNight(cmd *cobra.Command, c night.Config, known []string) error {
	if err := os.MkdirAll(c.Out, 0o777); err != nil {
		return cli.Usage("--out: %w", err)
	}
	in := func(name string) string { return filepath.Join(c.Out, name) }
	files := command.CIFlags{
		Files: reportfile.Files{JUnit: in("junit.xml"), SARIF: in("gyre.sarif"), Summary: in("summary.md")},
	}
	if err := reportfile.Check(append(night.Outputs(c.Out),
		reportfile.Output{Flag: "--out", Path: files.JUnit, Kind: reportfile.JUnit},
		reportfile.Output{Flag: "--out", Path: files.SARIF, Kind: reportfile.SARIF},
		reportfile.Output{Flag: "--out", Path: files.Summary, Kind: reportfile.Summary})); err != nil {
		return err
	}
	ctx, stop := cli.Interruptible(io.Discard, "", "") // An interrupt ends the replay, and the reports say so.
	defer stop()
	cmd.SetContext(ctx)
	c.Now = time.Now()
	if len(known) > 0 {
		c.Corpus = known[0]
	}
	if head, err := gitbase.LastCommit(ctx, "."); err == nil {
		c.Commit = head.Commit
	}
	if id := os.Getenv("GITHUB_RUN_ID"); id != "" {
		c.RunURL = os.Getenv("GITHUB_SERVER_URL") + "/" + os.Getenv("GITHUB_REPOSITORY") + "/actions/runs/" + id
		c.FilesURL = c.RunURL + "#artifacts"
	} else if job := os.Getenv("CI_JOB_URL"); job != "" {
		c.RunURL, c.FilesURL = job, job+"/artifacts/browse"
	}

	report := reportfile.New(cmd.CommandPath(), c.Now)
	outcome, err := night.Merge(c, nightSubjects{cmd, known}, report)
	report.Wall = time.Since(c.Now)
	err = files.Finish(report, cli.Join(cli.Exit(outcome, nil), err))
	fmt.Fprint(cmd.OutOrStdout(), report.Night.Text(cli.Width(cli.PageWidth)))
	return err
}

// nightSubjects implements night.Subjects with the table of subjects.
type nightSubjects struct {
	cmd   *cobra.Command
	known []string
}

func (nightSubjects) ReadJournal(path string) (night.Journal, error) {
	return openziti.ReadJournal(path)
}

// Covered implements night.Subjects.
func (nightSubjects) Covered(journals []string) string { return openziti.Covered(journals) }

func (n nightSubjects) Conclude(journals []string, dir string) error {
	if len(journals) == 0 || len(n.known) == 0 {
		return nil
	}
	return openziti.CompareShards(n.cmd, journals, n.known, dir)
}

func (n nightSubjects) Reach(journals []string, found, since string) (*reach.Report, error) {
	return openziti.ReachOfShards(n.cmd.Context(), journals, n.known, found, since)
}

func (nightSubjects) Load(path, to string) (*night.File, error) {
	owner := saverOf(finding.Inspect(path))
	if owner == nil {
		return nil, nil
	}
	text, err := textfile.Read(path, finding.MaxFileSize)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	f := &night.File{Text: text, OfTest: owner.OpenPackages != nil}
	switch owner {
	case programs.Subject:
		f.Text = scenario.Moved(path, text, to)
	case openziti.Subject:
		f.Version, f.Label, err = openziti.RecordedVersion(path, text)
	}
	return f, err
}

func (n nightSubjects) Replay(paths []string, blames night.Blames) (*ci.Report, cli.Outcome) {
	paths = append(paths, openziti.RegressionTests(n.known)...)
	if len(paths) == 0 {
		return new(ci.Report), cli.Holds
	}
	part, outcome, err := n.replayInChild(paths, blames)
	if err != nil {
		return &ci.Report{Notices: []ci.Notice{{Error: true, Text: err.Error()}}}, cli.Worse(outcome, cli.Inconclusive)
	}
	return part, outcome
}

// replayInChild runs gyre replay in a process of its own, whose crash does not cost the reports.
func (n nightSubjects) replayInChild(
	paths []string, blames night.Blames,
) (*ci.Report, cli.Outcome, error) {
	temp, err := os.MkdirTemp("", "gyre")
	if err != nil {
		return nil, cli.BadUsage, err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	if err := openziti.SaveBlames(temp, blames); err != nil {
		return nil, cli.BadUsage, err
	}
	partFile := filepath.Join(temp, "report")
	args := []string{"replay", "--" + command.PartFlag, partFile}
	for _, dir := range append(slices.Clone(n.known), temp) { // With any such directory, recordings count as findings.
		args = append(args, "--known", dir)
	}
	outcome, runErr := runGyre(n.cmd, append(args, paths...))
	fmt.Fprintln(n.cmd.OutOrStdout())
	part, err := reportfile.ReadPart(partFile)
	if err != nil {
		return nil, cmp.Or(outcome, cli.BadUsage), cmp.Or(runErr, fmt.Errorf("gyre replay has no results (%s)", outcome))
	}
	return part, outcome, nil
}
