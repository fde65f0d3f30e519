package flow

import (
	"cmp"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/overlay"
	"gyre/sim"
)

// A Run collects the events of one run.
type Run struct {
	now   func() sim.Time
	see   func(*Event)
	count int

	conns   map[sim.ConnID]*connection
	dials   map[dialKey]*Event // those that have not been answered
	dialed  int
	records map[string]tlsRecord  // TLS records that have been encrypted and not yet sent, by their last bytes
	sent    map[string]sentRecord // likewise, those that have been sent and not yet decrypted
}

// NewRun returns a run that tells the time with now, and passes each event to see. An event changes afterwards when it
// arrives.
func NewRun(now func() sim.Time, see func(*Event)) *Run {
	return &Run{
		now: now, see: see,
		conns: map[sim.ConnID]*connection{}, dials: map[dialKey]*Event{},
		records: map[string]tlsRecord{}, sent: map[string]sentRecord{},
	}
}

// Add adds an event that happens now and has no cause.
func (r *Run) Add(e *Event) *Event {
	e.At, e.Index = r.now(), r.count
	r.count++
	r.see(e)
	return e
}

// Close releases the decoders of all connections.
func (r *Run) Close() {
	for _, c := range r.conns {
		c.close()
	}
}

// A Part is an event that a process has brought about, with what the kernel knows of it.
type Part struct {
	*Event
	KernelConn sim.ConnID
	To         sim.NodeID // of a dial or datagram
	Data       []byte     // what a message carries, decrypted, without credentials
	HangsUp    bool       // a Close ends the connection, and is not sent over it
	Decrypted  bool       // the event is an earlier message of another process, whose text is known only now

	order uint64
	size  uint64 // of the writes to a file
}

// A Process follows the goroutines of one process. A real server has none that it could follow, so there only the
// protocol tells causes. The methods that report what the process has done do nothing on nil.
type Process struct {
	run   *Run
	host  string
	sites *sites
	now   uint64 // the number of the current observation
	parts []Part // of the current step

	Started *Event

	goroutines map[uint64]*goroutine
	runtime    *goroutine
	handling   handover // the timer, input or signal on whose behalf the runtime acts
	channels   map[uint64]*channel
	locks      map[uint64]*lock
	timers     map[uint64]*timer
	signals    map[uint64]handover // the latest of each Cond and WaitGroup

	sockets
	files
}

// Start adds the start of a process that runs an executable, and returns it.
func (r *Run) Start(host, executable string) *Process {
	p := &Process{
		run: r, host: host, sites: newSites(executable), Started: r.Add(&Event{Kind: Start, Host: host, Text: "starts"}),
		goroutines: map[uint64]*goroutine{}, runtime: &goroutine{sources: unknown, blockedAt: unknownSite},
		handling: handover{sources: unknown}, channels: map[uint64]*channel{}, locks: map[uint64]*lock{},
		timers: map[uint64]*timer{}, signals: map[uint64]handover{},
		sockets: sockets{local: map[uint64]*localSocket{}, dials: map[uint64]*Event{}},
	}
	p.goroutines[mainGoroutine] = &goroutine{sources: causedBy(p.Started), task: p.Started, blockedAt: unknownSite}
	return p
}

const mainGoroutine = 1

// Observe takes the next observation of the process's runtime.
func (p *Process) Observe(o *overlay.Observation) {
	switch o.Action {
	case overlay.SawFrame:
		p.sites.addFrame(o)
		return
	case overlay.SawStack:
		p.sites.addStack(o)
		return
	}
	p.now++
	g, at := p.goroutine(o.Goroutine), p.sites.at(o)
	if o.Action != overlay.SawWake {
		g.closing = nil
	}
	if complete := g.pending; complete != nil && o.Action != overlay.SawBlock {
		g.pending = nil
		complete()
	}
	switch {
	case o.Action <= overlay.SawSwitch:
		p.observeScheduler(g, o, at)
	case o.Action <= overlay.SawReceiveClosed:
		g.worked = g.worked || o.Action == overlay.SawSend
		p.observeChannel(g, o, at)
	case o.Action == overlay.SawLock:
		p.observeLock(g, o, at)
	case o.Action == overlay.SawUnlock:
		g.release(o.Args[0], p.now)
	case o.Action <= overlay.SawGroupWait:
		p.observeWait(g, o, at)
	case o.Action == overlay.SawTimerSet:
		p.setTimer(g, o)
	case o.Action == overlay.SawTimerFire:
		p.fireTimer(o.Args[0])
	case o.Action <= overlay.SawPlaintext:
		g.worked = true
		p.observeNetwork(g, o, at)
	case o.Action <= overlay.SawRenameTo:
		g.worked = true
		p.observeFile(g, o, at)
	case o.Action == overlay.SawProcessExit:
		p.last = p.actionOf(g, at)
	}
}

