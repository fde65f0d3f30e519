package repeats

import (
	"testing"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// countedRow returns a counter that has seen router 4 create a row for service 1, and a function that shows it a note.
func countedRow() (c *Counter, id model.TermID, note func(model.Msg)) {
	c, id = NewCounter(), model.NewTermID(4, 1, 1)
	router := sim.Stamp{Node: 4}
	note = func(m model.Msg) { c.Effect(router, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m}) }
	c.Input(router, &sim.Input[model.Msg]{Kind: sim.Boot, Life: 1})
	c.Effect(router, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: model.Msg{Kind: model.CreateRequest, Term: id, Service: 1}})
	note(model.Msg{Kind: model.NoteApplied, Body: &model.Entry{Term: id}})
	return c, id, note
}

func TestOrphanBelongsToTheRegistryUntilItsRouterRestarts(t *testing.T) {
	c, id, note := countedRow()
	note(model.Msg{Kind: model.NoteState, Term: id, State: model.Established})
	if c.HasOrphanOfPresentProcess() {
		t.Error("a hosted row is an orphan")
	}
	note(model.Msg{Kind: model.NoteState, Term: id, State: model.Absent})
	if !c.HasOrphanOfPresentProcess() {
		t.Error("a row that the registry has dropped is no orphan")
	}
	c.Input(sim.Stamp{Node: 4}, &sim.Input[model.Msg]{Kind: sim.Boot, Life: 2})
	if c.HasOrphanOfPresentProcess() {
		t.Error("the row still belongs to the registry after a restart")
	}
}

func TestOperatorsDeleteReachesOnlyItsTerminator(t *testing.T) {
	c, id, note := countedRow()
	entry := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByOperator, Terms: []model.TermID{id}}
	note(model.Msg{Kind: model.NoteApplied, Body: entry})
	for subject, want := range map[verdict.Subject]int{
		{Router: 4, Service: 1}: 1, {Service: 1}: 1, {Router: 5, Service: 1}: 0, {Router: 4, Service: 2}: 0,
		{Router: 4}: 0,
	} {
		if got, _ := c.OperatorDeletes(subject); got != want {
			t.Errorf("%+v: %d deletes, want %d", subject, got, want)
		}
	}
}

func TestOperatorsDeleteCountsWithTheStateAtItsCommit(t *testing.T) {
	for state, want := range map[model.State]int{model.Established: 1, model.Establishing: 0} {
		c, id, note := countedRow()
		entry := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByOperator, Terms: []model.TermID{id}}
		note(model.Msg{Kind: model.NoteState, Term: id, State: state})
		note(model.Msg{Kind: model.NoteApplied, Body: entry})
		note(model.Msg{Kind: model.NoteState, Term: id, State: model.Deleting})
		note(model.Msg{Kind: model.NoteApplied, Body: entry}) // by a follower
		if _, got := c.OperatorDeletes(verdict.Subject{Service: 1}); got != want {
			t.Errorf("%v: %d deletes of an established row, want %d", state, got, want)
		}
	}
}

// A routerEnv is the environment of a router that is connected to the leader. Its other methods panic.
type routerEnv struct {
	hosting.Env
	self sim.NodeID
}

func (e routerEnv) Self() sim.NodeID    { return e.self }
func (routerEnv) LeaderConnected() bool { return true }

type idleRegistry struct{ hosting.Registry }

func (idleRegistry) Host(hosting.Key)                    {}
func (idleRegistry) CtrlEvent(hosting.Event, sim.NodeID) {}

func TestDeleteIsUnnoticedUntilTheRegistryHasAReasonToAsk(t *testing.T) {
	const leader, follower = 1, 2
	for name, test := range map[string]struct {
		router   sim.NodeID
		event    func(hosting.Registry)
		isReason bool
	}{
		"a new leader":    {4, func(r hosting.Registry) { r.CtrlEvent(hosting.LeaderChanged, follower) }, true},
		"the leader":      {4, func(r hosting.Registry) { r.CtrlEvent(hosting.Reconnected, leader) }, true},
		"the service":     {4, func(r hosting.Registry) { r.Host(hosting.Key{Service: 1}) }, true},
		"a follower":      {4, func(r hosting.Registry) { r.CtrlEvent(hosting.Reconnected, follower) }, false},
		"another router":  {5, func(r hosting.Registry) { r.CtrlEvent(hosting.Reconnected, leader) }, false},
		"another service": {4, func(r hosting.Registry) { r.Host(hosting.Key{Service: 2}) }, false},
	} {
		c, id, note := countedRow()
		note(model.Msg{Kind: model.NoteFollows, Peer: leader})
		registry := c.Watch(idleRegistry{}, routerEnv{self: test.router})
		entry := &model.Entry{Verb: model.DeleteTerms, Origin: model.ByOperator, Terms: []model.TermID{id}}
		note(model.Msg{Kind: model.NoteApplied, Body: entry})
		test.event(registry)
		note(model.Msg{Kind: model.NoteApplied, Body: entry}) // by a follower
		if got := c.HasUnnoticedDelete(verdict.Subject{Service: 1}); got == test.isReason {
			t.Errorf("after an event of %s, HasUnnoticedDelete is %t", name, got)
		}
		if c.HasUnnoticedDelete(verdict.Subject{Service: 2}) {
			t.Errorf("after an event of %s, another service has an unnoticed delete", name)
		}
	}
}

func TestSubjectWithoutATerminatorStandsForThoseOfItsService(t *testing.T) {
	c, old, note := countedRow()
	id, router := model.NewTermID(4, 2, 1), sim.Stamp{Node: 4}
	c.Input(router, &sim.Input[model.Msg]{Kind: sim.Boot, Life: 2})
	create := model.Msg{Kind: model.CreateRequest, Term: id, Service: 1}
	c.Effect(router, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: create})
	note(model.Msg{Kind: model.NoteApplied, Body: &model.Entry{Term: id}})
	for subject, want := range map[verdict.Subject]bool{
		{Service: 1, Term: id}: true, {Service: 1}: true, {Service: 1, Term: old}: false, {Service: 2}: false,
	} {
		if got := c.CameBesideOldRow(subject); got != want {
			t.Errorf("%+v: CameBesideOldRow is %t", subject, got)
		}
	}
}

func TestLateAnswersToTheCopiesOfARequestCountOnce(t *testing.T) {
	c, id, _ := countedRow()
	router := sim.Stamp{Node: 4}
	ask := func(req uint64) {
		m := model.Msg{Kind: model.CreateRequest, Req: req, Term: id, Service: 1}
		c.Effect(router, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: m})
	}
	confirm := func(req uint64) {
		m := model.Msg{Kind: model.CreateReply, Req: req, Term: id, Code: model.OK}
		c.Input(router, &sim.Input[model.Msg]{Kind: sim.Deliver, Msg: m})
	}
	ask(1)
	ask(2)
	confirm(1)
	ask(3) // Only this one is needless.
	confirm(2)
	confirm(3)
	if got := c.Most(confirmedCreates); got != 2 {
		t.Errorf("%d confirmed creates, want 2", got)
	}
}
