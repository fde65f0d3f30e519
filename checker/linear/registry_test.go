package linear

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestWrongAnswerIsComparedWithTheLog(t *testing.T) {
	for want, history := range map[string]func(s *script){
		"ctl2 told rtr1 at 2.000s that rtr1#1 exists, but the cluster did not have that terminator when rtr1 asked " +
			"at 2.000s; it was deleted at 1.000s (log index 2); ctl2 had applied the log up to index 1": func(s *script) {
			s.create(term1)
			s.at(1).remove(term1, ctl1)
			s.at(2).read(ctl2, model.CreateRequest, term1, model.OK)
		},
		"ctl2 told rtr1 at 2.000s that rtr1#1 is gone, but the cluster had that terminator when rtr1 asked " +
			"at 2.000s; it was created at 1.000s (log index 1); ctl2 had applied the log up to index 0": func(s *script) {
			s.at(1).create(term1, ctl1)
			s.at(2).read(ctl2, model.RemoveRequest, term1, model.OK)
		},
		"ctl1 told rtr1 at 2.000s that rtr1#1 exists, but the cluster did not have that terminator when rtr1 asked " +
			"at 1.000s": func(s *script) {
			const unknown = 9 // Neither the peer of this connection is known, nor the index of its answers.
			req := s.at(1).send(rtr1, unknown, model.Msg{Kind: model.CreateRequest, Term: term1})
			s.at(2).reply(rtr1, ctl1, unknown, model.Msg{Kind: model.CreateReply, Req: req, Code: model.OK})
		},
	} {
		s := newScript()
		history(s)
		expect(t, "text", s.answers().Text, want)
	}
}

// In each history rtr1 has asked ctl1 for a create, which is in the log. An answer that follows is checked only if the
// operation is still open.
func TestWhatEndsAnOperation(t *testing.T) {
	replies := func(ctl sim.NodeID, kind model.Kind, req uint64, code model.Code) func(*script) {
		return func(s *script) { s.tell(ctl, model.Msg{Kind: kind, Req: req, Code: code}) }
	}
	closes := func(node sim.NodeID, conn sim.ConnID) func(*script) {
		return func(s *script) { s.does(node, sim.Effect[model.Msg]{Kind: sim.Close, Conn: conn}) }
	}
	asksAfter := func(d sim.Duration) func(*script) {
		return func(s *script) {
			s.j.Pass(sim.Stamp{At: sim.Time(sim.Second + d)})
			s.read(ctl2, model.CreateRequest, term2, model.Busy)
		}
	}
	for _, c := range []struct {
		name string
		what func(s *script)
		ends bool
	}{
		{"busy", replies(ctl1, model.CreateReply, 1, model.Busy), true},
		{"not found, which says nothing about a create", replies(ctl1, model.CreateReply, 1, model.NotFound), true},
		{"a reply to another request", replies(ctl1, model.CreateReply, 2, model.Busy), false},
		{"a reply to a remove", replies(ctl1, model.RemoveReply, 1, model.Busy), false},
		{"a reply of another controller", replies(ctl2, model.CreateReply, 1, model.Busy), false},
		{"the router closes the connection", closes(rtr1, 1), true},
		{"the router closes another connection", closes(rtr1, 2), false},
		{"the controller closes the connection", closes(ctl1, 1), false},
		{"the connection breaks", func(s *script) {
			s.j.Input(s.stamp(rtr1), &sim.Input[model.Msg]{Kind: sim.Down, Conn: 1})
		}, true},
		{"the router exits", func(s *script) { s.does(rtr1, sim.Effect[model.Msg]{Kind: sim.Exit}) }, true},
		{"the router crashes", func(s *script) { s.j.Event(0, sim.Outside{Name: string(sim.Crashed), Node: rtr1}) }, true},
		{"the router starts", func(s *script) { s.boot(rtr1) }, true},
		{"another router starts", func(s *script) { s.boot(rtr2) }, false},
		{"a request at the age limit", asksAfter(openAge), false},
		{"a request beyond the age limit", asksAfter(openAge + 1), true},
	} {
		s := newScript()
		req := s.at(1).ask(ctl1, model.CreateRequest, term1)
		s.commit(write(model.CreateTerm, term1, ctl1))
		c.what(s)
		s.tell(ctl1, model.Msg{Kind: model.CreateReply, Req: req, Code: model.OK})
		expect(t, c.name, s.answers().Judged == 0, c.ends)
	}
}

