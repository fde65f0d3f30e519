package dpor

// This file detects state that one run leaves behind for the next one in the same process. Such state can hide a bug:
// a goroutine that comes too early finds what an earlier run has stored, and the test passes.

// WrittenMemory is the set of bytes that the runs in one process have written, as a mask for each word. It detects
// state that survives from one run to the next.
type WrittenMemory map[uint64]uint8

// holdsState reports whether the access concerns something that a run can leave changed for the next one. Locks do not
// count, because a run that leaves one held makes the next one fail, and neither do files and sockets.
func (a *Access) holdsState() bool {
	readsOrWrites := a.isPlain() || a.Op == Reads || a.Op == Writes
	return readsOrWrites && a.Object != 0 && !a.Pending && !a.hasClass(File) && !a.hasClass(Socket) && !a.hasClass(Part)
}

// Add adds the bytes that r wrote. It reports whether r read a byte that an earlier run had written, without
// overwriting it first. If it did not, the run was the same as it would have been in a new process.
func (m WrittenMemory) Add(r *Run) (readsOld bool) { return m.add(r, (*Access).holdsState) }

// add detects a run that depends on state which earlier runs in its process have left behind. m is the set of bytes
// that those runs wrote. add reports whether the run r may have read one of them without overwriting it first, and then
// adds the bytes that r wrote to m. It considers only the accesses for which counts is true.
func (m WrittenMemory) add(r *Run, counts func(*Access) bool) (readsOld bool) {
	writtenNow := WrittenMemory{}
	for i := range r.Steps {
		for k := range r.Steps[i].Accesses {
			a := &r.Steps[i].Accesses[k]
			if !counts(a) {
				continue
			}
			// Only a plain write is sure not to read. An atomic write can be a swap or an addition.
			mayRead := a.Op != WritesPlain || a.LibraryAtomic
			for word, bytes := range a.words {
				// The masks have a bit for each byte of the word. Old bytes that this run has overwritten do not count.
				writtenEarlier := m[word] & bytes
				if mayRead && writtenEarlier != 0 && writtenEarlier&^writtenNow[word] != 0 {
					readsOld = true
				}
				if a.isWrite() || a.hasClass(MapUpdate) { // Writing a key of a sync.Map changes the map.
					writtenNow[word] |= bytes
				}
			}
		}
	}
	for word, bytes := range writtenNow {
		m[word] |= bytes
	}
	return readsOld
}
