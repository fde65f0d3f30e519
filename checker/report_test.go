package checker_test

import (
	"slices"
	"testing"

	"gyre/model"
	"gyre/sim"
)

func TestReport(t *testing.T) {
	b := newTale()
	b.up() // two commands, one create needed
	b.event("connect", rtr1)
	up := b.input(rtr1, 0, sim.Input[model.Msg]{Kind: sim.Up, From: ctl2})
	b.create(b.undo(up, id(rtr1, 1)), id(rtr1, 1), web, 0) // a reset
	b.undo(b.step, id(rtr1, 9))                            // nothing
	b.unbind(rtr1, web)                                    // one delete needed
	b.undo(b.tick(rtr1, b.step), id(rtr1, 1))              // and done
	b.event("crash", rtr2)
	b.settle()
	r := b.finish(long)
	if r.Creates != 2 || r.Deletes != 2 || r.NoOps != 1 || r.Needed != 2 {
		t.Errorf("%d creates, %d deletes, %d no-ops, %d needed", r.Creates, r.Deletes, r.NoOps, r.Needed)
	}
	if r.Causes != 5 || r.Churn != 800 || r.Waste != 400 {
		t.Errorf("%d causes, churn %d, waste %d", r.Causes, r.Churn, r.Waste)
	}
	if r.WorstOps != 4 || r.Worst.Router != rtr1 || r.Worst.Service != web {
		t.Errorf("worst %v with %d", r.Worst, r.WorstOps)
	}
	if !slices.Equal(r.Exempt, []sim.NodeID{rtr2}) {
		t.Errorf("exempt %v", r.Exempt)
	}
	want := []string{"no-spin", "converges", "stays-converged", "no-orphan", "no-duplicate", "no-storm", "agree",
		"replicated", "no-stuck", "never-gives-up", "own-delete", "reachable"}
	if judged := r.Judged(); !slices.Equal(judged[:min(len(judged), len(want))], want) { // A new property comes last.
		t.Errorf("judged %v", r.Judged())
	}
}
