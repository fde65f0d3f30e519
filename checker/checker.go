package checker

import (
	"gyre/checker/internal/cause"
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/internal/scope"
	"gyre/checker/linear"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// Checker checks the properties of one run while it happens. It implements sim.Observer[model.Msg]. It does
// constant work for each event, allocates nothing in steady state, and its memory grows with the objects of the
// run, not with its length.
//
// It only passes the events of the run on: to the view, which feeds the history and the clock, and to the properties.
type Checker struct {
	run        *property.Run
	view       *view.View // which run.View reads
	properties []property.Property
	followers  []property.Follower
	event      property.Event // the one that is being dispatched

	clockEvents   uint64 // the number of the clock's newest event that the properties know of
	lastApplyStep uint64 // the newest step in which a controller applied an entry of the log

	lastBusy       sim.Time     // when something other than a heartbeat, poll or lease last happened
	idleLimit      sim.Duration // see isIdle
	idleLimitAfter sim.Time     // the outside event for which idleLimit was computed

	causes         uint64                  // see Report.Causes
	causesAtDelete map[model.TermID]uint64 // see isRepeatedDelete
	countedCauses  []uint64                // bit set of the outside events counted as causes
	writes         []Writes                // by place, without their subjects
	startedNodes   []uint64                // bit set of nodes that have started: the first start is no cause
}

// Memory is the largest table of a checker. A checker whose run has ended can leave it to another one.
type Memory struct{ steps cause.Memory }

// New returns a checker for one run of cfg. Entries of cfg.Genesis count as applied before the run.
func New(cfg *model.Config) *Checker { return NewIn(new(Memory), cfg) }

// NewIn returns a checker for one run of cfg that reuses m, the memory of a checker whose run has ended. It creates the
// properties to check, and applies cfg.Genesis, the log entries that precede the run.
func NewIn(m *Memory, cfg *model.Config) *Checker {
	v := view.New(cfg)
	run := property.NewRun(cfg, v, &m.steps)
	c := &Checker{run: run, view: v, properties: newProperties(cfg.Gossips())}
	c.causesAtDelete = map[model.TermID]uint64{}
	for _, p := range c.properties {
		if f, ok := p.(property.Follower); ok {
			c.followers = append(c.followers, f)
		}
		if o, ok := p.(property.Obliger); ok {
			run.Deadlines.Provide(p.Name(), func(yield func(liveness.Lapse)) { o.Lapses(run, yield) })
		}
	}
	for i := range cfg.Genesis {
		c.view.Log.Begin(&cfg.Genesis[i])
		c.dispatch(property.Event{Kind: property.GenesisApplied})
		c.applyFacts(sim.Stamp{}, &cfg.Genesis[i], model.OK)
	}
	// What the genesis entries did does not count as work of the run.
	c.view.History.Creates, c.view.History.Deletes, c.view.History.NoOps = 0, 0, 0
	c.view.Needed = c.view.Lacking()
	return c
}

// Focus makes each verdict describe a violation at or after a time, if there is one, and otherwise marks it as Early.
// It changes no verdict's status. Call it before the run.
func (c *Checker) Focus(from sim.Time) {
	c.view.Focus = from
	c.run.Linear.Focus(from)
}

// Interest returns what a checker looks at: every input, and these effects.
func Interest() sim.Interest {
	return sim.Interest{Effects: []sim.EffectKind{sim.Send, sim.Close, sim.Reply, sim.Note, sim.Exit, sim.Refused}}
}

// Input observes the input with which a node begins a step (see sim.Observer). It records the cause of every step,
// and passes on the inputs that matter to the properties. An outside event, such as an operator's command,
// restarts the quiet phase of the terminators that it reaches.
func (c *Checker) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	c.advance(s.At)
	c.run.Deadlines.Advance(s.At)
	// A lookup leaves no trace in the state of the world.
	isOutside := s.Cause == 0 && (in.Kind != sim.Command || in.Msg.Kind != model.OpLookup)
	if isOutside {
		c.beforeOutsideEvent()
	}
	c.run.Causes.Step(s, in)
	background := in.Kind == sim.Deliver && isBackground(in.Msg.Kind)
	internal := in.Kind == sim.Expire || in.Kind == sim.Work
	if !background && !internal {
		c.handleInput(s, in)
	} else {
		// For timers, internal work and background traffic, the linearizability check only advances its clock.
		c.run.Linear.Pass(s)
	}
	if isOutside {
		if in.Kind != sim.Command {
			c.view.Noticed(s.Node, in.From)
		}
		c.afterOutsideEvent(s.At)
	}
}

