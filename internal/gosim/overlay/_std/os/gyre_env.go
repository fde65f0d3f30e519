package os

import _ "unsafe" // for go:linkname

//go:linkname gyreHostEnv syscall.gyreHostEnv
func gyreHostEnv(name string) string
