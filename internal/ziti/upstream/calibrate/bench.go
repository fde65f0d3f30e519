package calibrate

import (
	"container/heap"
	"strconv"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/router"
	"gyre/sim"
)

// The nodes of a replay: the controllers c1 to c9 are 1 to 9.
const (
	ctrlMax             = 9
	routerID sim.NodeID = ctrlMax + 1
)

// bench is a minimal event loop that drives one router of the model, in place of a sim.World. Messages take no
// time, the events of one instant run in the order in which they were scheduled, and the script stands in for all
// other nodes.
type bench struct {
	router        *router.Router
	registry      *registrySpy
	out           *sim.Outbox[model.Msg]
	now           sim.Time
	queue         events
	scheduled     int
	timers        map[sim.TimerID]int // the live setting of each timer
	queueCapacity int                 // queueCapacity is the capacity of every send queue.
	writer        *writer             // how fast send queues empty; nil is at once
	tasks         sim.LaneID          // the lane of the registry's goroutines
	scriptCall    func()              // what the script does inside the router

	conns                 map[sim.ConnID]sim.NodeID
	lastConn              sim.ConnID
	acceptsDials          map[sim.NodeID]bool      // acceptsDials holds the controllers that accept a dial.
	refusesDials          bool                     // other dials fail at once; otherwise they stay unanswered
	closedByScript        map[sim.NodeID]bool      // the script closed the channel, and the router has not said so yet
	dials                 map[sim.NodeID]model.Msg // dials that await their answer
	onSend                func(to sim.NodeID, m model.Msg)
	onNote                func(m model.Msg)
	onRefusal             func(ctrl sim.NodeID)
	beforeStep, afterStep func() // before and after each step
}

type event struct {
	at  sim.Time
	seq int
	do  func()
}

type events []event

func (e events) Len() int { return len(e) }
func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].seq < e[j].seq
}
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }
func (e *events) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

// routerConfig returns the model's configuration for replaying a recording: nine controllers, one router of the release
// that was recorded, and one SDK host if the recording has one. s describes the recorded code.
func routerConfig(s suite, params model.Params, seed sim.Seed) *model.Config {
	cfg := &model.Config{Release: s.release, Params: params, Seed: seed, Routers: []sim.NodeID{routerID}, Voters: ctrlMax}
	if s.sdk {
		cfg.SDKs = []sim.NodeID{host}
	}
	// Names are indexed by node id, and id 0 is unused.
	names := []string{""}
	for c := sim.NodeID(1); c <= ctrlMax; c++ {
		cfg.Controllers = append(cfg.Controllers, c)
		names = append(names, "c"+strconv.Itoa(int(c)))
	}
	cfg.Names = &model.Names{Nodes: append(names, "router", "sdk")}
	cfg.Params.CtrlEventMax = 0 // listeners run at once: the recordings have no other order
	return cfg
}

// newBench creates a bench, the small event loop that drives one router of the model during the replay of a recording.
// The router's registry of hosted terminators is wrapped, so that the replay can observe and call it. The caller sets
// the hooks and then calls boot.
func newBench(cfg *model.Config, sdk router.SDKMaker) *bench {
	b := &bench{
		timers:        map[sim.TimerID]int{},
		queueCapacity: int(cfg.Params.SendQueue) + 1, // The writer takes one message at once.
		conns:         map[sim.ConnID]sim.NodeID{}, acceptsDials: map[sim.NodeID]bool{}, dials: map[sim.NodeID]model.Msg{},
		closedByScript: map[sim.NodeID]bool{},
	}
	// Find which of the router's work queues (lanes) is its general worker pool.
	for i, l := range router.Lanes(&cfg.Params) {
		if l.Name == "tasks" {
			b.tasks = sim.LaneID(i)
		}
	}
	b.router = router.NewWithSDK(cfg, routerID, func(release model.Release, env hosting.Env) hosting.Registry {
		b.registry = newRegistry(b, release, env)
		return b.registry
	}, sdk)
	b.out = sim.NewOutbox[model.Msg](b)
	return b
}

func (b *bench) boot() {
	b.step(sim.Input[model.Msg]{Kind: sim.Boot, Life: 1, Disk: &sim.Disk[model.Msg]{}})
}

