package world

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A program may start child processes. Those built by Gyre are simulated too: each gets a kernel host, but shares its
// parent's machine and address. All others are native children, see below.

// localLatency is the latency of messages between programs on the same host.
const localLatency = 20 * sim.Microsecond

// joinPoll is how often the simulator looks whether a new program has connected.
const joinPoll = 50 * time.Microsecond

// maxChildren limits how many child processes one host may start.
const maxChildren = 5000

// colocated returns the simulator's node IDs of all programs on the same machine as h: the main program and its
// simulated child processes, each of which is a node of its own.
func (w *world) colocated(h *host) []sim.NodeID {
	if h.machine.children == 0 {
		return []sim.NodeID{h.machine.id}
	}
	var all []sim.NodeID
	for _, other := range w.hosts {
		if other.machine == h.machine {
			all = append(all, other.id)
		}
	}
	return all
}

// registerChild records that p has started the OS process pid, and returns the child's number on this machine. A
// child built by Gyre joins the simulation once it connects. Any other child runs natively until it blocks.
func (p *process) registerChild(pid int) int {
	w, machine := p.world, p.host.machine
	machine.children++
	number := machine.children
	if number > maxChildren {
		abortRun("starting programs", fmt.Errorf("%s has started more than %d", machine.name, maxChildren))
	}
	// Tell the parent that it is not alone on its machine, and which number it has there.
	p.control.SetProcessIndex(p.number(), p.host.parent)
	if err := proctree.Available(); err != nil { // children are tracked through /proc
		abortRun("starting a program", err)
	}
	// What the child is can be decided only once it is blocked, since a shell may be about to exec a simulated program.
	w.awaitIdle(machine)
	if !w.joinListener.IsWaiting(pid) {
		w.judge.Outcome.HadNativeChildren = true
		p.awaitNativeChildren()
		return number
	}
	w.normalizeModTimes(machine) // such a shell may have written files
	w.addChildHost(p, pid)
	w.syncNativeChildren(machine) // and it may have started other programs
	return number
}

// number returns the number of the program on its machine. The main program is 0.
func (p *process) number() int {
	if p.host.pid == 0 {
		return 0
	}
	return p.host.children
}

// addChildHost adds a simulator node for pid, a child process of p that has connected to the simulator. It links the
// node to all others and schedules its start.
func (w *world) addChildHost(p *process, pid int) {
	w.joinListener.Claim(pid)
	machine := p.host.machine
	name := fmt.Sprint(machine.name, "/", machine.children)
	exe, _ := os.Readlink(fmt.Sprintf("/proc/%d/exe", pid))
	group := scenario.Group{Command: filepath.Base(exe), Client: true}
	// For a child, the field children holds its own number on the machine.
	child := &host{name: machine.name, machine: machine, children: machine.children, group: group}
	// The field parent is offset by one, because 0 means no parent.
	child.parent, child.pid = 1+p.number(), pid
	w.hosts = append(w.hosts, child)
	child.judged = w.judge.AddHost(child.name, group, machine.judged, nil)

	stream := w.plan.Seed.Stream("program/" + name)
	// The simulator calls this function each time the node boots; life counts the boots.
	child.id = w.AddHost(name, nil, func(life uint32) sim.Node[Message] {
		config := runConfig(w.plan, stream.At(uint64(life)))
		// A child that has called exec boots again in the process that it has. At the first boot, wrap the OS process, which
		// is running already.
		if !child.adoptExecProcess(config) {
			osProcess, _ := os.FindProcess(pid)
			child.proc = w.newProcess(child, &exec.Cmd{Path: exe, Args: []string{exe}, Process: osProcess}, config)
			child.proc.alreadyStarted = true
		}
		return child.proc
	})

	w.linkChild(child)
	w.traceEvent("starts "+child.group.Command, machine.id)
	w.timeline.Add(w.Now(), func() { w.Start(child.id) })
}

// linkChild connects the node of a new child process to all others. It inherits the links and partitions of its
// machine, and has fast local links to the programs on that machine.
func (w *world) linkChild(child *host) {
	machine := child.machine
	for _, other := range w.hosts {
		if other == child { // it is the last in the list
			break
		}
		link := defaultLink
		if other.machine == machine {
			link.Latency, link.Jitter = localLatency, 0
		}
		if known, ok := w.links[[2]sim.NodeID{machine.id, other.machine.id}]; ok {
			link = known
		}
		w.SetLink(child.id, other.id, link)
		w.SetLink(other.id, child.id, link)
		if w.network.Separated(machine.id, other.machine.id) {
			w.Cut(child.id, other.id)
			w.Cut(other.id, child.id)
		}
	}
}

