package overlay

import (
	"encoding/binary"
	"errors"
	"os/exec"
	"time"

	"gyre/internal/gosim/dpor"
)

// A Runner is a process that runs one test repeatedly for an exhaustive search, each time with a schedule that the
// driver supplies.
type Runner struct {
	shared  *SharedMem
	handoff handoffSocket
}

// A RunResult is the outcome of one run of an exhaustive search.
type RunResult struct {
	dpor.Run
	ProcessLost bool // the process exited, hangs, or cannot be reused
	Whole       bool // the event log did not overflow
}

// FairYield is a mode for an exhaustive search: a goroutine that calls runtime.Gosched resumes only after another
// has run.
const FairYield = MostlyFIFO

// caseBit marks a Switch.Next that is the number of a select case.
const caseBit = 1 << 29

// Selects reports whether s, which must not be a delay, chooses the case of a select.
func (s Switch) Selects() bool { return s.Next&caseBit != 0 }

// StartRunner starts c, which must run a test any number of times, and waits until it asks for its first schedule.
// config has the seed and the modes of all runs.
//
// The Runner lets a search run the test under one schedule after another, all in one process.
func (b *SharedMem) StartRunner(c *exec.Cmd, config RunConfig) (*Runner, error) {
	// The two processes pass control back and forth over this socket pair.
	gate, childEnd, err := newHandoffPair()
	if err != nil {
		return nil, err
	}
	defer childEnd.Close()
	config.Replay = true
	b.Attach(c, config)
	c.ExtraFiles = append(c.ExtraFiles, childEnd)
	// Tell the child the descriptor of its end. Extra files are numbered from 3.
	b.set(offDriverFD, uint64(2+len(c.ExtraFiles)))
	// The number of runs is unlimited in practice.
	b.set(offRuns, 1<<40)
	if err := c.Start(); err != nil {
		gate.close()
		return nil, err
	}
	r := &Runner{b, gate}
	if !r.awaitReady(time.Minute) {
		gate.close()
		return nil, errors.New("the test ended before it began")
	}
	return r, nil
}

// awaitReady waits until the process asks for its next schedule. It returns false if the process exits or the
// timeout passes first.
func (r *Runner) awaitReady(timeout time.Duration) bool {
	_ = r.handoff.setTimeout(time.Second)
	for end := time.Now().Add(timeout); time.Now().Before(end); {
		if ready, again := r.handoff.wait(); ready || !again {
			return ready
		}
	}
	return false
}

// Close makes the process exit.
func (r *Runner) Close() { r.handoff.close() }

// Run executes the test once with the given schedule and returns its event log. A process that exits during the
// run counts as a failure; one that exceeds the timeout does not.
func (r *Runner) Run(schedule []dpor.Switch, timeout time.Duration) *RunResult {
	b := r.shared
	b.writeSchedule(EncodeSchedule(schedule))
	r.handoff.handOff()
	start := time.Now()
	lost := !r.awaitReady(timeout)
	round := &RunResult{ProcessLost: lost || b.word(offFailed) == 2, Whole: b.word(offLogState) != 2}
	round.Run = parseEventLog(b.mem[offLog:][:min(b.word(offLogLen), 1<<20)], schedule)
	round.Failed = lost && time.Since(start) < timeout || b.word(offFailed) != 0
	return round
}

// EncodeSchedule converts a schedule of package dpor to the form that the runtime replays.
func EncodeSchedule(schedule []dpor.Switch) (list []Switch) {
	for _, s := range schedule {
		if s.Case {
			s.Next |= caseBit
		}
		list = append(list, Switch{Goroutine: s.Goroutine, Operation: s.Operation, Next: s.Next})
	}
	return list
}

// parseEventLog decodes the event log that _std/runtime/gyre_dpor.go writes into choice points, each with the
// accesses that follow it. The log has only the alternatives of each choice, so the one taken is looked up in
// schedule. A truncated last event is dropped.
func parseEventLog(log []byte, schedule []dpor.Switch) (r dpor.Run) {
	const choice, access, typeMask, accessWords = 1, 2, 0xff, 6
	word := func(i int) uint32 { return binary.NativeEndian.Uint32(log[4*i:]) }
	chosen := map[[2]uint32]uint32{}
	for _, s := range schedule {
		chosen[[2]uint32{s.Goroutine, s.Operation}] = s.Next
	}
	// The log consists of 32-bit words. An event's first word has its type in the low byte and its kind above.
	for at, end := 0, len(log)/4; at < end; {
		kind := word(at) >> 8
		switch word(at) & typeMask {
		case choice:
			// The goroutine and its operation count follow, then the alternatives, ended by 0.
			p := dpor.Point{Kind: dpor.Kind(kind)}
			if at+3 > end {
				return r
			}
			p.Goroutine, p.Operation = word(at+1), word(at+2)
			for at += 3; at < end && word(at) != 0; at++ {
				if word(at) == chosen[[2]uint32{p.Goroutine, p.Operation}] {
					p.Chosen = len(p.Choices)
				}
				p.Choices = append(p.Choices, word(at))
			}
			at++
			if at > end || len(p.Choices) == 0 {
				return r
			}
			r.Points = append(r.Points, p)
		case access:
			// N follows, then the object and the program counter in two words each.
			const disabled = 1 << 7
			if at+accessWords > end {
				return r
			}
			p := &r.Points[len(r.Points)-1]
			p.Accesses = append(p.Accesses, dpor.Access{
				Op: dpor.Op(kind &^ disabled), Disabled: kind&disabled != 0, N: int32(word(at + 1)),
				Object: uint64(word(at+2)) | uint64(word(at+3))<<32, PC: uint64(word(at+4)) | uint64(word(at+5))<<32,
			})
			at += accessWords
		default:
			return r
		}
	}
	return r
}
