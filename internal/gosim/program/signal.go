package program

import (
	"cmp"
	"fmt"
	"os"
	"syscall"

	"gyre/internal/gosim/overlay"
)

// signalled sends a signal to another process of the host, or to all others of a group. It reports whether there is one
// that is played; for a group, any is enough.
func (p *process) signalled(pid, signal int) (found bool) {
	w := p.world
	played := map[int]bool{}
	group := int64(pid)&overlay.Groups != 0
	pid = p.real(int(int64(pid) &^ overlay.Groups))
	if group {
		pid = cmp.Or(overlay.Group(pid), pid)
	}
	for _, id := range w.family(p.host) {
		h, real := w.hosts[id-1], 0
		switch {
		case h.life == nil: // it starts at this moment
			real = h.pid
		case w.Up(id):
			real = h.life.cmd.Process.Pid
		default:
			continue
		}
		played[real] = true
		if h == p.host || !group && real != pid || group && overlay.Group(real) != pid {
			continue
		}
		found = true
		w.line.Add(w.Now(), func() { // even if p has ended by then
			switch {
			case signal == 0 || !w.Up(id):
			case signal == kill:
				w.Crash(id)
			case signal == stop:
				w.Pause(id)
			default:
				if signal == cont && w.Paused(id) {
					w.Resume(id)
				}
				w.Command(id, Message{Signal, fmt.Sprint(signal)})
			}
		})
	}
	for _, first := range p.others {
		for _, other := range overlay.Family(first) {
			if group && !played[other] && overlay.Group(other) == pid {
				found = true
				if process, err := os.FindProcess(other); err == nil {
					_ = process.Signal(syscall.Signal(signal))
				}
			}
		}
	}
	return found
}

const kill, cont, stop = 9, 18, 19 // SIGKILL, SIGCONT, SIGSTOP

// real returns the real number of a process. Programs know those of their own children; for the others of the host they
// have the numbers that these see themselves.
func (p *process) real(pid int) int {
	const first = 1<<22 + 1 // gyrePid in package syscall
	for _, id := range p.world.family(p.host) {
		if h := p.world.hosts[id-1]; h.life != nil && p.world.Up(id) && h.life.number() == pid-first {
			return h.life.cmd.Process.Pid
		}
	}
	return pid
}
