// Package dpor enumerates the interleavings of a small concurrent test. It implements stateless model checking
// with optimal dynamic partial-order reduction (DPOR), and two searches for tests that are too large for that: one
// with a preemption bound, and one that reverses a sample of the races.
//
// The package knows nothing of Go's runtime. The caller supplies a [Runner], which executes the test under a given
// schedule and returns its steps and their accesses as a [Run]. README.md describes the design.
package dpor

// A Runner executes the test once under a schedule, whose switches are sorted by step. Wherever the schedule has no
// switch, the runner takes the default choice.
type Runner func([]Switch) (*Run, error)

// A Switch prescribes a choice. A schedule is a list of switches.
type Switch struct {
	Step int    // the index of the step in the run
	Next uint32 // the goroutine that takes the step, or the case that its select takes
	Case bool   // Next is a case
}

// A Run is the record of one execution of the test.
type Run struct {
	Steps  []Step
	Failed bool
	Fair   bool // a goroutine that yields is assumed to let another one run
}

// A Step is what a goroutine does from one scheduling point to the next: at most one synchronizing operation, and the
// code that follows it. The papers call it an event.
//
// Where a goroutine's steps begin may depend only on what happens before them, and not on what else is runnable.
// Goroutines are numbered consecutively in the order in which they are started.
type Step struct {
	Goroutine uint32
	Enabled   []uint32 // the goroutines that could have taken this step, the default first; nil if there was no choice
	Case      uint32   // the case that a select took, counted from 1; 0 if there was no choice
	Cases     []uint32 // the cases that were ready, the default first; nil if there was no choice
	Accesses  []Access // in program order
}

// switches appends to a schedule the choices of step i that are not the default.
func (s *Step) switches(schedule []Switch, i int) []Switch {
	if len(s.Enabled) > 0 && s.Goroutine != s.Enabled[0] {
		schedule = append(schedule, Switch{Step: i, Next: s.Goroutine})
	}
	if len(s.Cases) > 0 && s.Case != s.Cases[0] {
		schedule = append(schedule, Switch{Step: i, Next: s.Case, Case: true})
	}
	return schedule
}

// switchesBefore returns the shortest schedule that repeats the first n steps of the run.
func (r *Run) switchesBefore(n int) (schedule []Switch) {
	for i := range n {
		schedule = r.Steps[i].switches(schedule, i)
	}
	return schedule
}

// An Access is an operation of a goroutine on an object that other goroutines may share.
type Access struct {
	Object uint64 // the object's address or 0; for Starts, Wakes and Resumes, the number of the other goroutine
	PC     uint64 // the program counter in the user's code, or 0 if it is not known
	N      int32  // a detail whose meaning depends on Op
	Shape  uint32 // the same for one object in all runs, so it tells many objects apart where addresses cannot
	Op     Op

	Pending       bool // the goroutine stops in front of the operation, because it would block or is preempted
	Unscheduled   bool // it was made outside the scheduler's control, while no other goroutine could run
	LibraryAtomic bool // it is an atomic operation without a scheduling point, and is checked like a plain access
}

// For Reads and Writes, Access.N is 0 or one of these classes. The values match those in the overlay's runtime.
const (
	Atomic = 1 + iota // an atomic variable
	File
	Socket
	AbandonedCase   // a channel that a select stops waiting on because this step wakes it, or could wake it
	Send            // a send, or such a case of a select
	Receive         // a receive that does not block, or a receiving case of a select
	BlockingReceive // a receive outside a select; if it finds the channel closed, a step with Awaits follows
	FailedTryLock
	MapUpdate    // a sync.Map, one of whose keys the step writes
	Part         // a key of a sync.Map, or a ticket of a sync.Cond
	ParallelTest // the test declares that other tests may run at the same time
)

// ByTimer is Access.N for Starts and Wakes if no goroutine was enabled, so that the cause is the passing of time.
const ByTimer = 1

// An Op is the kind of an access. It determines which accesses to one object commute.
type Op uint8

// The kinds of accesses. The values match those in the overlay's runtime.
const (
	Reads         Op = iota // a synchronizing operation that leaves its object as it was
	Writes                  // a synchronizing operation that may change its object
	Locks                   // acquires a mutex; disabled while that is held
	Unlocks                 // releases a mutex, or lets the readers of an RWMutex in again
	Adds                    // adds N to the counter of a WaitGroup
	Dones                   // subtracts N from the counter of a WaitGroup
	Waits                   // returns from WaitGroup.Wait; disabled while the counter is positive
	ReadsPlain              // reads N bytes without synchronization
	WritesPlain             // writes N bytes without synchronization
	Starts                  // starts a goroutine
	Wakes                   // makes a blocked goroutine runnable
	AdvancesTime            // no goroutine was enabled, so virtual time advanced
	TryLocks                // a TryLock that may have acquired the lock
	ReadLocks               // acquires an RWMutex for reading; disabled between Excludes and Unlocks
	ReadUnlocks             // releases an RWMutex that was held for reading
	Excludes                // a writer keeps new readers out of an RWMutex
	AwaitsReaders           // that writer acquires the RWMutex; disabled while it has readers
	Awaits                  // goes on because of the last write to its object, and could not have done so before
	Resumes                 // passes control to a coroutine, which makes the remaining accesses of the step
	Yields                  // calls runtime.Gosched while another goroutine is enabled
	MakesChannel            // creates an unbuffered channel at PC
	numOps

	noAccess = ReadsPlain // as a lower bound: it conflicts with no synchronizing access
)

// An opSet is a bit set of Ops.
type opSet uint32

func setOf(ops ...Op) (s opSet) {
	for _, op := range ops {
		s |= 1 << op
	}
	return s
}

func (s opSet) has(op Op) bool { return s>>op&1 != 0 }

// conflicts is the dependence relation: conflicts[a] has b if accesses of these kinds to one object do not commute.
var conflicts = symmetric([numOps]opSet{
	Reads:         setOf(Writes, Locks, Unlocks, TryLocks, Excludes),
	Writes:        setOf(Writes, Locks, Unlocks, TryLocks, Awaits),
	Locks:         setOf(Locks, Unlocks, TryLocks),
	Unlocks:       setOf(Unlocks, TryLocks, ReadLocks, Excludes),
	TryLocks:      setOf(TryLocks, ReadLocks, ReadUnlocks, Excludes),
	Excludes:      setOf(Excludes, ReadLocks),
	AwaitsReaders: setOf(ReadUnlocks),
	Waits:         setOf(Adds, Dones),
})

func symmetric(relation [numOps]opSet) [numOps]opSet {
	for a := range numOps {
		for b := range numOps {
			if relation[a].has(b) {
				relation[b] |= setOf(a)
			}
		}
	}
	return relation
}

var (
	// blockingOps can be disabled. Such an operation cannot overtake the one that enabled it.
	blockingOps = setOf(Locks, ReadLocks, Waits, AwaitsReaders, Awaits)

	// disabledBy holds the operations that can disable a blocking one, which therefore races with the latest of them.
	// An Add can disable a Wait too; waitgroup.go deals with that.
	disabledBy = [numOps]opSet{Locks: setOf(Locks, TryLocks), ReadLocks: setOf(Excludes, TryLocks)}
)

// synchronizes reports whether a is a synchronizing operation on an object, and under the scheduler's control.
func (a *Access) synchronizes() bool { return conflicts[a.Op] != 0 && a.Object != 0 && !a.Unscheduled }

// hasClass reports whether a reads or writes an object of the given class.
func (a *Access) hasClass(class int32) bool { return (a.Op == Reads || a.Op == Writes) && a.N == class }
