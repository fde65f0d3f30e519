package program

import (
	"cmp"
	"os"
	"syscall"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/expect"
	"gyre/sim"
)

// classifyExit returns the reason for which a process ended. state is nil if waiting for it failed.
func classifyExit(state *os.ProcessState) expect.ExitKind {
	switch {
	case state == nil:
		return expect.ExitOther
	case state.Success():
		return expect.ExitSuccess
	case state.Exited():
		return expect.ExitError
	}
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signal() == syscall.SIGTERM {
		return expect.ExitTerminated
	}
	return expect.ExitOther
}

// handleExit cleans up after a program that has ended. It reaps the OS process, emits its remaining output and exit
// status, and schedules a restart if the host has one. A non-empty why replaces the exit status when Gyre itself had to
// stop the program.
func (p *process) handleExit(out *sim.Outbox[Message], why string) {
	// Do not wait for ever for a process that fails to exit.
	killTimer := time.AfterFunc(stepTimeout, func() { _ = p.cmd.Process.Kill() })
	_ = p.cmd.Wait() // its state says how it ended
	killTimer.Stop()
	p.collectOutput(out)
	// Emit a last line that lacks its newline.
	if len(p.output.line) > 0 {
		out.Note(Message{Output, string(p.output.line)})
		p.output.line = nil
	}
	// Wait has had no effect on a process that another program started, since only the parent can reap it.
	if isChild := p.host.pid != 0; isChild {
		overlay.AwaitExit(p.host.pid, stepTimeout)
		why = cmp.Or(why, "ended") // only its parent learns the exit status
	} else if why == "" {
		why, p.exit = p.cmd.ProcessState.String(), classifyExit(p.cmd.ProcessState)
	}
	out.Note(Message{Exit, why})
	out.Exit(p.restartDelay())

	p.release()
	p.world.killChildren(p.host)  // as in a container, the end of a machine's main program ends all others there
	p.world.wakeColocated(p.host) // another program on the machine may be waiting for this exit
}

// restartDelay returns the time from now until the program's next periodic start, or -1 if it is not restarted.
func (p *process) restartDelay() sim.Duration {
	if p.restartPeriod <= 0 {
		return -1
	}
	return max(0, p.began.Add(p.restartPeriod).Sub(p.world.Now()))
}

// kill ends the process with SIGKILL and releases its resources. It does nothing if p is nil or has already ended.
func (p *process) kill() {
	if !p.IsRunning() {
		return
	}
	if p.cmd.Process != nil { // starting it has not failed
		_ = p.cmd.Process.Kill()
		_ = p.cmd.Wait()
		if p.host.pid != 0 { // a program has started it, so Wait cannot wait for it
			overlay.AwaitExit(p.host.pid, stepTimeout)
		}
	}
	p.release()
}

// release frees the resources of a process that has ended. It also records what the rest of the run depends on:
// connections with unread data, the host's clock and file times.
func (p *process) release() {
	p.recordUnreadConns()
	// Remember the reading of the machine's clock at this exit.
	p.host.machine.stopped = p.host.clock(p.world)
	if p.server != nil { // a real Postgres or Redis, and not a simulated program
		p.server.Close()
	} else {
		p.control.Close()
		p.sharedMem.Close()
	}
	p.control, p.server = nil, nil
	if p.stdin != nil {
		p.stdin.Close()
	}
	if isMainProgram := p.host == p.host.machine; isMainProgram {
		p.world.killNativeChildren(p.host)
		p.output.file.Close() // child processes share these two files
		p.asserts.file.Close()
	} else {
		p.world.awaitIdle(p.host.machine) // let a parent that is not simulated react to its SIGCHLD
	}
	// Real timestamps on the files that it has written would make later steps nondeterministic.
	p.world.normalizeModTimes(p.host.machine)
}

// recordUnreadConns tells the network which connections of an exiting program have unread data.
func (p *process) recordUnreadConns() {
	// A machine without power sends no reset. A finding saved by an earlier release of Gyre was made without these resets,
	// and must replay in the same way.
	if p.world.plan.IsFromEarlierRelease() || p.poweredOff || !p.world.network.HasPower(p.host.machine.id) {
		return
	}
	var unread []uint64
	if p.control != nil { // nil for a real server such as Postgres, which reads all that it gets
		unread = p.control.Unread()
	}
	p.conns.Exited(unread)
}
