package checker_test

import (
	"slices"
	"strings"
	"testing"

	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// idle adds steps that concern no terminator.
func (b *tale) idle(steps int) {
	b.hop, b.at = 1, b.at.Add(sim.Second)
	for range steps {
		b.got(rtr2, b.step, model.Msg{Kind: model.Heartbeat})
	}
	b.hop = 5 * sim.Millisecond
}

// TestOldCausesAreExplained checks that a problem at the end of a run is explained, however long ago its cause was.
func TestOldCausesAreExplained(t *testing.T) {
	for _, x := range []struct {
		property string
		name     string
		problem  string
		class    string
		from     string // the last link of the chain
		tell     func(b *tale)
	}{
		{"no-orphan", "the create came after the remove", "unhosted-row", "dropped>created", "got data-state", func(b *tale) {
			b.bind(rtr1, web, 1)
			s := b.got(rtr1, 0, model.Msg{Kind: model.DataState})
			b.entry(rtr1, id(rtr1, 1), web, 0, model.Establishing)
			asked := b.request(s, id(rtr1, 1), web, 0)
			arrived := b.got(ctl1, asked, model.Msg{Kind: model.CreateRequest, Term: id(rtr1, 1)})
			b.got(rtr1, b.ask(s, id(rtr1, 1)), model.Msg{Kind: model.RemoveReply, Term: id(rtr1, 1), Code: model.NotFound})
			b.entry(rtr1, id(rtr1, 1), web, 0, model.Absent)
			b.apply(arrived, model.Entry{Verb: model.CreateTerm, Router: rtr1, Service: web, Term: id(rtr1, 1),
				Origin: model.ByRouter, Source: ctl1}, model.OK)
		}},
		{"no-orphan", "the router crashed", "unhosted-row", "created>learned>died", "from outside: crash rtr1: crashed while it hosted", func(b *tale) {
			b.up()
			b.event("crash", rtr1)
			b.start(rtr1)
			b.channel(rtr1, ctl1, true)
		}},
		{"no-missing", "the operator deleted it", "no-row", "established>operator-deleted", "command op-entry delete-one",
			func(b *tale) {
				b.up()
				b.event("command", ctl1)
				e := model.Entry{Verb: model.DeleteTerm, Term: id(rtr1, 1)}
				step := b.input(ctl1, 0, sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpEntry, Body: &e}})
				e.Origin = model.ByOperator
				b.apply(b.got(ctl2, step, model.Msg{Kind: model.RaftPacket}), e, model.OK)
			}},
		{"no-missing", "a validation deleted it", "no-row", "queued>validation-deleted", "timer", func(b *tale) {
			b.up()
			s := b.tick(ctl1, 3)
			b.note(ctl1, model.Msg{Kind: model.NoteValidation, Term: id(rtr1, 1), Router: rtr1})
			b.remove(s, id(rtr1, 1), model.ByValidation)
		}},
		{"no-missing", "it was refused, and nobody asked again", "no-row", "wanted>refused", "got create-reply",
			func(b *tale) {
				b.bind(rtr1, web, 1)
				s := b.request(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
				b.got(rtr1, s, model.Msg{Kind: model.CreateReply, Term: id(rtr1, 1), Code: model.Failed})
			}},
		{"no-missing", "the router gave up", "gave-up", "wanted>gave-up", "timer", func(b *tale) {
			b.bind(rtr1, web, 1)
			b.giveUp(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
		}},
		{"no-duplicate", "two ids", "several-rows", "created", "got create-request", func(b *tale) {
			b.create(b.host(b.up(), id(rtr1, 2), web, 0), id(rtr1, 2), web, 0)
		}},
		{"no-stuck", "the answer was lost", "establishing", "hosted>created", "got create-request", func(b *tale) {
			b.bind(rtr1, web, 1)
			b.row(b.host(b.step, id(rtr1, 1), web, 0), id(rtr1, 1), web, 0)
		}},
		{"agree", "the row went behind its back", "has-no-row", "established>operator-deleted", "command", func(b *tale) {
			b.up()
			b.command(model.Entry{Verb: model.DeleteTerm, Term: id(rtr1, 1)})
		}},
		{"converges", "a row that nobody wants", "unwanted-row", "established>unwanted", "command op-entry", func(b *tale) {
			b.up()
			b.unbind(rtr1, web)
		}},
	} {
		for _, later := range []int{0, 200_000} {
			t.Run(x.property+"/"+x.name, func(t *testing.T) {
				b := recordedTale()
				x.tell(b)
				b.settle()
				b.idle(later)
				v := expect(t, b.explained(long), x.property, Violated, Deadline)
				words := ""
				for _, l := range v.Chain {
					words += "\n" + l.What
				}
				t.Log(v.Text + words)
				if have := strings.ReplaceAll(v.Problem, " ", "-"); have != x.problem || !strings.HasSuffix(v.Class, x.class) {
					t.Errorf("%s: %s, want %s: %s", have, v.Class, x.problem, x.class)
				}
				if !strings.Contains(words, x.from) || v.Step == 0 && x.name != "the router crashed" {
					t.Errorf("step %d, and no %q in the chain", v.Step, x.from)
				}
				if strings.Contains(words, "?") || strings.Contains(v.Text, "?") {
					t.Error("a name is missing")
				}
			})
		}
	}
}

// TestEachLinkNamesItsCause checks that each link names the link that caused it.
func TestEachLinkNamesItsCause(t *testing.T) {
	b := recordedTale()
	b.up()
	b.command(model.Entry{Verb: model.DeleteTerm, Term: id(rtr1, 1)})
	b.settle()
	v := expect(t, b.explained(long), "no-missing", Violated, Deadline)
	for _, l := range v.Chain {
		known := slices.ContainsFunc(v.Chain, func(o Link) bool { return o.Step == l.Cause })
		if l.Cause >= l.Step && l.Step != 0 || l.Cause != 0 && !known {
			t.Errorf("%d comes from %d", l.Step, l.Cause)
		}
	}
}
