package runtime

import "unsafe"

// A test process can report the files and environment variables that it reads, so that gyre test knows when a cached
// result is out of date. The log that package testing keeps for go test is of no use here: its lock would change the
// schedule, and it misses init functions, TestMain and processes that are killed.

// gyreInputs is the state of that report. The print lock guards it.
var gyreInputs struct {
	enabled  bool
	reported [1024]uint64 // hashes of recent records, which need not be written again
	record   [4096]byte
}

func gyreInitInputs() { gyreInputs.enabled = gyreTakeEnv("GYRE_INPUTS") != "" && gyre.shared != nil }

// gyreNoteInput reports that the test has read a file or an environment variable, so that gyre test knows when a cached
// result is out of date. It writes a record to standard error, which InputFilter in package overlay removes from the
// output. It neither allocates nor passes a scheduling point, so a run is the same with and without the report.
//
//go:linkname gyreNoteInput
func gyreNoteInput(kind, name string) {
	const prefix, fnvOffset, fnvPrime = "\x00gyre: input ", 14695981039346656037, 1099511628211
	state := &gyreInputs
	if !state.enabled {
		return
	}
	if len(prefix)+len(kind)+len(name)+2 > len(state.record) { // with the space and the final NUL, it would not fit
		kind, name = "unknown", ""
	}
	printlock()
	n := 0
	for _, part := range [...]string{prefix, kind, " ", name, "\x00"} {
		n += copy(state.record[n:], part)
	}
	// Write the record unless its hash is in the cache of those that were written recently.
	hash := uint64(fnvOffset)
	for _, b := range state.record[:n] {
		hash = (hash ^ uint64(b)) * fnvPrime
	}
	if slot := &state.reported[hash>>32%uint64(len(state.reported))]; *slot != hash {
		*slot = hash
		write1(2, unsafe.Pointer(&state.record), int32(n))
	}
	printunlock()
}
