package program

import (
	"errors"
	"fmt"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// A program may go on as another one, with syscall.Exec: its process, output and children stay, but its memory, timers
// and connections are gone. So to the kernel, the host starts again at once.

// replaces reports whether the process can go on as the program in one of its files. That must be one that was built to
// be played. Without a file, it goes on as it is.
func (p *process) replaces(file int) bool {
	p.leaves = file != 0 && overlay.Built(fmt.Sprintf("/proc/%d/fd/%d", p.cmd.Process.Pid, file)) == nil
	return p.leaves
}

// left ends the life of a process that goes on as another program.
func (p *process) left(out *sim.Outbox[Message]) {
	door, pid := p.world.door, p.cmd.Process.Pid
	for began := time.Now(); !door.Waits(pid); time.Sleep(50 * time.Microsecond) {
		if text, _ := overlay.Tree(pid); text == "" || time.Since(began) > patience {
			p.ended(out, "")
			return
		}
	}
	door.Take(pid)
	p.printed(out)
	p.host.heir = p
	out.Exit(0)
}

// inherit begins the life of the other program in the process, if the host's last program has left it.
func (h *host) inherit(order overlay.Order) bool {
	old := h.heir
	h.heir = nil
	if old == nil || old.wire == nil { // killed meanwhile
		return false
	}
	old.wire.Close()
	old.board.Close()
	old.wire = nil
	p := old.world.life(h, old.cmd, order)
	p.typed, p.types, p.every, p.others, p.joins = old.typed, old.types, old.every, old.others, true
	h.life = p
	return true
}

// join lets a process take part that another program has started, or was.
func (p *process) join(now time.Time, skew time.Duration) (err error) {
	if p.wire, err = p.world.door.Admit(p.cmd.Process.Pid, p.board, p.order, now, skew); err != nil {
		return err
	}
	p.wire.Family(p.number(), p.host.parent)
	p.suit()
	return errors.Join(p.wire.Enter(), p.wire.Patience(patience))
}
