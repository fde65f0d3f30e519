package linear

import (
	"reflect"
	"testing"

	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

const ctl1, ctl2, rtr1, rtr2 sim.NodeID = 1, 2, 3, 4

var term1, term2 = model.NewTermID(rtr1, 1, 1), model.NewTermID(rtr1, 1, 2)

func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s:\n got %+v\nwant %+v", what, got, want)
	}
}

// script writes a history in which rtr1 has one connection to each controller, with the id of that controller.
type script struct {
	*tape
	op sim.OpID
}

func newScript() *script { return scriptFor(config(2, 2)) }

func scriptFor(cfg *model.Config) *script {
	s := &script{tape: &tape{log: ledger.New(), j: New(cfg), index: uint64(len(cfg.Genesis))}}
	for i := range cfg.Genesis {
		s.log.Begin(&cfg.Genesis[i])
	}
	for _, ctl := range cfg.Controllers {
		s.boot(ctl)
		s.connect(rtr1, ctl)
	}
	return s
}

// at sets the clock to a whole second. Each step then adds a microsecond, which texts do not show.
func (s *script) at(second int64) *script {
	s.now = second * int64(sim.Second)
	s.j.Pass(sim.Stamp{At: sim.Time(s.now), Step: s.step})
	return s
}

func (s *script) boot(node sim.NodeID) {
	s.j.Input(s.stamp(node), &sim.Input[model.Msg]{Kind: sim.Boot})
}

func (s *script) does(node sim.NodeID, e sim.Effect[model.Msg]) { s.j.Effect(s.stamp(node), &e) }

// commit appends e to the log. The given controllers apply it, or else both.
func (s *script) commit(e model.Entry, ctls ...sim.NodeID) {
	if ctls == nil {
		ctls = []sim.NodeID{ctl1, ctl2}
	}
	s.commitWith(model.OK, e, ctls...)
}

func (s *script) commitWith(code model.Code, e model.Entry, ctls ...sim.NodeID) {
	s.index++
	for _, ctl := range ctls {
		stamp, m := s.stamp(ctl), model.Msg{Kind: model.NoteApplied, Index: s.index, Code: code, Body: &e}
		s.log.Apply(&m)
		s.j.Pass(stamp)
		s.j.Applied(stamp, &m, s.log.Facts())
	}
}

func policy(verb model.Verb, n uint16) model.Entry {
	return model.Entry{Verb: verb, Service: web, Router: rtr1, N: n, Origin: model.ByOperator}
}

// write returns the entry that ctl submits for a request of rtr1.
func write(verb model.Verb, id model.TermID, ctl sim.NodeID) model.Entry {
	return model.Entry{Verb: verb, Term: id, Service: web, Router: rtr1, Origin: model.ByRouter, Source: ctl}
}

// want makes n terminators of web wanted, with two log entries.
func (s *script) want(n uint16) {
	s.commit(policy(model.Allow, 0))
	s.commit(policy(model.Bind, n))
}

func (s *script) ask(ctl sim.NodeID, kind model.Kind, id model.TermID) uint64 {
	return s.send(rtr1, sim.ConnID(ctl), model.Msg{Kind: kind, Term: id, Service: web, Router: rtr1})
}

func (s *script) tell(ctl sim.NodeID, m model.Msg) { s.reply(rtr1, ctl, sim.ConnID(ctl), m) }

// read is a request that ctl answers without writing.
func (s *script) read(ctl sim.NodeID, kind model.Kind, id model.TermID, code model.Code) {
	s.tell(ctl, model.Msg{Kind: kind + 1, Req: s.ask(ctl, kind, id), Code: code})
}

// create is a successful create through ctl1, which the given controllers apply, or else both.
func (s *script) create(id model.TermID, ctls ...sim.NodeID) {
	req := s.ask(ctl1, model.CreateRequest, id)
	s.commit(write(model.CreateTerm, id, ctl1), ctls...)
	s.tell(ctl1, model.Msg{Kind: model.CreateReply, Req: req, Code: model.OK})
}

// remove is like create.
func (s *script) remove(id model.TermID, ctls ...sim.NodeID) {
	req := s.ask(ctl1, model.RemoveRequest, id)
	s.commit(write(model.DeleteTerm, id, ctl1), ctls...)
	s.tell(ctl1, model.Msg{Kind: model.RemoveReply, Req: req, Code: model.OK})
}

// invoke begins the operation of a client, which reaches ctl after the delay.
func (s *script) invoke(ctl sim.NodeID, m model.Msg, delay sim.Duration) sim.OpID {
	s.op++
	stamp := s.stamp(ctl)
	s.j.Event(stamp.At.Add(-delay), sim.Outside{Name: string(sim.Invoked), Node: ctl})
	s.j.Input(stamp, &sim.Input[model.Msg]{Kind: sim.Command, Op: s.op, Msg: m})
	return s.op
}

func (s *script) complete(ctl sim.NodeID, op sim.OpID, index uint64, count uint16) {
	s.does(ctl, sim.Effect[model.Msg]{Kind: sim.Reply, Op: op, Msg: model.Msg{Kind: model.OpDone, N: count, Index: index}})
}

var lookupWeb = model.Msg{Kind: model.OpLookup, Service: web}

// lookup lets ctl answer a lookup of web with count, as of a log index.
func (s *script) lookup(ctl sim.NodeID, index uint64, count uint16) {
	s.complete(ctl, s.invoke(ctl, lookupWeb, 0), index, count)
}

