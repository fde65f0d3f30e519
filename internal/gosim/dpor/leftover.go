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

// MayHideRace reports whether what a run leaves behind could hide a race condition from later runs. first is the first
// run of a process, and next makes the second one, with no garbage collection in between. It is called only if the
// goroutines of the first run race at all.
//
// That is so if they race for an object that the second run uses again, such as a global mutex. The object stands for
// the variables that it protects, which are not recorded if they belong to a library. It is also so if the second run
// reads a variable or a channel that the first has written. The caches that libraries fill on first use do not count
// unless goroutines race for them.
func MayHideRace(first *Run, next func() (*Run, error)) (bool, error) {
	if first.Cost() > maxCost {
		return false, ErrTooLarge
	}
	signals, _ := new(signalSites).learn(first)
	hb := analyze(first, signals)
	if len(hb.races) == 0 && hb.DataRace == nil { // there is only one interleaving
		return false, nil
	}
	second, err := next()
	if err != nil {
		return false, err
	}

	// Does the second run use an object that the goroutines of the first raced for?
	contested := hb.contestedObjects()
	for i := range second.Steps {
		for _, a := range second.Steps[i].Accesses {
			if a.synchronizes() && contested[a.Object] {
				return true, nil
			}
		}
	}

	// Does it read what the first has written?
	isVariableOrChannel := func(a *Access) bool {
		return a.holdsState() && (a.isVariable() || a.hasClass(Send) || a.hasClass(Receive) || a.hasClass(BlockingReceive))
	}
	written := WrittenMemory{}
	written.add(first, isVariableOrChannel)
	return written.add(second, isVariableOrChannel), nil
}

// contestedObjects returns the addresses of the objects that the races of the run are about. It leaves out the one
// object that stands for all sockets.
func (hb *happensBefore) contestedObjects() map[uint64]bool {
	contested := map[uint64]bool{}
	for _, r := range hb.races {
		for _, a := range hb.run.Steps[r.earlier.index].Accesses {
			if a.synchronizes() && !a.hasClass(Socket) {
				contested[a.Object] = true
			}
		}
	}
	return contested
}
