package explain

import (
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

// run feeds a recording as a simulation would. Step n happens at n seconds, and is caused by the step before it.
type run struct {
	graph
	index uint64
}

func (r *run) does(node sim.NodeID, kind sim.EffectKind, m model.Msg) {
	n := r.Steps() + 1
	s := sim.Stamp{Step: n, Cause: n - 1, At: sim.Time(n) * sim.Time(sim.Second), Node: node}
	r.Input(s, &sim.Input[model.Msg]{Kind: sim.Work, Msg: model.Msg{Kind: model.Task}})
	r.Effect(s, &sim.Effect[model.Msg]{Kind: kind, Msg: m})
}

// play adds a step for each word, which is the class of what the step does to the terminator.
func (r *run) play(term model.TermID, words ...string) {
	states := map[string]model.State{"hosted": model.Establishing, "established": model.Established,
		"doomed": model.Deleting, "dropped": model.Absent}
	verbs := map[string]model.Verb{"allowed": model.Allow, "wanted": model.Bind, "unwanted": model.Unbind,
		"created": model.CreateTerm, "deleted": model.DeleteTerm}
	sends := map[string]model.Kind{"wished": model.CreateRequest, "asked": model.RemoveRequest}
	notes := map[string]model.Kind{"refused": model.NoteWhy, "queued": model.NoteValidation, "gave-up": model.NoteGaveUp}
	for _, word := range words {
		m := model.Msg{Term: term, Router: rtr1, Service: web.Service}
		if state, ok := states[word]; ok {
			m.Kind, m.State = model.NoteState, state
			r.does(rtr1, sim.Note, m)
		} else if verb, ok := verbs[word]; ok {
			r.index++
			r.does(ctl1, sim.Note, model.Msg{Kind: model.NoteApplied, Index: r.index, Code: model.OK,
				Body: &model.Entry{Verb: verb, Term: term, Router: rtr1, Service: web.Service, Origin: model.ByRouter}})
		} else if kind, ok := sends[word]; ok {
			m.Kind = kind
			r.does(rtr1, sim.Send, m)
		} else {
			m.Kind = notes[word]
			r.does(rtr1, sim.Note, m)
		}
	}
}

// newRun begins with two steps that make web wanted.
func newRun() *run {
	r := &run{graph: newGraph()}
	r.play(0, "allowed", "wanted")
	return r
}

func TestHistoryHasTheNewestActOfEachGroup(t *testing.T) {
	for _, c := range []struct {
		words      []string
		want       ledger.Want
		row, place string
	}{
		{[]string{"hosted", "wished", "created", "established"}, ledger.Wanted, "wished>created>established", "created"},
		{[]string{"hosted", "wished", "refused"}, ledger.Wanted, "wanted>hosted>refused", "wanted>refused"},
		{[]string{"hosted", "wished", "gave-up"}, ledger.Wanted, "wanted>hosted>gave-up", "wanted>gave-up"},
		{[]string{"hosted", "created", "doomed", "asked"}, ledger.Wanted,
			"created>doomed>asked", "wanted>created>doomed>asked"},
		{[]string{"hosted", "created", "dropped", "queued"}, ledger.Tolerated,
			"created>dropped>queued", "created>dropped>queued"},
		{[]string{"established", "created", "deleted"}, ledger.Wanted, "established>deleted", "established>deleted"},
		{[]string{"established", "created", "unwanted"}, ledger.Unwanted,
			"established>created>unwanted", "established>created>unwanted"},
		// The id comes into use a second time, so what happened to it before does not count.
		{[]string{"hosted", "wished", "dropped", "hosted"}, ledger.Wanted, "wanted>hosted", "wanted>hosted"},
	} {
		r := newRun()
		r.play(mine, c.words...)
		expect(t, "history of the row", r.rowHistory(mine, c.want).class(), c.row)
		expect(t, "history of the place", r.placeHistory(web, c.want).class(), c.place)
	}
}

func TestHistoryOfARowLeavesOutOtherIDsOfItsPlace(t *testing.T) {
	r := newRun()
	r.play(mine, "created")
	r.play(others, "hosted")
	expect(t, "history", r.rowHistory(mine, ledger.Wanted).class(), "created")
}

func TestFinalStateIsExplainedByItsHistory(t *testing.T) {
	r := newRun()
	r.play(mine, "established", "created", "deleted")
	atEnd := verdict.Verdict{Status: verdict.Violated, Subject: verdict.Subject{Router: rtr1, Service: web.Service},
		Text: "missing", Evidence: verdict.Evidence{Kind: verdict.AtEnd, Step: 5, Want: ledger.Wanted}}
	verdicts := []verdict.Verdict{atEnd, atEnd, atEnd}
	verdicts[1].Property, verdicts[1].Step = "converges", 2
	verdicts[2].Status, verdicts[2].Evidence.Step = verdict.Holds, 9
	expect(t, "steps needed", Through(verdicts), uint64(5))
	r.Explain(verdicts)

	how, _, hasRoot := strings.Cut(verdicts[0].Text, "; the last of these steps was set off by ")
	expect(t, "history", how, "missing; before that, rtr1 finished creating rtr1#1 at 3.000s, ctl1 applied the "+
		"delete of rtr1#1 at 5.000s")
	expect(t, "a root cause is named", hasRoot, true)
	expect(t, "class and step", []any{verdicts[0].Class, verdicts[0].Step}, []any{"established>deleted", uint64(5)})
	expect(t, "converges", []any{verdicts[1].Text, verdicts[1].Step}, []any{"missing", uint64(2)})
	expect(t, "links of a property that holds", len(verdicts[2].Chain), 0)
}

func TestForbiddenStepIsExplainedByAllItsCauses(t *testing.T) {
	r := newRun()
	r.play(mine, "hosted", "gave-up")
	verdicts := []verdict.Verdict{
		{Status: verdict.Violated, Evidence: verdict.Evidence{Kind: verdict.AtStep, Step: 4, Term: mine}},
		{Status: verdict.Violated, Evidence: verdict.Evidence{Kind: verdict.OfAnswer, Step: 4, Term: mine}},
	}
	r.Explain(verdicts)
	newest := verdicts[0].Chain[0]
	expect(t, "forbidden step", []any{newest.Step, newest.Cause, newest.Action}, []any{uint64(4), uint64(3), "gave-up"})
	expect(t, "step of the answer", verdicts[1].Step, uint64(4))
	for _, link := range verdicts[1].Chain {
		expect(t, "action on the way to an answer", link.Action, "")
	}
}

func TestOnlyTheLastStoreToHideATerminatorNamesWhoDeletedIt(t *testing.T) {
	for _, c := range []struct {
		tombstone *model.Entry
		last      bool
		want      actKind
	}{
		{nil, true, actCreated},
		{&model.Entry{Origin: model.ByRouter}, true, actDeleted},
		{&model.Entry{Origin: model.ByOperator}, true, actOperatorDeleted},
		{&model.Entry{Origin: model.ByOperator}, false, actDeleted},
		{&model.Entry{Origin: model.ByValidation}, true, actValidationDeleted},
		{&model.Entry{Origin: model.ByValidation}, false, actDeleted},
	} {
		g, m := newGraph(), &model.Msg{Term: mine, Router: rtr1, Service: web.Service}
		if c.tombstone != nil {
			m.Body = c.tombstone
		}
		g.recordVisibility(sim.Stamp{Node: ctl1}, m, c.last)
		a := g.act(0)
		expect(t, "act", []any{a.action, a.place, a.firstApply}, []any{c.want, web, c.last})
	}
}
