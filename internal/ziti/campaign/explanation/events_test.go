package explanation

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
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

func TestEventsAreThoseOfTheTerminatorThatTheViolationNames(t *testing.T) {
	ids := regexp.MustCompile(`rtr1[.\d]*#\w+`)
	for _, c := range []struct{ algorithm, property, lines string }{
		{"ziti-2.1.0", "same-values", "sdk web via rtr1 x=10\n10m rekey sdk2"},
		{"ziti-2.1.0", "same-values", "sdk web via rtr1 x=10\nservice mail on rtr1\n10m rekey sdk5\n11m rebind sdk7"},
		{"ziti-2.1.0", "no-missing", "sdk web via rtr1 x=10\n10m delete web on rtr1"},
		{"1.2.2", "no-spin", "service web on rtr1 terminators=4\nset latency=50ms\nlink rtr1<->ctl1 latency=1ms\n1m restart rtr1"},
	} {
		violations := 0
		for seed := sim.Seed(1); seed <= 10 && violations == 0; seed++ {
			p := plantest.Parse(t, "cluster controllers=3 routers=1\n"+c.lines+"\nsettle 45m")
			o := plantest.Play(t, p, c.algorithm, play.Options{Seed: &seed, StopAt: "no-spin", Lean: true, Hush: true})
			if !o.Breaks(c.property) {
				continue
			}
			violations++
			named := o.Names.Name(model.ClassTerm, uint64(o.Report.Verdict(c.property).Subject.Term))
			var told []string
			for _, step := range Events(o, c.property).Steps {
				told = append(told, ids.FindAllString(step.Text, -1)...)
			}
			if !slices.Equal(slices.Compact(told), []string{named}) {
				t.Errorf("%s\nviolates %s for %s, and the events are about %v", c.lines, c.property, named, told)
			}
		}
		if violations == 0 {
			t.Errorf("%s\nnever violates %s", c.lines, c.property)
		}
	}
}
