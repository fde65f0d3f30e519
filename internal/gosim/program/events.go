package program

import "gyre/sim"

// The world observes its own kernel, to carry what happens there over to processes, connections and disks.

// Input implements sim.Observer.
func (w *world) Input(s sim.Stamp, in *sim.Input[Message]) {
	if in.Kind == sim.Command && in.Msg.Kind == Signal {
		w.hosts[s.Node-1].judged.Signaled()
	}
	if w.plan.Baseline != nil && in.Kind == sim.Deliver && in.Msg.carriesData() {
		w.recordReply(w.hosts[in.From-1], w.hosts[s.Node-1], s.At)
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
	case sim.Started:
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
		w.assignRoles(h.machine.id, text)
	case Asserts:
		w.judge.Asserted(h.judged, text)
	case Missing: // the program needed something that is not simulated
		w.judge.Missing(h.judged, e.Msg.String())
	case Exit:
		w.clearRoles(s.Node)
		w.judge.Exited(h.judged, h.proc.exit, text)
	}
}
