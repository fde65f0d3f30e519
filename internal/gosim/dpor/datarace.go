package dpor

// The search never preempts a goroutine between plain reads and writes. That loses no interleaving as long as the test
// is free of data races, so this file checks every run for them. It uses the happens-before relation of the reduction,
// which is the same in all equivalent runs, so one run vouches for its whole class.

const wordSize = 8

// A DataRace is a pair of conflicting accesses that happens-before does not order, in the order of the run.
type DataRace [2]Access

// A memoryUse is a read or write of some bytes of a word.
type memoryUse struct {
	access *Access
	thread int
	bytes  uint8 // a bit for each byte of the word
	until  tick  // the use happens before this and all later ticks of its thread
}

// supersedes reports whether u is the same kind of use by the same thread as an earlier one, which it then replaces.
func (u memoryUse) supersedes(earlier memoryUse) bool {
	return u.thread == earlier.thread && u.bytes == earlier.bytes && u.access.Op == earlier.access.Op
}

// conflictsWith reports whether two uses of a word overlap, one writes, and the search does not order them itself.
func (u memoryUse) conflictsWith(other memoryUse) bool {
	a, b := u.access, other.access
	return u.bytes&other.bytes != 0 && (a.isWrite() || b.isWrite()) && (a.isPlain() || b.isPlain())
}

// isVariable reports whether the access reads or writes a variable of the program, plainly or atomically.
func (a *Access) isVariable() bool { return a.Object != 0 && (a.isPlain() || a.hasClass(Atomic)) }

func (a *Access) isPlain() bool { return a.Op == ReadsPlain || a.Op == WritesPlain }
func (a *Access) isWrite() bool { return a.Op == Writes || a.Op == WritesPlain }

// words yields the address of each aligned word of memory that the access covers, and a mask with one bit for each byte
// that it covers there. A plain access, one without synchronization, covers a.N bytes from the address a.Object. Any
// other counts as covering only the first byte.
func (a *Access) words(yield func(address uint64, bytes uint8) bool) {
	end := a.Object + 1
	if a.isPlain() {
		end = a.Object + uint64(a.N)
	}
	for word := a.Object &^ (wordSize - 1); word < end; word += wordSize {
		from, to := max(a.Object, word)-word, min(end-word, wordSize)
		mask := uint8(1<<to - 1<<from) // the bits from, ..., to-1
		if !yield(word, mask) {
			return
		}
	}
}

// checkDataRace records that thread th reads or writes a variable in step s, and compares that with the earlier uses of
// the same bytes. Two uses are a data race if they conflict and neither happens before the other. Only the first data
// race of a run is kept, in hb.DataRace.
func (hb *happensBefore) checkDataRace(th *thread, s *step, a *Access) {
	// use.until is the first tick (logical time) of th that comes after the use. An atomic access is the synchronizing
	// operation with which the step begins. A plain one follows that operation, so it needs the next tick.
	use := memoryUse{access: a, thread: th.index, until: s.begin}
	if a.isPlain() {
		nextTick := tick(len(hb.stepOfTick))
		use.until = nextTick
	}
	for word, bytes := range a.words {
		use.bytes = bytes
		hb.addMemoryUse(word, use, th)
	}
}

// addMemoryUse adds use, which thread th makes, to the uses of a word, and sets hb.DataRace if it is the first to race
// with one of them. Of each thread's uses of one kind, only the latest is kept.
func (hb *happensBefore) addMemoryUse(word uint64, use memoryUse, th *thread) {
	uses, replaced := hb.uses[word], false
	for i, earlier := range uses {
		ordered := earlier.thread == th.index || th.clock.get(earlier.thread) >= earlier.until
		switch {
		case use.supersedes(earlier):
			uses[i], replaced = use, true
		case !ordered && hb.DataRace == nil && use.conflictsWith(earlier):
			hb.DataRace = &DataRace{*earlier.access, *use.access}
		}
	}
	if !replaced {
		hb.uses[word] = append(uses, use)
	}
}
