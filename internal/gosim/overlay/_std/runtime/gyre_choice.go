package runtime

import (
	"internal/stringslite"
	_ "unsafe" // for go:linkname
)

// This file finds out what a seed could decide in a run. If the default schedule meets no choice, every seed gives the
// same run. Nothing here changes a run.

// Bits of gyreSharedMem.choices and setupChoices. They must match Choices in package overlay.
const (
	gyreChoseGoroutine = 1 << iota // a goroutine other than those of sequential tests was runnable
	gyreChoseOrder                 // a select, a range over a map, a pool, a hash or the name of a file
	gyreChoseClock                 // the clock was read, or a timer set
	gyreChoseRandom                // a random number was drawn
	gyreChoseOverlap               // a test began while goroutines or timers of an earlier one remained
	gyreChoseInternals             // see gyre_internals.go
)

// The phases of a test process.
const (
	gyreInSetup     = iota // initialisation and TestMain
	gyreInTests            // from gyreBeginRun to gyreEndRun
	gyreInLeakCheck        // gyreEndRun
	gyreAfterTests         // fuzz tests, examples and the rest of TestMain
)

// gyreChoices is the state of the current run, as far as its choices are concerned.
var gyreChoices struct {
	phase   int
	setupID uint32 // the last goroutine that the setup has started

	tests, aliveAtFirst int // the top-level tests that have begun, and the goroutines and timers at the first

	lastID, lastOps uint32 // the goroutine that last gave up the run token, and its count of operations then
}

// gyreBeginChoices is called before each run of the tests.
func gyreBeginChoices() {
	c := &gyreChoices
	if c.phase == gyreInSetup {
		c.setupID, gyre.shared.setupWork = gyre.lastID, gyre.shared.work
	}
	c.phase, c.tests, c.lastID, c.lastOps = gyreInTests, 0, 0, 0
	gyre.shared.interleaving = 0
}

// gyreNoteTest is called when a top-level test begins.
//
//go:linkname gyreNoteTest
func gyreNoteTest() {
	c, b := &gyreChoices, gyreHost.bubble
	if gyre.shared == nil || b == nil {
		return
	}
	alive := b.total + int(b.timers.len.Load()) - int(b.timers.zombies.Load())
	if c.tests == 0 {
		c.aliveAtFirst = alive
	} else if alive > c.aliveAtFirst {
		gyre.shared.choices |= gyreChoseOverlap
	}
	c.tests++
}

// gyreNoteRunnable is called when gp, a goroutine of a bubble, becomes runnable. Package testing hands control to a
// test and waits for it, which leaves nothing to decide.
func gyreNoteRunnable(gp *g) {
	c, word := &gyreChoices, &gyre.shared.choices
	if c.phase == gyreInSetup {
		word = &gyre.shared.setupChoices
	}
	if *word&gyreChoseGoroutine != 0 || c.phase == gyreInLeakCheck || gp == gp.bubble.root {
		return
	}
	name := funcname(findfunc(gp.startpc))
	for _, prefix := range [...]string{
		"runtime.main", "testing.(*T).Run.", "testing.testingSynctestTest.", "testing/synctest.Test.",
		"testing.runExample.", "testing.runFuzzTests.", "testing.(*F).Fuzz.",
	} {
		if stringslite.HasPrefix(name, prefix) {
			return
		}
	}
	*word |= gyreChoseGoroutine
}

// gyreNoteParallelSubtest is called when a subtest calls T.Parallel.
//
//go:linkname gyreNoteParallelSubtest
func gyreNoteParallelSubtest() {
	if gyre.shared != nil {
		gyre.shared.choices |= gyreChoseGoroutine
	}
}

// gyreNoteOrder is called where the seed decides the order of something other than goroutines.
//
//go:linkname gyreNoteOrder
func gyreNoteOrder() { gyreNoteChoice(gyreChoseOrder) }

// gyreNoteClock is called where the program learns the time.
//
//go:linkname gyreNoteClock
func gyreNoteClock() { gyreNoteChoice(gyreChoseClock) }

