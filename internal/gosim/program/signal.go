package program

import (
	"cmp"
	"fmt"
	"syscall"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/sim"
)

// sendSignal implements kill(2) for p's program, and reports whether the signal has a recipient. pid names another
// process on p's machine or, if overlay.GroupBit is set in it, a process group. Simulated processes get the signal as
// an event of the simulation, so that its delivery is deterministic. Other members of a group get a real signal.
func (p *process) sendSignal(pid, signal int) (found bool) {
	w := p.world
	toGroup := int64(pid)&overlay.GroupBit != 0
	target := p.realPID(int(int64(pid) &^ overlay.GroupBit))
	if toGroup {
		target = cmp.Or(processGroup(target), target) // A group keeps its ID after its leader has exited.
	}
	isRecipient := func(osPID int) bool {
		if toGroup {
			return processGroup(osPID) == target
		}
		return osPID == target
	}

	for _, id := range w.colocated(p.host) { // the simulated processes
		osPID, exists := w.osPIDOf(id)
		isSender := w.hosts[id-1] == p.host
		if exists && !isSender && isRecipient(osPID) {
			found = true
			w.timeline.Add(w.Now(), func() { w.deliverSignal(id, signal) }) // even if p has ended by then
		}
	}
	for _, other := range p.host.machine.native { // the processes that are not simulated
		if toGroup && !other.Exited && isRecipient(other.PID) {
			found = true
			other.Signal(syscall.Signal(signal))
		}
	}
	return found
}

// osPIDOf returns the operating system's ID of the process of a host, and false if the host is down.
func (w *world) osPIDOf(id sim.NodeID) (pid int, exists bool) {
	switch h := w.hosts[id-1]; {
	case h.proc == nil: // The process is just being started.
		return h.pid, true
	case w.Up(id):
		return h.proc.cmd.Process.Pid, true
	}
	return 0, false
}

// deliverSignal gives a signal to a simulated process, if it is still up. SIGKILL and SIGSTOP, which a program cannot
// catch, crash and pause it. Other signals are passed to the program.
func (w *world) deliverSignal(id sim.NodeID, signal int) {
	if signal == 0 || !w.Up(id) { // signal 0 only tests whether the recipient exists
		return
	}
	switch signal {
	case sigKill:
		w.Crash(id)
	case sigStop:
		w.Pause(id)
	default:
		if signal == sigCont && w.Paused(id) {
			w.Resume(id)
		}
		w.Command(id, Message{Signal, fmt.Sprint(signal)})
	}
}

// processGroup returns the ID of a process's group, or 0 if the process no longer exists.
func processGroup(pid int) int {
	p, _ := proctree.Find(pid)
	return p.Group
}

const sigKill, sigCont, sigStop = 9, 18, 19 // SIGKILL, SIGCONT, SIGSTOP

// realPID translates a simulated process ID into the operating system's. Other IDs are returned unchanged, since
// programs know their own children by their real IDs.
func (p *process) realPID(pid int) int {
	const first = 1<<22 + 1 // gyrePid in package syscall
	for _, id := range p.world.colocated(p.host) {
		if h := p.world.hosts[id-1]; h.proc != nil && p.world.Up(id) && h.proc.number() == pid-first {
			return h.proc.cmd.Process.Pid
		}
	}
	return pid
}
