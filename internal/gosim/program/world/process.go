// Package world runs unmodified Go programs in a deterministic simulation, with fault injection.
//
// Each simulated host runs one program, built by gyre build, as an operating system process. The process runs
// until all its goroutines are blocked, then reports what it sent and when its next timer is due. That is one step
// of a sim.Node. The clock, network, faults and trace are therefore those of package sim (called the kernel here),
// and every run is reproducible from its seed.
package world

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/network"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/server"
	"gyre/sim"
)

// stepTimeout is the real time that one step may take before the program counts as stuck. Tests lower it.
var stepTimeout = 20 * time.Second

// lookahead lets a program run ahead of the kernel while no other event can reach it, which saves context
// switches. A test turns it off to verify that digests do not change.
var lookahead = true

// process is one execution of a program, from boot to exit. The OS process is blocked whenever Step is not
// running.
type process struct {
	world          *world
	host           *host
	cmd            *exec.Cmd
	config         overlay.RunConfig
	sharedMem      *overlay.SharedMem
	control        *overlay.Wire  // the channel to a running simulated program; otherwise nil
	server         *server.Server // nil unless a real server is running
	output         *output
	asserts        *output
	stdin          *os.File   // write end of the program's standard input; nil if unused
	disk           *disk.Disk // nil if nothing is ever lost
	ports          map[uint64]bool
	unixSockets    map[uint64]uint16 // for each Unix socket it listens on, the program's own number for it
	conns          *network.Endpoint
	flow           *flow.Process // nil unless the run follows causes
	began          sim.Time      // when it started
	needsStdin     bool          // the plan may send it lines of input
	alreadyStarted bool          // the OS process already exists: it is a child, or has called exec
	waits          bool          // the extension keeps it from starting
	execs          bool          // it is about to exec another simulated program
	restartPeriod  sim.Duration  // measured from began; 0 means no restart
	shutdown       shutdown
	isInterleaved  bool

	paused     bool      // it is paused, or has just been resumed and is collecting its inputs
	busyUntil  sim.Time  // when an interleaved program stops collecting its inputs
	timerDue   time.Time // when its timer is due
	input      []byte    // records for the program
	earlyInput []byte    // records delivered in advance, for lookahead
	signal     syscall.Signal
	exit       expect.ExitKind // set when it has ended
	// nativeChildrenRan is set until the program has had a look at the signals that native children may have sent.
	nativeChildrenRan bool

	// The program may be ahead: it has done the next steps already, see sim.World.Horizon.
	ahead      bool
	poweredOff bool  // the power failed during these steps
	alive      bool  // the process still runs after these steps
	err        error // why it had to be stopped there
	applied    int   // bytes of its sent records that earlier steps have applied
	schedule   uint64
}

// The kernel's timers.
const (
	programTimer sim.TimerID = iota + 1 // the program's earliest timer is due
	resumeTimer                         // all inputs held back during a pause have been collected
)

// Step implements sim.Node. It passes the input to the OS process, lets that run until all its goroutines are blocked,
// and converts the records of what it did into effects.
//
// To save context switches, the process may have computed several steps in advance (p.ahead; see grantLookahead). Then
// Step does not resume it, and only applies the records that belong to this step.
func (p *process) Step(local sim.Time, in *sim.Input[Message], out *sim.Outbox[Message]) {
	now := p.host.clock(p.world)
	skew := time.Duration(local.Sub(p.world.Now())) * time.Microsecond // by how much the host's wall clock is off
	switch {
	case p.poweredOff: // The power has failed, and the simulator is about to crash the host.
		return
	case in.Kind == sim.Boot && p.mustStayDown():
		out.Exit(-1) // a negative delay means no restart
		return
	case in.Kind == sim.Boot:
		name := p.cmd.Args[0] // as the scenario has it
		p.updateDisk((*disk.Disk).ScanMapped)
		if err := p.start(now, skew); err != nil {
			abortRun("starting "+name, err)
		}
		p.tellDebugger(Debugger.BeforeStep)
	default:
		p.holdMessage(in)
		mayRun := p.queueInput(in)
		if !mayRun { // The program is resuming from a pause, and first collects all inputs that were held back.
			out.Arm(resumeTimer, max(0, p.busyUntil.Sub(p.world.Now()))) // fires after the other inputs of this moment
			return
		}
		p.tellDebugger(Debugger.BeforeStep)
		p.deliverQueuedInput(in, now, skew)
	}
	p.completeStep(now, skew, out)
	p.world.follower.endStep(p)
}

