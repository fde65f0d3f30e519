package linear

import (
	"math"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// described returns the recorded operations by the name of their key.
func (s *script) described(r *Recorder) map[string][]string {
	all := map[string][]string{}
	for _, h := range r.Histories() {
		for _, op := range h.Ops {
			all[h.Name(s.j.names)] = append(all[h.Name(s.j.names)], op.describe(&model.Names{}))
		}
	}
	return all
}

func TestRecorderKeepsAHistoryForEachKey(t *testing.T) {
	cfg := config(2, 2)
	cfg.Genesis = []model.Entry{policy(model.Allow, 0), policy(model.Bind, 2), write(model.CreateTerm, term1, ctl1)}
	s := scriptFor(cfg)
	r := s.j.Record()
	s.lookup(ctl1, 3, 1)
	s.lookup(ctl2, 3, 1)
	s.lookup(ctl1, 3, 1) // The same controller answers from the same state, so this is left out.
	s.commit(policy(model.Bind, 1))
	s.create(term2)
	s.read(ctl2, model.CreateRequest, term2, model.Busy)
	s.remove(term2)
	s.read(ctl2, model.RemoveRequest, term2, model.NotFound)
	s.commit(model.Entry{Verb: model.DeleteTerm, Term: term1, Origin: model.ByValidation, Source: ctl1})
	s.lookup(ctl1, s.index, 0)
	s.ask(ctl1, model.CreateRequest, term1)
	s.j.Finish(0)
	s.create(term2) // The recording has ended.

	ok, notFound := model.OK.String(), model.NotFound.String()
	expect(t, "histories", s.described(r), map[string][]string{
		"rtr1#1": {"create: lost (change 1 of the row)", "remove: " + ok + " (change 2 of the row)",
			"create: lost (wrote nothing)"},
		"rtr1#2": {"create: " + ok + " (change 1 of the row)", "create: lost (wrote nothing)",
			"remove: " + ok + " (change 2 of the row)", "remove: " + notFound + " (wrote nothing)"},
		"web": {"host one more", "host one more", "lookup: 1", "lookup: 1", "host one less", "lookup: 0",
			"lookup after the deadline: 0, wanted 1"},
	})
}

func TestRecordedEventsHaveTimesOfTheirOwn(t *testing.T) {
	s := newScript()
	r := s.j.Record()
	s.create(term1)
	for _, kind := range []sim.OutsideKind{sim.Commanded, sim.Restarted, sim.LinkCut} {
		s.j.Event(7, sim.Outside{Name: string(kind), Node: ctl1, Peer: ctl2})
	}
	for _, flags := range []model.Flags{model.On, 0} {
		s.does(ctl2, sim.Effect[model.Msg]{Kind: sim.Note, Msg: model.Msg{Kind: model.NoteLeader, Flags: flags}})
	}
	s.read(ctl1, model.CreateRequest, term1, model.Busy)

	ops := r.Histories()[0].Ops
	expect(t, "create", [...]int64{ops[0].Call, ops[0].Effect, ops[0].Return}, [...]int64{1, 2, 4}) // The life cycle has 3.
	expect(t, "marks", r.Marks(), []Mark{
		{At: 7, Node: ctl1, Peer: ctl2, Name: "cut", When: 7}, // The cause before it would end at 5 and 6.
		{At: 8, Node: ctl2, Name: "leads", When: 7},
		{At: 9, Node: ctl2, Name: "leads no more", When: 7},
	})
	expect(t, "lost create", [...]int64{ops[1].Call, ops[1].Effect, ops[1].Return}, [...]int64{10, 0, math.MaxInt64})
}

func TestStaleLookupIsDatedBackForPorcupine(t *testing.T) {
	s := newScript()
	r := s.j.Record()
	s.want(1)
	s.create(term1)
	s.lookup(ctl1, 3, 1)
	s.lookup(ctl2, 2, 0)
	illegal, undecided := r.Check(Ordered, Steps)
	if illegal != nil || undecided != 0 {
		t.Errorf("illegal: %+v; %d undecided", illegal, undecided)
	}
	var positions []uint64
	for _, op := range r.service(web).Ops {
		positions = append(positions, op.At)
	}
	expect(t, "positions of the up and the lookups", positions, []uint64{1, 2, 1})
}

func TestRecordingHasLimits(t *testing.T) {
	s := newScript()
	r := s.j.Record()
	for range opsMax {
		s.read(ctl1, model.CreateRequest, term1, model.Busy)
	}
	expect(t, "cut at the limit", r.Histories()[0].Cut, false)
	s.create(term1)
	s.commit(write(model.DeleteTerm, term1, ctl1))
	expect(t, "cut beyond the limit", r.Histories()[0].Cut, true)
	expect(t, "operations", len(r.Histories()[0].Ops), opsMax)

	expect(t, "limit", r.keysMax, keysMax)
	r.keysMax = 50
	for serial := range uint32(r.keysMax - 1) {
		s.read(ctl1, model.CreateRequest, model.NewTermID(rtr1, 2, serial), model.Busy)
	}
	expect(t, "full at the limit", r.Full(), false)
	s.create(term2)
	s.lookup(ctl1, s.index, 1)
	expect(t, "full beyond the limit", r.Full(), true)
	expect(t, "histories", len(r.Histories()), r.keysMax)

	for range marksMax + 1 {
		r.mark(Mark{})
	}
	expect(t, "marks", len(r.Marks()), marksMax)
}

func TestWriteWithTooManyUpsLeavesTheHistoryIncomplete(t *testing.T) {
	for _, n := range []uint16{unitsMax, unitsMax + 1} {
		s := newScript()
		r := s.j.Record()
		s.want(n)
		h := r.Histories()[0]
		expect(t, "operations", len(h.Ops), unitsMax)
		expect(t, "incomplete", [...]bool{h.Cut, h.omitsWrites}, [...]bool{n > unitsMax, n > unitsMax})
	}
}
