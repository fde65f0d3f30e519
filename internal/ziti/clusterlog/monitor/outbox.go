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

// Pending lines are printed at most every flushEvery. Without any, the state is saved every saveEvery.
const (
	flushEvery = time.Second
	saveEvery  = time.Minute
)

// An Outbox prints each of a monitor's lines once, even if the process crashes or the disk fills up. It saves a
// line with the state before printing it, and marks it in the state file afterwards.
type Outbox struct {
	out, errs io.Writer
	statePath string // file for the state; empty if there is none

	lock  sync.Mutex
	lines []string // not printed yet

	flushed, saved time.Time
	failure        string // the last error that was reported on errs
}

// NewOutbox returns an Outbox that prints to out and warns on errs. state is the path of the state file, or empty.
func NewOutbox(out, errs io.Writer, state string) *Outbox {
	return &Outbox{out: out, errs: errs, statePath: state}
}

// Load restores m and the pending lines from the state file, and returns the read offsets. A missing or empty file
// means a fresh start.
func (t *Outbox) Load(m *Monitor) (read map[uint64]int64, err error) {
	if t.statePath == "" {
		return nil, nil
	}
	text, err := os.ReadFile(t.statePath)
	if err == nil && len(text) > 0 {
		read, t.lines, err = m.Load(text)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	return read, nil
}

// Add takes a line. The monitor calls it from any goroutine.
func (t *Outbox) Add(line string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.lines = append(t.lines, line)
}

// pending returns a copy of the lines that have not been printed.
func (t *Outbox) pending() []string {
	t.lock.Lock()
	defer t.lock.Unlock()
	return append([]string(nil), t.lines...)
}

// FlushIfDue calls Save if lines are pending, at most once a second, or if a periodic save is due.
func (t *Outbox) FlushIfDue(m *Monitor, read map[uint64]int64) {
	flushDue := time.Since(t.flushed) >= flushEvery && len(t.pending()) > 0
	if flushDue || time.Since(t.saved) >= saveEvery {
		t.Save(m, read)
	}
}

// Save saves the state of the monitor m and the read offsets of its logs, and then prints the pending alarm lines.
// After a write error, such as a full disk, it warns, and the next call tries again.
func (t *Outbox) Save(m *Monitor, read map[uint64]int64) {
	lines, marks := t.pending(), io.Discard // Without a state file there is nowhere to mark a line as printed.
	var err error
	if t.statePath != "" {
		var stateFile *os.File
		lines, stateFile, err = t.writeState(m, read)
		if err == nil {
			defer stateFile.Close()
			marks = stateFile
		}
	}
	now := time.Now()
	t.flushed, t.saved = now, now

	if printErr := t.printLines(lines, marks); printErr != nil {
		err = printErr
	}
	t.warn(err) // A nil error lets the next failure be reported again.
}

// printLines prints lines, which are the first of the pending ones, and removes what it has printed from those. For
// each line it writes a mark to marks, so that a restart does not print the line again. It exits if the output pipe is
// closed.
func (t *Outbox) printLines(lines []string, marks io.Writer) error {
	for _, line := range lines {
		n, err := io.WriteString(t.out, line)
		if errors.Is(err, syscall.EPIPE) {
			cli.Terminate(cli.ClosedPipe)
		}
		if err != nil {
			t.trimFirst(line[n:]) // Keep the unwritten part for the retry.
			return err
		}
		io.WriteString(marks, printedMark)
		const nothingLeft = ""
		t.trimFirst(nothingLeft)
	}
	return nil
}

// writeState atomically replaces the state file. It returns the pending lines that the state includes, and the
// file opened for appending marks.
func (t *Outbox) writeState(m *Monitor, read map[uint64]int64) (lines []string, file *os.File, err error) {
	state, err := m.Save(read, func() []string {
		lines = t.pending()
		return lines
	})
	if err == nil {
		err = safefile.Replace(t.statePath, state)
	}
	if err == nil {
		file, err = os.OpenFile(t.statePath, os.O_APPEND|os.O_WRONLY, 0)
	}
	return lines, file, err
}

// trimFirst replaces the first pending line with its unwritten rest, and drops it if that is empty.
func (t *Outbox) trimFirst(rest string) {
	t.lock.Lock()
	defer t.lock.Unlock()
	t.lines[0] = rest
	if rest == "" {
		t.lines = t.lines[1:]
	}
}

// Failure says why the last call of Save has failed, or returns "".
func (t *Outbox) Failure() string { return t.failure }

// warn prints err, unless it repeats the previous call's error.
func (t *Outbox) warn(err error) {
	failure := ""
	if err != nil {
		failure = strings.TrimSpace(err.Error())
	}
	if failure != "" && failure != t.failure {
		fmt.Fprintln(t.errs, "gyre:", cli.Remark(cli.Advice, "%s; still watching", eventlog.Clean(failure)))
	}
	t.failure = failure
}
