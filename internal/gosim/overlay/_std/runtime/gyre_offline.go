package runtime

import (
	"internal/runtime/atomic"
	_ "unsafe" // for go:linkname
)

// Without a sandbox, gyre test runs its tests offline. Packages net and syscall then refuse whatever could reach a real
// network: sockets outside the simulation, the system's resolver, and child processes. That holds in real time too.

// gyreOffline is set before any package is initialised.
//
//go:linkname gyreOffline
var gyreOffline bool

func gyreInitOffline() { gyreOffline = gyreTakeEnv("GYRE_OFFLINE") != "" }

var gyreOfflineReported atomic.Uint32

// gyreReportOffline prints the first thing that the process has been refused, as a line that CutRefusal in package
// overlay removes from the output. A process that runs in real time has no shared memory for that.
//
//go:linkname gyreReportOffline
func gyreReportOffline(what string) {
	gyreReportObstacle()
	if gyreOfflineReported.CompareAndSwap(0, 1) {
		print("\x00gyre: offline\t" + what + "\n")
	}
}
