package checker_test

import (
	"strings"
	"testing"

	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// loop runs n cycles of one key in the quiet phase and shows the world's state whenever the checker asks for it. hash
// and draws are functions of the cycle. meddle may change what happens in a cycle.
func loop(b *tale, n int, hash, draws func(n int) uint64, meddle func(b *tale, n int)) int {
	a := b.up()
	b.settle()
	shown := 0
	for i := range n {
		if meddle != nil {
			meddle(b, i)
		}
		a = b.undo(a, id(rtr1, 1))
		a = b.row(a, id(rtr1, 1), web, 0)
		if b.c.WantsState() {
			b.c.State(b.at, b.step, hash(i), draws(i))
			shown++
		}
		a = b.got(rtr1, a, model.Msg{Kind: model.CreateReply, Term: id(rtr1, 1), Code: model.OK})
	}
	return shown
}

func constant(int) uint64   { return 7 }
func distinct(n int) uint64 { return uint64(n)*0x9e3779b97f4a7c15 + 1 }

func TestRepeatedStateIsLasso(t *testing.T) {
	period := func(p int) func(int) uint64 { return func(n int) uint64 { return distinct(n % p) } }
	for _, c := range []struct {
		name   string
		cycles int
		hash   func(int) uint64
		draws  func(int) uint64
		meddle func(b *tale, n int)
		rung   Rung
		text   string
	}{
		{"every cycle alike", 20, constant, constant, nil, Lasso, "further periods went alike"},
		{"three cycles make a period", 30, period(3), constant, nil, Lasso, "repeats every 120ms"},
		{"the run ends at once", 3, constant, constant, nil, Lasso, "ended before another period"},
		{"the state never repeats", 20, distinct, constant, nil, Closure, ""},
		{"a random draw in each cycle", 20, constant, distinct, nil, Closure, ""},
		{"the next period takes longer", 4, constant, constant, func(b *tale, n int) {
			if n >= 3 {
				b.pass(sim.Millisecond)
			}
		}, Closure, ""},
		{"the next period does something else", 4, constant, constant, func(b *tale, n int) {
			if n >= 3 { // with the same period, but with a row of another terminator in between
				b.at = b.at.Add(-3 * b.hop)
				b.row(3, id(rtr2, uint32(n)), db, 0)
			}
		}, Closure, ""},
		{"something from outside in each cycle", 20, constant, constant, func(b *tale, _ int) {
			b.event("slow", rtr2)
		}, Closure, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newTale()
			loop(b, c.cycles, c.hash, c.draws, c.meddle)
			v := expect(t, b.finish(b.hop), "no-spin", Violated, c.rung)
			t.Log(v.Text)
			if !strings.Contains(v.Text, c.text) {
				t.Errorf("want %q in %s", c.text, v.Text)
			}
		})
	}
}

// TestLassoIsDroppedWhenSpinEnds claims a lasso from two equal hashes and then lets the spin end: the claim was wrong.
func TestLassoIsDroppedWhenSpinEnds(t *testing.T) {
	b := newTale()
	loop(b, 5, constant, constant, nil)
	r := b.finish(sim.Hour)
	expect(t, r, "no-spin", Violated, Closure)
	if r.Dropped == 0 {
		t.Error("no claim was dropped")
	}
}

// TestStateProbesAreBounded bounds how often the state of the world is asked for, however long the spin.
func TestStateProbesAreBounded(t *testing.T) {
	shown := loop(newTale(), 20000, distinct, constant, nil)
	if shown < 1000 || shown > 3000 {
		t.Errorf("%d probes in 20000 cycles", shown)
	}
	b := newTale()
	loop(b, 20000, func(n int) uint64 { return distinct(n % 1000) }, constant, nil)
	expect(t, b.finish(b.hop), "no-spin", Violated, Lasso)
}

// TestLassoActions has a loop that closed, and then a period that takes as long and has as many actions, but creates
// and deletes another terminator. So the loop was none: canonical state has left something out.
func TestLassoActions(t *testing.T) {
	for _, c := range []struct {
		name  string
		other int // the cycle that is about the other terminator, or -1
		want  Rung
	}{{"all about one", -1, Lasso}, {"one about another", 5, Closure}} {
		b := newTale()
		b.bind(rtr2, db, 1)
		b.create(b.host(b.step, id(rtr2, 1), db, 0), id(rtr2, 1), db, 0)
		a := b.up()
		b.settle()
		for i := range 8 {
			term, service := id(rtr1, 1), web
			if i == c.other {
				term, service = id(rtr2, 1), db
			}
			a = b.row(b.undo(a, term), term, service, 0)
			if b.c.WantsState() {
				b.c.State(b.at, b.step, 7, 0)
			}
			a = b.got(term.Router(), a, model.Msg{Kind: model.CreateReply, Term: term, Code: model.OK})
		}
		r := b.finish(b.hop)
		expect(t, r, "no-spin", Violated, c.want)
		if dropped := c.other >= 0; (r.Dropped > 0) != dropped {
			t.Errorf("%s: %d claims were dropped", c.name, r.Dropped)
		}
	}
}

// TestLassoNeedsDelete has a state that comes back while rows are only created. Nothing goes round then.
func TestLassoNeedsDelete(t *testing.T) {
	b := newTale()
	loop(b, 4, distinct, constant, nil)
	for n := range uint32(6) {
		b.row(b.step, id(rtr1, 2+n), web, 0)
		if b.c.WantsState() {
			b.c.State(b.at, b.step, 7, 0)
		}
	}
	expect(t, b.finish(0), "no-spin", Violated, Closure)
}

// TestNoProbeWithoutSpin asks for no state in a run that is merely busy: a timer deletes what an answer has not led to.
// As soon as answers do, it asks.
func TestNoProbeWithoutSpin(t *testing.T) {
	for _, spins := range []bool{false, true} {
		b := newTale()
		a := b.up()
		b.settle()
		asked := 0
		for range 100 {
			cause := b.tick(rtr1, 3)
			if spins {
				cause = a
			}
			a = b.create(b.undo(cause, id(rtr1, 1)), id(rtr1, 1), web, 0)
			if b.c.WantsState() {
				asked++
			}
		}
		if (asked > 0) != spins {
			t.Errorf("asked %d times; it spins: %t", asked, spins)
		}
	}
}
