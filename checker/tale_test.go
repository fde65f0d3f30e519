package checker_test

import (
	"testing"

	"gyre/checker"
	"gyre/checker/explain"
	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

var _ sim.Observer[model.Msg] = (*checker.Checker)(nil)

// Nodes of a tale.
const (
	ctl1 sim.NodeID = 1
	ctl2 sim.NodeID = 2
	rtr1 sim.NodeID = 3
	rtr2 sim.NodeID = 4
	sdk1 sim.NodeID = 5
)

// Services of a tale.
const (
	web model.ServiceID = 1
	db  model.ServiceID = 2
)

// tale builds a history for a checker by hand: steps with their causes, and the notes in them.
type tale struct {
	c     *checker.Checker
	tape  *explain.Recording   // nil unless the tale is to be explained
	in    sim.Input[model.Msg] // newest input; reused, so that the tale allocates nothing
	e     sim.Effect[model.Msg]
	at    sim.Time
	step  uint64
	root  uint32
	index uint64
	hop   sim.Duration // between a step and the next
	noise func()       // if set, it is called before each step and while time passes
}

// taleConfig has two controllers, two routers and a program.
func taleConfig() *model.Config {
	return &model.Config{
		Release: model.Ziti210, Params: model.DefaultParams(),
		Names:       &model.Names{Nodes: []string{"", "ctl1", "ctl2", "rtr1", "rtr2", "sdk1"}, Services: []string{"", "web", "db"}},
		Controllers: []sim.NodeID{ctl1, ctl2}, Voters: 2, Routers: []sim.NodeID{rtr1, rtr2},
		SDKs: []sim.NodeID{sdk1},
	}
}

// newTale begins with two connected routers; nothing is wanted yet.
func newTale() *tale {
	return begin(&tale{c: checker.New(taleConfig())})
}

// recordedTale is one that can be explained.
func recordedTale() *tale {
	return begin(&tale{c: checker.New(taleConfig()), tape: explain.Record(taleConfig())})
}

func begin(b *tale) *tale {
	b.hop = 5 * sim.Millisecond
	for n := ctl1; n <= rtr2; n++ {
		b.start(n)
	}
	b.channel(rtr1, ctl1, true)
	b.channel(rtr2, ctl1, true)
	return b
}

// input adds a step; cause 0 is an outside event. It returns the number of the step.
func (b *tale) input(node sim.NodeID, cause uint64, in sim.Input[model.Msg]) uint64 {
	b.pass(b.hop)
	b.step++
	b.in = in
	b.c.Input(b.stamp(node, b.step, cause), &b.in)
	if b.tape != nil {
		b.tape.Input(b.stamp(node, b.step, cause), &b.in)
	}
	return b.step
}

func (b *tale) stamp(node sim.NodeID, step, cause uint64) sim.Stamp {
	return sim.Stamp{Step: step, Cause: cause, Root: b.root, At: b.at, Node: node}
}

// note adds a note to the newest step.
func (b *tale) note(node sim.NodeID, m model.Msg) { b.does(node, sim.Note, m) }

// sends adds a message that the newest step sends.
func (b *tale) sends(node sim.NodeID, m model.Msg) { b.does(node, sim.Send, m) }

func (b *tale) does(node sim.NodeID, kind sim.EffectKind, m model.Msg) {
	b.e = sim.Effect[model.Msg]{Kind: kind, Msg: m}
	b.c.Effect(b.stamp(node, b.step, 0), &b.e)
	if b.tape != nil {
		b.tape.Effect(b.stamp(node, b.step, 0), &b.e)
	}
}

// event adds an outside event.
func (b *tale) event(name string, node sim.NodeID) {
	b.root++
	e := sim.Outside{Root: b.root, Name: name, Node: node}
	b.c.Event(b.at, e)
	if b.tape != nil {
		b.tape.Event(b.at, e)
	}
}

func (b *tale) start(node sim.NodeID) {
	b.event("start", node)
	b.input(node, 0, sim.Input[model.Msg]{Kind: sim.Boot, Life: 1})
}

// got adds the delivery of a message that an earlier step sent.
func (b *tale) got(node sim.NodeID, cause uint64, m model.Msg) uint64 {
	return b.input(node, cause, sim.Input[model.Msg]{Kind: sim.Deliver, Msg: m})
}

// tick adds the expiry of a timer that the given step armed.
func (b *tale) tick(node sim.NodeID, cause uint64) uint64 {
	return b.input(node, cause, sim.Input[model.Msg]{Kind: sim.Expire, Timer: 1})
}

// work adds a finished task of a lane.
func (b *tale) work(node sim.NodeID, cause uint64) uint64 {
	return b.input(node, cause, sim.Input[model.Msg]{Kind: sim.Work, Msg: model.Msg{Kind: model.Task}})
}

func (b *tale) channel(router, ctl sim.NodeID, on bool) {
	m := model.Msg{Kind: model.NoteChannel, Peer: ctl}
	if on {
		m.Flags = model.On
	}
	b.note(router, m)
}

// command adds an operator's command with an entry that is applied at once.
func (b *tale) command(e model.Entry) {
	b.event("command", ctl1)
	step := b.input(ctl1, 0, sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpEntry, Body: &e}})
	e.Origin = model.ByOperator
	b.apply(step, e, model.OK)
}

