package dpor

import "slices"

// The search never preempts a goroutine between plain reads and writes. That loses no interleaving as long as the test
// is free of data races, so this file checks every run for them, with vector clocks.

const wordSize = 8

// A memoryUse is a read or write of some bytes of a word.
type memoryUse struct {
	thread int
	bytes  uint8 // a bit for each byte of the word
	writes bool
	atomic bool

	epoch int // the thread's own component of its syncClock at the time
	pc    uint64
}

// supersedes reports whether u is the same kind of use by the same thread as an earlier one, which it then replaces.
func (u memoryUse) supersedes(earlier memoryUse) bool {
	return u.thread == earlier.thread && u.bytes == earlier.bytes &&
		u.writes == earlier.writes && u.atomic == earlier.atomic
}

// isVariable reports whether the access reads or writes a variable of the program, plainly or atomically.
func (t Access) isVariable() bool {
	return t.Op == ReadsPlain || t.Op == WritesPlain || t.Op <= Writes && t.N == Atomic
}

func (t Access) isWrite() bool { return t.Op == Writes || t.Op == WritesPlain }

// words yields the address of each word that the access covers, and a mask of the bytes that it covers there.
func (t Access) words(yield func(address uint64, bytes uint8) bool) {
	end := t.Object + uint64(t.N) // N is 1 for an atomic variable, whose first byte stands for all of it
	for word := t.Object &^ (wordSize - 1); word < end; word += wordSize {
		from, to := max(t.Object, word)-word, min(end-word, wordSize)
		if !yield(word, uint8(1<<to-1<<from)) {
			return
		}
	}
}

// checkDataRace records a use of a variable and compares it with the earlier uses of the same bytes. Two uses are
// a data race if one writes, they are not both atomic, and neither happens before the other. Only the first data
// race of a run is reported.
func (hb *happensBefore) checkDataRace(th *thread, access Access) {
	for word, bytes := range access.words {
		// Reads and Writes, the two lowest Ops, are the atomic accesses to a variable.
		u := memoryUse{
			thread: th.index, bytes: bytes, writes: access.isWrite(), atomic: access.Op <= Writes,
			epoch: th.syncClock.get(th.index), pc: access.PC,
		}
		// same becomes the index of the earlier use that u replaces, if there is one.
		uses, same := hb.uses[word], -1
		for i, earlier := range uses {
			conflicts := earlier.bytes&u.bytes != 0 && (earlier.writes || u.writes) && !(earlier.atomic && u.atomic)
			ordered := th.syncClock.get(earlier.thread) >= earlier.epoch
			switch {
			case u.supersedes(earlier):
				same = i
			case conflicts && !ordered && hb.DataRace == nil:
				hb.DataRace = &[2]uint64{earlier.pc, u.pc}
			}
		}
		if same >= 0 {
			uses[same] = u
		} else {
			hb.uses[word] = append(uses, u)
		}
	}
}

// SameBehavior reports whether two runs have the same result, scheduling points and kinds of accesses. It ignores
// the addresses of objects, which differ from run to run.
func SameBehavior(a, b *Run) bool {
	return a.Failed == b.Failed && slices.EqualFunc(a.Points, b.Points, func(p, q Point) bool {
		return p.equals(&q) && slices.Equal(p.signature(), q.signature())
	})
}

// signature describes the accesses after p without their addresses: the Ops of the synchronizing accesses in
// order, followed by the sorted set of the program counters of the plain ones.
func (p *Point) signature() (kinds []uint64) {
	var places []uint64
	for _, t := range p.Accesses {
		// Only plain reads and writes have a program counter.
		if t.PC == 0 {
			kinds = append(kinds, uint64(t.Op))
		} else {
			places = append(places, t.PC)
		}
	}
	slices.Sort(places)
	return append(kinds, slices.Compact(places)...)
}

// WrittenMemory is the set of bytes that the runs in one process have written, as a mask for each word. It detects
// state that survives from one run to the next.
type WrittenMemory map[uint64]uint8

// Add adds the bytes that r wrote at addresses less than below. It reports whether r read a byte that an earlier
// run had written, without writing it first.
func (m WrittenMemory) Add(r *Run, below uint64) (read bool) {
	// own holds the bytes that r itself has written so far.
	own := WrittenMemory{}
	for i := range r.Points {
		for _, t := range r.Points[i].Accesses {
			if !t.isVariable() || t.Object >= below {
				continue
			}
			for word, bytes := range t.words {
				// Everything but a plain write may read: an atomic write can be a swap or an addition.
				read = read || t.Op != WritesPlain && m[word]&bytes&^own[word] != 0
				if t.isWrite() {
					own[word] |= bytes
				}
			}
		}
	}
	for word, bytes := range own {
		m[word] |= bytes
	}
	return read
}
