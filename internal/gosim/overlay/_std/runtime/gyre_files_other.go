//go:build !linux

package runtime

import _ "unsafe" // for go:linkname

// gyreNoteFiles marks an exhaustive search as incomplete. Only on Linux are system calls among its accesses.
//
//go:linkname gyreNoteFiles
func gyreNoteFiles() {
	gyreNoteIncomplete("it uses a file or a pipe, which the search sees only on Linux")
}