// deliverQueuedInput resumes the program with the queued inputs, of which in is the latest. A program that has run
// ahead got them in advance, so they are dropped.
func (p *process) deliverQueuedInput(in *sim.Input[Message], now time.Time, skew time.Duration) {
	if p.ahead {
		sim.Assert(in.Kind == sim.Expire || in.Kind == sim.Deliver, "%s is ahead of what happens to it", p.host.name)
		p.input = p.input[:0]
		return
	}
	p.updateDisk((*disk.Disk).BeforeRun)
	p.grantLookahead()
	p.resume(now, skew, p.signal, p.input)
	p.input, p.signal = p.input[:0], 0
}

// completeStep waits until the program is idle or has ended, and turns its requests and its output into effects of the
// current step. It then arms the timer that wakes the program again.
//
// A program that has run ahead has already made the requests of later steps. completeStep applies only those of the
// current step, and the following calls continue from there without waiting.
func (p *process) completeStep(now time.Time, skew time.Duration, out *sim.Outbox[Message]) {
	for {
		if !p.ahead {
			p.alive, p.err = p.control.Wait(p.world.ctx)
			p.applied = 0
		}
		p.world.abortIfCanceled()

		records, timerDue, waitsForFlush := p.control.Sent()
		nextStep, ahead := p.applyRecords(records[p.applied:], out)
		p.ahead = ahead
		if ahead { // Its output and its end, if any, are handled with the last of those steps.
			p.armTimer(now, nextStep, out)
			return
		}

		if mayHavePrinted := !p.control.Silent(); mayHavePrinted {
			p.collectOutput(out)
		}
		if ended := p.handleEnd(out); ended {
			return
		}
		if p.continuesAtOnce(waitsForFlush) {
			const noSignal = 0
			p.resume(now, skew, noSignal, nil)
			continue
		}

		// The program is idle.
		p.armTimer(now, timerDue, out)
		if p.control.Piped() { // It has used a pipe, on which another process of this machine may be blocked.
			p.world.wakeColocated(p.host)
		}
		return
	}
}

// handleEnd reports whether the program has ended during this step, and if so passes that on to the simulator. A
// program ends when its host loses power, when it hangs, when it calls exec, or when it exits.
func (p *process) handleEnd(out *sim.Outbox[Message]) (ended bool) {
	hangs := p.err != nil
	switch {
	case p.control.PowerLost():
		// The program has reached the disk operation at which its power was to fail. Crash the host after this step.
		p.poweredOff = true
		p.runAt(p.world.Now(), func() { p.world.losePower(p.id(), p.host.pendingPowerLoss, false /* late */) })
	case hangs:
		// Make it print its goroutine stacks. SIGQUIT would not do, because programs may catch it.
		_ = p.cmd.Process.Signal(overlay.StackDumpSignal)
		p.handleExit(out, "stuck: "+p.err.Error())
	case p.alive:
		return false
	case p.execs:
		p.finishExec(out)
	default: // It has exited by itself.
		p.handleExit(out, "")
	}
	return true
}

// resume hands control to the program.
func (p *process) resume(now time.Time, skew time.Duration, signal syscall.Signal, records []byte) {
	p.control.SetNativeChildren(p.host.hasNativeChildren())
	p.control.Resume(now, skew, signal, records)
}

// continuesAtOnce reports whether a program that has handed control to the simulator must be resumed within the same
// step. That is so if it is not idle but only waits for its records to be applied (flushed), or if child processes that
// are not simulated have run, since they may have sent it a signal.
func (p *process) continuesAtOnce(flushed bool) bool {
	if flushed && p.host.hasNativeChildren() {
		p.awaitNativeChildren()
	}
	if flushed {
		return true
	}
	maySeeSignal := p.nativeChildrenRan
	p.nativeChildrenRan = false
	return maySeeSignal
}

