package program

import (
	"context"
	"fmt"
	"slices"
	"time"

	"gyre/internal/gosim/proctree"
	"gyre/sim"
)

// A native child is a child process that Gyre has not built, such as sh or git. The simulator cannot schedule it, but
// it keeps this invariant: whenever a simulated program runs, all native children on its machine are blocked. After
// each system call that may wake one, the program hands control to the simulator, which waits until they are all
// blocked again. What the program sees of them therefore does not depend on how fast they are.
//
// A machine's main program adopts the orphans among its descendants, so its process tree is the whole machine.

// nativeTimeout is the real time for which processes outside the simulation may run without all of them blocking.
const nativeTimeout = 2 * time.Minute

// busyError is the error of a run in which processes outside the simulation never block. Like the kernel's limits, it
// leaves the run without a verdict.
type busyError struct{ host string }

func (e busyError) Error() string {
	return fmt.Sprintf("%s: a process that Gyre does not simulate has run for %s without waiting", e.host, nativeTimeout)
}

func (busyError) Unwrap() error { return sim.Limit{} }

// awaitIdle waits in real time, while virtual time is frozen, until all OS processes of a machine are blocked. It
// records them in machine.processes, and those that are not simulated, such as a shell, in machine.native.
func (w *world) awaitIdle(machine *host) {
	if !machine.proc.IsRunning() {
		return
	}
	ctx, cancel := context.WithTimeout(w.ctx, nativeTimeout)
	defer cancel()
	tree, err := proctree.AwaitIdle(ctx, machine.proc.cmd.Process.Pid, machine.processes)
	isSimulated := func(p proctree.Process) bool { return w.hostOf(machine, p.PID) != nil }
	machine.processes, machine.native = tree, slices.DeleteFunc(slices.Clone(tree), isSimulated)
	w.abortIfCanceled()
	if err != nil {
		panic(systemError{busyError{machine.name}})
	}
}

// hostOf returns the host of the simulated program on a machine that has the given OS process, or nil.
func (w *world) hostOf(machine *host, pid int) *host {
	for _, id := range w.colocated(machine) {
		h := w.hosts[id-1]
		aboutToStart := h.proc == nil && h.pid == pid
		if aboutToStart || h.proc.IsRunning() && h.proc.cmd.Process.Pid == pid {
			return h
		}
	}
	return nil
}

// hasNativeChildren reports whether a process outside the simulation was alive on h's machine when that was last idle.
func (h *host) hasNativeChildren() bool {
	return slices.ContainsFunc(h.machine.native, func(p proctree.Process) bool { return !p.Exited })
}

// awaitNativeChildren lets the native children react to what p has just done.
func (p *process) awaitNativeChildren() {
	p.world.syncNativeChildren(p.host.machine)
	p.nativeChildrenRan = true
}

// syncNativeChildren waits until all processes of a machine are blocked. A native process, which is one that Gyre does
// not simulate, such as a shell, may meanwhile have started programs built by Gyre. Each of those joins the simulation
// as a child of its nearest simulated ancestor, and is removed from machine.native.
func (w *world) syncNativeChildren(machine *host) {
	w.awaitIdle(machine)
	waitingToJoin := w.joinListener.Pending()
	var stillNative []proctree.Process
	simulatedAncestor := map[int]*host{} // by process ID
	for _, p := range machine.native {
		simulatedAncestor[p.PID] = simulatedAncestor[p.Parent]
		if h := w.hostOf(machine, p.Parent); h != nil {
			simulatedAncestor[p.PID] = h
		}
		parent := simulatedAncestor[p.PID]
		if parent != nil && !p.Exited && slices.Contains(waitingToJoin, p.PID) {
			w.normalizeModTimes(machine) // the new program cannot tell the native children's files from older ones
			machine.children++
			w.addChildHost(parent.proc, p.PID)
		} else {
			stillNative = append(stillNative, p)
		}
	}
	machine.native = stillNative
}

// killNativeChildren kills all processes on a machine that are not simulated, such as shells. It spares their
// descendants that are simulated.
func (w *world) killNativeChildren(machine *host) {
	for _, child := range machine.native {
		// The child runs in real time, so it may have started processes that machine.native does not have yet.
		descendants := proctree.List(child.PID)
		existed := child.Kill()
		if !existed {
			continue
		}
		for _, p := range descendants {
			if isSimulated := w.hostOf(machine, p.PID) != nil; !isSimulated {
				p.Kill()
			}
		}
	}
	machine.native = nil
}
