package syscall

import (
	errorspkg "errors"
	"internal/goos"
	_ "unsafe" // for go:linkname
)

// This file refuses what cannot be simulated, or must not happen without a sandbox. It is the same on all systems.

//go:linkname gyreWholeProgram runtime.gyreWholeProgram
func gyreWholeProgram() bool

//go:linkname gyreSimulated runtime.gyreSimulated
func gyreSimulated() bool

//go:linkname gyreSend runtime.gyreSend
func gyreSend(kind uint32, conn uint64, body []byte)

// gyreRefuse reports to the simulator that what is not simulated, and returns an error that says so.
//
//go:linkname gyreRefuse
func gyreRefuse(what string) error {
	const unknown = 3 // overlay.Unsupported
	if gyreWholeProgram() {
		gyreSend(unknown, 0, []byte(what))
	}
	return errorspkg.New("gyre does not simulate " + what)
}

//go:linkname gyreRefuseChild
func gyreRefuseChild(name string) error { return gyreRefuse("the child process " + name) }

//go:linkname gyreOffline runtime.gyreOffline
var gyreOffline bool

//go:linkname gyreReportOffline runtime.gyreReportOffline
func gyreReportOffline(what string)

// gyreRefuseOffline tells the driver that an offline process has asked for what, and returns an error that says so.
//
//go:linkname gyreRefuseOffline
func gyreRefuseOffline(what string) error {
	gyreReportOffline(what)
	return errorspkg.New("gyre test has no sandbox, and refuses " + what + " without --network")
}

// gyreRawNetwork names the use of the network through package syscall, which bypasses the simulated one.
const gyreRawNetwork = "sockets of the program's own system calls"

// gyreCheckChild returns an error if the process must not start the named program. Nothing would keep the child of an
// offline process from the network, and only on Linux can a bubble wait for a child.
func gyreCheckChild(name string) error {
	switch {
	case gyreOffline:
		return gyreRefuseOffline("the child process " + name)
	case goos.IsLinux == 0 && gyreSimulated():
		return gyreRefuseChild(name)
	}
	return nil
}
