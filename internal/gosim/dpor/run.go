// Package dpor enumerates the interleavings of a small concurrent test. It implements stateless model checking
// with dynamic partial-order reduction (DPOR), and a search with a preemption bound for tests that are too large
// for that.
//
// The package knows nothing of Go's runtime. The caller supplies a [Runner], which executes the test under a given
// schedule and returns its scheduling points and accesses as a [Run]. docs/design/dpor.md describes the design.
package dpor

// A Run is the record of one execution of the test: its scheduling points, and the accesses that follow each. The
// test begins at the first point.
type Run struct {
	Points []Point
	Failed bool

	analysis *happensBefore // cached by analyze
}

// A Point is a scheduling point: a moment at which the scheduler chose the next goroutine, or a select chose a
// case.
type Point struct {
	Kind      Kind
	Goroutine uint32   // the goroutine that can be preempted, has blocked or exited, or is in a select
	Operation uint32   // the goroutine's operation count; Goroutine and Operation identify the point across runs
	Choices   []uint32 // the enabled goroutines, or the ready cases of a select; the first is the default
	Chosen    int      // the index in Choices of the choice that was taken
	Accesses  []Access // the accesses up to the next point, in program order
}

// Kind says what is decided at a point.
type Kind uint8

// The kinds of scheduling points. The values match those in the overlay's runtime.
const (
	PreemptionPoint Kind = iota // the running goroutine can continue, or be preempted by another
	BlockingPoint               // the running goroutine has blocked, exited or yielded
	SelectPoint                 // a select chooses among several ready cases
)

// nextGoroutine returns the goroutine that runs after the point.
func (p *Point) nextGoroutine() uint32 {
	if p.Kind == SelectPoint {
		return p.Goroutine
	}
	return p.Choices[p.Chosen]
}

// An Access is an operation of a goroutine on an object that other goroutines may share.
type Access struct {
	Op       Op
	Object   uint64 // the object's address; for Starts and Wakes, the number of the other goroutine
	N        int32  // for Adds, the delta; for Dones, the counter before; for Starts and Wakes, 1 if a timer did it
	PC       uint64 // the program counter, for ReadsPlain and WritesPlain
	Disabled bool   // the operation is disabled: the goroutine waits in front of it until it is enabled
}

// For Reads and Writes, Access.N is 0 or one of these classes of objects. For ReadsPlain and WritesPlain it is the size
// of the variable.
const (
	Atomic = 1 + iota // an atomic variable
	File
	Socket
	AbandonedCase // a channel that a woken select stops waiting on; these are recorded in address order
)

// An Op is the kind of an access. It determines which accesses to one object commute.
type Op uint8

// The kinds of accesses. The values match those in the overlay's runtime, and the code compares them by order.
const (
	Reads        Op = iota // an atomic load, len of a channel, or another synchronized read
	Writes                 // a synchronized write, any operation on a channel or sync.Cond, or TryLock
	Locks                  // acquires a mutex that is free
	Unlocks                // releases a mutex
	Adds                   // adds to the counter of a WaitGroup
	Dones                  // decrements the counter of a WaitGroup
	Waits                  // returns from WaitGroup.Wait, because the counter is zero
	ReadsPlain             // reads a variable without synchronization
	WritesPlain            // writes a variable without synchronization
	Starts                 // starts a goroutine
	Wakes                  // makes a blocked goroutine runnable
	AdvancesTime           // no goroutine was runnable, so virtual time advanced
	numOps
)

// An opSet is a bit set of Ops.
type opSet uint16

func setOf(all ...Op) (s opSet) {
	for _, h := range all {
		s |= 1 << h
	}
	return s
}

func (s opSet) has(h Op) bool { return s>>h&1 != 0 }

var (
	// dependsOn[k] holds the kinds of earlier accesses to the same object that happen before an access of kind k. Two
	// accesses that are in neither one's row leave the same state in both orders.
	dependsOn = [numOps]opSet{
		Reads: setOf(Writes), Writes: setOf(Reads, Writes, Locks, Unlocks), Locks: setOf(Writes, Locks, Unlocks),
		Unlocks: setOf(Writes, Locks, Unlocks), Adds: setOf(Waits), Dones: setOf(Waits), Waits: setOf(Adds, Dones),
	}
	// racesWith[k] holds the kinds of earlier accesses that an access of kind k could have overtaken. It is smaller than
	// dependsOn[k] because both must be enabled at once: a Lock cannot overtake the Unlock that enables it.
	racesWith = [numOps]opSet{
		Reads: setOf(Writes), Writes: setOf(Reads, Writes, Locks, Unlocks), Locks: setOf(Writes, Locks),
		Unlocks: setOf(Writes), Adds: setOf(Waits), Waits: setOf(Adds),
	}
)

// reversible reports whether b, which followed a on the same object, could have preceded it with a different
// result. Such a pair is a race in the sense of DPOR, unless happens-before already orders it.
func reversible(a, b Access) bool {
	if a.Op == Adds && b.Op == Dones { // the counter may not become negative
		return b.N <= a.N
	}
	return racesWith[b.Op].has(a.Op)
}

// independent reports whether two accesses to one object commute. DPOR explores only one order of such a pair.
func independent(a, b Access) bool {
	return !dependsOn[a.Op].has(b.Op) && !dependsOn[b.Op].has(a.Op) && !reversible(a, b) && !reversible(b, a)
}
