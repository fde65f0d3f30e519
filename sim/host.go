package sim

// host is a machine with one process.
type host[M Canonical] struct {
	id         NodeID
	name       string
	hash       uint64 // of the name
	boot       func(life uint32) Node[M]
	node       Node[M] // nil while down
	life       uint32
	up         bool
	booted     bool // its first step is done: before, there is no state to look at
	paused     bool
	crashAfter int // set by CrashAfter: the number of effects plus one; 0 if it was not called
	skew       Duration
	slowdown   Duration // lanes take this many times as long
	timers     timers
	lanes      []lane[M]
	links      []*link // to each host, by NodeID, as far as used
	backlog    []event
	early      []event // datagrams and dials that have arrived between the start of the process and its Boot
	heldDials  []int32 // the payloads of the dials that wait for the paused process
	disk       Disk[M]
	// its process has exited and restarted by itself, so the disk is part of its state
	selfRestarts bool
}

// Sources of events inside a host, for ranks in shuffled runs: events of one source keep their order.
const (
	sourceTimers = 1 << 60
	sourceLane   = 2 << 60
	sourceConn   = 3 << 60
	sourceOuter  = 4 << 60
)

// boot starts the host's process.
func (w *World[M]) boot(h *host[M], why OutsideKind) {
	Assert(!h.up, "host %s is up already", h.name)
	h.life++
	h.up, h.booted, h.paused = true, false, false
	h.node = h.boot(h.life)
	w.recordExternal(why, h.id, 0)
	i := w.storePayload(Input[M]{Kind: Boot, Life: h.life, Disk: &h.disk}, h.life)
	w.schedule(w.now, evInput, h.id, i, outerSource(h.id))
}

// releaseEarly puts the events that have waited for the host's Boot back into the queue.
func (w *World[M]) releaseEarly(h *host[M]) {
	for _, e := range h.early {
		e.at = w.now
		w.enqueue(&e, outerSource(h.id))
	}
	h.early = nil
}

// outerSource is the source of the events that reach a host from outside, or from its own dials.
func outerSource(id NodeID) uint64 { return sourceOuter | uint64(id) }

func laneSource(host NodeID, lane LaneID) uint64 { return sourceLane | uint64(host)<<8 | uint64(lane) }

// runs reports whether the host still runs the process with the given start count, and has not crashed or restarted.
func (h *host[M]) runs(life uint32) bool { return h.up && h.life == life }

// killProcess ends the host's process. Its memory, timers, worker pools (lanes), events held back by a pause, and
// connections are lost; the disk remains.
func (w *World[M]) killProcess(h *host[M]) {
	h.up, h.paused = false, false
	h.node, h.crashAfter, h.heldDials = nil, 0, nil
	h.timers.clear()
	for i := range h.lanes {
		h.lanes[i].clear()
	}
	for _, e := range h.backlog {
		if hasPayload := e.kind != evWake; hasPayload {
			w.freePayload(e.payload)
		}
	}
	h.backlog = h.backlog[:0]
	w.releaseEarly(h)
	w.closeAllConns(h.id)
}

// stepAndApply lets the host's node take a step, and applies its effects.
func (w *World[M]) stepAndApply(h *host[M], in *Input[M]) {
	w.stepNode(h, in)
	w.applyEffects(h)
}

// stepNode passes one input to the host's node, after numbering the step, folding the input into the digest and
// showing it to the observers. The node's effects are left in w.out.
func (w *World[M]) stepNode(h *host[M], in *Input[M]) {
	w.step++
	w.stamp.Step, w.stamp.Cause, w.stamp.Root, w.stamp.At, w.stamp.Node = w.step, w.cause, w.root, w.now, h.id
	// Whatever the node does now is caused by this step.
	w.cause = w.step
	if !w.cfg.NoDigest {
		w.digestInput(h, in)
	}
	for _, o := range w.observers.inputs[in.Kind] {
		o.Input(w.stamp, in)
	}
	w.out.Reset()
	now := w.now
	if w.monotonic {
		w.out.wallOffset = h.skew
	} else {
		now = now.Add(h.skew)
	}
	h.node.Step(now, in, &w.out)
	h.booted = true
}

// applyEffects carries out, in order, the actions (effects) that a node requested in its last step, adding each to the
// run's hash and showing it to the observers. It stops at an Exit effect or at the crash point set by CrashAfter, and
// then ends the process. After Exit it also schedules the restart.
func (w *World[M]) applyEffects(h *host[M]) {
	numToApply := len(w.out.effects)
	if crashArmed := h.crashAfter > 0; crashArmed { // crashAfter counts from 1, so that 0 can mean no crash
		effectsBeforeCrash := h.crashAfter - 1
		numToApply = min(numToApply, effectsBeforeCrash)
	}
	exited, downtime := false, Duration(0)
	for i := range w.out.effects[:numToApply] {
		e := &w.out.effects[i]
		if !w.cfg.NoDigest {
			w.digestEffect(e)
		}
		const lastKind = Refused // An invalid kind must not overrun the table: applyEffect reports it.
		for _, o := range w.observers.effects[min(e.Kind, lastKind)] {
			o.Effect(w.stamp, e)
		}
		if e.Kind == Exit {
			exited, downtime = true, e.After
			break
		}
		w.applyEffect(h, e)
	}

	switch {
	case h.crashAfter > 0:
		w.recordExternal(Crashed, h.id, 0)
		w.killProcess(h)
	case exited:
		w.killProcess(h)
		w.scheduleRestart(h, downtime)
	default:
		w.scheduleWakeup(h) // The effects may have armed a timer.
	}
}

// scheduleRestart starts the host's process again when downtime has passed after its exit, or never if that is
// negative.
func (w *World[M]) scheduleRestart(h *host[M], downtime Duration) {
	if downtime < 0 {
		return
	}
	h.selfRestarts = true
	// The event has no input. Its payload only says which start of the process has ended.
	payload := w.storePayload(Input[M]{}, h.life)
	w.schedule(w.now.Add(downtime), evRestart, h.id, payload, outerSource(h.id))
}

// applyEffect carries out one action (effect) that the node on host h requested: on the network, its disk, its timers,
// its worker pools, or the history of client operations.
func (w *World[M]) applyEffect(h *host[M], e *Effect[M]) {
	switch e.Kind {
	case Send:
		w.send(h, e.Conn, &e.Msg)
	case Datagram:
		w.sendDatagram(h, e.Peer, e.Msg, e.Op)
	case Dial:
		w.dial(h, e.Peer, e.Msg)
	case Close:
		w.close(h, e.Conn)
	case Save:
		h.disk.Put(e.File, e.Slot, e.Msg)
	case Erase:
		h.disk.Delete(e.File, e.Slot)
	case Arm:
		h.timers.arm(e.Timer, w.now.Add(max(e.After, 0)), w.cause, w.root)
	case Disarm:
		h.timers.disarm(e.Timer)
	case Reply:
		w.reply(e.Op, e.Msg)
	case Defer:
		w.deferTask(h, e.Lane, &e.Msg)
	// These are only for observers.
	case Note, Refused:
	default:
		Fail("host %s: effect of kind %d", h.name, e.Kind)
	}
}
