package program

import (
	"cmp"
	"fmt"
	"syscall"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
)

// sendSignal implements kill(2) for another process, or a process group, on p's machine. Simulated processes get
// the signal as a kernel event, so that delivery is deterministic. Other members of a group get a real signal. It
// reports whether there was a recipient.
func (p *process) sendSignal(pid, signal int) (found bool) {
	w := p.world
	// The caller marks a process group by setting GroupBit in pid.
	group := int64(pid)&overlay.GroupBit != 0
	pid = p.realPID(int(int64(pid) &^ overlay.GroupBit))
	// From here on, pid is the real ID of the process or of its group.
	if group {
		pid = cmp.Or(processGroup(pid), pid)
	}
	// Signal the simulated processes on the machine, except p itself.
	for _, id := range w.colocated(p.host) {
		h, osPID := w.hosts[id-1], 0
		switch {
		case h.proc == nil: // The process is just being started.
			osPID = h.pid
		case w.Up(id):
			osPID = h.proc.cmd.Process.Pid
		default:
			continue
		}
		if h == p.host {
			continue
		}
		if isRecipient := !group && osPID == pid || group && processGroup(osPID) == pid; !isRecipient {
			continue
		}
		found = true
		w.timeline.Add(w.Now(), func() { // even if p has ended by then
			switch {
			// Signal 0 only tests whether the recipient exists.
			case signal == 0 || !w.Up(id):
			case signal == sigKill:
				w.Crash(id)
			case signal == sigStop:
				w.Pause(id)
			default:
				if signal == sigCont && w.Paused(id) {
					w.Resume(id)
				}
				w.Command(id, Message{Signal, fmt.Sprint(signal)})
			}
		})
	}
	// Signal the members of the group that are not simulated.
	for _, other := range p.host.machine.native {
		if group && !other.Exited && processGroup(other.PID) == pid {
			found = true
			other.Signal(syscall.Signal(signal))
		}
	}
	return found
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
