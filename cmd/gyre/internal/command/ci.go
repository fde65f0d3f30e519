package command

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
	"gyre/internal/report/testreport"
)

// CIFlags name the report files for CI systems.
type CIFlags struct {
	reportfile.Files
	cmd *cobra.Command // the command that has registered the flags, or nil
}

// PartFlag is the hidden flag with which runApart asks a child process for its report.
const PartFlag = "partial-report"

// Register adds the flags of all report files.
func (c *CIFlags) Register(cmd *cobra.Command) {
	f := cmd.Flags()
	c.cmd = cmd
	f.StringVar(&c.JUnit, "junit", "", "write JUnit XML to this file, for any CI system")
	f.StringVar(&c.SARIF, "sarif", "", "write SARIF 2.1.0 to this file, for code scanning")
	f.StringVar(&c.Cause, "sarif-at", "", "where new alerts point, as `FILE:LINE` (default: what fails). "+
		"Pull requests show only alerts on lines that they change")
	f.StringVar(&c.Summary, "summary", "", "write Markdown with Mermaid to this file, for the summary of a job")
	f.StringVar(&c.HTML, "html", "", "write an HTML report to this file")
	f.StringVar(&c.Part, PartFlag, "", "")
	f.Lookup(PartFlag).Hidden = true
}

// Finish writes the requested report files at the end of a command whose result is end, and returns the command's
// final error.
func (c *CIFlags) Finish(report *ci.Report, end error) error {
	c.Rules, report.Home = allRules(), c.homeFile()
	outcome, _ := cli.OutcomeOf(end)
	return c.Files.Finish(report, end, ExitCode(outcome))
}

// homeFile returns the file to which alerts point that have none of their own: the scenario if the command line names
// one, or else a file that most repositories have. It returns "" if none of them exists.
func (c *CIFlags) homeFile() string {
	names := []string{"go.mod", "README.md"}
	if c.cmd != nil {
		names = slices.Concat(c.cmd.Flags().Args(), names)
	}
	for _, name := range names {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			return filepath.ToSlash(filepath.Clean(name))
		}
	}
	return ""
}

// allRules returns the SARIF rules of all subjects.
func allRules() []ci.Rule {
	all := []ci.Rule{{ID: testreport.AnyOrder, Text: "A test passes under every schedule of its goroutines."}}
	for _, rules := range moreRules {
		all = append(all, rules()...)
	}
	return all
}

// moreRules return the rules that packages have registered.
var moreRules []func() []ci.Rule

// AddRules registers the SARIF rules of a subject. It is for the init function of the subject's package.
func AddRules(rules func() []ci.Rule) { moreRules = append(moreRules, rules) }

// Reports returns the files and their writer, for the commands of another package.
func (c *CIFlags) Reports() Reports {
	return Reports{Files: &c.Files, Finish: c.Finish}
}
