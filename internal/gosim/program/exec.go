package program

import (
	"errors"
	"fmt"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/sim"
)

// A program may replace itself with syscall.Exec. Its process, output and children remain, but its memory, timers and
// connections are lost. The kernel sees this as an immediate restart of the host.

// prepareExec reports whether the process may exec the program open at descriptor file, and remembers the answer.
// Only programs built by Gyre qualify. Descriptor 0 means that there is no such program.
func (p *process) prepareExec(file int) bool {
	p.execs = file != 0 && overlay.CheckBinary(fmt.Sprintf("/proc/%d/fd/%d", p.cmd.Process.Pid, file)) == nil
	return p.execs
}

// finishExec handles a process that called exec, which the simulator models as an immediate restart of the host. It
// waits for the new program to connect to the simulator's listener, and leaves the OS process in host.execing
// for the next boot to adopt. If the process dies or never connects, it counts as exited.
func (p *process) finishExec(out *sim.Outbox[Message]) {
	listener, pid := p.world.joinListener, p.cmd.Process.Pid
	for began := time.Now(); !listener.IsWaiting(pid); proctree.Pause(joinPoll) {
		p.world.abortIfCanceled()
		state, found := proctree.Find(pid)
		if hasDied := !found || state.Exited; hasDied || time.Since(began) > stepTimeout {
			p.handleExit(out, "")
			return
		}
	}
	listener.Claim(pid)
	p.collectOutput(out)
	p.host.execing = p
	const restartAtOnce = 0
	out.Exit(restartAtOnce)
}

// adoptExecProcess lets a booting host take over the OS process in which its previous program called exec. It reports
// false if there is no such process, in which case the caller must start one.
func (h *host) adoptExecProcess(config overlay.RunConfig) bool {
	old := h.execing
	h.execing = nil
	if old == nil || old.control == nil { // killed meanwhile
		return false
	}
	// The new program gets its own channel to the simulator and its own shared memory.
	old.control.Close()
	old.sharedMem.Close()
	old.control = nil
	p := old.world.newProcess(h, old.cmd, config)
	p.stdin, p.needsStdin, p.restartPeriod = old.stdin, old.needsStdin, old.restartPeriod
	p.alreadyStarted = true
	h.proc = p
	return true
}

// join attaches an OS process that is already running to the simulation: a child of a simulated program, or the
// result of an exec.
func (p *process) join(now time.Time, skew time.Duration) (err error) {
	if p.control, err = p.world.joinListener.Admit(p.cmd.Process.Pid, p.sharedMem, p.config, now, skew); err != nil {
		return err
	}
	p.control.SetProcessIndex(p.number(), p.host.parent)
	p.sendMachineSettings()
	return errors.Join(p.control.Enter(), p.control.SetTimeout(stepTimeout))
}
