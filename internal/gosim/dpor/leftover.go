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

// add adds to m the bytes that r wrote, considering only the accesses for which counts is true. It reports whether r
// may have read a byte that was in m already, and so was written by an earlier run, without overwriting it first.
func (m WrittenMemory) add(r *Run, counts func(*Access) bool) (readsOld bool) {
	writtenNow := WrittenMemory{}
	for i := range r.Steps {
		for k := range r.Steps[i].Accesses {
			a := &r.Steps[i].Accesses[k]
			if !counts(a) {
				continue
			}
			// An atomic write can be a swap or an addition.
			mayRead := a.Op != WritesPlain || a.LibraryAtomic
			for word, bytes := range a.words {
				writtenEarlier := m[word] & bytes // a bit for each byte of the word
				if mayRead && writtenEarlier != 0 && writtenEarlier&^writtenNow[word] != 0 {
					readsOld = true
				}
				if a.isWrite() || a.hasClass(MapUpdate) {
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
