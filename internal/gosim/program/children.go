package program

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"gyre/internal/gosim/overlay"
	"gyre/internal/gosim/proctree"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A program may start child processes. Those built by Gyre are simulated too: each gets a kernel host, but shares its
// parent's machine and address. All others are native children, see native.go.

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
	if w.awaitJoinRequest(pid) {
		w.addChildHost(p, pid)
	} else {
		p.awaitNativeChildren()
	}
	return number
}

// awaitJoinRequest waits until the OS process pid has connected to the simulator, and reports whether it has. It gives
// up if the process has ended or was not built by Gyre, or after stepTimeout.
func (w *world) awaitJoinRequest(pid int) bool {
	for began := time.Now(); w.isSimulated(pid) && time.Since(began) < stepTimeout; proctree.Pause(joinPoll) {
		w.abortIfCanceled()
		if slices.Contains(w.joinListener.Pending(), pid) {
			return true
		}
	}
	return false
}

// number returns the number of the program on its machine. The main program is 0.
func (p *process) number() int {
	if p.host.pid == 0 {
		return 0
	}
	return p.host.children
}

// isSimulated reports whether the OS process pid is alive and runs an executable built by Gyre.
func (w *world) isSimulated(pid int) bool {
	exe := fmt.Sprintf("/proc/%d/exe", pid)
	name, err := os.Readlink(exe)
	if err != nil {
		return false
	}
	if _, known := w.builtByGyre[name]; !known {
		w.builtByGyre[name] = overlay.CheckBinary(exe) == nil
	}
	return w.builtByGyre[name]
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

// machineObserver wraps an observer so that it sees one host per machine, numbered as in Plan.Cast. The output of
// child processes is attributed to their machine; their other events are hidden.
type machineObserver struct {
	w  *world
	to sim.Observer[Message]
}

// visibleID returns the number under which observers see the machine of node id, and whether that node is the machine's
// main program and not a child process.
func (m machineObserver) visibleID(id sim.NodeID) (number sim.NodeID, isMain bool) {
	if id == 0 {
		return 0, true
	}
	h := m.w.hosts[id-1]
	return h.machine.number, h.machine == h
}

// Input implements sim.Observer. It forwards the inputs of main programs, with hosts renumbered. Inputs of child
// processes and empty wake-up commands are hidden.
func (m machineObserver) Input(s sim.Stamp, in *sim.Input[Message]) {
	node, isMain := m.visibleID(s.Node)
	if !isMain || in.Kind == sim.Command && in.Msg == (Message{}) {
		return
	}
	s.Node = node
	if from, _ := m.visibleID(in.From); from != in.From {
		other := *in
		other.From = from
		in = &other
	}
	m.to.Input(s, in)
}

// Effect implements sim.Observer. It forwards the effects of main programs, with hosts renumbered. Of a child
// process it forwards only the notes, such as output, and not its exit.
func (m machineObserver) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	node, isMain := m.visibleID(s.Node)
	if !isMain && (e.Kind != sim.Note || e.Msg.Kind == Exit) {
		return
	}
	s.Node = node
	if peer, _ := m.visibleID(e.Peer); peer != e.Peer {
		other := *e
		other.Peer = peer
		e = &other
	}
	m.to.Effect(s, e)
}

// Event implements sim.Observer. It forwards only events that involve no child process.
func (m machineObserver) Event(at sim.Time, e sim.Outside) {
	var a, b bool
	e.Node, a = m.visibleID(e.Node)
	e.Peer, b = m.visibleID(e.Peer)
	if a && b {
		m.to.Event(at, e)
	}
}