// mustStayDown reports whether the program may not start. Clients stay down during the final checks, and some hosts
// from the end of the faults on.
func (p *process) mustStayDown() bool {
	return p.waits || p.world.finalChecks && p.host.isPureClient() || p.world.judge.StaysDown(p.host.judged)
}

// IsRunning reports whether the process has begun to start and has not been released. p may be nil.
func (p *process) IsRunning() bool { return p != nil && (p.control != nil || p.server != nil) }

// grantLookahead lets the program run ahead of the simulator up to the first time at which something unforeseen can
// reach it. That saves context switches. The program gets the messages that will arrive until then in advance.
func (p *process) grantLookahead() {
	w := p.world
	// Package flow must know of a message before the program reads it.
	mustNotRunAhead := !lookahead || w.debugger != nil || p.flow != nil || p.isInterleaved
	if mustNotRunAhead || p.mayBeDisturbed() || p.disk != nil && p.disk.HasMapped() {
		p.control.AllowRunAhead(p.host.clock(w), 0, nil) // A grant that ends now revokes the previous one.
		return
	}
	until, roundTrip, arriving := w.Horizon()
	onMachineClock := func(t sim.Time) time.Time { return w.date(t).Add(p.host.machine.clockOffset) }
	p.earlyInput = p.earlyInput[:0]
	for _, m := range arriving {
		if overflows := len(p.earlyInput)+overlay.HeaderSize+len(m.Msg.Text) > overlay.SoonMax; overflows {
			until = m.At // The program must not run past a message that it has not been given.
			break
		}
		arrival := uint64(onMachineClock(m.At).UnixNano())
		p.earlyInput = overlay.AppendRecord(p.earlyInput, overlay.RanAhead, arrival, m.Msg.Text)
	}
	p.control.AllowRunAhead(onMachineClock(until), time.Duration(roundTrip)*time.Microsecond, p.earlyInput)
}

// mayBeDisturbed reports whether something can affect the program at any time, without notice: a test program or an
// extension, which inject faults, a pending loss of power or of a message, or a child process on its machine.
func (p *process) mayBeDisturbed() bool {
	injectsFaults := p.world.judge.HasRunningTests() || p.world.extension != nil || len(p.world.losses.pending) > 0
	startsClients := len(p.world.heldForSetup) > 0
	return injectsFaults || startsClients || p.host.pendingPowerLoss != nil || p.host.machine.children > 0
}

// queueInput buffers an input from the simulator for the program, and reports whether the program may run now. After a
// pause the program receives all held-back inputs at once, like a real process, so it may see a message before it
// notices how much time has passed.
func (p *process) queueInput(in *sim.Input[Message]) bool {
	p.noteCommandOrTimer(in)
	// Linux resets a connection if the peer exits with unread data.
	if in.Kind == sim.Down && p.world.network.LeftUnread(uint64(in.Conn)) {
		p.input = overlay.AppendRecord(p.input, overlay.Reset, uint64(in.Conn), "")
	}
	reachesProgram := p.trackConnection(in)
	if reachesProgram {
		from := uint32(0) // the number of the sending machine, if there is one
		if in.From != 0 {
			from = uint32(p.world.hosts[in.From-1].machine.number)
		}
		p.input = appendInputRecords(p.input, in, from)
	}
	return !p.paused
}

// noteCommandOrTimer handles the inputs that do not come from the network, and ignores all others. A typed line goes to
// the program's standard input, and a signal is kept until the program next runs. The expiry of the program's own timer
// is only noted, and that of resumeTimer ends a pause.
func (p *process) noteCommandOrTimer(in *sim.Input[Message]) {
	switch {
	case in.Kind == sim.Command && in.Msg.Kind == Typed:
		writeWithoutBlocking(p.stdin, in.Msg.Text+"\n") // fails if the program has left 64 kB of input unread
	case in.Kind == sim.Command && in.Msg.Kind == Signal:
		number, _ := strconv.Atoi(in.Msg.Text)
		p.signal = syscall.Signal(number)
	case in.Kind == sim.Expire && in.Timer == programTimer:
		p.timerDue = time.Time{} // The timer has fired, so none is armed.
	case in.Kind == sim.Expire: // resumeTimer: all inputs that the pause held back have arrived
		p.paused = false
		p.conns.Resumed()
	}
}

