// Package reportfile writes the results of a command to the requested files: JUnit, SARIF, Markdown and HTML. It
// also checks that no output of a command replaces a file of another kind.
package reportfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/redact"
	"gyre/internal/report/ci"
	"gyre/internal/report/page"
	"gyre/internal/safefile"
)

// Files names the report files of a command. An empty path means that the file is not wanted.
type Files struct {
	JUnit, SARIF, Summary, HTML string
	// Part is where a process that does a part of another's work leaves its report for that one. See ReadPart.
	Part string

	Rules []ci.Rule // Rules are the properties that a report may refer to, besides its own rules.
	Cause string    // Cause is the FILE:LINE that SARIF alerts point to; by default, the failing scenario.

	History, Earlier *campaign.History // These describe a campaign and an earlier one for the HTML report, or are nil.
}

// A format is one kind of file that CI systems read.
type format struct {
	flag   string
	path   string
	kind   Kind
	render func(*ci.Report) string
}

// formats lists the files that CI systems read, whether they are asked for or not.
func (c *Files) formats() []format {
	return []format{
		{"junit", c.JUnit, JUnit, ci.JUnit},
		{"sarif", c.SARIF, SARIF, func(r *ci.Report) string { return ci.SARIF(r, slices.Concat(c.Rules, r.Rules)) }},
		{"summary", c.Summary, Summary, ci.Summary},
	}
}

// WithFlags returns the given names of flags, followed by those of the files that CI systems read. Commands use it to
// say which flags apply to a subject, so that a new format applies to all.
func WithFlags(names ...string) []string {
	names = slices.Clip(names)
	for _, f := range new(Files).formats() {
		names = append(names, f.flag)
		if f.flag == "sarif" {
			names = append(names, "sarif-at")
		}
	}
	return names
}

// Asked reports whether any report file is asked for.
func (c *Files) Asked() bool {
	return c.HTML != "" || c.Part != "" || slices.ContainsFunc(c.formats(), func(f format) bool { return f.path != "" })
}

// Check validates --sarif-at before any run starts.
func (c *Files) Check() error {
	_, err := c.parseCause()
	return err
}

// parseCause parses the FILE:LINE of --sarif-at. It returns nil if the flag was not given.
func (c *Files) parseCause() (*ci.Place, error) {
	if c.Cause == "" {
		return nil, nil
	}
	colon := max(0, strings.LastIndexByte(c.Cause, ':')) // a path may have colons, too
	line, err := strconv.Atoi(strings.TrimPrefix(c.Cause[colon:], ":"))
	if colon == 0 || err != nil || line < 1 {
		return nil, cli.Usage("--sarif-at is %q: write FILE:LINE, as in model/router/router.go:12", c.Cause)
	}
	return &ci.Place{File: c.Cause[:colon], Line: line}, nil
}

// writeAll renders and writes each requested report file, without credentials. A failure does not stop the other files,
// and all errors are returned together.
func (c *Files) writeAll(r *ci.Report) error {
	var errs []error
	write := func(o Output, render func() string) {
		if o.Path != "" {
			errs = append(errs, o.Save(render()))
		}
	}
	for _, f := range c.formats() {
		write(Output{"--" + f.flag, f.path, f.kind}, func() string { return f.render(redact.Value(r.WithoutRepeats())) })
	}
	write(Output{Flag: "the partial report", Path: c.Part}, func() string {
		text, err := json.Marshal(redact.Value(r))
		errs = append(errs, err)
		return string(text)
	})
	write(Output{"--html", c.HTML, Page}, func() string {
		var b strings.Builder
		cases := page.Cases{
			Report: r.WithoutRepeats(), Rules: slices.Concat(c.Rules, r.Rules), History: c.History, Earlier: c.Earlier,
		}
		errs = append(errs, page.WriteCases(&b, redact.Value(&cases)))
		return b.String()
	})
	return errors.Join(errs...)
}

// Finish writes the report files when a command ends with cmdErr, which may be nil. exitCode is the exit code that the
// reports record. If all files were written, Finish returns cmdErr. Otherwise it returns a usage error, unless the
// command was interrupted or has a worse outcome, such as a finding.
func (c *Files) Finish(r *ci.Report, cmdErr error, exitCode int) error {
	outcome, cause := cli.OutcomeOf(cmdErr)
	if cause != nil {
		r.Notices = append(r.Notices, ci.Notice{Error: true, Text: cause.Error()})
	}
	r.Exit = exitCode
	if place, err := c.parseCause(); err == nil { // the line of source that --sarif-at names
		r.Cause = place
	}
	err := c.writeAll(r)
	if err == nil {
		return cmdErr
	}
	if outcome != cli.Interrupted {
		outcome = cli.Worse(outcome, cli.BadUsage)
	}
	return cli.Exit(outcome, errors.Join(cause, err))
}

// New returns a report with the tool's name, Gyre's version, the command line of this process, and the time since
// start.
func New(tool string, start time.Time) *ci.Report {
	words := []string{"gyre"}
	for _, a := range os.Args[1:] {
		words = append(words, cli.Quote(a))
	}
	return &ci.Report{
		Tool: tool, Version: cli.Version(), Command: strings.Join(words, " "), Start: start, Wall: time.Since(start),
		GitHubDir: gitHubDir(startDir),
	}
}

// startDir is the directory in which Gyre was started, to which the paths in reports are relative.
var startDir, _ = os.Getwd()

// gitHubDir returns the path of dir in its repository if this is a job of GitHub, and otherwise "".
func gitHubDir(dir string) string {
	if os.Getenv("GITHUB_ACTIONS") != "true" {
		return ""
	}
	for root := dir; root != filepath.Dir(root); root = filepath.Dir(root) {
		if _, err := os.Lstat(filepath.Join(root, ".git")); err == nil {
			rel, _ := filepath.Rel(root, dir) // One is below the other.
			return rel
		}
	}
	return "."
}

// SavePage writes the HTML report of some runs to a file.
func SavePage(path string, p *page.Report) error {
	var b bytes.Buffer
	if err := page.Write(&b, p); err != nil {
		return err
	}
	if err := safefile.Replace(path, b.String()); err != nil {
		return cli.Usage("%s: %w", path, err)
	}
	return nil
}

// ReadPart reads the report that another process has written to Files.Part.
func ReadPart(path string) (*ci.Report, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	part := new(ci.Report)
	return part, json.Unmarshal(text, part)
}
