package overlay

// A schedPoint is an operation of the standard library at which goroutines affect each other. A seed must be able to
// preempt there, and an exhaustive search must know of the access, so each row has code for both. The atomic operations
// are in gyre_atomic.go, files in _std/syscall and sockets in _std/net.
type schedPoint struct {
	file, within, before string // as in edit
	seeded               string // the code that lets a seed preempt or delay
	exhaustive           string // the code that announces the access in an exhaustive search
}

// The usual code for seeds. A primary point is always active. The others need the mode PreemptAllSync, and an extra
// point also needs AllPoints. A new row must use an extra point, or saved schedules would be renumbered.
const (
	primary   = "gyreSchedPoint();"
	fine      = "gyreFinePoint();"
	fineAfter = "defer gyreFinePoint();"
	poll      = "gyrePollPoint();" // programs repeat the operation while they busy-wait
	extra     = "gyreExtraPoint();"
)

// elsewhere stands for the code of a row if a neighbouring row has it, because the two kinds of search need theirs at
// different statements of one operation.
const elsewhere = ""

const (
	writeChan    = "gyreAccess(unsafe.Pointer(c), gyreOpWrite, 0);"
	sendChan     = "gyreAccessChan(c, gyreBlockingSend);"
	receiveChan  = "gyreAccessChan(c, gyreBlockingReceive);"
	writeKey     = "gyreAccessKey(m, key, true);"
	writePointer = "gyreAccess(unsafe.Pointer(ptr), gyreOpWrite, gyreAtomic);"
)

