// Package check implements gyre check. It reads the logs of a cluster and reports problems as text, JSON, an HTML
// page, or a scenario that reproduces them in the model. It can also follow growing logs.
package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/textfile"
	"gyre/internal/ziti/clusterlog/alias"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// Options holds the flags of gyre check.
type Options struct {
	JSON, All bool
	Names     string // file with ids and names
	Version   string // of OpenZiti, for programs whose version the log does not show
	Follow    bool
	Listen    string // address for metrics
	State     string // file to resume from
	Reproduce string // file for a scenario
	HTML      string // file for a page
	Anonymous bool
}

// A command is one invocation of gyre check.
type command struct {
	Options
	aliases *alias.Names // nil unless names are anonymized
}

// Run validates the options, then checks or follows the logs in paths and prints the findings. The returned error
// carries the exit code. ctx comes from cli.WatchOmissions.
func Run(ctx context.Context, o Options, paths []string, stdin io.Reader, w, errs io.Writer) error {
	if os.Getenv("GOGC") == "" {
		defer debug.SetGCPercent(debug.SetGCPercent(100)) // a log may be large, and this runs beside a controller
	}
	c := &command{Options: o}
	if c.Anonymous {
		c.aliases = alias.New()
	}
	var err error
	if c.Version, err = parseVersion(errs, o.Version); err != nil {
		return err
	}
	detector, err := c.newDetector()
	if err != nil {
		return err
	}
	if err := c.checkOptions(paths); err != nil {
		return err
	}
	if c.Follow {
		return c.follow(ctx, w, errs, stdin, paths, detector)
	}
	return c.checkOnce(ctx, w, errs, stdin, paths, detector)
}

// checkOptions returns a usage error if the options conflict with each other, or with the logs in paths.
func (c *command) checkOptions(paths []string) error {
	readsTwice := c.Reproduce != "" || c.HTML != ""
	isStream := c.Follow || slices.ContainsFunc(paths, eventlog.IsStream)
	switch {
	case readsTwice && isStream:
		return cli.Usage("--reproduce and --html read the log twice: they need complete files")
	case c.Follow && c.Anonymous:
		return cli.Usage("--anonymous cannot be combined with --follow")
	case c.Follow && len(paths) > 1 && slices.Contains(paths, "-"):
		return cli.Usage("--follow reads either standard input or files, not both")
	case !c.Follow && (c.Listen != "" || c.State != ""):
		return cli.Usage("--listen and --state need --follow (see gyre check --help)")
	}
	return nil
}

// newDetector returns a detector that is preloaded with the names from the --names file, unless output is
// anonymous.
func (c *command) newDetector() (*oscillation.Detector, error) {
	detector := oscillation.New()
	detector.AssumeVersion(c.Version)
	if c.Names == "" || c.Anonymous {
		return detector, nil
	}
	const namesMax = 256 << 20
	list, err := textfile.Read(c.Names, namesMax)
	if err == nil {
		err = detector.LoadNames([]byte(list))
	}
	if err != nil {
		return nil, cli.Usage("cannot read names from %s: %w", c.Names, err)
	}
	return detector, nil
}

