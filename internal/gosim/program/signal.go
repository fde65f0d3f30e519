package program

import (
	"cmp"
	"fmt"
	"syscall"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/sim"
)

// sendSignal implements kill(2) for another process, or a process group, on p's machine. Simulated processes get
// the signal as a kernel event, so that delivery is deterministic. Other members of a group get a real signal. It
// reports whether there was a recipient.
func (p *process) sendSignal(pid, signal int) (found bool) {
	w := p.world
	// The caller marks a process group by setting GroupBit in pid. target is the real ID of the process or the group.
	group := int64(pid)&overlay.GroupBit != 0
	target := p.realPID(int(int64(pid) &^ overlay.GroupBit))
	if group {
		target = cmp.Or(processGroup(target), target)
	}
	// Signal the simulated processes on the machine, except p itself.
	for _, id := range w.colocated(p.host) {
		osPID, exists := w.osPIDOf(id)
		if !exists || w.hosts[id-1] == p.host {
			continue
		}
		if isRecipient := !group && osPID == target || group && processGroup(osPID) == target; isRecipient {
			found = true
			w.timeline.Add(w.Now(), func() { w.deliverSignal(id, signal) }) // even if p has ended by then
		}
	}
	// Signal the members of the group that are not simulated.
	for _, other := range p.host.machine.native {
		if group && !other.Exited && processGroup(other.PID) == target {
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