func (s *script) answers() Finding {
	answers, _ := s.j.Finish(sim.Never)
	return answers
}

func (s *script) reads() Finding {
	_, reads := s.j.Finish(sim.Never)
	return reads
}

func TestEarliestViolationIsReported(t *testing.T) {
	wrongAnswer := func(s *script) { s.read(ctl1, model.CreateRequest, term1, model.OK) }
	wrongLookup := func(s *script) { s.lookup(ctl1, 0, 5) }
	for _, c := range []struct {
		name          string
		first, second func(*script)
		about         About
	}{
		{"answer, then lookup", wrongAnswer, wrongLookup, About{Router: rtr1, Service: web, Term: term1}},
		{"lookup, then answer", wrongLookup, wrongAnswer, About{Service: web}},
	} {
		s := newScript()
		c.first(s.at(1))
		c.second(s.at(2))
		f := s.answers()
		expect(t, c.name, f.About, c.about)
		expect(t, c.name+": time", f.At.Clock(), "1.000s")
		expect(t, c.name+": counts", [...]uint64{f.Judged, f.Count, f.Registry, f.Hosting}, [...]uint64{2, 2, 1, 1})
	}
}

func TestFurtherViolationsAreCounted(t *testing.T) {
	s := newScript()
	expect(t, "no answers", s.answers().Text, "no router and no client was answered")
	expect(t, "no reads", s.reads().Text, "no router was told anything")
	for i, want := range []string{"", "one more such answer, at 2.000s", "2 more such answers until 3.000s"} {
		s.at(int64(i+1)).read(ctl1, model.CreateRequest, term1, model.OK)
		expect(t, "remark", s.answers().Parts.More, want)
	}
}

func TestRowsOfGenesisAreKnownToAll(t *testing.T) {
	cfg := config(2, 2)
	cfg.Names, cfg.Genesis = nil, []model.Entry{write(model.CreateTerm, term1, ctl1)}
	s := scriptFor(cfg)
	s.at(1).read(ctl2, model.RemoveRequest, term1, model.NotFound)
	expect(t, "not found", s.answers().Text, "node2 told node3 at 1.000s that node3#1 is not there, but the cluster "+
		"had that terminator when node3 asked at 1.000s; it was created at 0.000s (log index 1); node2 had applied the "+
		"log up to index 1")
}

func TestSpareControllersApplyEntriesAndOtherNodesDoNot(t *testing.T) {
	const spare, stranger = 5, 6
	for node, violations := range map[sim.NodeID]uint64{spare: 0, stranger: 1, rtr2: 1} {
		cfg := config(2, 2)
		cfg.Spares = []sim.NodeID{spare}
		s := scriptFor(cfg)
		s.create(term1, node)
		expect(t, "violations", s.answers().Count, violations)
	}
}

func TestIDIsForgottenOnceAllControllersHaveAppliedItsDelete(t *testing.T) {
	s := newScript()
	other := policy(model.Allow, 0)
	remembered := func() bool { return s.j.keys.find(term1) != nil }
	s.create(term1)
	s.remove(term1, ctl1)
	s.commit(other, ctl1)
	expect(t, "ctl2 lacks the delete", remembered(), true)

	s.create(term1, ctl1)
	s.remove(term1, ctl1)
	s.does(ctl2, sim.Effect[model.Msg]{Kind: sim.Note, Msg: model.Msg{Kind: model.NoteRestore, Index: 2}})
	s.commit(other, ctl1)
	expect(t, "ctl2 has the first delete and lacks the second", remembered(), true)

	s.does(ctl2, sim.Effect[model.Msg]{Kind: sim.Note, Msg: model.Msg{Kind: model.NoteRestore, Index: 5}})
	s.commit(other, ctl1)
	expect(t, "ctl2 has both", remembered(), false)
	s.create(term2)
	expect(t, "slots after another id has come", len(s.j.keys.list), 1)
	expect(t, "length of the queue", len(s.j.keys.retired), 0)
}

func TestRetiredIDThatIsUsedAgainIsKept(t *testing.T) {
	s := newScript()
	s.create(term1)
	s.remove(term1, ctl1)
	s.ask(ctl1, model.CreateRequest, term1)
	s.commit(policy(model.Allow, 0))
	expect(t, "remembered", s.j.keys.find(term1) != nil, true)
}

func TestConnectionReturnsIndexesInOrder(t *testing.T) {
	const first, second = sim.ConnID(1), sim.ConnID(1<<32 | 1) // two lives of one slot
	var w connections
	w.up(first, rtr1, ctl1)
	next := uint64(0)
	for i := range uint64(20) {
		w.pushIndex(first, 2*i)
		w.pushIndex(first, 2*i+1)
		w.up(first, ctl1, rtr1) // The other end reports the same connection.
		index, _ := w.popIndex(first)
		expect(t, "index", index, next)
		next++
	}
	expect(t, "peers", [...]sim.NodeID{w.peer(first, rtr1), w.peer(first, ctl1)}, [...]sim.NodeID{ctl1, rtr1})

	w.up(second, rtr2, ctl2)
	for _, id := range []sim.ConnID{0, first, 2} {
		w.pushIndex(id, 7)
		expect(t, "peer on an unknown connection", w.peer(id, rtr1), 0)
		expect(t, "unknown connection found", w.find(id) != nil, false)
	}
	_, ok := w.popIndex(second)
	expect(t, "a new connection has an answer under way", ok, false)
}
