package checker_test

import (
	"strings"
	"testing"

	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func TestGoingWrongIsAReactionUntilTheReactionBound(t *testing.T) {
	for how, goWrong := range map[string]func(b *tale){
		"the controllers deleted this terminator": func(b *tale) { b.remove(b.step, id(rtr1, 1), model.ByRouter) },
		"the router dropped this terminator":      func(b *tale) { b.entry(rtr1, id(rtr1, 1), web, 0, model.Absent) },
		"an unwanted terminator was created":      func(b *tale) { b.row(b.step, id(rtr1, 2), web, 0) },
	} {
		for late, status := range []Status{Holds, Violated} {
			b := exactTale()
			b.up()
			b.event("break", rtr1)
			b.settle()
			b.pass(b.finish(0).Reaction.Length + sim.Duration(late))
			b.tick(rtr1, 1)
			goWrong(b)
			v := b.says(t, "stays-converged", status, "")
			const why = " after the last change or fault; the cluster should have finished reacting within "
			if status == Violated && (!strings.Contains(v.Text, ": "+how+" at ") || !strings.Contains(v.Text, why)) {
				t.Errorf("%q lacks %q or %q", v.Text, how, why)
			}
			b.event("break", rtr1) // A later fault explains nothing.
			b.says(t, "stays-converged", []Status{NotJudged, Violated}[late], "")
		}
	}
}

// A router's event loop may carry out an order to drop a terminator in the step of the answer to its create.
func TestAnswerIsNotBlamedForAnOrderOfTheSameInstant(t *testing.T) {
	orders := map[model.Kind]model.Code{
		model.SessionRemoved: model.WhySession, model.SDKAccess: model.WhyDenied, model.SDKBind: model.WhyDuplicate,
		model.SDKUnbind: model.WhyUnbind,
	}
	for order, reason := range orders {
		for _, x := range []struct {
			name      string
			delay     sim.Duration // from the order to the answer
			reason    model.Code
			byItsRow  bool // the create of the row has caused the order
			violation bool
		}{
			{name: "the same instant", reason: reason},
			{name: "an earlier order", delay: 1, reason: reason, violation: true},
			{name: "another reason", reason: model.WhyClose, violation: true},
			{name: "an order that the create has caused", reason: reason, byItsRow: true, violation: true},
		} {
			t.Run(order.String()+"/"+x.name, func(t *testing.T) {
				b, term := exactTale(), id(rtr1, 1)
				b.pass(sim.Minute)
				b.bind(rtr1, web, 1)
				b.settle()
				causeOfOrder := b.tick(ctl1, 1)
				created := b.row(b.host(b.step, term, web, 0), term, web, 0)
				b.entry(rtr1, term, web, 0, model.Established)
				if x.byItsRow {
					causeOfOrder = created
				}
				b.got(rtr1, causeOfOrder, model.Msg{Kind: order})
				b.hop = x.delay
				b.got(rtr1, created, model.Msg{Kind: model.CreateReply, Term: term, Code: model.OK})
				b.note(rtr1, model.Msg{Kind: model.NoteState, Term: term, Service: web, State: model.Deleting, Code: x.reason})
				if v := new(b.finish(0)).Verdict("stays-converged"); (v.Status == Violated) != x.violation {
					t.Errorf("%v: %s", v.Status, v.Text)
				}
			})
		}
	}
}
