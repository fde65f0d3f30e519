package monitor

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/clusterlog/eventlog"
)

// How often lines are printed, and how often the state is saved if there is nothing to tell.
const (
	tellEvery = time.Second
	saveEvery = time.Minute
)

// Teller prints the lines of a monitor, each once, whenever the process or the disk fails. Before it prints a line, it
// saves the line with the state. Afterwards it notes there that the line is out.
type Teller struct {
	out, errs io.Writer
	state     string // file for the state; empty if there is none

	lock  sync.Mutex
	lines []string // that are not out yet

	told, saved time.Time
	failure     string // the newest one that errs knows of
}

// NewTeller returns a teller that prints to out and warns on errs. state is the file for the state, or empty.
func NewTeller(out, errs io.Writer, state string) *Teller {
	return &Teller{out: out, errs: errs, state: state}
}

// Load lets a monitor go on from the state, and returns how far it had read. Without a state it begins anew.
func (t *Teller) Load(m *Monitor) (read map[uint64]int64, err error) {
	if t.state == "" {
		return nil, nil
	}
	text, err := os.ReadFile(t.state)
	if err == nil && len(text) > 0 {
		read, t.lines, err = m.Load(text)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return read, nil
}

// Add takes a line. The monitor calls it from any goroutine.
func (t *Teller) Add(line string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.lines = append(t.lines, line)
}

// left returns the lines that are not out yet.
func (t *Teller) left() []string {
	t.lock.Lock()
	defer t.lock.Unlock()
	return append([]string(nil), t.lines...)
}

// Tell prints what there is, once a second at most.
func (t *Teller) Tell(m *Monitor, read map[uint64]int64) {
	if now := time.Now(); now.Sub(t.told) >= tellEvery && len(t.left()) > 0 || now.Sub(t.saved) >= saveEvery {
		t.Save(m, read)
	}
}

// Save saves the state and prints what there is. If the disk is full, it warns and tries again the next time.
func (t *Teller) Save(m *Monitor, read map[uint64]int64) {
	lines, note := t.left(), io.Discard
	var err error
	if t.state != "" {
		var file *os.File
		if lines, file, err = t.keep(m, read); err == nil {
			defer file.Close()
			note = file
		}
	}
	t.told = time.Now()
	t.saved = t.told
	for _, line := range lines {
		n, failed := io.WriteString(t.out, line)
		if errors.Is(failed, syscall.EPIPE) {
			cli.Terminate(cli.ClosedPipe)
		}
		if failed != nil {
			t.cut(line[n:])
			err = failed
			break
		}
		io.WriteString(note, Told)
		t.cut("")
	}
	t.warn(err)
}

// keep saves the state with the lines that are not out yet. It returns them, and the file to note in which ones are.
func (t *Teller) keep(m *Monitor, read map[uint64]int64) (lines []string, file *os.File, err error) {
	state, err := m.Save(read, func() []string {
		lines = t.left()
		return lines
	})
	if err == nil {
		err = safefile.Replace(t.state, state)
	}
	if err == nil {
		file, err = os.OpenFile(t.state, os.O_APPEND|os.O_WRONLY, 0)
	}
	return lines, file, err
}

// cut replaces the first line by what is left of it.
func (t *Teller) cut(rest string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.lines[0] = rest
	if rest == "" {
		t.lines = t.lines[1:]
	}
}

// warn reports a failure when it begins.
func (t *Teller) warn(err error) {
	failure := ""
	if err != nil {
		failure = strings.TrimSpace(err.Error())
	}
	if failure != "" && failure != t.failure {
		fmt.Fprintf(t.errs, "gyre: %s; watching goes on\n", eventlog.Clean(failure))
	}
	t.failure = failure
}
