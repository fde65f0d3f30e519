package runtime

// A replay can log every point at which a schedule could act, with the goroutine's stack. From that log the driver
// translates between the numbers by which the runtime knows a switch and the places in the source by which a schedule
// file knows it. Logging does not change the run.
//
// The log takes the place of the trace, and package overlay parses it. A point is a line of five columns: its kind,
// the goroutine, the number of the operation, the ID of the stack, and a value. A line that begins with "stack"
// precedes the first use of an ID, and has a function and a position for each frame.

// The values of gyreSharedMem.pointLog.
const (
	gyreLogsNoPoints = iota
	gyreLogsSyncPoints
	gyreLogsAllPoints   // plain memory accesses too
	gyreLogsClockPoints // those of gyreLogsSyncPoints, and those of gyreClockPoint
)

const (
	gyreStackDepth   = 32      // the number of physical frames that identify a stack
	gyreStackLineMax = 1 << 16 // the room that the log keeps for the description of a stack
)

// gyreDrawBit marks a gyreSwitch.operation that counts a goroutine's random numbers. Such an entry is no switch: next
// and instead are the upper and lower half of a new state for the goroutine's random stream.
const gyreDrawBit = 1 << 30

// gyreDescribedStacks is a direct-mapped cache of the IDs that the log has described.
var gyreDescribedStacks [1 << 12]uint64

// gyreLastChoice is the last choice that was logged. The scheduler may consult the schedule twice about one operation.
var gyreLastChoice gyreSwitch

// gyreLogChoicePoint logs that a replay is about to decide what runs after gp's current operation, and which goroutines
// could run instead of gp. It does nothing unless the run keeps such a log (see gyreLogPoint). The scheduler may ask
// twice about one operation, which is logged only once.
func gyreLogChoicePoint(gp *g) {
	choice := gyreSwitch{goroutine: gp.gyreID, operation: gp.gyreOps}
	if gyre.shared.pointLog == gyreLogsNoPoints || choice == gyreLastChoice {
		return
	}
	gyreLastChoice = choice
	// runnable has bit ID%64 set for each goroutine in the run queue, or all bits if that has more than 64.
	runnable := ^uint64(0)
	if queue := &gp.bubble.gyre; queue.n <= 64 {
		runnable = 0
		for i := range queue.n {
			runnable |= 1 << (queue.at(i).gyreID % 64)
		}
	}
	gyreLogPoint("choice", gp.gyreID, gp.gyreOps, gp, runnable)
}

// gyreLogStop logs that gp stops at a moment when the schedule has no say in what runs next. Such points are logged so
// that the occurrences of an operation do not depend on what else is runnable.
func gyreLogStop(gp *g) {
	if gyre.shared.pointLog != gyreLogsNoPoints && gp.gyreID != 0 {
		gyreLogPoint("choice", gp.gyreID, 0, gp, 0)
	}
}

// gyreLogStart logs the creation of gp, with the stack of its creator. A goroutine that a timer starts has only its
// own function to be known by.
func gyreLogStart(gp, creator *g) {
	if gyre.shared.pointLog == gyreLogsNoPoints {
		return
	}
	if funcname(findfunc(gp.gopc)) == "time.goFunc" {
		creator = gp
	}
	gyreLogPoint("start", gp.gyreID, 0, creator, 0)
}

// gyreLogsCases reports whether the log of points has the cases that selects take.
func gyreLogsCases() bool {
	return gyre.shared != nil && gyre.shared.modes&gyreModeLogCases != 0 && gyre.shared.pointLog != gyreLogsNoPoints
}

// gyreLogCase logs that the select of the running goroutine takes the case with an index as in selectgo, or else its
// default. That is no operation, so no schedule changes.
func gyreLogCase(index int, taken bool) {
	if !taken {
		index = -1
	}
	if gp := getg(); gp.gyreID != 0 && gyreSimulated() {
		gyreLogPoint("case", gp.gyreID, 0, gp, uint64(index+1))
	}
}

