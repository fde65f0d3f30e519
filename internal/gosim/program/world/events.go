package world

import (
	"regexp"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/sim"
)

// The world observes its own kernel, to carry what happens there over to processes, connections and disks.

// Input implements sim.Observer.
func (w *world) Input(s sim.Stamp, in *sim.Input[Message]) {
	if in.Kind == sim.Command && in.Msg.Kind == Signal {
		w.hosts[s.Node-1].judged.Signaled()
	}
	if w.plan.Baseline != nil && in.Kind == sim.Deliver && in.Msg.Kind == Records && len(in.Msg.data()) > 0 {
		w.recordReply(w.hosts[in.From-1], w.hosts[s.Node-1], s.At)
		w.traffic.receive(route{w.hosts[in.From-1].machine.id, w.hosts[s.Node-1].machine.id}, in.Conn)
	}
	if w.plan.Baseline != nil && in.Kind == sim.Up && in.Accepted { // The dialer begins it, whoever speaks first.
		w.traffic.conversation(route{w.hosts[in.From-1].machine.id, w.hosts[s.Node-1].machine.id}, in.Conn)
	}
}

// Event implements sim.Observer. It mirrors kernel faults in the OS processes, the TCP model and the disks. In
// particular it kills the process of a crashed host, since the kernel does not notify a node of its crash.
func (w *world) Event(_ sim.Time, e sim.Outside) {
	switch e.Kind() {
	case sim.Crashed:
		h := w.hosts[e.Node-1]
		h.proc.kill()
		w.killChildren(h)
		w.wakeColocated(h)
		w.clearRoles(e.Node)
	case sim.Paused:
		if proc := w.hosts[e.Node-1].proc; proc != nil {
			proc.paused = true
		}
	case sim.LinkCut, sim.LinkMended:
		w.partitionChildren(e.Node, e.Peer, e.Kind() == sim.LinkCut)
		w.network.SetCut(e.Node, e.Peer, e.Kind() == sim.LinkCut)
	// One end has dropped its connections. Scenarios saved by an earlier release run without this model.
	case sim.HalfOpened:
		if !w.plan.IsFromEarlierRelease() {
			w.network.MarkHalfOpen(e.Node, e.Peer)
		}
	// A restart that was due before a power loss ends that loss. Otherwise the program would run, and stay unreachable.
	case sim.Started, sim.Restarted:
		w.network.PowerOn(e.Node)
	case sim.Wiped:
		w.resetDisk(w.hosts[e.Node-1])
	}
}

// RoundTrip implements network.Kernel.
func (w *world) RoundTrip() sim.Duration {
	_, roundTrip, _ := w.Horizon()
	return roundTrip
}

// Schedule implements network.Kernel.
func (w *world) Schedule(at sim.Time, do func()) { w.timeline.Add(at, do) }

// Effect implements sim.Observer. It tells the judge what the programs report: their output, their assertions, their
// use of something that is not simulated, and their exits.
func (w *world) Effect(s sim.Stamp, e *sim.Effect[Message]) {
	h, text := w.hosts[s.Node-1], e.Msg.Text
	// Sending counts as activity, although there is no line of output.
	if e.Kind == sim.Send {
		w.recordActivity(h, "")
	}
	if e.Kind != sim.Note {
		return
	}
	switch e.Msg.Kind {
	case Output:
		w.recordActivity(h, text)
		w.judge.Printed(h.judged, s.At, text)
		w.recordAcknowledgement(h)
		w.assignRoles(h.machine.id, text)
		w.startAfterSetup()
	case Asserts:
		w.judge.Asserted(h.judged, text)
	case Missing: // the program needed something that is not simulated
		w.judge.Missing(h.judged, e.Msg.String())
	case Exit:
		w.clearRoles(s.Node)
		w.judge.Exited(h.judged, h.proc.exit, text)
	}
}

// election matches server output that suggests a leader election.
var election = regexp.MustCompile(`(?i)\b(leader|candidate|elect(ed|ion|ing)|votes?|primary|term|epoch)\b`)

// recordActivity notes, during a baseline run, that h sent or printed something. It tracks each client's last
// activity before the faults end, and server output that looks like an election.
func (w *world) recordActivity(h *host, line string) {
	if r := w.plan.Baseline; r != nil && h.group.Client && h.check == nil && !w.judge.FaultsHaveEnded() {
		r.Last[h.machine.name] = w.Now()
	} else if r != nil && !h.group.Client && election.MatchString(line) {
		r.AddVote(w.Now())
	}
}

// recordReply notes, during a baseline run, that data from the host from has arrived at the host to.
func (w *world) recordReply(from, to *host, at sim.Time) {
	const maxReplies = 10_000
	events := w.plan.Baseline
	if from.serverKind != nil && from != to && len(events.Replies) < maxReplies {
		events.Replies = append(events.Replies, scenario.Reply{Server: from.machine.name, Client: to.machine.name, At: at})
	}
}

// resolver finds the hosts that directives name at present.
type resolver struct {
	harness.Cast
	holders map[string]sim.NodeID // of roles
}

// Hosts implements harness.Resolver. A role stands for its current holder, or for no host if it is vacant.
func (r resolver) Hosts(names []string) []sim.NodeID {
	var ids []sim.NodeID
	for _, name := range names {
		if id, role := r.holders[name]; !role {
			ids = append(ids, r.Cast.Hosts([]string{name})...)
		} else if id != 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// assignRoles gives host id every role whose pattern matches a line of its output.
func (w *world) assignRoles(id sim.NodeID, line string) {
	for _, r := range w.plan.Roles {
		if r.Says.MatchString(line) {
			w.roles[r.Name] = id
		}
	}
}

// clearRoles takes all roles from a program that has ended.
func (w *world) clearRoles(id sim.NodeID) {
	for _, r := range w.plan.Roles {
		if w.roles[r.Name] == id {
			w.roles[r.Name] = 0
		}
	}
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
