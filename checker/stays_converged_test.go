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
