package net

import (
	"runtime"
	_ "unsafe" // for go:linkname
)

//go:linkname gyreOnFixedMachine runtime.gyreOnFixedMachine
func gyreOnFixedMachine() bool

// gyreHasFullStack reports whether IPv4, IPv6 and Multipath TCP are available whatever the kernel has answered. Only
// on Linux does package syscall have substitutes for their sockets.
func gyreHasFullStack() bool { return runtime.GOOS == "linux" && gyreOnFixedMachine() }