// wakeColocated gives the other programs on h's machine an empty input, so that they recheck what they are blocked
// on, such as a pipe or the exit of a child.
func (w *world) wakeColocated(h *host) {
	if h.machine.children == 0 {
		return
	}
	// Do it at the same virtual time, but after the current step.
	w.timeline.Add(w.Now(), func() {
		others := w.colocated(h)
		if h.hasNativeChildren() { // a shell may have started its next command when h ended
			w.syncNativeChildren(h.machine)
		}
		for _, id := range others {
			if id != h.id && w.Up(id) {
				w.Command(id, Message{Kind: Records}) // no records: the input only wakes the program
			}
		}
	})
}

// killChildren crashes all simulated children when the main program of a machine has ended, as a container does.
func (w *world) killChildren(h *host) {
	if h.machine != h || h.children == 0 {
		return
	}
	for _, id := range w.colocated(h) {
		if id != h.id && w.Up(id) {
			w.timeline.Add(w.Now(), func() { w.Crash(id) })
		}
	}
}

// findListener finds the target of a dial: a running program other than caller that listens on port. It searches the
// given machine or, if machineID is 0, the caller's machine and then all others.
//
// If there is such a program, both results are its ID. Otherwise found is 0, and fallback is a program to which the
// dial can be sent in order to be refused, preferably the given machine's main program.
func (w *world) findListener(caller *process, machineID sim.NodeID, port uint64) (found, fallback sim.NodeID) {
	const anyMachine = 0
	fallback = machineID
	for _, ownMachineOnly := range []bool{true, false} {
		for _, h := range w.hosts {
			inThisPass := !ownMachineOnly || h.machine == caller.host.machine
			onWantedMachine := machineID == anyMachine || h.machine.id == machineID
			if isCandidate := h.proc != caller && inThisPass && onWantedMachine; !isCandidate {
				continue
			}
			if w.Up(h.id) && h.proc.ports[port] {
				return h.id, h.id
			}
			// The fallback must be a program other than the caller. If it is not, take the first candidate.
			if fallback == anyMachine || fallback == caller.host.id {
				fallback = h.id
			}
		}
	}
	return 0, fallback
}

// partitionChildren extends a partition between two machines, or its healing, to the links of their child
// processes.
func (w *world) partitionChildren(from, to sim.NodeID, cut bool) {
	a, b := w.hosts[from-1], w.hosts[to-1]
	// Only a link between two main programs is extended, and only if one of them has children.
	if a.machine != a || b.machine != b || a.children+b.children == 0 {
		return
	}
	apply := w.Mend
	if cut {
		apply = w.Cut
	}
	w.timeline.Add(w.Now(), func() {
		for _, x := range w.colocated(a) {
			for _, y := range w.colocated(b) {
				// The link between the two main programs has been changed already.
				if x != from || y != to {
					apply(x, y)
				}
			}
		}
	})
}

// A native child is a child process that Gyre has not built, such as sh or git. The simulator cannot schedule it, but
// it keeps this invariant: whenever a simulated program runs, all native children on its machine are blocked. After
// each system call that may wake one, the program hands control to the simulator, which waits until they are all
// blocked again. What the program sees of them therefore does not depend on how fast they are.
//
// A machine's main program adopts the orphans among its descendants, so its process tree is the whole machine.

// nativeTimeout is the real time for which processes outside the simulation may run without all of them blocking.
const nativeTimeout = 2 * time.Minute

// abortAsBusy ends a run in which processes of h that are outside the simulation never block.
func abortAsBusy(h *host) {
	abortRun(h.name, limitError(fmt.Sprintf("a process that Gyre does not simulate has run for %s without waiting",
		nativeTimeout)))
}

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
		abortAsBusy(machine)
	}
	for _, p := range machine.native {
		if p.Sleeps && w.realSleep == "" {
			w.realSleep = fmt.Sprintf("%s on %s sleeps in real time, since Gyre has not built it", p.Name(), machine.name)
		}
	}
}

// reportRealSleep says that a native child has slept in real time, if one has. When it woke depended on the speed of
// the machine, so a violation is no evidence against the programs.
func (w *world) reportRealSleep(o *expect.Outcome) {
	switch {
	case w.realSleep == "" || w.plan.IsFromEarlierRelease(): // In those, even sleep(1) was real.
	case o.Violation == nil:
		o.Unjudged = append(o.Unjudged, cli.Remark(cli.Limit, "%s, so the run may not reproduce", w.realSleep))
	default:
		o.WithholdVerdict("real-sleep", w.realSleep)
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
		w.Command(id, Message{Kind: Signal, Text: fmt.Sprint(signal)})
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
