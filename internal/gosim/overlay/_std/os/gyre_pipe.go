package os

import _ "unsafe" // for go:linkname

//go:linkname gyreAddPipe runtime.gyreAddPipe
func gyreAddPipe(r, w int)

//go:linkname gyreForgetPipe runtime.gyreForgetPipe
func gyreForgetPipe(fd uintptr)