// goroutine returns the goroutine with an ID. One that the runtime has started for itself has no cause.
func (p *Process) goroutine(id uint64) *goroutine {
	if id == 0 {
		return p.runtime
	}
	if p.goroutines[id] == nil {
		p.goroutines[id] = &goroutine{sources: unknown, blockedAt: unknownSite}
	}
	return p.goroutines[id]
}

func (p *Process) observeScheduler(g *goroutine, o *overlay.Observation, at *site) {
	switch o.Action {
	case overlay.SawGo:
		g.act(at)
		h := p.offer(g, at)
		child := &goroutine{sources: h.sources, task: h.cause(), began: p.now, inherited: true, blockedAt: unknownSite}
		child.startedAt, child.creator = at, g
		if at != unknownSite {
			at.servesMany = at.servesMany || at.startedFor != nil && at.startedFor != child.task
			at.startedFor = child.task
		}
		if len(g.held) > 0 || h.lock != nil && h.lock.releasedAt(p.now-1) { // It may be started to drain a queue.
			child.mailbox, child.mailboxSince = h.lock, p.now
		}
		p.goroutines[o.Args[0]] = child
	case overlay.SawExit:
		delete(p.goroutines, o.Goroutine)
		*g = goroutine{sources: unknown, mailbox: g.mailbox, blockedAt: unknownSite} // Events may refer to it for long.
	case overlay.SawBlock:
		g.block(at, p.now)
	case overlay.SawWake:
		if other := p.goroutines[o.Args[0]]; other != nil {
			p.wake(g, other)
		}
	case overlay.SawSwitch:
		other := p.goroutine(o.Args[0])
		other.advance(g.sources, p.now)
		other.task = g.task
	}
}

func (l *lock) releasedAt(at uint64) bool {
	return len(l.releases) > 0 && l.releases[len(l.releases)-1].at == at
}

// An action is something that a goroutine has done, before it is known which event that is.
type action struct {
	sources
	goroutine *goroutine
	at        *site
	order     uint64
}

// unobserved stands for the actions of a real server.
var unobserved = action{sources: unknown, at: unknownSite}

func (p *Process) actionOf(g *goroutine, at *site) action {
	if g == p.runtime {
		return action{p.handling.sources, nil, at, p.now}
	}
	return action{g.sources, g, at, p.now}
}

// attribute gives e the cause and the stack of an action, which has had the given sources.
func (a action) attribute(e *Event, s sources) {
	e.setCause(s.cause())
	e.Stack, e.actor = a.at.own, a.goroutine
	if o := s.origin(); e.Stack == nil && o != nil {
		e.Stack, e.actor = o.stack, o.goroutine
	}
}

// newPart returns the part for an action of the process.
func (p *Process) newPart(kind Kind, text string, a action) Part {
	e := &Event{Kind: kind, Host: p.host, Text: text}
	a.attribute(e, a.sources)
	return Part{Event: e, order: a.order}
}

// Exit reports that the process has ended by itself.
func (p *Process) Exit(how string) {
	if p == nil {
		return
	}
	a := p.last
	if a.sources == nil || a.order < p.now { // Something else has ended it, such as a signal.
		a = unobserved
	}
	a.order = p.now + 1
	p.parts = append(p.parts, p.newPart(Exit, how, a))
}

// Command adds a signal or a line of input that the scenario gives to the process.
func (p *Process) Command(text string, input int) *Event {
	e := p.run.Add(&Event{Kind: Command, Host: p.host, Text: text})
	if input > 0 {
		p.stdin.add(input, causedBy(e))
	} else {
		p.handling = handover{sources: causedBy(e)}
	}
	return e
}

// EndStep adds the events of the process's step to the run, and returns them in the order in which they happened.
func (p *Process) EndStep() []Part {
	parts := p.parts
	slices.SortStableFunc(parts, func(a, b Part) int { return cmp.Compare(a.order, b.order) })
	for _, part := range parts {
		if part.Kind == File && part.size > 0 {
			part.Text = part.Text + ", " + cli.Plural(int(part.size), "byte")
		}
		if !part.Decrypted {
			p.run.Add(part.Event)
		}
	}
	p.parts, p.handling = nil, handover{sources: unknown}
	return parts
}
