package program

import (
	"time"

	"gyre/harness"
	"gyre/internal/gosim/hostfs"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/sim"
)

// host is a kernel host that runs one program. It is either a machine of the scenario, or a child process on such
// a machine.
type host struct {
	name             string
	id               sim.NodeID         // the kernel's ID
	number           sim.NodeID         // the ID that users and programs see, see Plan.Cast
	machine          *host              // the host itself or, for a child process, its machine
	children         int                // children started on this machine; for a child, its own number
	parent           int                // 1 + the number of the parent program; 0 if there is none
	pid              int                // the OS process ID of a child; 0 for a machine
	execing          *process           // a process that has called exec and awaits its next life
	processes        []proctree.Process // of a machine, when it was last idle
	native           []proctree.Process // those of them that are not simulated
	output           output
	asserts          output
	group            scenario.Group
	serverKind       *server.Kind          // nil unless it runs a real server
	check            *scenario.Expectation // the "expect succeeds" that this host runs, if any
	judged           *expect.Host          // what the judge knows of it
	proc             *process              // the latest process
	fs               *hostfs.Root          // nil for a child process, which uses that of its machine
	disk             *disk.Disk            // nil if nothing is ever lost
	pendingPowerLoss *harness.Directive    // an unplug that waits for its Nth disk operation
	faults           overlay.DiskFault
	syncDelay        sim.Duration  // duration of a sync
	program          string        // replaces the group's program after an upgrade
	clockOffset      time.Duration // how far its clock is ahead of the kernel's
	stopped          time.Time     // its clock's reading when a program last ended
	portOffset       uint32        // ephemeral ports to skip
}
