// Package program runs unmodified Go programs in a deterministic simulation, with fault injection.
//
// Each simulated host runs one program, built by gyre build, as an operating system process. The process runs
// until all its goroutines are blocked, then reports what it sent and when its next timer is due. That is one step
// of a sim.Node. The clock, network, faults and trace are therefore those of package sim (called the kernel here),
// and every run is reproducible from its seed.
package program

import (
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/program/disk"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/network"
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
	began          sim.Time     // when it started
	needsStdin     bool         // the plan may send it lines of input
	alreadyStarted bool         // the OS process already exists: it is a child, or has called exec
	execs          bool         // it is about to exec another simulated program
	restartPeriod  sim.Duration // measured from began; 0 means no restart

	paused     bool      // it is paused, or has just been resumed and is collecting its inputs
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

// newProcess returns a process, not yet started, that will run cmd on h.
func (w *world) newProcess(h *host, cmd *exec.Cmd, config overlay.RunConfig) *process {
	p := &process{
		world: w, host: h, disk: h.machine.disk, output: &h.machine.output, asserts: &h.machine.asserts,
		cmd: cmd, config: config, began: w.Now(), ports: map[uint64]bool{}, unixSockets: map[uint64]uint16{},
	}
	h.judged.Started(p.began)
	p.conns = w.network.Attach(h.id, p)
	return p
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
		if err := p.start(now, skew); err != nil {
			abortRun("starting "+name, err)
		}
	default:
		mayRun := p.queueInput(in)
		if !mayRun { // The program is resuming from a pause, and first collects all inputs that were held back.
			out.Arm(resumeTimer, 0) // fires after the other inputs of this moment
			return
		}
		p.deliverQueuedInput(in, now, skew)
	}
	p.completeStep(now, skew, out)
}

// deliverQueuedInput resumes the program with the queued inputs, of which in is the latest. A program that has run
// ahead got them in advance, so they are dropped.
func (p *process) deliverQueuedInput(in *sim.Input[Message], now time.Time, skew time.Duration) {
	if p.ahead {
		sim.Assert(in.Kind == sim.Expire || in.Kind == sim.Deliver, "%s is ahead of what happens to it", p.host.name)
		p.input = p.input[:0]
		return
	}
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
	return p.world.finalChecks && p.host.isPureClient() || p.world.judge.StaysDown(p.host.judged)
}

// IsRunning reports whether the process has begun to start and has not been released. p may be nil.
func (p *process) IsRunning() bool { return p != nil && (p.control != nil || p.server != nil) }

// grantLookahead lets the program run ahead of the simulator up to the first time at which something unforeseen can
// reach it. That saves context switches. The program gets the messages that will arrive until then in advance.
func (p *process) grantLookahead() {
	w := p.world
	if !lookahead || p.mayBeDisturbed() {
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

// mayBeDisturbed reports whether something can affect the program at any time, without notice: a test program or a
// Kubernetes cluster, which inject faults, a pending power loss, or a child process on its machine.
func (p *process) mayBeDisturbed() bool {
	injectsFaults := p.world.judge.HasRunningTests() || p.world.cluster != nil
	return injectsFaults || p.host.pendingPowerLoss != nil || p.host.machine.children > 0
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
	p.world.Command(p.id(), Message{Records, records})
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
