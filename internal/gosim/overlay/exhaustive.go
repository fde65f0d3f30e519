package overlay

import (
	"encoding/binary"
	"errors"
	"os/exec"
	"slices"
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

// StartRunner starts the test binary c and returns a Runner, with which a search runs the test under one schedule after
// another, all in that process. c must be set up to repeat the test without end. config has the seed and the modes of
// all runs. StartRunner waits until the process asks for its first schedule.
func (b *SharedMem) StartRunner(c *exec.Cmd, config RunConfig) (*Runner, error) {
	handoff, childFDs, childFiles, err := connectRunner(c)
	if err != nil {
		return nil, err
	}
	config.Replay = true // each run follows the schedule that it is given
	b.Attach(c, config)
	b.set(offDriverFD, childFDs) // tells the process through which descriptors it takes turns with this one
	const unlimitedRuns = 1 << 40
	b.set(offRuns, unlimitedRuns)
	err = c.Start()
	for _, f := range childFiles { // otherwise the exit of the process would go unnoticed
		f.Close()
	}
	if err != nil {
		handoff.close()
		return nil, err
	}
	r := &Runner{b, handoff}
	if !r.awaitReady(time.Minute) {
		handoff.close()
		return nil, errors.New("the test ended before it began")
	}
	return r, nil
}

// packDriverFDs encodes the descriptors on which a Runner's process reads and writes, for gyreAwaitSchedule.
func packDriverFDs(read, write uint32) uint64 { return uint64(write)<<32 | uint64(read) }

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
	const (
		logOverflowed   = 2 // a value of gyreSharedMem.logState
		processUnusable = 2 // a value of gyreSharedMem.failed
	)
	shared := r.shared
	shared.writeSchedule(encodePlan(schedule))
	r.handoff.handOff() // the process begins the run
	start := time.Now()
	lost := !r.awaitReady(timeout) // the process has exited or timed out

	// Read the results from the shared memory. The constants named off... are offsets into it.
	result := &RunResult{
		ProcessLost: lost || shared.word(offFailed) == processUnusable,
		Whole:       shared.word(offLogState) != logOverflowed,
	}
	log := shared.mem[offTrace:]
	result.Steps = parseEventLog(log[:min(shared.word(offLogLen), uint64(len(log)))])
	exited := lost && time.Since(start) < timeout
	result.Failed = exited || shared.word(offFailed) != 0
	// The process may have run with fair scheduling, which the search has to know.
	result.Fair = Modes(shared.word(offModes))&FairYield != 0

	// Clear the length of the log, or SharedMem.Record would try to read it as a log of another format.
	shared.set(offLogLen, 0)
	return result
}

// encodePlan converts a schedule of package dpor to the form in which gyrePlanned looks it up.
func encodePlan(schedule []dpor.Switch) []Switch {
	list := make([]Switch, len(schedule))
	for i, s := range schedule {
		list[i] = Switch{Goroutine: uint32(s.Step), Next: s.Next}
		if s.Case {
			list[i].Operation = 1
		}
	}
	return list
}

// The types of events and the flags of an access, as in _std/runtime/gyre_dpor_log.go.
const (
	eventStep = 1 + iota
	eventAccess
	eventCase

	accessPending       = 1 << 16
	accessBeginsStep    = 1 << 17
	accessUnscheduled   = 1 << 18
	accessLibraryAtomic = 1 << 19
)

// parseEventLog decodes a run from the event log that _std/runtime/gyre_dpor_log.go writes. It returns the run's steps:
// the stretches in which one goroutine runs without interruption, each with its accesses to shared objects. A truncated
// last event is dropped. The log consists of 32-bit words, and has three kinds of events:
//
//	eventStep, the goroutine that takes the step, the goroutines that could have, 0
//	eventCase, the case that a select takes, the cases that were ready, 0
//	eventAccess with the operation and flags in its higher bits, six more words
func parseEventLog(log []byte) (steps []dpor.Step) {
	const accessWords, eventTypeMask = 7, 0xff
	words := make([]uint32, len(log)/4)
	for i := range words {
		words[i] = binary.NativeEndian.Uint32(log[4*i:])
	}
	// To save allocations the steps share one array of accesses, of which the current step has those from stepStart on.
	accesses, stepStart := make([]dpor.Access, 0, len(words)/accessWords), 0
	var running uint32 // the goroutine that takes the current step
	for len(words) > 2 {
		head := words[0]
		// The two events that record a choice have the one taken in words[1], and then a list that ends with 0.
		var alternatives, nextEvent []uint32
		isComplete := false
		if head == eventStep || head == eventCase {
			alternatives, nextEvent, isComplete = cutAtZero(words[2:])
		}
		switch {
		case head == eventStep && isComplete:
			running, stepStart = words[1], len(accesses)
			steps = append(steps, dpor.Step{Goroutine: running, Enabled: alternatives})
			words = nextEvent
		case head == eventCase && isComplete && len(steps) > 0:
			last := &steps[len(steps)-1]
			last.Case, last.Cases = words[1], alternatives
			words = nextEvent
		case head&eventTypeMask == eventAccess && len(words) >= accessWords && len(steps) > 0:
			if head&accessBeginsStep != 0 { // a step without a choice has no event of its own
				steps, stepStart = append(steps, dpor.Step{Goroutine: running}), len(accesses)
			}
			a := parseAccess(words)
			if a.Op == dpor.Resumes { // control passes to a coroutine
				running = uint32(a.Object)
			}
			accesses = append(accesses, a)
			steps[len(steps)-1].Accesses = accesses[stepStart:]
			words = words[accessWords:]
		default: // the event is truncated
			return steps
		}
	}
	return steps
}

// cutAtZero returns the words before and after the first 0, and whether there is one.
func cutAtZero(words []uint32) (before, after []uint32, found bool) {
	i := slices.Index(words, 0)
	if i < 0 {
		return nil, nil, false
	}
	return words[:i:i], words[i+1:], true
}

func parseAccess(words []uint32) dpor.Access {
	head := words[0]
	return dpor.Access{
		Op: dpor.Op(head >> 8), N: int32(words[1]), Shape: words[6],
		Object: uint64(words[2]) | uint64(words[3])<<32, PC: uint64(words[4]) | uint64(words[5])<<32,
		Pending: head&accessPending != 0, Unscheduled: head&accessUnscheduled != 0,
		LibraryAtomic: head&accessLibraryAtomic != 0,
	}
}

// uninstrumented are the packages that FullyInstrumented compiles as usual: the runtime and what implements
// synchronisation or system calls, package testing, and those that have no state.
var uninstrumented = []string{
	"runtime/...", "internal/...", "sync", "syscall", "os/...", "net", "unique", "weak", "testing",
	"testing/internal/...", "testing/synctest", "math", "math/bits", "unicode/...",
}

// FullyInstrumented is like Instrumented, but for the mode LogLibraries: the build reports the plain memory accesses
// and atomic operations of all modules and of the standard library. It has the same scheduling points in an exhaustive
// search, so a failing schedule can be replayed in the usual build. Its seeds have another meaning.
func FullyInstrumented(list string) (functions string, flags []string) {
	const off = "=-d=ssa/intrinsics/off"
	functions, _ = Instrumented(list)
	flags = []string{"-gcflags=all" + off + " " + memoryFlag()}
	for _, pattern := range uninstrumented {
		flags = append(flags, "-gcflags="+pattern+"=")
	}
	// Package sort swaps elements through reflectlite.
	return functions, append(flags, "-gcflags=sync/atomic"+off, "-gcflags=internal/reflectlite="+memoryFlag())
}
