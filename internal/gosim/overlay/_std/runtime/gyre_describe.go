package runtime

import "unsafe"

// gyreDescribe writes a line about a switch: the goroutine that stopped, and the one that runs next. Five columns
// describe each: its number in the schedule, its number in stacks, the place that started it, and the functions it is
// in with the places there, the innermost first. The last two are empty if the goroutine has ended or not begun.
func gyreDescribe(stopped, next *g) {
	gyreGoroutine(stopped)
	gyreWrite("\t")
	gyreGoroutine(next)
	gyreWrite("\n")
}

func gyreGoroutine(gp *g) {
	n, frames := 0, &gyre.frames
	if readgstatus(gp)&^_Gscan != _Gdead && gp.sched.pc != gp.startpc { // it has begun, and not ended
		n = gyreWhere(gp, gyreFramesMax)
	}
	gyreNumber(uint64(gp.gyreID))
	gyreWrite("\t")
	gyreNumber(gp.goid)
	gyreWrite("\t")
	gyrePlace(gp.gyreFrom)
	gyreWrite("\t")
	for i := range n {
		gyreWrite(gyreComma[:min(i, 1)])
		gyreWrite(frames[i].function.text())
	}
	gyreWrite("\t")
	for i := range n {
		gyreWrite(gyreComma[:min(i, 1)])
		gyrePlace(frames[i])
	}
}

const (
	gyreFramesMax = 16   // of a stack that are described
	gyreComma     = "\v" // between them
)

func gyrePlace(f gyreFrame) {
	if f.line > 0 {
		gyreWrite(f.file.text())
		gyreWrite(":")
		gyreNumber(uint64(f.line))
	}
}

// gyreFrame is a place in the source code of the program.
type gyreFrame struct {
	function, file gyreName
	line           int
}

// gyreName is a string of the program's symbol table. The scheduler may not write strings, which could be on the heap.
type gyreName struct {
	data uintptr
	size int
}

func gyreConstant(s string) gyreName {
	return gyreName{uintptr(unsafe.Pointer(unsafe.StringData(s))), len(s)}
}

func (n gyreName) text() string {
	s := stringStruct{unsafe.Pointer(n.data), n.size} // unsafe.String may panic, which is not allowed here
	return *(*string)(unsafe.Pointer(&s))
}

// gyreWhere tells where a goroutine is: gyre.frames are the functions that do not belong to the packages it waits in,
// the innermost first. It returns how many there are, up to most.
func gyreWhere(gp *g, most int) (n int) {
	var u unwinder
	for u.init(gp, unwindSilentErrors); u.valid(); u.next() {
		iu, frame := newInlineUnwinder(u.frame.fn, u.symPC())
		for ; frame.valid(); frame = iu.next(frame) {
			if name := iu.srcFunc(frame).name(); !gyreLibrary(name) {
				file, line := iu.fileLine(frame)
				gyre.frames[n] = gyreFrame{gyreConstant(name), gyreConstant(file), line}
				n++
				if n == most {
					return n
				}
			}
		}
	}
	return n
}

// gyreLibrary reports whether a function belongs to the packages that a program waits in.
func gyreLibrary(name string) bool {
	for _, p := range [...]string{"runtime.", "internal/", "sync.", "sync/", "time.", "context.", "testing.", "testing/"} {
		if len(name) > len(p) && name[:len(p)] == p {
			return true
		}
	}
	return false
}

func gyreNumber(n uint64) {
	if n > 9 {
		gyreNumber(n / 10)
	}
	gyreWrite("0123456789"[n%10:][:1])
}

func gyreWrite(s string) {
	b := gyre.board
	if gyre.telling {
		b.told += uint64(copy(b.story[b.told:], s))
		return
	}
	n := copy(b.words[b.text:len(b.words)-gyreNotes], s)
	b.text += uint64(n)
}
