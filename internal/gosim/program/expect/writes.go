package expect

import (
	"slices"
	"strings"

	"gyre/internal/gosim/history"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// This file follows the writes of the user's own clients, so that their reads do not count as progress while all writes
// fail. Package requests does that for files of requests.

// A writeOutage begins with the first write that is called after the latest acknowledgement.
type writeOutage struct {
	began       sim.Time
	lastFailure sim.Time // when a write was last aborted, or given up for the next call
	lastFailed  sim.Time // the latest call of such a write
}

// followWrites takes a line that one of the user's programs has printed.
func (j *Judge) followWrites(h *Host, line string) {
	if !history.IsEvent(line) || j.plan.ClientVersion() < 5 || !j.countsAnswers {
		return
	}
	words := strings.Fields(line)
	switch called, o := h.pendingWrite, j.writeOutage; {
	case called == nil:
	case words[0] == "return" && !slices.Equal(words[1:], []string{string(history.Aborted)}):
		j.writeOutage = nil
	case o != nil:
		o.lastFailure, o.lastFailed = j.now(), max(o.lastFailed, *called)
	}
	h.pendingWrite = nil
	if history.IsWriteCall(line) {
		h.pendingWrite = new(j.now())
		if j.writeOutage == nil {
			j.writeOutage = &writeOutage{began: j.now()}
		}
	}
}

// writesFailSince returns the beginning of the outage of writes that counts against e, or sim.Never.
func (j *Judge) writesFailSince(e scenario.Expectation) sim.Time {
	if j.writeOutage == nil || !e.CountsAnswers() {
		return sim.Never
	}
	return j.writeOutage.began
}

// keepsTryingToWrite reports whether some client has still tried to write in the second half of the period that ends
// now. A service is not to blame if its clients only read after a write that a fault has made fail.
func (j *Judge) keepsTryingToWrite(within sim.Duration) bool {
	since, middle := j.now().Add(-within), j.now().Add(-within/2)
	isWaiting := func(h *Host) bool {
		return h.pendingWrite != nil && *h.pendingWrite <= middle && j.kernel.Up(h.id) && h.proc.began <= *h.pendingWrite
	}
	return j.writeOutage.lastFailed >= since && j.writeOutage.lastFailure >= middle ||
		slices.ContainsFunc(j.hosts, isWaiting)
}
