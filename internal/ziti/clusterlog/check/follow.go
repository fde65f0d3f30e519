package check

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"gyre/internal/cli"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/monitor"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// readEvery is how often a log that grows is read.
const readEvery = time.Second

// follow implements --follow. It restores the saved state, starts the metrics server if requested, and monitors
// the logs until a signal arrives or stdin ends.
func (c *command) follow(w, errs io.Writer, stdin io.Reader, args []string, detector *oscillation.Detector) error {
	outbox := monitor.NewOutbox(w, errs, c.State)
	m := monitor.New(detector, func(n monitor.Notice) { outbox.Add(c.formatNotice(n)) })
	offsets, err := outbox.Load(m)
	if err != nil {
		return cli.Usage("cannot read %s: %w (delete it to start over)", c.State, err)
	}
	if c.Listen != "" {
		if err := monitor.Serve(errs, c.Listen, m); err != nil {
			return cli.Usage("--listen: %w", err)
		}
	}
	stop := make(chan struct{})
	cli.AtSignal(func() { close(stop) })
	if len(args) == 1 && args[0] == "-" {
		followStdin(errs, stdin, m, outbox, stop)
	} else {
		followFiles(errs, eventlog.Follow(args, offsets), m, outbox, stop)
	}
	return nil
}

// followFiles polls growing log files and feeds their new events to the monitor until stop is closed. The outbox prints
// the monitor's alarms and saves its state, along with the read offsets in files.Read. The state is saved once more
// before followFiles returns.
func followFiles(
	errs io.Writer, files *eventlog.Follower, m *monitor.Monitor, outbox *monitor.Outbox, stop <-chan struct{},
) {
	warned := map[string]bool{}
	defer func() { outbox.Save(m, files.Read) }()
	for first := true; ; first = false {
		log := files.More()
		for e := range log.Events() {
			outbox.FlushIfDue(m, files.Read) // before Add: the saved offsets do not include e yet
			m.Add(e)
			select {
			case <-stop:
				return
			default:
			}
		}

		// Warn of each read error only once. A file that disappears after the first poll is probably being rotated.
		for _, f := range log.Files {
			if f.Err != nil {
				isBeingRotated := !first && errors.Is(f.Err, fs.ErrNotExist)
				if isBeingRotated || warned[f.Err.Error()] {
					continue
				}
				warned[f.Err.Error()] = true
			}
			printFileWarnings(errs, f)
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

// followStdin feeds the events on stdin to the monitor until stdin ends or stop is closed. Reading blocks, so it
// runs in a goroutine while this one keeps evaluating alarms.
func followStdin(errs io.Writer, stdin io.Reader, m *monitor.Monitor, outbox *monitor.Outbox, stop <-chan struct{}) {
	ended := make(chan *eventlog.Log)
	defer func() { outbox.Save(m, nil) }()
	go func() {
		log := eventlog.Open([]string{"-"}, stdin)
		for e := range log.Events() {
			m.Add(e)
			m.Recount(log)
		}
		m.Recount(log) // for the lines after the last event
		ended <- log
	}()
	for {
		select {
		case <-stop:
			return
		case log := <-ended:
			printWarnings(errs, log)
			m.Tick()
			return
		case <-time.After(readEvery):
			m.Tick()
			outbox.FlushIfDue(m, nil)
		}
	}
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
