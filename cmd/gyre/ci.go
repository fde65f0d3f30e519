package main

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"gyre/cmd/gyre/internal/command"
	"gyre/internal/cli"
	"gyre/internal/report/ci"
	"gyre/internal/report/reportfile"
	"gyre/internal/report/testreport"
)

// ciFlags name the report files for CI systems.
type ciFlags struct {
	reportfile.Files
	cmd *cobra.Command // the command that has registered the flags, or nil
}

// partFlag is the hidden flag with which runApart asks a child process for its report.
const partFlag = "partial-report"

// register adds the flags of all report files.
func (c *ciFlags) register(cmd *cobra.Command) {
	f := cmd.Flags()
	c.cmd = cmd
	f.StringVar(&c.JUnit, "junit", "", "write JUnit XML to this file, for any CI system")
	f.StringVar(&c.SARIF, "sarif", "", "write SARIF 2.1.0 to this file, for code scanning")
	f.StringVar(&c.Cause, "sarif-at", "", "where new alerts point, as `FILE:LINE` (default: what fails). "+
		"Pull requests show only alerts on lines that they change")
	f.StringVar(&c.Summary, "summary", "", "write Markdown with Mermaid to this file, for the summary of a job")
	f.StringVar(&c.HTML, "html", "", "write an HTML report to this file")
	f.StringVar(&c.Part, partFlag, "", "")
	f.Lookup(partFlag).Hidden = true
}

// Finish writes the requested report files at the end of a command whose result is end, and returns the command's
// final error.
func (c *ciFlags) Finish(report *ci.Report, end error) error {
	c.Rules, report.Home = allRules(), c.homeFile()
	outcome, _ := cli.OutcomeOf(end)
	return c.Files.Finish(report, end, exitCode(outcome))
}

// homeFile returns the file to which alerts point that have none of their own: the scenario if the command line names
// one, or else a file that most repositories have. It returns "" if none of them exists.
func (c *ciFlags) homeFile() string {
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

// allRules returns the SARIF rules of Go tests and of the model.
func allRules() []ci.Rule {
	anyOrder := ci.Rule{ID: testreport.AnyOrder, Text: "A test passes under every schedule of its goroutines."}
	return append([]ci.Rule{anyOrder}, modelRules()...)
}

// reports returns the files and their writer, for the commands of another package.
func (c *ciFlags) reports() command.Reports {
	return command.Reports{Files: &c.Files, Finish: c.Finish}
}