// armTimer sets the kernel timer to the program's earliest timer, rounded up to a microsecond. A zero due disarms
// it.
func (p *process) armTimer(now, due time.Time, out *sim.Outbox[Message]) {
	switch {
	case due.Equal(p.timerDue):
	case due.IsZero():
		out.Disarm(programTimer)
	default:
		out.Arm(programTimer, sim.Duration((due.Sub(now)+time.Microsecond-1)/time.Microsecond))
	}
	p.timerDue = due
}

// Canon implements sim.Node. A program's memory is opaque, so the hash of its scheduling decisions stands in for
// its state.
func (p *process) Canon(c *sim.Canon) {
	switch {
	case p.ahead:
		c.Int("schedule", int64(p.schedule))
	case p.control != nil:
		c.Int("schedule", int64(p.sharedMem.Hash()))
	}
}

// runAt schedules do for the given time. It is skipped if the process has ended by then.
func (p *process) runAt(at sim.Time, do func()) {
	p.world.timeline.Add(at, func() {
		if p.IsRunning() {
			do()
		}
	})
}

// DeliverRecords sends the program records that come from its simulated operating system, not from another
// program.
func (p *process) DeliverRecords(records string) {
	p.world.Command(p.id(), Message{Kind: Records, Text: records})
}

// id returns the host of the program.
func (p *process) id() sim.NodeID { return p.host.id }

// trackConnection tells the network of a connection that opens or closes, and reports whether the input should reach
// the program.
func (p *process) trackConnection(in *sim.Input[Message]) bool {
	if in.Kind == sim.Up {
		p.conns.Opened(uint64(in.Conn), in.From)
	}
	return in.Kind != sim.Down || p.conns.Closed(uint64(in.Conn), in.Network)
}

// programDirFD is the descriptor at which a program inherits the directory of its executable. os.Args[0] goes
// through it, so that the path is valid from any directory and identical on every machine.
const programDirFD = 30

// start launches the program's OS process, whose virtual time begins at now and whose wall clock is off by skew. It
// gives the process its shared memory, its channel to the simulator, and in-memory files for its output and assertions.
// A process that already exists is attached instead.
func (p *process) start(now time.Time, skew time.Duration) error {
	var err error
	if p.sharedMem, err = overlay.NewSharedMem(); err != nil {
		return err
	}
	// The process exists already: it is a child process, or has called exec.
	if p.alreadyStarted {
		return p.join(now, skew)
	}
	if p.control, err = overlay.NewWire(); err != nil {
		return err
	}

	// Set up the standard streams. What an earlier process of the machine has printed or asserted is forgotten.
	*p.output = output{}
	if p.output.file, err = overlay.AnonymousFile(flow.OutputFile); err != nil {
		return err
	}
	p.cmd.Stdout, p.cmd.Stderr = p.output.file, p.output.file
	*p.asserts = output{}
	if p.needsStdin {
		readEnd, writeEnd, err := overlay.StdinPipe()
		if err != nil {
			return err
		}
		defer readEnd.Close()
		p.cmd.Stdin, p.stdin = readEnd, writeEnd
	}
	p.sharedMem.Attach(p.cmd, p.config) // passes the seed and the other settings of the run

	// The program can read os.Args[0], so that must not depend on where Gyre runs. Name the executable through an
	// inherited descriptor of its directory. Scenarios saved by an earlier release keep the name that they ran with.
	if !p.world.plan.IsFromEarlierRelease() {
		dir, err := p.host.openProgramDir(p.cmd.Path)
		if err != nil {
			return err
		}
		defer dir.Close()
		p.inheritFile(dir, programDirFD)
		p.cmd.Args[0] = fmt.Sprintf("/proc/self/fd/%d/%s", programDirFD, filepath.Base(p.cmd.Path))
	}
	if p.world.plan.Programs.HasSDK { // Some program uses the Antithesis SDK, which writes its assertions to a file.
		if p.asserts.file, err = overlay.AnonymousFile(flow.AssertionFile); err != nil {
			return err
		}
		p.inheritFile(p.asserts.file, assertion.OutputFD)
	}
	p.sendMachineSettings()
	p.observeGoroutines()
	p.tellDebugger(Debugger.BeforeStart)
	return errors.Join(p.control.Start(p.cmd, now, skew), p.control.SetTimeout(p.world.stepLimit()))
}