// checkOnce analyses complete logs, a second time with sorting if their lines prove to be out of order. It writes
// the requested reports and returns the verdict as an exit code.
func (c *command) checkOnce(
	ctx context.Context, w, errs io.Writer, stdin io.Reader, args []string, detector *oscillation.Detector,
) error {
	reading, stop := cli.Interruptible(errs, "reporting on the lines that have been read", "there is no verdict")
	defer stop()
	log := eventlog.Open(args, &endingReader{ctx: reading, from: stdin})
	err := c.analyse(reading, log, detector)
	// Jumbled means out of order but sortable. Again reopens the log with sorting, and the detector starts afresh.
	if err == nil && log.Jumbled() && reading.Err() == nil {
		log = log.Again()
		if detector, err = c.newDetector(); err == nil {
			err = c.analyse(reading, log, detector)
		}
	}
	isIncomplete := reading.Err() != nil
	if isIncomplete && (err != nil || log.Jumbled() || len(detector.Findings()) == 0) {
		return cli.Exit(cli.Interrupted, nil)
	}
	if err != nil {
		return err
	}
	events := printNotes(ctx, errs, log)
	c.noteOtherVersion(errs, detector)
	if events == 0 && !hasErrors(log) {
		io.WriteString(errs, eventlog.Clean(c.unknownLinesText(log, nil)))
		return cli.Usage("there is no event of a controller in %s, and no message that Gyre knows (gyre check "+
			"--print-config shows how to get events)", strings.Join(args, " "))
	}

	findings := detector.Findings()
	var filesErr error
	if c.Reproduce != "" {
		filesErr = c.makeScenario(ctx, errs, log.Again(), findings)
	}
	if c.HTML != "" {
		filesErr = cli.Join(filesErr, c.writePage(args, detector, findings, log))
	}
	if c.JSON {
		err = c.printJSON(w, detector, findings, log)
	} else {
		_, err = io.WriteString(w, eventlog.Clean(c.textReport(detector, findings, log)))
	}
	if err != nil {
		return err
	}
	if isIncomplete {
		return cli.Join(filesErr,
			cli.Exit(cli.Interrupted, errors.New("interrupted: the rest of the log has not been checked")))
	}
	return cli.Join(exitFor(overallStatus(detector, log)), filesErr)
}

// An endingReader ends with its context, even while its source blocks, as a pipe may.
type endingReader struct {
	ctx  context.Context
	from io.Reader
	pipe *io.PipeReader // nil until the first read
}

func (r *endingReader) Read(p []byte) (int, error) {
	if r.pipe == nil {
		var w *io.PipeWriter
		r.pipe, w = io.Pipe()
		context.AfterFunc(r.ctx, func() { w.CloseWithError(nil) })
		go func() {
			_, err := io.Copy(w, r.from)
			w.CloseWithError(err)
		}()
	}
	return r.pipe.Read(p)
}

// exitFor returns the error that carries the exit code of a verdict.
func exitFor(status verdict.Status) error {
	switch status {
	case verdict.Violated:
		return cli.Exit(cli.Violated, nil)
	case verdict.Unknown:
		return cli.Exit(cli.Inconclusive, nil)
	default:
		return nil
	}
}

// analyse feeds all events of the log to the detector, anonymized if requested. It fails if a file is out of order
// and cannot be sorted.
func (c *command) analyse(ctx context.Context, log *eventlog.Log, detector *oscillation.Detector) error {
	previousGCPercent := debug.SetGCPercent(100) // a smaller heap does not slow down reading
	defer debug.SetGCPercent(previousGCPercent)
	for e := range log.Events() {
		c.aliases.Hide(e)
		detector.Add(e)
		if ctx.Err() != nil {
			break
		}
	}
	// Set the names under which the files appear in messages.
	log.Show(c.displayName)
	for _, f := range log.Files {
		if f.Disordered() && !f.Jumbled() { // out of order, and not sortable
			return cli.Exit(cli.Inconclusive,
				fmt.Errorf("%s cannot be checked: its lines are not in the order in which they were "+
					"written (Gyre sorts files of up to a million events, unless it reads standard input "+
					"or a pipe)", eventlog.Clean(f.Title())))
		}
	}
	return nil
}

// displayName returns a file's name, or its alias if output is anonymous.
func (c *command) displayName(name string) string { return c.aliases.Word("file", name) }

// overallStatus returns the verdict on the whole log. It cannot be Holds if events were lost.
func overallStatus(detector *oscillation.Detector, log *eventlog.Log) verdict.Status {
	status := detector.Status()
	if status == verdict.Holds && log.Lost() {
		return verdict.Unknown
	}
	return status
}

// hasErrors reports whether the log has errors of OpenZiti that Gyre cannot explain.
func hasErrors(log *eventlog.Log) bool {
	return slices.ContainsFunc(log.Files, (*eventlog.File).HasErrors)
}
