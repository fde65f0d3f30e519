// Package check reads the logs of a cluster and says what is wrong: as text, as JSON, as a page, and as a scenario in
// which the model does the same. It also follows logs that still grow.
package check

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/alias"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// Options are what gyre check can be asked for.
type Options struct {
	JSON, All bool
	Names     string // file with ids and names
	Follow    bool
	Listen    string // address for metrics
	State     string // file to go on from
	Reproduce string // file for a scenario
	HTML      string // file for a page
	Anonymous bool
}

// checking is one run.
type checking struct {
	Options
	words *alias.Names // nil if names stay
}

// Run reads the logs that paths stand for, and prints what is wrong. Its error has the exit code.
func Run(o Options, paths []string, stdin io.Reader, w, errs io.Writer) error {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(100) // a log may be large, and this runs beside a controller
	}
	c := &checking{Options: o}
	if c.Anonymous {
		c.words = alias.New()
	}
	judge, err := c.judge()
	switch {
	case err != nil:
		return err
	case c.Reproduce+c.HTML != "" && (c.Follow || slices.Contains(paths, "-")):
		return cli.Usage("--reproduce and --html read the log twice: give them files that have ended")
	case c.Anonymous && c.Follow:
		return cli.Usage("--anonymous is for a log that has ended, not for --follow")
	case c.Follow:
		return c.watch(w, errs, stdin, paths, judge)
	case c.Listen != "" || c.State != "":
		return cli.Usage("--listen and --state need --follow (see gyre check --help)")
	}
	return c.run(w, errs, stdin, paths, judge)
}

// judge returns a judge that knows the names.
func (c *checking) judge() (*oscillation.Judge, error) {
	judge := oscillation.New()
	if c.Names == "" || c.Anonymous {
		return judge, nil
	}
	list, err := os.ReadFile(c.Names)
	if err == nil {
		err = judge.Name(list)
	}
	if err != nil {
		return nil, cli.Usage("cannot read names from %s: %w", c.Names, err)
	}
	return judge, nil
}

func (c *checking) run(w, errs io.Writer, stdin io.Reader, args []string, judge *oscillation.Judge) error {
	log := eventlog.Open(args, stdin)
	err := c.read(log, judge)
	if err == nil && log.Jumbled() {
		log = log.Again()
		if judge, err = c.judge(); err == nil {
			err = c.read(log, judge)
		}
	}
	if err != nil {
		return err
	}
	events := complain(errs, log)
	if events == 0 {
		return cli.Usage("there is no event of a controller in %s (gyre check --print-config shows how to get some)",
			strings.Join(args, " "))
	}
	findings := judge.Findings()
	if c.Reproduce != "" {
		if err = c.makeScenario(errs, log.Again(), findings); err != nil {
			return err
		}
	}
	if c.HTML != "" {
		if err := c.page(args, judge, findings, log); err != nil {
			return err
		}
	}
	if c.JSON {
		err = printFindings(w, judge, findings, log)
	} else {
		_, err = io.WriteString(w, eventlog.Clean(c.text(judge, findings, log)))
	}
	switch status := statusOf(judge, log); {
	case err != nil:
		return err
	case status == verdict.Violated:
		return cli.Exit(cli.Violated, nil)
	case status == verdict.Unknown:
		return cli.Exit(cli.Unknown, nil)
	}
	return nil
}

// read lets the judge read the whole log.
func (c *checking) read(log *eventlog.Log, judge *oscillation.Judge) error {
	usual := debug.SetGCPercent(100) // to read a log is no slower with less memory
	defer debug.SetGCPercent(usual)
	for e := range log.Events() {
		c.words.Hide(e)
		judge.Add(e)
	}
	log.Show(c.file)
	for _, f := range log.Files {
		if c.Anonymous {
			f.Errors = nil // they may have names
		}
		if f.Disordered() && !f.Jumbled() {
			return cli.Exit(cli.Unknown, fmt.Errorf("%s cannot be judged: its lines are not in the order in which they were "+
				"written (Gyre sorts files of up to a million events, but not standard input)", eventlog.Clean(f.Title())))
		}
	}
	return nil
}

// file returns the name of a file as others may see it.
func (c *checking) file(name string) string { return c.words.Word("file", name) }

// statusOf is the verdict on the whole log. Nothing is at rest as long as events are missing.
func statusOf(judge *oscillation.Judge, log *eventlog.Log) verdict.Status {
	status := judge.Status()
	if status == verdict.Holds && log.Lost() {
		return verdict.Unknown
	}
	return status
}

// complain prints what could not be read, and returns the number of events that could.
func complain(errs io.Writer, log *eventlog.Log) (events uint64) {
	for _, f := range log.Files {
		events += f.Events
		complainOf(errs, f)
		switch {
		case f.Err != nil || f.Events > 0 || f.Lost():
		case f.Ordinary:
			fmt.Fprintf(errs, "gyre: %s says nothing of terminators\n%s", eventlog.Clean(f.Title()),
				eventlog.Clean(firstErrors(f)))
		default:
			fmt.Fprintf(errs, "gyre: %s has no event\n", eventlog.Clean(f.Title()))
		}
	}
	if late := log.Late(); late > 0 {
		fmt.Fprintf(errs, "gyre: %s in the wrong order: the clocks of the controllers differ, or the files are of different "+
			"clusters\n", cli.Plural(int(late), "change"))
	}
	return events
}

// firstErrors quotes the first errors of an ordinary log that are not about terminators, or returns nothing.
func firstErrors(f *eventlog.File) string {
	if f.Errors == nil {
		return ""
	}
	return "Its first errors:\n  " + strings.Join(f.Errors, "\n  ") + "\n"
}

// complainOf prints what could not be read of one file.
func complainOf(errs io.Writer, f *eventlog.File) {
	if f.Err != nil {
		fmt.Fprintf(errs, "gyre: %s: %s\n", eventlog.Clean(f.Title()), eventlog.Clean(safefile.Reason(f.Err).Error()))
	}
	for _, b := range f.Bad {
		if f.Ordinary && (errors.Is(b.Reason, eventlog.ErrSilent) || errors.Is(b.Reason, eventlog.ErrForeign)) {
			continue // most of its lines are about other things
		}
		lines := cli.Plural(int(b.Lines), "line")
		fmt.Fprintf(errs, "gyre: %s:%d: %s (%s like this)\n", eventlog.Clean(f.Title()), b.First, b.Reason, lines)
	}
}
