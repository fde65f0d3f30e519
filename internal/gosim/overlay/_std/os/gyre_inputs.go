package os

import _ "unsafe" // for go:linkname

//go:linkname gyreNoteInput runtime.gyreNoteInput
//go:noescape
func gyreNoteInput(kind, name string)
