package explanation

import (
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/sim"
)

func TestLogOfEventsEndsWhenMessagesGrowWithoutBound(t *testing.T) {
	const term, batch = model.TermID(1), 1000
	log := &eventLog{names: plantest.Builtin(t, "quiet-start").Names(), until: sim.Never}
	log.Restart()
	about := place{router: 1, service: 1}
	log.places[term] = about
	request := model.Msg{Kind: model.RemoveRequest, Body: &model.TermList{Terms: slices.Repeat([]model.TermID{term}, batch)}}
	log.mentions = maxMentions - batch
	for range 3 {
		log.Effect(sim.Stamp{Node: 1}, &sim.Effect[model.Msg]{Kind: sim.Send, Msg: request})
	}
	if len(log.byPlace[about]) != batch {
		t.Errorf("it has taken %d events, want only the first %d", len(log.byPlace[about]), batch)
	}
	log.record(1000, 1, event{about: about})
	if e := log.about(verdict.Subject{}, true)(maxEvents); !strings.HasSuffix(e.Steps[0].Text, ", at least 1000 times") {
		t.Errorf("an incomplete count is given as %q", e.Steps[0].Text)
	}
}

func TestOnlyADeleteIsToldAndCountedAsOne(t *testing.T) {
	const term = model.TermID(1)
	log := &eventLog{names: plantest.Builtin(t, "quiet-start").Names(), until: sim.Never, sign: tooManyDeletes}
	log.Restart()
	about := place{router: 1, service: 1}
	log.places[term] = about
	for i, step := range []struct {
		verb    model.Verb
		text    string
		deletes int
	}{{model.CreateTerm, "create", 0}, {model.UpdateTerm, "update", 0}, {model.DeleteTerm, "delete", 1}} {
		note := model.Msg{
			Kind: model.NoteApplied, Code: model.OK, Index: uint64(i + 1), Body: &model.Entry{Verb: step.verb, Term: term},
		}
		log.Effect(sim.Stamp{Node: 1}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: note})
		if got := log.byPlace[about][i].Text; got != "commits the "+step.text+" of "+log.term(term) {
			t.Errorf("the %s is told as %q", step.text, got)
		}
		if len(log.reasons) != step.deletes {
			t.Errorf("after the %s it has counted %d deletes, want %d", step.text, len(log.reasons), step.deletes)
		}
	}
}