func (b *tale) bind(router sim.NodeID, service model.ServiceID, n uint16) {
	b.command(model.Entry{Verb: model.Bind, Router: router, Service: service, N: n})
	b.command(model.Entry{Verb: model.Allow, Router: router, Service: service})
}

func (b *tale) unbind(router sim.NodeID, service model.ServiceID) {
	b.command(model.Entry{Verb: model.Unbind, Router: router, Service: service})
}

// apply lets ctl1 and then ctl2 apply an entry. It returns the step of ctl1.
func (b *tale) apply(cause uint64, e model.Entry, code model.Code) uint64 {
	b.index++
	step := b.got(ctl1, cause, model.Msg{Kind: model.RaftPacket})
	b.note(ctl1, model.Msg{Kind: model.NoteApplied, Index: b.index, Code: code, Body: &e})
	b.got(ctl2, step, model.Msg{Kind: model.RaftPacket})
	b.note(ctl2, model.Msg{Kind: model.NoteApplied, Index: b.index, Code: code, Body: &e})
	return step
}

func (b *tale) entry(router sim.NodeID, id model.TermID, service model.ServiceID, index uint16, to model.State) {
	b.note(router, model.Msg{Kind: model.NoteState, Term: id, Service: service, N: index, State: to})
}

// host lets the router of id begin to host it, in a step with the given cause.
func (b *tale) host(cause uint64, id model.TermID, service model.ServiceID, index uint16) uint64 {
	step := b.work(id.Router(), cause)
	b.entry(id.Router(), id, service, index, model.Establishing)
	return step
}

// create adds the whole create of a row, up to the delivery of the answer. It returns the step of that delivery.
func (b *tale) create(cause uint64, id model.TermID, service model.ServiceID, index uint16) uint64 {
	step := b.row(cause, id, service, index)
	step = b.got(id.Router(), step, model.Msg{Kind: model.CreateReply, Term: id, Code: model.OK})
	b.entry(id.Router(), id, service, index, model.Established)
	return step
}

// row adds the create of a row without the answer.
func (b *tale) row(cause uint64, id model.TermID, service model.ServiceID, index uint16) uint64 {
	e := model.Entry{
		Verb: model.CreateTerm, Router: id.Router(), Service: service, N: index, Term: id, Origin: model.ByRouter,
	}
	return b.apply(b.got(ctl1, cause, model.Msg{Kind: model.CreateRequest, Term: id}), e, model.OK)
}

// request adds a router's create request, in a step with the given cause.
func (b *tale) request(cause uint64, id model.TermID, service model.ServiceID, index uint16) uint64 {
	step := b.work(id.Router(), cause)
	m := model.Msg{Kind: model.CreateRequest, Router: id.Router(), Term: id, Service: service, N: index}
	b.sends(id.Router(), m)
	return step
}

