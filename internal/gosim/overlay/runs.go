package overlay

import (
	"encoding/binary"
	"os/exec"
)

// One process may run a test many times. It takes a fraction of the time that as many processes take.

// RunsMax limits how many runs one process makes.
const RunsMax = 1 << 14

const runSize = 48 // of a run: the words of gyreRun in _std/runtime/gyre_runs.go

// A Run is what came of one of them.
type Run struct {
	Hash   uint64 // as in Record
	Failed bool
}

// GiveRuns prepares a command that runs a test len(orders) times, each time under one of the orders. None of them is a
// given one.
func (b *Board) GiveRuns(c *exec.Cmd, orders []Order) {
	b.Give(c, orders[0])
	b.set(boardRuns, uint64(len(orders)))
	for i, o := range orders {
		at := boardList + runSize*i
		b.set(at, o.Seed)
		b.set(at+8, uint64(o.Chance*(1<<32)))
		b.set(at+16, uint64(o.Modes))
		b.set(at+24, 0)
		if !o.Alone.IsZero() {
			b.set(at+24, uint64(o.Alone.UnixNano()))
		}
		b.set(at+32, 0) // there may be a list of switches from an earlier run
		b.set(at+40, 0)
	}
}

// Runs returns the runs that the process has ended. If there are fewer than orders, it ended in the next one.
func (b *Board) Runs() []Run {
	runs := make([]Run, b.word(boardOver))
	for i := range runs {
		at := boardList + runSize*i
		runs[i] = Run{b.word(at + 32), binary.NativeEndian.Uint64(b.mem[at+40:]) != 0}
	}
	return runs
}