// isBackground reports whether a kind of message is raft or heartbeat traffic, which no property inspects. Most
// messages are.
func isBackground(k model.Kind) bool {
	return k == model.RaftPacket || k == model.Heartbeat || k == model.HeartbeatReply
}

// Effect implements sim.Observer.
func (c *Checker) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	if !isBackground(e.Msg.Kind) {
		c.handleEffect(s, e)
	}
}

// Event observes an outside event, such as an injected fault (see sim.Observer). It updates the cluster state and
// restarts the quiet phase of the terminators that the event reaches. Commands and clients' operations are left to
// Input, which can tell a harmless lookup from a change.
func (c *Checker) Event(at sim.Time, e sim.Outside) {
	c.run.Linear.Event(at, e)
	if !scope.IsInjected(e) {
		return
	}
	c.advance(at)
	c.beforeOutsideEvent()
	c.view.Outside(at, e)
	if e.Kind() == sim.Crashed {
		c.handleExit(e.Node)
	}
	firstStart := false
	if e.Kind() == sim.Started {
		firstStart = setBit(&c.startedNodes, uint32(e.Node))
	}
	// Report.Causes counts disturbances, and the first start of a node is not one.
	if !firstStart {
		c.countCause(e.Root)
	}
	c.afterOutsideEvent(at)
}

// Settle announces that no outside event will follow, so the quiet phase began at the last one. If one follows all the
// same, the quiet phase starts again.
func (c *Checker) Settle(now sim.Time) {
	c.advance(max(c.view.Now, now))
	c.view.Clock.Settled = true
}

// countCause counts an outside event once, as the denominator of Report.Churn.
func (c *Checker) countCause(root uint32) {
	if setBit(&c.countedCauses, root) {
		c.causes++
	}
}

// setBit puts n into a bit set and reports whether it was not in it.
func setBit(set *[]uint64, n uint32) bool {
	word, bit := int(n/64), uint64(1)<<(n%64)
	for word >= len(*set) {
		*set = append(*set, 0)
	}
	fresh := (*set)[word]&bit == 0
	(*set)[word] |= bit
	return fresh
}

// advance ends the previous event, all of whose effects are known by now, and sets the time of the next.
func (c *Checker) advance(now sim.Time) {
	c.run.History.SetRight(c.Converged(), c.view.Connected > 0)
	c.view.Now = now
}

// beforeOutsideEvent must be called before the view learns of a fault or a command.
func (c *Checker) beforeOutsideEvent() {
	c.run.Deadlines.BeforeEvent(c.view.Now)
	c.dispatch(property.Event{Kind: property.EventComing})
}

// afterOutsideEvent tells the properties of an event that the view has handled.
func (c *Checker) afterOutsideEvent(at sim.Time) {
	c.run.History.AddStep(at)
	c.run.Lasso.Reset() // Whatever the event reaches, it has changed the state of the world.
	c.dispatch(property.Event{Kind: property.OutsideEvent, Stamp: sim.Stamp{At: at}})
	if events := c.view.Clock.Events(); events != c.clockEvents {
		c.clockEvents = events
		c.dispatch(property.Event{Kind: property.Disturbed, Stamp: sim.Stamp{At: at}})
	}
}

// Recorder makes the checker keep the operations of routers and clients for an independent judge. Call it before the
// run.
func (c *Checker) Recorder() *linear.Recorder { return c.run.Linear.Record() }
