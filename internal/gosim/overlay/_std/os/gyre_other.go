//go:build !linux

package os

import (
	"time"
	_ "unsafe" // for go:linkname
)

// On Linux, package syscall sees every call on the file system. Elsewhere the common functions of this package stand in
// for those calls.

//go:linkname gyreWholeProgram runtime.gyreWholeProgram
func gyreWholeProgram() bool

//go:linkname gyreFinePoint runtime.gyreFinePoint
func gyreFinePoint()

//go:linkname gyreNoteFiles runtime.gyreNoteFiles
func gyreNoteFiles()

// gyreAfterPathCall is the scheduling point after a call that takes a path, which other goroutines may use too.
func gyreAfterPathCall() {
	gyreNoteFiles()
	gyreFinePoint()
}

// gyreNoteUse is called before f is read or written. The order of a test's own output makes no difference to it.
func (f *File) gyreNoteUse() {
	if f != nil && f.name != "/dev/stdout" && f.name != "/dev/stderr" {
		gyreNoteFiles()
	}
}

// gyreNoteChtimes has nothing to do, because modification times are real here.
func gyreNoteChtimes(string, time.Time) {}
