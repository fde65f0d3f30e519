package runtime

import "unsafe"

// gyreDescribeSwitch appends a line to the log about the goroutine that stopped and the one that runs next.
// Failure reports are built from these lines.
func gyreDescribeSwitch(stopped, next *g) {
	gyreDescribeGoroutine(stopped)
	gyreWrite("\t")
	gyreDescribeGoroutine(next)
	gyreWrite("\n")
}

// gyreDescribeGoroutine writes five tab-separated columns about gp: its ID in the schedule, its ID in stack
// traces, the position of its go statement, the functions on its stack and the positions in them, innermost first.
// The last two are empty if gp has exited or not yet started.
func gyreDescribeGoroutine(gp *g) {
	depth, frames := 0, &gyre.frames
	if readgstatus(gp)&^_Gscan != _Gdead && gp.sched.pc != gp.startpc { // started and not yet exited
		depth = gyreUserFrames(gp, gyreFramesMax)
	}
	gyreWriteUint(uint64(gp.gyreID))
	gyreWrite("\t")
	gyreWriteUint(gp.goid)
	gyreWrite("\t")
	gyreWritePos(gp.gyreCreatedAt)
	gyreWrite("\t")
	for i := range depth {
		// The separator is empty before the first frame.
		gyreWrite(gyreFrameSep[:min(i, 1)])
		gyreWrite(frames[i].function.text())
	}
	gyreWrite("\t")
	for i := range depth {
		gyreWrite(gyreFrameSep[:min(i, 1)])
		gyreWritePos(frames[i])
	}
}

const (
	gyreFramesMax = 16   // the number of stack frames that are described
	gyreFrameSep  = "\v" // separates them
)

// gyreWritePos writes the frame's position as file:line, if it is known.
func gyreWritePos(f gyreFrame) {
	if f.line > 0 {
		gyreWrite(f.file.text())
		gyreWrite(":")
		gyreWriteUint(uint64(f.line))
	}
}

// gyreFrame is a position in the program's source code.
type gyreFrame struct {
	function, file gyreStaticString
	line           int
}

// gyreStaticString refers to a string in the program's symbol table without a pointer. The scheduler runs where
// write barriers are forbidden, so it cannot store ordinary strings.
type gyreStaticString struct {
	data uintptr
	size int
}

func gyreStatic(s string) gyreStaticString {
	return gyreStaticString{uintptr(unsafe.Pointer(unsafe.StringData(s))), len(s)}
}

func (n gyreStaticString) text() string {
	s := stringStruct{unsafe.Pointer(n.data), n.size} // unsafe.String may panic, which is not allowed here
	return *(*string)(unsafe.Pointer(&s))
}

// gyreUserFrames unwinds gp's stack into gyre.frames, innermost first, and returns the number of frames, at most
// limit. It skips frames of the runtime and of the synchronisation packages, so that reports point at the user's
// code.
func gyreUserFrames(gp *g, limit int) (n int) {
	var u unwinder
	for u.init(gp, unwindSilentErrors); u.valid(); u.next() {
		inlined, frame := newInlineUnwinder(u.frame.fn, u.symPC())
		for ; frame.valid(); frame = inlined.next(frame) {
			if name := inlined.srcFunc(frame).name(); !gyreIsInternalFunc(name) {
				file, line := inlined.fileLine(frame)
				gyre.frames[n] = gyreFrame{gyreStatic(name), gyreStatic(file), line}
				n++
				if n == limit {
					return n
				}
			}
		}
	}
	return n
}

// gyreIsInternalFunc reports whether the named function belongs to a package whose frames are left out of reports.
func gyreIsInternalFunc(name string) bool {
	for _, p := range [...]string{"runtime.", "internal/", "sync.", "sync/", "time.", "context.", "testing.", "testing/"} {
		if len(name) > len(p) && name[:len(p)] == p {
			return true
		}
	}
	return false
}

// gyreWriteUint writes n in decimal, without allocating.
func gyreWriteUint(n uint64) {
	if n > 9 {
		gyreWriteUint(n / 10)
	}
	gyreWrite("0123456789"[n%10:][:1])
}

// gyreWrite appends s to the log, or to the trace while a trace line is being written. What does not fit is
// dropped.
func gyreWrite(s string) {
	shared := gyre.shared
	if gyre.tracing {
		shared.traceLen += uint64(copy(shared.trace[shared.traceLen:], s))
		return
	}
	n := copy(shared.log[shared.logLen:len(shared.log)-gyreNotesMax], s)
	shared.logLen += uint64(n)
}
