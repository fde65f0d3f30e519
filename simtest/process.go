package simtest

import "gyre/sim"

// A Process is the clock, the network and the disk of code that is driven by callbacks, as many libraries are. Its
// methods may be called only from its start function and its callbacks. For connections, lanes or a state fingerprint,
// implement sim.Node instead.
type Process[M sim.Canonical] struct {
	// Receive is called for each datagram, and with from 0 for each Bed.Command. If it is nil, they are dropped.
	Receive func(from sim.NodeID, m M)

	out     *sim.Outbox[M] // nil between steps
	now     sim.Time
	log     []M
	tickers []ticker
}

type ticker struct {
	period sim.Duration
	tick   func()
}

// AddProcess adds a host like AddHost. It calls start with a fresh Process each time the host starts.
func (b *Bed[M]) AddProcess(name string, start func(p *Process[M])) sim.NodeID {
	return b.AddHost(name, nil, func(uint32) sim.Node[M] {
		// The process starts here and not in its first step, so that checks always find what start has built.
		n := &processNode[M]{process: Process[M]{out: sim.NewOutbox[M](nil), now: b.Now()}}
		disk := b.Disk(b.hostNames().Hosts([]string{name})[0])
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
	p.outbox().Arm(sim.TimerID(len(p.tickers)), period)
	p.tickers = append(p.tickers, ticker{period, tick})
}

// Datagram sends a message, which may be lost or overtaken. Hosts are numbered from 1, in the order of their addition.
func (p *Process[M]) Datagram(to sim.NodeID, m M) { p.outbox().Datagram(to, m) }

// Append writes a record to the host's disk. A crash can fall between any two calls of Append and Datagram.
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
		t := p.tickers[in.Timer]
		t.tick()
		out.Arm(in.Timer, t.period)
	case (in.Kind == sim.Deliver || in.Kind == sim.Command) && p.Receive != nil:
		p.Receive(in.From, in.Msg)
	}
	p.out = nil
}