// sendMachineSettings passes the settings of the machine to the program: ephemeral ports, disk journaling and disk
// faults.
func (p *process) sendMachineSettings() {
	p.control.SetNativeChildren(p.host.hasNativeChildren())
	p.control.SkipPorts(p.host.machine.portOffset)
	if p.disk != nil {
		p.control.WatchFiles()
	}
	p.sendDiskFaults()
}

// sendDiskFaults tells the program the current faults and sync delay of its disk.
func (p *process) sendDiskFaults() {
	home := p.host.machine
	faults := home.faults
	if p.world.plan.DiskModel == scenario.FirstModel {
		faults |= overlay.FirstModel
	}
	p.control.SetDiskFaults(faults, time.Duration(home.syncDelay)*time.Microsecond)
}

// updateDisk calls update on the model of the program's disk, if it has one.
func (p *process) updateDisk(update func(*disk.Disk) error) {
	if p.disk == nil {
		return
	}
	if err := update(p.disk); err != nil {
		abortRun("reading mapped files", err)
	}
}

// inheritFile makes the program inherit file as descriptor at, which must be higher than all that were assigned
// before.
func (p *process) inheritFile(file *os.File, at int) {
	const standard = 3
	p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, make([]*os.File, at-standard-len(p.cmd.ExtraFiles))...)
	p.cmd.ExtraFiles = append(p.cmd.ExtraFiles, file)
}

// hostDir is the path by which a program refers to its host's directory.
const hostDir = "/proc/self/cwd"

// environment returns the fixed environment of a simulated program.
func environment(host string, hosts []string) []string {
	return []string{
		"PATH=/usr/local/bin:/usr/bin:/bin", "PWD=" + hostDir, "HOME=" + hostDir, "TMPDIR=" + hostDir, "TZ=UTC", "LANG=C",
		"USER=gyre", "GOTRACEBACK=all",
		"GODEBUG=netdns=go,madvdontneed=0", // the last saves page faults
		"GYRE_HOST=" + host, "GYRE_HOSTS=" + strings.Join(hosts, " "),
	}
}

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
	p.observeGoroutines()
	return errors.Join(p.control.Enter(), p.control.SetTimeout(p.world.stepLimit()))
}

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
		out.Note(Message{Kind: Output, Text: string(p.output.line)})
		p.flow.Print(flow.Output, string(p.output.line), p.output.read)
		p.output.line = nil
	}
	// Wait has had no effect on a process that another program started, since only the parent can reap it.
	if isChild := p.host.pid != 0; isChild {
		overlay.AwaitExit(p.host.pid, stepTimeout)
		why = cmp.Or(why, "ended") // only its parent learns the exit status
	} else if why == "" {
		why, p.exit = p.cmd.ProcessState.String(), classifyExit(p.cmd.ProcessState)
	}
	out.Note(Message{Kind: Exit, Text: why})
	p.flow.Exit(why)
	out.Exit(p.restartDelay())

	p.release()
	p.world.killChildren(p.host)  // as in a container, the end of a machine's main program ends all others there
	p.world.wakeColocated(p.host) // another program on the machine may be waiting for this exit
}

// restartDelay returns the time from now until the program's next periodic start, or -1 if it is not restarted.
func (p *process) restartDelay() sim.Duration {
	if p.finishStep() || p.shutdown.startOwed {
		return 0
	}
	if p.restartPeriod <= 0 {
		return -1
	}
	if delay := p.began.Add(p.restartPeriod).Sub(p.world.Now()); delay > 0 {
		return max(delay, p.world.crashLoopBackoff(p))
	}
	return 0
}

// kill ends the process with SIGKILL and releases its resources. It does nothing if p is nil or has already ended.
func (p *process) kill() {
	if !p.IsRunning() {
		return
	}
	if p.cmd.Process != nil { // starting it has not failed
		p.tellDebugger(Debugger.BeforeKill)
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
		p.recordSchedule()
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
