// Package dpor plays every order in which the goroutines of a small test can follow each other, but for those that
// cannot make a difference.
//
// It knows nothing of Go's runtime: whoever uses it plays the orders, and tells what happened in each as a [Run].
package dpor

// A Run is what happened in one order: the points at which something else could have happened, and what came after
// each. At the first one, the test begins.
type Run struct {
	Points []Point
	Failed bool

	causes *causes // once they are known
}

// A Point is a moment of a run at which it was decided who goes on, or which case a select takes.
type Point struct {
	Kind      Kind
	Goroutine uint32   // that may be interrupted, has blocked or ended, or selects
	Operation uint32   // at which of its operations; both together name the point
	Choices   []uint32 // the goroutines that could go on, or the cases that were ready; by itself, the first one does
	Took      int      // the place in Choices of the one that did
	Touches   []Touch  // what happened until the next point, in its order
}

// Kind says what is decided at a point.
type Kind uint8

// The kinds of points.
const (
	Interrupts Kind = iota // the goroutine can go on; others could instead
	Passes                 // it cannot, or lets the others go first
	Selects                // which case it takes
)

// runner returns the goroutine that goes on after a point.
func (p *Point) runner() uint32 {
	if p.Kind == Selects {
		return p.Goroutine
	}
	return p.Choices[p.Took]
}

// A Touch is what a goroutine does to something that others may use, too.
type Touch struct {
	How    How
	Object uint64 // its address; for Starts and Wakes, the number of the other goroutine
	N      int32  // for Adds, by how much; for Dones, what the counter was; for Starts and Wakes, 1 if a timer did it
	Place  uint64 // where in the program, for ReadsPlain and WritesPlain
	Asks   bool   // it was not possible: the goroutine stands there until it is
}

// For ReadsPlain and WritesPlain, Touch.N is the size of the variable. For Reads and Writes it is 0 or one of these.
const (
	Atom = 1 + iota // an atomic variable
	File
	Socket
	Deserted // a channel of a select that is being woken; the order of these depends on their addresses
)

// How says in which way an object is touched. It decides which touches can change places without a difference.
type How uint8

// The ways of touching something.
const (
	Reads       How = iota
	Writes          // also all operations of channels and conditions, and what tries to lock without waiting
	Locks           // a mutex that is free
	Unlocks         //
	Adds            // to the counter of a WaitGroup
	Dones           // takes one away
	Waits           // goes on, since the counter is zero
	ReadsPlain      // a variable, without synchronisation
	WritesPlain     //
	Starts          // a goroutine
	Wakes           // a goroutine that was blocked
	Times           // nobody could run, so time has passed
	hows
)

type set uint16

func of(all ...How) (s set) {
	for _, h := range all {
		s |= 1 << h
	}
	return s
}

func (s set) has(h How) bool { return s>>h&1 != 0 }

var (
	// after has, for each way, those that make a difference if they come before it. Two touches that are in neither one's
	// row lead to the same state in both orders.
	after = [hows]set{
		Reads: of(Writes), Writes: of(Reads, Writes, Locks, Unlocks), Locks: of(Writes, Locks, Unlocks),
		Unlocks: of(Writes, Locks, Unlocks), Adds: of(Waits), Dones: of(Waits), Waits: of(Adds, Dones),
	}
	// swaps has those that could have come after it instead. A lock cannot be taken before it is released, for example.
	swaps = [hows]set{
		Reads: of(Writes), Writes: of(Reads, Writes, Locks, Unlocks), Locks: of(Writes, Locks), Unlocks: of(Writes),
		Adds: of(Waits), Waits: of(Adds),
	}
)

// swapped reports whether b, which came after a, might as well have come before it, and whether that matters.
func swapped(a, b Touch) bool {
	if a.How == Adds && b.How == Dones { // the counter may not become negative
		return b.N <= a.N
	}
	return swaps[b.How].has(a.How)
}

// free reports whether two touches of the same object can change places without a difference.
func free(a, b Touch) bool {
	return !after[a.How].has(b.How) && !after[b.How].has(a.How) && !swapped(a, b) && !swapped(b, a)
}
