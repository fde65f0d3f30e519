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

// Save saves the state of the monitor m and the read offsets of its logs, then prints the pending alarm lines. For each
// printed line it appends a mark to the state file, so that a restart does not print the line again. After a write
// error, such as a full disk, it warns and retries on the next call. It exits if the output pipe is closed.
func (t *Outbox) Save(m *Monitor, read map[uint64]int64) {
	lines, marks := t.pending(), io.Discard
	var err error
	if t.statePath != "" {
		var file *os.File
		if lines, file, err = t.writeState(m, read); err == nil {
			defer file.Close()
			marks = file
		}
	}
	t.flushed = time.Now()
	t.saved = t.flushed

	for _, line := range lines {
		n, writeErr := io.WriteString(t.out, line)
		if errors.Is(writeErr, syscall.EPIPE) {
			cli.Terminate(cli.ClosedPipe)
		}
		if writeErr != nil {
			// Keep the unwritten part of the line for the retry.
			t.trimFirst(line[n:])
			err = writeErr
			break
		}
		io.WriteString(marks, printedMark)
		// Nothing is left of the line, so drop it from the pending ones.
		t.trimFirst("")
	}
	t.warn(err)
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

// warn prints err, unless it repeats the previous call's error.
func (t *Outbox) warn(err error) {
	failure := ""
	if err != nil {
		failure = strings.TrimSpace(err.Error())
	}
	if failure != "" && failure != t.failure {
		fmt.Fprintf(t.errs, "gyre: %s; still watching\n", eventlog.Clean(failure))
	}
	t.failure = failure
}