func TestUnknownOutcomesAreCounted(t *testing.T) {
	s := newScript()
	s.create(term1)
	expect(t, "none", s.answers().Text, "1 answers about terminators fit the order of the log")
	s.ask(ctl1, model.RemoveRequest, term1)
	s.ask(ctl1, model.CreateRequest, term2)
	s.commit(write(model.DeleteTerm, term1, ctl1))
	expect(t, "still open", s.answers().Parts.More, "of 2 operations with an unknown outcome 1 are in it")
	s.does(rtr1, sim.Effect[model.Msg]{Kind: sim.Close, Conn: 1})
	s.commit(write(model.CreateTerm, term2, ctl1))
	expect(t, "written after the connection closed", s.answers().Parts.More,
		"of 2 operations with an unknown outcome 2 are in it")
}

func TestBatchOfRemovesIsOneOperationForEachID(t *testing.T) {
	s := newScript()
	s.create(term1)
	s.create(term2)
	batch := &model.TermList{Terms: []model.TermID{term1, term2}, Gens: []uint64{1}}
	req := s.send(rtr1, 1, model.Msg{Kind: model.RemoveRequest, Body: batch})
	s.commit(write(model.DeleteTerm, term1, ctl1))
	s.tell(ctl1, model.Msg{Kind: model.RemoveReply, Req: req, Code: model.OK})
	f := s.answers()
	expect(t, "checked and wrong", [...]uint64{f.Judged, f.Count}, [...]uint64{4, 1})
	expect(t, "the id that still has a row", f.About.Term, term2)
}

func TestEntryIsAssignedToTheOnlyOperationThatCanHaveWrittenIt(t *testing.T) {
	type request struct {
		ctl  sim.NodeID
		kind model.Kind
	}
	writer, elsewhere := request{ctl1, model.CreateRequest}, request{ctl2, model.CreateRequest}
	for _, c := range []struct {
		name      string
		requests  []request
		positions []uint32
	}{
		{"other controller", []request{elsewhere, writer}, []uint32{0, 1}},
		{"other kind", []request{{ctl1, model.RemoveRequest}, writer, elsewhere}, []uint32{0, 1, 0}},
		{"two candidates", []request{writer, writer}, []uint32{0, 0}},
	} {
		s := newScript()
		for _, r := range c.requests {
			s.ask(r.ctl, r.kind, term1)
		}
		s.commit(write(model.CreateTerm, term1, ctl1))
		var positions []uint32
		for _, op := range s.j.keys.ops {
			positions = append(positions, op.written)
		}
		expect(t, c.name, positions, c.positions)
	}
}

// A delete that no router has asked for returns when the controller that submitted it has applied it.
func TestOperatorsDeleteMustBeSeenOnceItHasReturned(t *testing.T) {
	one := model.Entry{Verb: model.DeleteTerm, Term: term1}
	batch := model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{term2, term1}}
	for _, c := range []struct {
		name   string
		entry  model.Entry
		origin model.Origin
		source sim.NodeID
		ruling Ruling
	}{
		{"one", one, model.ByOperator, ctl1, Illegal},
		{"batch", batch, model.ByValidation, ctl1, Illegal},
		{"not applied by its source", one, model.ByOperator, ctl2, Legal},
		{"a router's, which returns with its reply", one, model.ByRouter, ctl1, Legal},
	} {
		s := newScript()
		recorder := s.j.Record()
		s.create(term1)
		c.entry.Origin, c.entry.Source = c.origin, c.source
		s.commit(c.entry, ctl1)
		s.read(ctl2, model.CreateRequest, term1, model.OK)
		expect(t, c.name, s.answers().Count == 1, c.ruling == Illegal)
		expect(t, c.name+": porcupine", recorder.Confirm(About{Term: term1}, Steps), c.ruling)
	}
}
