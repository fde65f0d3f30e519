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

// watch follows the log until a signal ends it.
func (c *checking) watch(w, errs io.Writer, stdin io.Reader, args []string, judge *oscillation.Judge) error {
	teller := monitor.NewTeller(w, errs, c.State)
	m := monitor.New(judge, func(n monitor.Notice) { teller.Add(c.notice(n)) })
	read, err := teller.Load(m)
	if err != nil {
		return cli.Usage("cannot read %s: %w (delete it to begin anew)", c.State, err)
	}
	if c.Listen != "" {
		if err := monitor.Serve(errs, c.Listen, m); err != nil {
			return cli.Usage("--listen: %w", err)
		}
	}
	stop := make(chan struct{})
	cli.AtSignal(func() { close(stop) })
	if len(args) == 1 && args[0] == "-" {
		watchInput(errs, stdin, m, teller, stop)
	} else {
		watchFiles(errs, eventlog.Follow(args, read), m, teller, stop)
	}
	return nil
}

// watchFiles reads what is new in the files, again and again.
func watchFiles(errs io.Writer, files *eventlog.Follower, m *monitor.Monitor, t *monitor.Teller, stop <-chan struct{}) {
	told := map[string]bool{}
	defer func() { t.Save(m, files.Read) }()
	for first := true; ; first = false {
		log := files.More()
		for e := range log.Events() {
			t.Tell(m, files.Read) // of the events before this one, which has not been read as far as the state goes
			m.Add(e)
			select {
			case <-stop:
				return
			default:
			}
		}
		for _, f := range log.Files {
			switch {
			case f.Err == nil:
			case told[f.Err.Error()], !first && errors.Is(f.Err, fs.ErrNotExist): // it is being rotated
				continue
			default:
				told[f.Err.Error()] = true // not every second
			}
			complainOf(errs, f)
		}
		m.Count(log)
		m.Tick()
		t.Tell(m, files.Read)
		select {
		case <-stop:
			return
		case <-time.After(readEvery):
		}
	}
}

// watchInput reads standard input until it ends.
func watchInput(errs io.Writer, stdin io.Reader, m *monitor.Monitor, t *monitor.Teller, stop <-chan struct{}) {
	ended := make(chan *eventlog.Log)
	defer func() { t.Save(m, nil) }()
	go func() {
		log := eventlog.Open([]string{"-"}, stdin)
		for e := range log.Events() {
			m.Add(e)
		}
		ended <- log
	}()
	for {
		select {
		case <-stop:
			return
		case log := <-ended:
			complain(errs, log)
			m.Tick()
			return
		case <-time.After(readEvery):
			m.Tick()
			t.Tell(m, nil)
		}
	}
}

// noticeJSON says that an oscillation has begun or ended.
type noticeJSON struct {
	At   time.Time `json:"at"`
	Rest bool      `json:"rest"` // it has ended
	lifeJSON
}

// notice returns a line about a change.
func (c *checking) notice(n monitor.Notice) string {
	if c.JSON {
		life := lifeOf(&n.Finding)
		life.Schema = "gyre.check.notice/1"
		line, err := json.Marshal(noticeJSON{n.At, n.Rest, life})
		if err != nil {
			panic(err) // all fields are strings, numbers and times
		}
		return string(line) + "\n"
	}
	what := map[bool]string{false: "wrong", true: "right again"}[n.Rest]
	if n.Finding.Oscillates() {
		what = map[bool]string{false: "oscillates", true: "at rest again"}[n.Rest]
	}
	text := fmt.Sprintf("%s %s %s: %s", n.At.Format(time.DateTime), n.Finding.Names, what, n.Finding.Text())
	return eventlog.Clean(text) + "\n"
}