// Room implements sim.Rooms.
func (b *bench) Room(conn sim.ConnID) int {
	if _, ok := b.conns[conn]; !ok {
		return 0
	}
	if b.writer != nil {
		return b.writer.room(b.queueCapacity)
	}
	return b.queueCapacity
}

// writer stands for the goroutine that moves messages from a send queue to the wire. How fast it was in a recording
// depended on Go's scheduler. Here chance decides: it may remove a message between two sends, and a few between two
// steps of the router.
type writer struct {
	chance          sim.Stream
	pace            uint64 // the probability, in tenths, that it removes a message between two sends
	maxBetweenSteps uint64 // the most messages that it removes between two steps
	at              sim.Time
	queue           int // messages waiting
	sent            int // in this step
}

func newWriter(chance sim.Stream) *writer {
	w := &writer{chance: chance}
	w.randomizeSpeed()
	return w
}

func (w *writer) randomizeSpeed() { w.pace, w.maxBetweenSteps = w.chance.Below(11), w.chance.Below(17) }

// step begins a step of the router. By the next instant the queue is empty.
func (w *writer) step(now sim.Time) {
	w.sent = 0
	if now == w.at {
		w.queue = max(0, w.queue-int(w.chance.Below(w.maxBetweenSteps+1)))
		return
	}
	w.at, w.queue = now, 0
	w.randomizeSpeed()
}

// room decides whether one more send of this step fits into a queue of capacity room. It returns 0 if not, and
// otherwise the number of sends in this step so far, which is the room that the outbox needs to accept this one.
func (w *writer) room(room int) int {
	if w.queue > 0 && w.chance.Chance(w.pace, 10) {
		w.queue--
	}
	if w.queue >= room {
		return 0
	}
	w.queue++
	w.sent++
	return w.sent
}

// runAt schedules do for time t, or for now if t has passed.
func (b *bench) runAt(t sim.Time, do func()) {
	b.scheduled++
	heap.Push(&b.queue, event{max(t, b.now), b.scheduled, do})
}

// runAtEndOfInstant schedules do after everything that is due at this instant and, by yielding eight times, after
// the events that those cause.
func (b *bench) runAtEndOfInstant(do func()) {
	for range 8 {
		next := do
		do = func() { b.runAt(b.now, next) }
	}
	do()
}

// step feeds one input to the model's router and applies its effects. Around that it calls the hooks beforeStep and
// afterStep. If the speed of the send queue is simulated (b.writer), the queue gets a chance to drain first.
func (b *bench) step(in sim.Input[model.Msg]) {
	b.out.Reset()
	if b.writer != nil {
		b.writer.step(b.now)
	}
	b.registry.beginStep()
	if b.beforeStep != nil {
		b.beforeStep()
	}
	b.router.Step(b.now, &in, b.out)
	b.applyEffects()
	if b.afterStep != nil {
		b.afterStep()
	}
}

// callInRouter runs do within a step of the router, so that it may call the registry as one of the router's
// goroutines would.
func (b *bench) callInRouter(do func()) {
	b.scriptCall = do
	b.step(sim.Input[model.Msg]{Kind: sim.Work, Lane: b.tasks, Msg: model.Msg{Kind: model.Task, Aux: scriptTask}})
}

// applyEffects carries out the effects of the router's last step: it passes sends and notes to the hooks, answers
// dials, and schedules timers and deferred work. It iterates over a copy, because a hook may step the router
// again.
func (b *bench) applyEffects() {
	effects := append([]sim.Effect[model.Msg](nil), b.out.Effects()...)
	for _, e := range effects {
		switch e.Kind {
		case sim.Send:
			if to, ok := b.conns[e.Conn]; ok {
				b.onSend(to, e.Msg)
			}
		case sim.Dial:
			b.dials[e.Peer] = e.Msg
			// A dial that is neither accepted nor refused stays pending.
			switch {
			case b.acceptsDials[e.Peer]:
				b.runAt(b.now, func() { b.answerDial(e.Peer) })
			case b.refusesDials && b.router.Control(e.Peer).Registered:
				b.runAt(b.now, func() { b.refuseDial(e.Peer) })
			}
		case sim.Close:
			delete(b.conns, e.Conn)
		case sim.Arm:
			b.armTimer(e.Timer, e.After)
		case sim.Disarm:
			delete(b.timers, e.Timer)
		case sim.Defer:
			b.runAt(b.now, func() { b.step(sim.Input[model.Msg]{Kind: sim.Work, Lane: e.Lane, Msg: e.Msg}) })
		case sim.Note:
			b.onNote(e.Msg)
		}
	}
}