// gyreOwnStream returns the random stream of the running goroutine, which is about to draw a number from it.
//
//go:nosplit
func gyreOwnStream() *gyreStream {
	gp := getg()
	if gyre.shared.countDraws != 0 && gp.gyreID != 0 {
		gyreCountDraw(gp)
	}
	return &gp.gyreRandom
}

// gyreCountDraw counts a random number of gp, sets its stream if the schedule says so, and logs the stream's state.
func gyreCountDraw(gp *g) {
	gp.gyreDraws++
	if s := gyreFindSwitch(gyre.shared, gp.gyreID, gyreDrawBit|gp.gyreDraws); s != nil {
		gp.gyreRandom = gyreStream(s.next)<<32 | gyreStream(s.instead)
	}
	if gyre.shared.pointLog != gyreLogsNoPoints {
		gyreLogPoint("draw", gp.gyreID, gp.gyreDraws, gp, uint64(gp.gyreRandom))
	}
}

// gyreLogPoint logs an event that a schedule can refer to, with the call stack of gp. From this log the parent process
// translates between the runtime's operation numbers and positions in the source. gp must be stopped or the caller.
// When the log is full, this event and all later ones are dropped.
//
// kind is "start" for the creation of the goroutine with the given ID, "choice" for a scheduling decision at its
// numbered operation, "draw" for a random number that it takes, "clock" for a use of the clock, and "case" for the end
// of a select. value is the mask of runnable goroutines for a choice, the state of the random stream for a draw, the
// goroutine's last operation for the clock, and 1 plus the index for a case. The event becomes a line of tab-separated
// columns.
func gyreLogPoint(kind string, goroutine, operation uint32, gp *g, value uint64) {
	// A binary with a schedule compiled into it keeps no log, and matches the event against that schedule instead.
	if gyreReplayState.active {
		systemstack(func() { gyreMatchPoint(kind, goroutine, operation, gp, value) })
		return
	}
	if gyre.shared.traceLen > gyreTraceMax-gyreStackLineMax || kind != "start" && gyreOutsideWindow() {
		return
	}
	systemstack(func() {
		gyre.tracing = true // directs gyreWrite to the trace buffer, which holds this log
		stack := gyreLogStack(gp, kind == "start")
		gyreWrite(kind)
		for _, n := range [...]uint64{uint64(goroutine), uint64(operation), stack, value} {
			gyreWrite("\t")
			gyreWriteUint(n)
		}
		gyreWrite("\n")
		gyre.tracing = false
	})
}

// gyreLogStack returns the ID by which the log refers to gp's call stack: a hash of its program counters, or 0 if gp
// has exited. Unless it has done so before, it logs a line with the ID and the function and position of each frame.
//
// isNew says that a goroutine is just being created. Its status is then _Gdead, as it is after an exit.
func gyreLogStack(gp *g, isNew bool) (id uint64) {
	if hasExited := readgstatus(gp)&^_Gscan == _Gdead && !isNew; hasExited {
		return 0
	}
	var u unwinder
	u.init(gp, unwindSilentErrors)
	for depth := 0; u.valid() && depth < gyreStackDepth; depth++ {
		id = gyreMix(id ^ uint64(u.frame.pc))
		u.next()
	}
	id = id>>24 + 1 // shorten the hash, and avoid 0

	// Describe the stack, unless it is in the cache of those that the log already has.
	described := &gyreDescribedStacks[id%uint64(len(gyreDescribedStacks))]
	if *described == id {
		return id
	}
	*described = id
	gyreWrite("stack\t")
	gyreWriteUint(id)
	u.init(gp, unwindSilentErrors)
	for depth := 0; u.valid() && depth < gyreStackDepth; depth++ {
		inlined, frame := newInlineUnwinder(u.frame.fn, u.symPC())
		for ; frame.valid(); frame = inlined.next(frame) {
			file, line := inlined.fileLine(frame)
			gyreWrite("\t")
			gyreWrite(inlined.srcFunc(frame).name())
			gyreWrite("\t")
			gyreWritePos(gyreFrame{file: gyreStatic(file), line: line})
		}
		u.next()
	}
	gyreWrite("\n")
	return id
}
