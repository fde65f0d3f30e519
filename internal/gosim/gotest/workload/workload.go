// Package workload is the seam between gyre test and a test whose input is generated, as the calls of package generated
// are. Such a test is like any other, except that a seed chooses its input as well as its schedule.
//
// An input is a text that only its Generator understands. The other packages shrink it, save it, and pass it back.
package workload

import (
	"os/exec"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/overlay"
)

// A Generator makes the inputs of one test, and decides which of their failures count. It is safe for concurrent use.
// Where a method takes an input, the empty one leaves the choice to the seed.
type Generator interface {
	// Survey makes the first run of the test. If that has no input to offer, obstacle says why.
	Survey(p Process) (o diagnose.Outcome, obstacle string)
	// Run runs the test once.
	Run(p Process, input string, schedule overlay.RunConfig, args ...string) diagnose.Outcome
	// RunSeeds runs up to n seeds in as few processes as it can. It returns how many have passed, or have only repeated
	// what it has returned before, and the outcome of the next.
	RunSeeds(p Process, input string, from, n uint64) (passed uint64, last diagnose.Outcome)
	// Summary says what the runs so far have covered.
	Summary() Summary

	// Seeded adapts the schedule of a seed.
	Seeded(schedule overlay.RunConfig) overlay.RunConfig
	// Args returns the arguments that make the test binary use an input.
	Args(input string) []string
	// Prepare adapts the command that runs the test binary.
	Prepare(c *exec.Cmd)
	// Revise is diagnose.Test.Revise. It gives each symptom its input.
	Revise(t diagnose.Test, o *diagnose.Outcome)
}

// A Process starts the binary of one test for its Generator.
type Process interface {
	Target() diagnose.Test
	DefaultSchedule() overlay.RunConfig
	SeededSchedule(seed uint64) overlay.RunConfig
	// LockDir must precede the calls of Run that Generator.RunSeeds makes.
	LockDir() (unlock func())
	// Confirming lifts the limits on time until done is called, for the runs that decide whether a failure counts.
	Confirming() (done func())
	// Run runs the test once, with further arguments for its binary.
	Run(input string, schedule overlay.RunConfig, args ...string) diagnose.Outcome
	// RunBatch runs the test with n seeds in one process, until that ends.
	RunBatch(input string, from, n uint64, args ...string) Batch
}

// A Batch is what a process with many seeds has done.
type Batch struct {
	Failed    []bool // for each run that has come to its end
	LastHash  uint64 // that of the schedule of the last run
	Output    string
	Err       error // as for diagnose.Test.Outcome
	OutOfTime bool
}

// A Summary says how much of a type the inputs of a test have covered.
type Summary struct {
	Methods           []string // those that can be called concurrently
	LeftOut           []string // those that must not be called, each followed by a colon and the reason
	Uncallable        []string // those that should be called but cannot, in the same form
	Configuration     []string // those that are called only before the concurrent calls
	Instances         []string // the names of the types of its instances
	Type, Constructor string   // as in Omission; empty if somebody has written the constructor

	Checked   int // the number of inputs that have run concurrently
	Compared  int // of those whose results count
	Discarded int // of the others, which misuse the type
}

// An Omission is a type that gets no test of its own.
type Omission struct {
	Test         string // the name that its test would have
	Type, Reason string
	// Constructor is the declaration of the function that would get it tested. It is empty unless the type is meant for
	// concurrent use, and nothing else tests it.
	Constructor string
}
