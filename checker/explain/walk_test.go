package explain

import (
	"fmt"
	"reflect"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

const ctl1, ctl2, rtr1 sim.NodeID = 1, 2, 3

var (
	mine, others = model.NewTermID(rtr1, 1, 1), model.NewTermID(rtr1, 1, 2)
	web          = ledger.Place{Router: rtr1, Service: 1}
	createMine   = &model.Entry{Verb: model.CreateTerm, Term: mine, Source: ctl1}
)

func expect(t *testing.T, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// A graph is a recording that a test writes step by step.
type graph struct{ *Recording }

func newGraph() graph {
	return graph{Record(&model.Config{Controllers: []sim.NodeID{ctl1, ctl2}, Routers: []sim.NodeID{rtr1},
		Names: &model.Names{Nodes: []string{"", "ctl1", "ctl2", "rtr1"}, Services: []string{"", "web"}}})}
}

// then appends a step with the given cause and acts, and returns its number. Step n happens at n seconds.
func (g graph) then(cause uint64, s step, acts ...act) uint64 {
	s.cause, s.firstAct, s.at = uint32(cause), uint32(g.acts.count), sim.Time(g.steps.count)*sim.Time(sim.Second)
	n := g.steps.add(s)
	for _, a := range acts {
		g.add(sim.Stamp{Step: n, At: s.at, Node: s.node, Root: s.root}, a)
	}
	return n
}

// path returns the steps that explain the newest act.
func (g graph) path() (steps []uint64) {
	for _, l := range g.pathTo(g.act(g.acts.count - 1)) {
		steps = append(steps, l.stepNumber)
	}
	return steps
}

func receives(node sim.NodeID, kind model.Kind, term model.TermID) step {
	return step{input: sim.Deliver, node: node, kind: kind, term: term}
}

func timer(node sim.NodeID, id sim.TimerID) step {
	return step{input: sim.Expire, node: node, timer: id}
}

func arrival(kind model.Kind, term model.TermID) act {
	return act{action: actArrived, kind: kind, term: term, received: true}
}

func entryState(state model.State) act {
	return act{action: stateActs[state], kind: model.NoteState, state: state, term: mine, place: web}
}

func applies(action actKind, e *model.Entry) act {
	return act{action: action, kind: model.NoteApplied, code: model.OK, term: e.Term, entry: e, firstApply: true, place: web}
}

func TestPathSkipsAReplyAboutAnotherTerminator(t *testing.T) {
	for state, asked := range map[model.State]actKind{model.Establishing: actAskedCreate, model.Deleting: actAskedRemove} {
		for _, c := range []struct {
			input step
			want  []uint64
		}{
			{receives(rtr1, model.CreateReply, others), []uint64{4, 1}},
			{receives(rtr1, model.RemoveReply, others), []uint64{4, 1}},
			{receives(rtr1, model.CreateReply, mine), []uint64{4, 3}},
			{receives(rtr1, model.RemoveReply, 0), []uint64{4, 3}},
			{receives(rtr1, model.TermDeleted, others), []uint64{4, 3}},
			{step{input: sim.Work, node: rtr1, kind: model.CreateReply, term: others}, []uint64{4, 3}},
		} {
			g := newGraph()
			g.then(0, receives(rtr1, model.ChangeSet, 0), entryState(state))
			g.then(0, timer(rtr1, 1), entryState(model.Established), act{kind: model.CreateReply, state: state, term: mine})
			cause := g.then(0, receives(ctl1, model.Subscribe, 0))
			g.then(cause, c.input, act{action: asked, term: mine})
			expect(t, fmt.Sprintf("%s after %+v", state, c.input), g.path(), c.want)
		}
	}
}

func TestPathJumpsFromAnApplyToItsRequest(t *testing.T) {
	bind := model.Entry{Verb: model.Bind, Router: rtr1, Service: 1, N: 1}
	deleteMine := &model.Entry{Verb: model.DeleteTerms, Term: mine, Source: ctl2}
	repeated := applies(actCreated, createMine)
	repeated.firstApply = false
	for _, c := range []struct {
		name  string
		apply act
		want  uint64
	}{
		{"a create goes to the controller that submitted it", applies(actCreated, createMine), 1},
		{"a delete goes to any controller if its own got no request", applies(actDeleted, deleteMine), 3},
		{"a delete after a validation", applies(actValidationDeleted, deleteMine), 4},
		{"a policy goes to the command with the same content", applies(actWanted, &bind), 5},
		{"a repeated apply goes to its cause", repeated, 10},
	} {
		g := newGraph()
		g.then(0, receives(ctl1, model.CreateRequest, mine), arrival(model.CreateRequest, mine))
		g.then(0, receives(ctl2, model.CreateRequest, mine), arrival(model.CreateRequest, mine))
		g.then(0, receives(ctl1, model.RemoveRequest, mine), arrival(model.RemoveRequest, mine))
		g.then(0, receives(ctl1, model.ValidateReply, 0), act{action: actQueued, kind: model.RemoveRequest, term: mine})
		for _, e := range []model.Entry{
			bind, {Verb: model.Allow, Router: rtr1, Service: 1, N: 1}, {Verb: model.Bind, Service: 1, N: 1},
			{Verb: model.Bind, Router: rtr1, Service: 2, N: 1}, {Verb: model.Bind, Router: rtr1, Service: 1, N: 2},
		} {
			g.then(0, step{input: sim.Command, node: ctl1}, act{action: actCommanded, entry: &e})
		}
		cause := g.then(0, receives(ctl1, model.Heartbeat, 0), act{entry: &bind})
		last := g.then(cause, receives(ctl1, model.RaftPacket, 0), c.apply)
		expect(t, c.name, g.path(), []uint64{last, c.want})
	}
}

func TestPathEndsAtATickerOrAtTheOutsideEvent(t *testing.T) {
	for _, c := range []struct {
		name  string
		first step
		want  []uint64 // 0 is the outside event
	}{
		{"a timer that armed itself", timer(rtr1, 1), []uint64{3, 2}},
		{"another timer", timer(rtr1, 2), []uint64{3, 2, 1, 0}},
		{"the timer of another node", timer(ctl1, 1), []uint64{3, 2, 0}},
		{"a start", step{input: sim.Boot, node: rtr1, timer: 1}, []uint64{3, 2, 1}},
		{"a command", step{input: sim.Command, node: rtr1}, []uint64{3, 2, 1}},
		{"a lost connection", step{input: sim.Down, node: rtr1}, []uint64{3, 2, 1, 0}},
	} {
		g := newGraph()
		g.Event(0, sim.Outside{Root: 1, Name: "break", Node: rtr1, Peer: ctl1})
		c.first.root = 1
		tick := g.then(g.then(0, c.first), timer(rtr1, 1))
		g.then(tick, step{input: sim.Work, node: rtr1}, entryState(model.Deleting))
		expect(t, c.name, g.path(), c.want)
		path := g.pathTo(g.act(0))
		expect(t, c.name+": marked as a ticker", path[1].isTicker, len(c.want) == 2)
		if root := &path[len(path)-1]; root.stepNumber == 0 {
			expect(t, c.name+": root", g.linkText(root), "from outside: break rtr1 and ctl1")
		}
	}
}

func TestOnlyTrafficAboutOthersCountsAsRelaying(t *testing.T) {
	g := newGraph()
	for s, want := range map[step]bool{
		{input: sim.Work}: true, {input: sim.Boot}: false, receives(ctl1, model.Forward, mine): true,
		receives(ctl1, model.CreateRequest, others): true, receives(ctl1, model.CreateRequest, mine): false,
		receives(ctl1, model.RemoveRequest, 0): false, receives(rtr1, model.TermDeleted, others): false,
		timer(ctl1, raftlog.TimerEnd-1): true, timer(ctl1, raftlog.TimerEnd): false, timer(rtr1, 0): false,
	} {
		expect(t, fmt.Sprintf("%+v", s), g.onlyRelays(&s, mine), want)
	}
}

func TestChainAndHistoryKeepOneOfEachKind(t *testing.T) {
	g := newGraph()
	var c chain
	for _, s := range []step{
		timer(rtr1, 1), timer(rtr1, 2), timer(ctl1, 1), {input: sim.Work, node: rtr1, timer: 1},
		{input: sim.Work, node: rtr1, timer: 1, kind: model.Task},
	} {
		for range 2 {
			c.add(g.Recording, g.then(0, s), actNone, mine)
		}
	}
	c.add(g.Recording, 1, actDropped, mine)
	expect(t, "links", len(c), 6)

	var h history
	for _, a := range []act{{step: 0, at: 1}, {step: 2, at: 1}, {step: 2, at: 1, action: actDied}, {step: 2, at: 1, term: mine},
		{step: 2, at: 2}, {step: 1}, {step: 3}} {
		h.add(&a, nil, new(a))
	}
	expect(t, "acts", len(h), 7)
	var got []act
	for _, a := range h.sorted() {
		got = append(got, *a)
	}
	expect(t, "the newest, with an outside event last in its instant", got, []act{{step: 3}, {step: 2, at: 1},
		{step: 2, at: 1, term: mine}, {step: 2, at: 1, action: actDied}, {step: 0, at: 1}, {step: 2, at: 2}})
}

func TestStepIsNamedAfterItsMostTellingAct(t *testing.T) {
	for _, c := range []struct {
		acts []act
		want actKind
	}{
		{[]act{entryState(model.Deleting), entryState(model.Establishing)}, actDeleting},
		{[]act{entryState(model.Deleting), entryState(model.Absent)}, actDropped},
		{[]act{entryState(model.Establishing), {action: actAskedCreate, term: mine}}, actAskedCreate},
		{[]act{{action: actAskedRemove, term: mine}, {action: actAskedCreate, term: others}}, actAskedRemove},
		{[]act{{action: actQueued, term: mine}, {action: actRefused, term: mine}}, actQueued},
		{[]act{{action: actCreateConfirmed, term: mine}}, actCreateConfirmed},
		{[]act{applies(actCreated, createMine)}, actCreated},
		{[]act{applies(actOperatorDeleted, &model.Entry{Verb: model.DeleteTerms, Term: mine})}, actDeleted},
	} {
		g := newGraph()
		got, _ := g.actionInStep(g.then(0, step{node: rtr1}, c.acts...), mine, mine)
		expect(t, actWords[c.want], got, c.want)
	}
}

func TestReplyCountsOnlyWhenItIsReceived(t *testing.T) {
	for _, c := range []struct {
		kind           model.Kind
		code           model.Code
		sent, received actKind
	}{
		{model.CreateRequest, model.None, actAskedCreate, actArrived}, {model.RemoveRequest, model.None, actAskedRemove, actArrived},
		{model.CreateReply, model.OK, actNone, actCreateConfirmed}, {model.CreateReply, model.NotFound, actNone, actRefused},
		{model.RemoveReply, model.OK, actNone, actRemoveConfirmed}, {model.RemoveReply, model.NotFound, actNone, actRemoveConfirmed},
		{model.RemoveReply, model.Busy, actNone, actRefused},
	} {
		m := &model.Msg{Kind: c.kind, Code: c.code}
		expect(t, fmt.Sprint(c.kind, c.code), []actKind{actKindOf(m, false), actKindOf(m, true)}, []actKind{c.sent, c.received})
	}
}

func TestLatestDecisionIsADeleteOrAPolicyThatChangesThePlace(t *testing.T) {
	g := newGraph()
	apply := func(e model.Entry) {
		g.then(0, step{node: ctl1})
		s := sim.Stamp{Step: g.Steps(), Node: ctl1}
		g.Effect(s, &sim.Effect[model.Msg]{Kind: sim.Note,
			Msg: model.Msg{Kind: model.NoteApplied, Code: model.OK, Index: g.view.Log.Index() + 1, Body: &e}})
	}
	latest := func() any {
		a := g.latestDecision(web)
		if a == nil {
			return nil
		}
		return fmt.Sprint(a.step, " ", actClasses[a.action])
	}
	expect(t, "at first", latest(), nil)
	apply(model.Entry{Verb: model.Allow, Router: rtr1, Service: 1})
	apply(model.Entry{Verb: model.Bind, Router: rtr1, Service: 1, N: 1})
	apply(model.Entry{Verb: model.Bind, Router: rtr1, Service: 1, N: 2})
	apply(model.Entry{Verb: model.Bind, Router: rtr1, Service: 2, N: 1})
	apply(model.Entry{Verb: model.CreateTerm, Router: rtr1, Service: 1, Term: mine})
	expect(t, "after policies about other places", latest(), "2 wanted")
	apply(model.Entry{Verb: model.DeleteTerms, Origin: model.ByOperator, Terms: []model.TermID{mine}})
	apply(model.Entry{Verb: model.CreateTerm, Router: rtr1, Service: 1, N: 1, Term: others})
	apply(model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{others}})
	expect(t, "after deletes", latest(), "6 operator-deleted")
	apply(model.Entry{Verb: model.Unbind, Router: rtr1, Service: 1})
	expect(t, "after an unbind", latest(), "9 unwanted")
}

func TestUnwantedRowIsTracedFromTheCauseOfItsCreate(t *testing.T) {
	g := newGraph()
	request := g.then(0, receives(ctl1, model.CreateRequest, mine))
	decided := g.then(0, timer(rtr1, 1))
	applied := g.then(request, receives(ctl1, model.RaftPacket, 0))
	var got []string
	for _, l := range g.undoChain(&verdict.Undo{How: verdict.RowAppeared, Term: mine, Applied: applied, Decided: decided}) {
		got = append(got, fmt.Sprint(l.stepNumber, actClasses[l.action]))
	}
	expect(t, "chain", got, []string{"3created", "1"})
}

func TestTurnMergesTheStepsOfANodeAndPrefersARefusal(t *testing.T) {
	g := newGraph()
	c, d := &cycle{Undo: &verdict.Undo{Term: mine}}, &verdict.Dispute{}
	busy := receives(rtr1, model.CreateReply, 0)
	busy.code = model.Busy
	first := g.then(0, timer(ctl2, 1))
	for _, s := range []step{
		timer(rtr1, 1), receives(rtr1, model.ChangeSet, 0), receives(ctl1, model.RaftPacket, 0), busy,
		receives(rtr1, model.DataState, 0), receives(ctl1, model.Subscribe, 0), receives(ctl1, model.Audit, 0),
	} {
		n := g.then(first, s)
		g.appendTurn(d, c, &cycleStep{step: g.step(n), stepNumber: n})
	}
	var got []string
	for _, turn := range d.Turns {
		got = append(got, fmt.Sprint(turn.At.Sub(0), " ", turn.Words(g.names)))
	}
	expect(t, "turns", got, []string{
		fmt.Sprintf("6s rtr1 got %s %s from ctl2", model.CreateReply, model.Busy), fmt.Sprintf("8s ctl1 got %s from rtr1", model.Subscribe),
	})
}

func TestInputsAndRefusalsAreDescribed(t *testing.T) {
	g := newGraph()
	for s, want := range map[step]string{
		{input: sim.Down}: "connection down", {input: sim.DialFailed}: "dial failed", {input: sim.Up}: "connection up",
		{input: sim.Overflow, kind: model.Task}: "no room for " + model.Task.String(),
	} {
		expect(t, want, g.inputText(&link{step: &s}), want)
	}
	refused := act{node: rtr1, action: actRefused, code: model.Busy}
	expect(t, "a refusal", g.actText(&refused), "rtr1 got an error for ("+model.Busy.String()+")")
	expect(t, "another act with a code", g.actText(&act{node: rtr1, action: actGaveUp, code: model.Busy}), "rtr1 gave up")
	expect(t, "a policy", g.actText(&act{node: ctl1, action: actUnwanted}), "a policy no longer required the terminator")
	futile := applies(actCreated, createMine)
	futile.code = model.Duplicate
	expect(t, "an apply without effect", g.describeAct(&cycle{Undo: &verdict.Undo{}}, &futile).Rest,
		", which changed nothing: "+model.Duplicate.String())
}

func TestExitAndRestoreAreRecorded(t *testing.T) {
	g := newGraph()
	note := func(node sim.NodeID, m model.Msg) {
		g.Effect(sim.Stamp{Step: g.then(0, step{node: node}), Node: node}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
	}
	note(ctl2, model.Msg{Kind: model.NoteRestore, Index: 7})
	expect(t, "indexes", []uint64{g.appliedIndex(1, ctl2), g.appliedIndex(2, ctl2), g.appliedIndex(2, ctl1)}, []uint64{0, 7, 0})

	g.Input(sim.Stamp{Step: 2, Node: rtr1}, &sim.Input[model.Msg]{Kind: sim.Boot})
	for _, id := range []model.TermID{others, mine} {
		note(rtr1, model.Msg{Kind: model.NoteState, State: model.Establishing, Term: id, Service: 1})
	}
	g.Effect(sim.Stamp{Step: g.Steps(), Node: ctl1}, &sim.Effect[model.Msg]{Kind: sim.Exit})
	g.Effect(sim.Stamp{Step: g.Steps(), Node: rtr1}, &sim.Effect[model.Msg]{Kind: sim.Exit})
	expect(t, "acts", g.acts.count, uint64(4))
	for i, id := range []model.TermID{mine, others} {
		a := g.act(uint64(2 + i))
		expect(t, "death", []any{a.action, a.term, a.place}, []any{actDied, id, web})
	}
	expect(t, "terminators alive", len(g.lifetimeStart), 0)
}
