package overlay

import (
	"encoding/binary"
	"os/exec"
)

// One process may run a test with a batch of seeds, which is much faster than starting a process for each.

// RunsMax is the maximum number of runs in a batch.
const RunsMax = 1 << 14

const runSize = 48 // the size of gyreRun in _std/runtime/gyre_batch.go

// A Run is the outcome of one run of a batch.
type Run struct {
	Hash   uint64 // as in Record
	Failed bool
}

// AttachBatch sets up c, which must run a test len(configs) times, to use one configuration for each run. None of
// them may be a replay, because the batch is stored in the place of the schedule.
func (b *SharedMem) AttachBatch(c *exec.Cmd, configs []RunConfig) {
	b.Attach(c, configs[0])
	b.set(offRuns, uint64(len(configs)))
	// Each run has six 64-bit words: seed, preemption probability (scaled by 2^32), modes, start time, and two
	// results.
	for i, o := range configs {
		at := offList + runSize*i
		b.set(at, o.Seed)
		b.set(at+8, uint64(o.PreemptProb*(1<<32)))
		b.set(at+16, uint64(o.Modes))
		b.set(at+24, 0)
		if !o.StandaloneStart.IsZero() {
			b.set(at+24, uint64(o.StandaloneStart.UnixNano()))
		}
		b.set(at+32, 0) // clear the results: an earlier replay may have left switches here
		b.set(at+40, 0)
	}
}

// Runs returns the outcomes of the finished runs of a batch. If there are fewer than configurations, the process
// ended during the next run.
func (b *SharedMem) Runs() []Run {
	runs := make([]Run, b.word(offRunsDone))
	for i := range runs {
		at := offList + runSize*i
		runs[i] = Run{b.word(at + 32), binary.NativeEndian.Uint64(b.mem[at+40:]) != 0}
	}
	return runs
}