// alone lets only ctl1 apply an entry.
func (b *tale) alone(e model.Entry) {
	b.index++
	b.got(ctl1, b.step, model.Msg{Kind: model.RaftPacket})
	b.note(ctl1, model.Msg{Kind: model.NoteApplied, Index: b.index, Code: model.OK, Body: &e})
}

// giveUp lets a router give up a terminator, in a timer armed by the given step.
func (b *tale) giveUp(cause uint64, id model.TermID, service model.ServiceID, index uint16) {
	b.tick(id.Router(), cause)
	b.note(id.Router(), model.Msg{Kind: model.NoteGaveUp, Term: id, Service: service, N: index})
}

// ask adds a router's remove request, in a step with the given cause.
func (b *tale) ask(cause uint64, id model.TermID) uint64 {
	step := b.work(id.Router(), cause)
	m := model.Msg{Kind: model.RemoveRequest, Router: id.Router(), Term: id}
	b.sends(id.Router(), m)
	return step
}

// remove lets the controllers apply a delete.
func (b *tale) remove(cause uint64, id model.TermID, by model.Origin) uint64 {
	e := model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{id}, Origin: by}
	if by == model.ByRouter {
		e.Router = id.Router()
	}
	return b.apply(cause, e, model.OK)
}

// undo adds a remove request and lets the controllers apply the delete.
func (b *tale) undo(cause uint64, id model.TermID) uint64 {
	return b.remove(b.got(ctl1, b.ask(cause, id), model.Msg{Kind: model.RemoveRequest, Term: id}), id, model.ByRouter)
}

// cycle is the loop of ziti-1.0.0: the answer to the create makes the router remove and create again.
func (b *tale) cycle(answer uint64, id model.TermID, service model.ServiceID, index uint16) uint64 {
	return b.create(b.got(id.Router(), b.undo(answer, id), model.Msg{Kind: model.RemoveReply}), id, service, index)
}

// refused lets a program ask rtr1 to host for it, so many times, and be refused each time; it waits before it asks again.
func (b *tale) refused(times int, wait sim.Duration) {
	for range times {
		step := b.tick(sdk1, b.step)
		b.sends(sdk1, model.Msg{Kind: model.SDKBind, Service: web, N: model.SDKIndex})
		b.input(sdk1, step, sim.Input[model.Msg]{Kind: sim.Deliver, From: rtr1, Msg: model.Msg{Kind: model.SDKClosed}})
		b.pass(wait)
	}
}

// pass lets time pass.
func (b *tale) pass(d sim.Duration) {
	end := b.at.Add(d)
	for b.noise != nil && b.at < end {
		b.noise()
		b.at = b.at.Add(max(20*sim.Second, d/30))
	}
	b.at = end
}

// settle begins the quiet phase.
func (b *tale) settle() { b.c.Settle(b.at) }

// finish lets time pass and ends the run.
func (b *tale) finish(d sim.Duration) checker.Report {
	b.pass(d)
	return b.c.Finish(b.at)
}

// explained ends the run and says how its violations came about.
func (b *tale) explained(d sim.Duration) checker.Report {
	r := b.finish(d)
	b.tape.Explain(r.Verdicts)
	return r
}

// id returns the n-th id of a router.
func id(router sim.NodeID, n uint32) model.TermID { return model.NewTermID(router, 1, n) }

// up binds web on rtr1 and lets it be hosted: the state most tales start from. It returns the step of the answer.
func (b *tale) up() uint64 {
	b.bind(rtr1, web, 1)
	return b.create(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
}

func expect(t *testing.T, r checker.Report, property string, status Status, rung Rung) Verdict {
	t.Helper()
	v := r.Verdict(property)
	if v.Status != status || v.Rung != rung {
		t.Errorf("%s: %v %v, want %v %v: %s", property, v.Status, v.Rung, status, rung, v.Text)
	}
	return v
}
