package simtest

import "gyre/sim"

// A Process is the clock, the network and the disk of code that is driven by callbacks, as many libraries are. Its
// methods may be called only from its start function and its callbacks. For connections, lanes or a state fingerprint,
// implement sim.Node instead.
type Process[M sim.Canonical] struct {
	// Receive is called for each datagram, and with from 0 for each Bed.Command. If it is nil, they are dropped.
	Receive func(from sim.NodeID, m M)
	// Serve is called for each Request of another process. It may call reply at once, in a later callback, or never.
	Serve func(from sim.NodeID, m M, reply func(M))

	bed        *Bed[M]
	host       sim.NodeID
	out        *sim.Outbox[M] // nil between steps
	now        sim.Time
	log        []M
	timers     []*processTimer // by ID; nil if the ID is free
	freeTimers []sim.TimerID
	pending    map[sim.OpID]func(M) // by the tag of the reply
	roots      uint64               // the latest timerKey.root that it has made up
	firing     *processTimer
}

type processTimer struct {
	name     timerName
	period   sim.Duration // 0 if it fires once
	fire     func()
	hasFired bool
	root     uint64 // see timerKey
}

// AddProcess adds a host like AddHost. It calls start with a fresh Process each time the host starts.
func (b *Bed[M]) AddProcess(name string, start func(p *Process[M])) sim.NodeID {
	return b.AddHost(name, nil, func(uint32) sim.Node[M] {
		// The process starts here and not in its first step, so that checks always find what start has built.
		n := &processNode[M]{process: Process[M]{
			bed: b, out: sim.NewOutbox[M](nil), now: b.Now(), pending: map[sim.OpID]func(M){},
		}}
		id := b.hostNames().Hosts([]string{name})[0]
		disk := b.Disk(id)
		n.process.host, n.process.roots = id, uint64(id)<<32
		for _, slot := range disk.Slots(0) {
			record, _ := disk.Get(0, slot)
			n.process.log = append(n.process.log, record)
		}
		start(&n.process)
		n.startEffects, n.process.out = n.process.out.Effects(), nil
		return n
	})
}

// Now returns the time on the host's clock. A skew applies from the first callback on.
func (p *Process[M]) Now() sim.Time { return p.now }

// Every calls tick periodically until the process crashes.
func (p *Process[M]) Every(period sim.Duration, tick func()) {
	sim.Assert(period > 0, "Process.Every: the period must be positive, not %s", period)
	p.arm(period, &processTimer{name: nameOfCallback(tick), period: period, fire: tick})
}

// After calls f once after a delay, unless the process has crashed or called stop by then.
func (p *Process[M]) After(delay sim.Duration, f func()) (stop func()) {
	return p.arm(delay, &processTimer{name: nameOfCallback(f), fire: f})
}

func (p *Process[M]) arm(delay sim.Duration, t *processTimer) (stop func()) {
	if len(p.freeTimers) == 0 {
		p.freeTimers, p.timers = append(p.freeTimers, sim.TimerID(len(p.timers))), append(p.timers, nil)
	}
	id := p.freeTimers[0]
	p.freeTimers, p.timers[id] = p.freeTimers[1:], t
	p.outbox().Arm(id, delay)
	switch h := p.bed.hold; {
	case h != nil && h.current.timer != nil:
		t.root = h.current.timer.root
	case p.firing != nil:
		t.root = p.firing.root
	default:
		p.roots++
		t.root = p.roots
	}
	p.bed.recordTimer(t.name, false)
	if p.bed.findsTimerLines() {
		p.bed.lines.stacks[hostTimer{p.host, id}] = currentStack()
	}
	return func() {
		if p.timers[id] == t {
			p.outbox().Disarm(id)
			p.release(id)
		}
	}
}

func (p *Process[M]) release(id sim.TimerID) {
	p.timers[id], p.freeTimers = nil, append(p.freeTimers, id)
}

func (p *Process[M]) expire(id sim.TimerID) {
	t := p.timers[id]
	if !t.hasFired {
		t.hasFired = true
		p.bed.recordTimer(t.name, true)
	}
	if t.period == 0 {
		p.release(id)
	}
	p.firing = t
	t.fire()
	p.firing = nil
	if t.period > 0 {
		p.out.Arm(id, t.period)
	}
}

// Request sends m to the Serve function of another process. Unless this process crashes, it calls done once: with the
// reply, or with ok false after the timeout. Both messages are datagrams, and nothing is repeated. A request that has
// timed out may still take effect, but its reply is dropped.
func (p *Process[M]) Request(to sim.NodeID, m M, timeout sim.Duration, done func(reply M, ok bool)) {
	sim.Assert(timeout > 0, "Process.Request: the timeout must be positive, not %s", timeout)
	// A request has an even tag, which is unique in the run, and its reply has the next one.
	p.bed.requests++
	tag := sim.OpID(2 * p.bed.requests)
	p.sendTagged(to, m, tag)
	stop := p.arm(timeout, &processTimer{name: nameOfCallback(done), fire: func() {
		var none M
		delete(p.pending, tag+1)
		done(none, false)
	}})
	p.pending[tag+1] = func(reply M) {
		stop()
		delete(p.pending, tag+1)
		done(reply, true)
	}
}

func (p *Process[M]) sendTagged(to sim.NodeID, m M, tag sim.OpID) {
	p.outbox().Put(sim.Effect[M]{Kind: sim.Datagram, Peer: to, Msg: m, Op: tag})
}

func (p *Process[M]) receiveTagged(from sim.NodeID, m M, tag sim.OpID) {
	if tag%2 == 0 {
		sim.Assert(p.Serve != nil, "a process that gets a Request must set Process.Serve")
		p.Serve(from, m, func(reply M) { p.sendTagged(from, reply, tag+1) })
	} else if done := p.pending[tag]; done != nil {
		done(m)
	}
}

// Datagram sends a message, which may be lost or overtaken. Hosts are numbered from 1, in the order of their addition.
func (p *Process[M]) Datagram(to sim.NodeID, m M) { p.outbox().Datagram(to, m) }

// Append writes a record to the host's disk. If the host crashes just before the write, Append does not return, and
// the callback ends there. Only the start function always runs to its end, so that checks find what it builds.
func (p *Process[M]) Append(record M) {
	p.outbox().Save(0, uint64(len(p.log)), record)
	p.log = append(p.log, record)
}

// Log returns the records on the host's disk, oldest first. The caller must not change them.
func (p *Process[M]) Log() []M { return p.log }

func (p *Process[M]) outbox() *sim.Outbox[M] {
	sim.Assert(p.out != nil, "a Process is used outside its callbacks: reach it with Bed.Command")
	return p.out
}

// A processNode adapts a Process to the simulator.
type processNode[M sim.Canonical] struct {
	NoCanon
	process      Process[M]
	startEffects []sim.Effect[M] // wait for the first step
}

func (n *processNode[M]) Step(now sim.Time, in *sim.Input[M], out *sim.Outbox[M]) {
	p := &n.process
	p.out, p.now = out, now
	for _, e := range n.startEffects {
		out.Put(e)
	}
	n.startEffects = nil
	switch {
	case in.Kind == sim.Expire:
		p.expire(in.Timer)
	case in.Kind == sim.Deliver && in.Op != 0:
		p.receiveTagged(in.From, in.Msg, in.Op)
	case (in.Kind == sim.Deliver || in.Kind == sim.Command) && p.Receive != nil:
		p.Receive(in.From, in.Msg)
	}
	p.out = nil
}
