package overlay

// This file has what a search needs to spend its effort well: what a seed could decide in a run, and what a run costs.

// effortEdits change no run without VaryInternals. Their tests are in ../gotest/effort_test.go and
// ../gotest/differential_test.go.
var effortEdits = []edit{
	// The choices that gyreEnqueue, gyreTick and the random streams do not see.
	{"internal/runtime/maps/table.go", "Iter.Init", "", "if m != nil && m.used > 0 { gyreNoteOrder() };"},
	{"sync/map.go", "Map.Range", "", "gyreNoteOrder();"},
	{"os/types_unix.go", "fileStat.ModTime", "", "gyreNoteClock();"},
	{"testing/testing.go", "T.Parallel", "", "if t.level > 1 { gyreNoteParallelSubtest() };"},
	{"testing/testing.go", "T.Run", "go tRunner(t, f)", "if t.level == 1 { gyreNoteTest() };"},

	// What a test can see of the runtime; see _std/runtime/gyre_internals.go.
	{"runtime/debug.go", "NumGoroutine", "", "gyreNoteGoroutineCount();"},
	{"runtime/mprof.go", "Stack", "", "if all { gyreNoteGoroutineCount() };"},
	{"runtime/mprof.go", "goroutineProfileWithLabels", "", "gyreNoteGoroutineCount();"},
	{"runtime/metrics.go", "schedStatsAggregate.compute", "", "gyreNoteGoroutineCount();"},
	{"runtime/rand.go", "legacy_fastrand", "", "gyreNoteLinkedDraw();"},
	{"runtime/rand.go", "legacy_fastrandn", "", "gyreNoteLinkedDraw();"},
	{"runtime/rand.go", "legacy_fastrand64", "", "gyreNoteLinkedDraw();"},
	{"testing/testing.go", "tRunner", "t.signal <- signal", "if t.parent != nil { defer gyreEndLate() };"},

	// Seeds are cheap: they can share a process, and that has few page faults.
	{"testing/testing.go", "runTests", "if shouldFailFast() {", "gyreResetRunning();"},
	{"runtime/proc.go", "schedinit", "gp.racectx, raceprocctx0 = raceinit()", "gyreAdviseVariables();"},
	{"runtime/mem_linux.go", "sysMapOS", "", "gyreNoteMapping(v, n);"},

	// Work.
	{"runtime/malloc.go", "mallocgc", "", "gyreCountAllocation(size);"},
	{"runtime/mgc.go", "gcMarkTermination", "", "gyreCountCollection();"},
	{"runtime/proc.go", "reentersyscall", "", "gyreCountSyscall();"},

	// Tests that are not selected cost nothing.
	{"testing/testing.go", "runTests", "for _, test := range tests {",
		"for c := gyreNewCursor(tstate.match, tests); c.at < len(tests); c.next() { " +
			"t.Run(tests[c.at].Name, tests[c.at].F) }; return;"},
}

// Choices is a set of things that a seed decides. If a run under the default schedule has met none, all seeds give the
// same run.
type Choices uint64

// The choices. They must match those in _std/runtime/gyre_choice.go.
const (
	ChoseGoroutine Choices = 1 << iota // a goroutine other than those of sequential tests was runnable
	ChoseOrder                         // a select, a range over a map, a pool, a hash or the name of a file
	ChoseClock                         // the clock was read, or a timer set
	ChoseRandom                        // a random number was drawn
	ChoseOverlap                       // a test began while goroutines or timers of an earlier one remained
	ChoseInternals                     // goroutines were counted, or the runtime was reached through go:linkname
)

// Choices returns Record.Choices of the last process.
func (b *SharedMem) Choices() Choices { return Choices(b.word(offChoices)) }

// Work counts what a process has done between its scheduling points. It mirrors gyreWork in _std/runtime/gyre_work.go.
type Work struct {
	Allocations, Allocated uint64 // objects and bytes
	Scanned                uint64 // the bytes that the collector has scanned
	Syscalls               uint64
	Accesses               uint64 // plain memory accesses, in packages that are built to count them
	Secrets                uint64 // calls of crypto/rand
}

const workSize = 6 * 8

// Work returns the work of the last process.
func (b *SharedMem) Work() Work { return b.workAt(offWork) }

func (b *SharedMem) workAt(at int) Work {
	return Work{b.word(at), b.word(at + 8), b.word(at + 16), b.word(at + 24), b.word(at + 32), b.word(at + 40)}
}
