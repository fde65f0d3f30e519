package overlay

// touches are the edits that only matter where every order is played: they tell what a goroutine is about to touch.
// ../gotest/testdata/every has their tests.
var touches = []edit{
	{"runtime/chan.go", "chanlen", "", "gyreTouch(unsafe.Pointer(c), gyreToRead, 0);"},
	{"runtime/chan.go", "reflect_chansend", "", "gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"runtime/chan.go", "reflect_chanrecv", "", "gyreTouch(unsafe.Pointer(c), gyreToWrite, 0);"},
	{"sync/map.go", "Map.Store", "", "gyreWrites(m);"},
	{"sync/map.go", "Map.Delete", "", "gyreWrites(m);"},
	{"sync/map.go", "Map.Clear", "", "gyreWrites(m);"},
	{"sync/map.go", "Map.Range", "m.m.Range(f)",
		"if gyreEach() { m.m.Range(func(k, v any) bool { defer gyreReads(m); return f(k, v) }); return };"},
	{"sync/once.go", "Once.doSlow", "f()", "defer gyreWrites(o);"},
	{"sync/cond.go", "Cond.Wait", "c.L.Lock()", "gyreReads(c);"},
	{"sync/pool.go", "Pool.Get", "", "gyrePools(unsafe.Pointer(p));"},
	{"sync/pool.go", "Pool.Put", "", "gyrePools(unsafe.Pointer(p));"},

	// The standard library has atomic operations as instructions. With these, programs share values.
	{"expvar/expvar.go", "Int.Value", "", "gyreReads(v);"},
	{"expvar/expvar.go", "Int.Add", "", "gyreWrites(v);"},
	{"expvar/expvar.go", "Int.Set", "", "gyreWrites(v);"},
	{"expvar/expvar.go", "Float.Value", "", "gyreReads(v);"},
	{"expvar/expvar.go", "Float.Add", "", "gyreWrites(v);"},
	{"expvar/expvar.go", "Float.Set", "", "gyreWrites(v);"},
	{"log/slog/level.go", "LevelVar.Level", "", "gyreReads(v);"},
	{"log/slog/level.go", "LevelVar.Set", "", "gyreWrites(v);"},

	// Goroutines.
	{"runtime/proc.go", "newproc", "", "if gyreEach() { defer gyreStarted() };"},
	{"runtime/proc.go", "Gosched", "", "if gyreEach() && gyreStays(sys.GetCallerPC()) { return };"},
	{"runtime/debug.go", "NumGoroutine", "", `gyreBeyond("it counts goroutines");`},
	{"runtime/coro.go", "coroswitch_m", "setGNoWB(&mp.curg, gnext)", "if gyreWatches { gyreHanded(gnext, 0) };"},

	// It makes no difference whether a test waits for its subtest before that has ended.
	{"testing/testing.go", "T.Run", "if !<-t.signal {", "gyreUnseen();"},
	{"testing/testing.go", "T.Parallel", "<-t.parent.barrier", "gyreUnseen();"},
	{"sync/pool.go", "Pool.pinSlow", "allPoolsMu.Lock()", "gyreUnseen();"},
	{"sync/pool.go", "Pool.pinSlow", "pid := runtime_procPin()", "defer gyreUnseen();"},

	// Timers.
	{"runtime/time.go", "timeSleep", "",
		"if gyreWatches && gyreWhose(sys.GetCallerPC()) == gyreOfProgram { gyreBrief(ns) };"},
	{"runtime/time.go", "stopTimer", "", "if gyreEach() { t.gyreTouch() };"},
	{"runtime/time.go", "resetTimer", "", "if gyreEach() { t.gyreTouch(); defer t.gyreWound().gyreAtOnce() };"},
	{"runtime/time.go", "newTimer", "t.modify(when, period, f, arg, 0)",
		"if gyreEach() { defer t.gyreWound().gyreAtOnce() };"},
	{"runtime/time.go", "timer.modify", "if add && t.isFake {", "add = add && !t.gyreLeft();"},

	// Plain reads and writes that the runtime does for a program.
	{"runtime/slice.go", "slicecopy", "",
		"if gyreWatches { gyreCopies(toPtr, fromPtr, uintptr(min(toLen, fromLen))*width) };"},
	{"runtime/mbarrier.go", "typedslicecopy", "",
		"if gyreWatches { gyreCopies(dstPtr, srcPtr, uintptr(min(dstLen, srcLen))*typ.Size_) };"},
	{"runtime/slice.go", "growslice", "", "if gyreWatches { gyreCopies(nil, oldPtr, uintptr(newLen-num)*et.Size_) };"},
	{"runtime/string.go", "slicebytetostring", "", "if gyreWatches { gyreCopies(nil, unsafe.Pointer(ptr), uintptr(n)) };"},
	{"runtime/iface.go", "convT", "", "if gyreWatches { gyreCopies(nil, v, t.Size_) };"},
	{"runtime/iface.go", "convTnoptr", "", "if gyreWatches { gyreCopies(nil, v, t.Size_) };"},
	{"internal/runtime/maps/map.go", "Map.Used", "", "if gyreWatches { gyreUsesMap(m, false) };"},
	{"internal/runtime/maps/table.go", "Iter.Init", "", "if gyreWatches { gyreUsesMap(m, false) };"},
	{"internal/runtime/maps/map.go", "Map.Clear", "", changesMap},
	{"internal/runtime/maps/map.go", "Map.Delete", "", changesMap},
	{"internal/runtime/maps/runtime.go", "runtime_mapassign", "", changesMap},
	{"internal/runtime/maps/runtime_fast32.go", "runtime_mapassign_fast32", "", changesMap},
	{"internal/runtime/maps/runtime_fast64.go", "runtime_mapassign_fast64", "", changesMap},
	{"internal/runtime/maps/runtime_fast64.go", "runtime_mapassign_fast64ptr", "", changesMap},
	{"internal/runtime/maps/runtime_faststr.go", "runtime_mapassign_faststr", "", changesMap},
}

const changesMap = "if gyreWatches { gyreUsesMap(m, true) };"