// armTimer sets one of the router's timers. An earlier setting of the same timer no longer fires.
func (b *bench) armTimer(timer sim.TimerID, after sim.Duration) {
	b.scheduled++
	setting := b.scheduled
	b.timers[timer] = setting
	b.runAt(b.now.Add(max(after, 0)), func() {
		if b.timers[timer] == setting {
			delete(b.timers, timer)
			b.step(sim.Input[model.Msg]{Kind: sim.Expire, Timer: timer})
		}
	})
}

// runUntil executes the scheduled events up to and including the given time.
func (b *bench) runUntil(until sim.Time) {
	for len(b.queue) > 0 && b.queue[0].at <= until {
		e := heap.Pop(&b.queue).(event)
		b.now = e.at
		e.do()
	}
	b.now = max(b.now, until)
}

// establish makes the router want ctrl and lets it in; the dial's answer and the hello are immediate.
func (b *bench) establish(ctrl sim.NodeID) {
	b.acceptsDials[ctrl] = true
	b.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpConnect, Peer: ctrl}})
	b.answerDial(ctrl)
}

// answerDial lets the outstanding dial to ctrl in, if there is one.
func (b *bench) answerDial(ctrl sim.NodeID) {
	tag, there := b.dials[ctrl]
	if !there {
		return
	}
	delete(b.dials, ctrl)
	b.lastConn++
	b.conns[b.lastConn] = ctrl
	b.step(sim.Input[model.Msg]{Kind: sim.Up, Conn: b.lastConn, From: ctrl, Msg: tag})
	b.deliver(ctrl, model.Msg{Kind: model.CtrlAddresses})
}

// refuseDial lets the outstanding dial to ctrl fail.
func (b *bench) refuseDial(ctrl sim.NodeID) {
	if tag, there := b.dials[ctrl]; there {
		delete(b.dials, ctrl)
		b.onRefusal(ctrl)
		b.step(sim.Input[model.Msg]{Kind: sim.DialFailed, From: ctrl, Msg: tag})
	}
}

// regain lets the router in again: at once if a dial is waiting, or at its next one. A channel that was closed for good
// comes back only if the script establishes a new one.
func (b *bench) regain(ctrl sim.NodeID) {
	if !b.router.Control(ctrl).Registered {
		return
	}
	b.acceptsDials[ctrl] = true
	b.answerDial(ctrl)
}

// unregister takes the registration away.
func (b *bench) unregister(ctrl sim.NodeID) {
	b.acceptsDials[ctrl] = false
	delete(b.dials, ctrl)
	b.closedByScript[ctrl] = b.router.Control(ctrl).Registered
	b.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpDisconnect, Peer: ctrl}})
}

// conn returns the connection to ctrl, 0 if there is none.
func (b *bench) conn(ctrl sim.NodeID) sim.ConnID {
	for id := b.lastConn; id > 0; id-- {
		if to, ok := b.conns[id]; ok && to == ctrl {
			return id
		}
	}
	return 0
}

// deliver reports whether there was a connection to deliver over.
func (b *bench) deliver(ctrl sim.NodeID, m model.Msg) bool {
	conn := b.conn(ctrl)
	if conn != 0 {
		b.step(sim.Input[model.Msg]{Kind: sim.Deliver, From: ctrl, Conn: conn, Msg: m})
	}
	return conn != 0
}

// lose breaks the connection to ctrl.
func (b *bench) lose(ctrl sim.NodeID) {
	b.acceptsDials[ctrl] = false
	if conn := b.conn(ctrl); conn != 0 {
		delete(b.conns, conn)
		b.step(sim.Input[model.Msg]{Kind: sim.Down, From: ctrl, Conn: conn})
	}
}
