package check

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync/atomic"
	"time"

	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/monitor"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// readEvery is how often a log that grows is read.
const readEvery = time.Second

// follow implements --follow. It restores the saved state, starts the metrics server if requested, and monitors
// the logs until a signal arrives or stdin ends. A log that has ended gets its verdict.
func (c *command) follow(
	ctx context.Context, w, errs io.Writer, stdin io.Reader, args []string, detector *oscillation.Detector,
) error {
	outbox := monitor.NewOutbox(w, errs, c.State)
	m := monitor.New(detector, func(n monitor.Notice) { outbox.Add(c.formatNotice(n)) })
	offsets, err := outbox.Load(m)
	if err != nil {
		return cli.Usage("cannot read %s: %w (delete it to start over)", c.State, err)
	}
	if c.Listen != "" {
		if err := monitor.Serve(ctx, errs, c.Listen, m); err != nil {
			return cli.Usage("--listen: %w", err)
		}
	}
	stop := make(chan struct{})
	cli.AtSignal(func() { close(stop) })
	if len(args) != 1 || args[0] != "-" {
		followFiles(ctx, errs, eventlog.Follow(args, offsets), m, outbox, stop)
	} else if hasEnded := followStdin(ctx, errs, stdin, m, outbox, stop); hasEnded {
		err = exitFor(m.Status())
	}
	if unread := m.Unread(); unread != "" {
		printNote(errs, cli.Omit(ctx, "%s", unread))
	}
	if failure := outbox.Failure(); failure != "" {
		printNote(errs, cli.Omit(ctx, "the last lines or the state could not be written: %s", failure))
	}
	return err
}

// followFiles polls growing log files and feeds their new events to the monitor until stop is closed. The outbox prints
// the monitor's alarms and saves its state, along with the read offsets in files.Read. The state is saved once more
// before followFiles returns.
func followFiles(
	ctx context.Context, errs io.Writer, files *eventlog.Follower, m *monitor.Monitor, outbox *monitor.Outbox,
	stop <-chan struct{},
) {
	warned := map[string]bool{}
	defer func() { outbox.Save(m, files.Read) }()
	for first := true; ; first = false {
		log := files.More()
		for e := range log.Events() {
			outbox.FlushIfDue(m, files.Read) // before Add: the saved offsets do not include e yet
			m.Add(e)
			if isClosed(stop) {
				break // What could not be read so far still counts.
			}
		}

		// A file that disappears after the first poll is probably being rotated.
		log.Files = slices.DeleteFunc(log.Files, func(f *eventlog.File) bool {
			return !first && errors.Is(f.Err, fs.ErrNotExist)
		})
		for _, f := range log.Files {
			// A later poll may read the file after all. If none does, the monitor says so when it ends.
			if f.Err != nil && !warned[f.Err.Error()] {
				warned[f.Err.Error()] = true
				printNote(errs, cli.Remark(cli.Advice, "%s: %s; still watching", f.Title(), safefile.Reason(f.Err)))
			}
			printBadLines(ctx, errs, f)
		}

		m.Count(log) // for the metrics
		m.Tick()     // evaluates the alarms even if no event came
		outbox.FlushIfDue(m, files.Read)
		select {
		case <-stop:
			return
		case <-time.After(readEvery):
		}
	}
}

func isClosed(stop <-chan struct{}) bool {
	select {
	case <-stop:
		return true
	default:
		return false
	}
}

// followStdin feeds the events on stdin to the monitor until stdin ends, which it reports, or stop is closed. Reading
// blocks, so it runs in a goroutine while this one keeps evaluating alarms.
func followStdin(
	ctx context.Context, errs io.Writer, stdin io.Reader, m *monitor.Monitor, outbox *monitor.Outbox, stop <-chan struct{},
) (hasEnded bool) {
	ended := make(chan *eventlog.Log)
	defer func() { outbox.Save(m, nil) }()
	input := &countedInput{Reader: stdin, monitor: m}
	go func() {
		log := eventlog.Open([]string{"-"}, input)
		input.log.Store(log)
		for e := range log.Events() {
			m.Add(e)
		}
		m.Recount(log)
		ended <- log
	}()
	for {
		select {
		case <-stop:
			if input.log.Load() == nil {
				printNote(errs, cli.Omit(ctx, "standard input has had no event"))
			}
			return false
		case log := <-ended:
			printNotes(ctx, errs, log)
			m.Tick()
			return true
		case <-time.After(readEvery):
			m.Tick()
			outbox.FlushIfDue(m, nil)
		}
	}
}

// A countedInput brings a monitor's counts of lines up to date before it waits for more input, because the next event
// may never come.
type countedInput struct {
	io.Reader
	monitor *monitor.Monitor
	log     atomic.Pointer[eventlog.Log] // nil until the first event has been read
}

func (in *countedInput) Read(p []byte) (int, error) {
	if log := in.log.Load(); log != nil {
		in.monitor.Recount(log)
	}
	return in.Reader.Read(p)
}

// noticeJSON says that an oscillation has begun or ended.
type noticeJSON struct {
	At   time.Time `json:"at"`
	Rest bool      `json:"rest"` // it has ended
	findingJSON
}

// formatNotice formats a raised or cleared alarm as one line of text or JSON.
func (c *command) formatNotice(n monitor.Notice) string {
	if c.JSON {
		finding := toFindingJSON(&n.Finding)
		finding.Schema = "gyre.check.notice/1"
		line, err := json.Marshal(noticeJSON{n.At, n.Cleared, finding})
		if err != nil {
			panic(err) // all fields are strings, numbers and times
		}
		return string(line) + "\n"
	}
	var what string
	switch oscillates := n.Finding.Oscillates(); {
	case oscillates && n.Cleared:
		what = "stopped oscillating"
	case oscillates:
		what = "oscillates"
	case n.Cleared:
		what = "recovered"
	default:
		what = "wrong"
	}
	text := fmt.Sprintf("%s %s %s: %s", n.At.Format(time.DateTime), n.Finding.Names, what, n.Finding.Text())
	return eventlog.Clean(text) + "\n"
}