// gyreNoteClockForCaller is like gyreNoteClock, but does not look at the stack, which must not grow in a system call.
//
//go:linkname gyreNoteClockForCaller
//go:nosplit
func gyreNoteClockForCaller() {
	if gyre.shared != nil {
		*gyreChoicesOf(getg()) |= gyreChoseClock
	}
}

// gyreNoteDraw is called when the running goroutine takes a number from runtime.rand.
//
//go:nosplit
func gyreNoteDraw() {
	if gyre.shared.traceLen != 0 {
		gyreNoteChoice(gyreChoseRandom)
	}
}

// gyreNoteChoice notes that the running goroutine meets a choice, unless it does so for package testing. That takes a
// look at the stack, so only runs with a trace do it. gyreChoseRandom stands for any use of the goroutine's random
// stream.
func gyreNoteChoice(kind uint64) {
	shared, c, gp := gyre.shared, &gyreChoices, getg()
	if shared == nil || shared.traceLen == 0 || gp != gp.m.curg || gp.m.mallocing != 0 {
		return
	}
	word := gyreChoicesOf(gp)
	if kind == gyreChoseInternals && c.phase == gyreAfterTests { // TestMain often looks for leaked goroutines.
		word = &shared.setupChoices
	}
	if *word&kind == kind || c.phase == gyreInLeakCheck {
		return
	}
	systemstack(func() {
		caller, hasUserCode := gyreChooser(gp)
		if stringslite.HasPrefix(caller, "testing.") || word == &shared.setupChoices && !hasUserCode {
			return
		}
		if kind == gyreChoseRandom {
			kind = gyreKindOfDraw(caller)
		}
		*word |= kind
	})
}

// gyreChoicesOf returns the word in which the choices of gp are noted.
//
//go:nosplit
func gyreChoicesOf(gp *g) *uint64 {
	// The first goroutine runs both the setup and the examples.
	if c := &gyreChoices; c.phase == gyreInSetup || gp.gyreID > 1 && gp.gyreID <= c.setupID {
		return &gyre.shared.setupChoices
	}
	return &gyre.shared.choices
}

// gyreChooser returns the innermost function of gp that does not merely act for its caller, and whether any function on
// the stack is outside the standard library.
func gyreChooser(gp *g) (caller string, hasUserCode bool) {
	var u unwinder
	for u.init(gp, unwindSilentErrors); u.valid() && !hasUserCode; u.next() {
		inlined, frame := newInlineUnwinder(u.frame.fn, u.symPC())
		for ; frame.valid(); frame = inlined.next(frame) {
			name := inlined.srcFunc(frame).name()
			if gyreIsInternalFunc(name) && !stringslite.HasPrefix(name, "testing.") {
				continue
			}
			if caller == "" {
				caller = name
			}
			file, _ := inlined.fileLine(frame)
			hasUserCode = hasUserCode || name != "main.main" && file != "<autogenerated>" && !gyreIsInGoroot(file)
		}
	}
	return caller, hasUserCode
}

// gyreKindOfDraw returns the choice that the named function makes with a number from the runtime. All other code draws
// one only for the hash function of a new map, which shows when the map is ranged over.
func gyreKindOfDraw(caller string) uint64 {
	switch has := stringslite.HasPrefix; {
	case has(caller, "math/rand"), has(caller, "crypto/"):
		return gyreChoseRandom
	case has(caller, "hash/maphash."), has(caller, "os."), has(caller, "net."):
		return gyreChoseOrder
	}
	return 0
}

// gyreNoteStop adds to the hash of the interleaving that gp gives up the run token. Unlike gyreSharedMem.hash, that one
// says where each goroutine was when another ran, and leaves out the lengths of delays and what package testing does.
func gyreNoteStop(b *synctestBubble, gp *g) {
	c := &gyreChoices
	startsTests := c.phase == gyreInTests && gp.gyreID == 1 && gyreHost.bubble != nil
	if startsTests || c.phase == gyreInSetup || c.phase == gyreInLeakCheck || gp == b.root {
		return
	}
	if gp.gyreID != c.lastID {
		gyre.shared.interleaving = gyreMix(gyre.shared.interleaving ^ uint64(c.lastID)<<32 ^ uint64(c.lastOps))
	}
	c.lastID, c.lastOps = gp.gyreID, gp.gyreOps
}
