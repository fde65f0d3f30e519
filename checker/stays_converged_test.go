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
		"its row was deleted":             func(b *tale) { b.remove(b.step, id(rtr1, 1), model.ByRouter) },
		"its router dropped it":           func(b *tale) { b.entry(rtr1, id(rtr1, 1), web, 0, model.Absent) },
		"it got a row that nobody wanted": func(b *tale) { b.row(b.step, id(rtr1, 2), web, 0) },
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
			want := " after the last change or fault, " + how + "; that event can cause nothing after "
			if status == Violated && !strings.Contains(v.Text, want) {
				t.Errorf("%q lacks %q", v.Text, want)
			}
			b.event("break", rtr1) // A later fault explains nothing.
			b.says(t, "stays-converged", []Status{NotJudged, Violated}[late], "")
		}
	}
}
