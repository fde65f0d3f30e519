package checker_test

import (
	"testing"

	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func TestEveryFieldOfAnEntryIsCompared(t *testing.T) {
	for _, change := range []func(e *model.Entry){
		func(e *model.Entry) { e.Verb = model.Drain },
		func(e *model.Entry) { e.N++ },
		func(e *model.Entry) { e.Origin++ },
		func(e *model.Entry) { e.Service++ },
		func(e *model.Entry) { e.Router++ },
		func(e *model.Entry) { e.Source++ },
		func(e *model.Entry) { e.Term = id(rtr1, 1) },
		func(e *model.Entry) { e.Terms = e.Terms[:1] },
		func(e *model.Entry) { e.Gen++ },
		func(e *model.Entry) { e.Gens = []uint64{1} },
	} {
		b := exactTale()
		e := model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{id(rtr1, 1), id(rtr1, 2)}}
		b.alone(e)
		change(&e)
		for range 2 { // The second apply is a further divergence, which is only counted.
			b.note(ctl2, model.Msg{Kind: model.NoteApplied, Index: b.index, Code: model.OK, Body: &e})
		}
		b.says(t, "replicated", Violated, "ctl2 applied a different raft entry than another controller did at the same "+
			"index, at 1.000s; the entry is about rtr1#1")
	}
}

// member adds the operator's command that a controller joins (model.On) or leaves.
func (b *tale) member(ctl sim.NodeID, flags model.Flags) {
	m := model.Msg{Kind: model.OpMember, Peer: ctl, Flags: flags}
	b.input(ctl1, 0, sim.Input[model.Msg]{Kind: sim.Command, Msg: m})
}

func TestOnlyRunningMembersMustCatchUp(t *testing.T) {
	restore := func(b *tale) { b.note(ctl2, model.Msg{Kind: model.NoteRestore, Index: 1}) }
	for _, c := range []struct {
		then func(b *tale)
		want Status
	}{
		{func(*tale) {}, Violated},
		{func(b *tale) { b.event("crash", ctl2) }, NotJudged},
		{func(b *tale) { b.event("pause", ctl2) }, NotJudged},
		{func(b *tale) { b.member(ctl2, 0); restore(b) }, NotJudged},
		{func(b *tale) { b.member(ctl2, 0); b.member(ctl2, model.On) }, NotJudged},
		{func(b *tale) { b.member(ctl2, 0); b.member(ctl2, model.On); restore(b) }, Violated},
	} {
		b := exactTale()
		b.note(ctl1, model.Msg{Kind: model.NoteLeader, Index: 1, Flags: model.On})
		b.up()
		b.alone(model.Entry{Verb: model.Nothing})
		c.then(b)
		b.settle()
		b.until(sim.Hour).says(t, "replicated", c.want, "")
	}
}

func TestShortLagAtTheEndIsNoViolation(t *testing.T) {
	b := exactTale()
	b.up()
	b.says(t, "replicated", Unknown, "the run had no quiet phase")
	b.settle()
	b.says(t, "replicated", Holds, "2 live members applied the same 3 entries")
	b.until(b.deadline() - sim.Second).alone(model.Entry{Verb: model.Nothing})
	b.pass(sim.Second)
	b.says(t, "replicated", Holds, "ctl2 ended behind the raft log, but only by 1s")
}

// The checker remembers 4096 entries.
func TestWhatIsOlderThanTheRememberedLogIsNotCompared(t *testing.T) {
	b := exactTale()
	b.up()
	for range 5000 {
		b.alone(model.Entry{Verb: model.Nothing})
	}
	b.settle()
	b.note(ctl2, model.Msg{Kind: model.NoteApplied, Index: 4, Code: model.Failed, Body: &model.Entry{}})
	b.until(sim.Minute).says(t, "replicated", Unknown, "ctl2 not caught up yet")
	b.note(ctl2, model.Msg{Kind: model.NoteRestore, Index: 5, Body: &model.Rows{}})
	b.note(ctl2, model.Msg{Kind: model.NoteRestore, Index: b.index})
	b.says(t, "replicated", Holds, "2 live members applied the same 5003 entries, and 1 restored snapshot came from too "+
		"long ago to compare")
}