var schedPoints = []schedPoint{
	{"runtime/proc.go", "newproc", "", fineAfter, "if gyreExhaustive() { defer gyreAfterGo() };"},

	// Locks.
	{"sync/mutex.go", "Mutex.Lock", "", primary + "m.gyreTraceAcquire();", "gyreLock(m);"},
	{"sync/mutex.go", "Mutex.Unlock", "", fineAfter, "gyreUnlock(m); m.gyreTraceRelease();"},
	{"sync/mutex.go", "Mutex.TryLock", "", poll, "gyreTryLock(m);"},
	{"sync/rwmutex.go", "RWMutex.RLock", "", primary + "rw.gyreTraceAcquire();", "rw.gyreAccess(gyreOpReadLock);"},
	{"sync/rwmutex.go", "RWMutex.Lock", "r := rw.readerCount.Add(-rwmutexMaxReaders) + rwmutexMaxReaders",
		elsewhere, "rw.gyreAccess(gyreOpExclude);"}, // it has just locked a Mutex
	{"sync/rwmutex.go", "RWMutex.Unlock", "", fineAfter, "rw.gyreAccess(gyreOpUnlock);"},
	{"sync/rwmutex.go", "RWMutex.RUnlock", "", fineAfter, "rw.gyreAccess(gyreOpReadUnlock); rw.gyreTraceRelease();"},
	{"sync/rwmutex.go", "RWMutex.TryLock", "", poll, "gyreLegacyPoint();"},
	{"sync/rwmutex.go", "RWMutex.TryRLock", "", poll, "rw.gyreAccess(gyreOpRead);"},

	// Channels.
	{"runtime/chan.go", "chansend1", "", primary, sendChan},
	{"runtime/chan.go", "chanrecv1", "", primary, receiveChan},
	{"runtime/chan.go", "chanrecv2", "", primary, receiveChan},
	{"runtime/chan.go", "closechan", "", fine + fineAfter, writeChan},
	{"runtime/chan.go", "selectnbsend", "", fine, "gyreAccessChan(c, gyreChanSend);"},
	{"runtime/chan.go", "selectnbrecv", "", fine, "gyreAccessChan(c, gyreChanReceive);"},
	{"runtime/chan.go", "chanlen", "", extra, "gyreAccess(unsafe.Pointer(c), gyreOpRead, 0);"},
	{"runtime/chan.go", "reflect_chansend", "", extra, sendChan},
	{"runtime/chan.go", "reflect_chanrecv", "", extra,
		"if nb { gyreAccessChan(c, gyreChanReceive) } else { gyreAccessChan(c, gyreBlockingReceive) };"},
	{"runtime/select.go", "selectgo", "gp := getg()", primary,
		"gyreAccess(nil, gyreOpRead, 0); if !block { gyreCountPoll() };"},
	{"runtime/select.go", "selectgo", "var (", elsewhere, "gyreChooseCase(scases, pollorder, nsends);"},

	// The rest of package sync.
	{"sync/waitgroup.go", "WaitGroup.Add", "", fine + fineAfter, "gyreAdd(wg, delta);"},
	{"sync/waitgroup.go", "WaitGroup.Add", "if wg.state.Load() != state {", fine, elsewhere},
	{"sync/waitgroup.go", "WaitGroup.Wait", "", fine, "gyreWait(wg);"},
	{"sync/cond.go", "Cond.Signal", "", fine, "gyreWrite(c);"},
	{"sync/cond.go", "Cond.Broadcast", "", fine, "gyreWrite(c);"},
	{"sync/cond.go", "Cond.Wait", "", extra, "gyreWrite(c);"},
	{"sync/cond.go", "Cond.Wait", "c.L.Lock()", elsewhere, "gyreLegacyPoint();"},
	{"sync/once.go", "Once.Do", "", fine, "gyreRead(o);"},
	{"sync/once.go", "Once.doSlow", "f()", elsewhere, "defer gyreWrite(o);"}, // it unlocks a Mutex next
	{"sync/map.go", "Map.Load", "", poll, "gyreAccessKey(m, key, false);"},
	{"sync/map.go", "Map.Store", "", extra, writeKey},
	{"sync/map.go", "Map.Delete", "", extra, writeKey},
	{"sync/map.go", "Map.Clear", "", extra, "gyreWrite(m);"},
	{"sync/map.go", "Map.LoadOrStore", "", fine, writeKey},
	{"sync/map.go", "Map.LoadAndDelete", "", fine, writeKey},
	{"sync/map.go", "Map.Swap", "", fine, writeKey},
	{"sync/map.go", "Map.CompareAndSwap", "", fine, writeKey},
	{"sync/map.go", "Map.CompareAndDelete", "", fine, writeKey},
	{"sync/map.go", "Map.Range", "", fine, "gyreWrite(m);"},
	{"sync/map.go", "Map.Range", "m.m.Range(f)",
		"if !gyreExhaustive() { m.m.Range(func(k, v any) bool { defer gyreExtraPoint(); return f(k, v) }); return };",
		"if gyreExhaustive() { m.m.Range(func(k, v any) bool { defer gyreWrite(m); return f(k, v) }); return };"},
	{"sync/pool.go", "Pool.Get", "", "if gyreIsUserPool() { gyreExtraPoint() };", "gyreAccessPool(unsafe.Pointer(p));"},
	{"sync/pool.go", "Pool.Put", "", "if gyreIsUserPool() { if gyrePoolDrops() { return }; defer gyreExtraPoint() };",
		"gyreAccessPool(unsafe.Pointer(p));"},

	// Timers.
	{"time/sleep.go", "Timer.Stop", "", fine, elsewhere},
	{"time/sleep.go", "Timer.Reset", "", fine, elsewhere},
	{"time/tick.go", "Ticker.Stop", "", extra, elsewhere},
	{"time/tick.go", "Ticker.Reset", "", extra, elsewhere},
	{"runtime/time.go", "stopTimer", "", elsewhere, "if gyreExhaustive() { t.gyreAccess() };"},
	{"runtime/time.go", "resetTimer", "", elsewhere,
		"if gyreExhaustive() { t.gyreAccess(); defer t.gyreBeginSet().gyreEndSet() };"},

	// Atomic operations on pointers, before their write barrier.
	{"runtime/atomic_pointer.go", "sync_atomic_StorePointer", "", fine, writePointer},
	{"runtime/atomic_pointer.go", "sync_atomic_SwapPointer", "", fine, writePointer},
	{"runtime/atomic_pointer.go", "sync_atomic_CompareAndSwapPointer", "", poll, writePointer},

	// Atomic operations in the standard library are intrinsics and so invisible. Programs share values through these.
	{"expvar/expvar.go", "Int.Value", "", extra, "gyreRead(v);"},
	{"expvar/expvar.go", "Int.Add", "", extra, "gyreWrite(v);"},
	{"expvar/expvar.go", "Int.Set", "", extra, "gyreWrite(v);"},
	{"expvar/expvar.go", "Float.Value", "", extra, "gyreRead(v);"},
	{"expvar/expvar.go", "Float.Add", "", extra, "gyreWrite(v);"},
	{"expvar/expvar.go", "Float.Set", "", extra, "gyreWrite(v);"},
	{"log/slog/level.go", "LevelVar.Level", "", extra, "gyreRead(v);"},
	{"log/slog/level.go", "LevelVar.Set", "", extra, "gyreWrite(v);"},
}

// pointEdits returns the edits that insert the scheduling points.
func pointEdits() (list []edit) {
	for _, p := range schedPoints {
		list = append(list, edit{p.file, p.within, p.before, p.seeded + p.exhaustive})
	}
	return list
}

// clockEdits let a replay delay a goroutine just before and just after it sets a timer, as gyreWallClock does for a
// reading of the clock. No seed uses these points. Their tests are in ../gotest/why.
var clockEdits = []edit{
	{"time/sleep.go", "when", "", "gyreClockPoint(true);"},
	{"runtime/time.go", "newTimer", "", "defer gyreClockPoint(false);"},
	{"runtime/time.go", "resetTimer", "", "defer gyreClockPoint(false);"},
}

// caseEdits log the case that a select takes, which an explanation shows. Their tests are in ../gotest/why.
var caseEdits = []edit{
	{"runtime/select.go", "selectgo", "return casi, recvOK", "if gyreLogsCases() { gyreLogCase(casi, casi >= 0) };"},
	{"runtime/chan.go", "selectnbsend", "return", "if gyreLogsCases() { " +
		"selected = chansend(c, elem, false, sys.GetCallerPC()); gyreLogCase(0, selected); return };"},
	{"runtime/chan.go", "selectnbrecv", "return",
		"if gyreLogsCases() { selected, received = chanrecv(c, elem, false); gyreLogCase(0, selected); return };"},
}
