package checker_test

import (
	"testing"

	"gyre/checker"
	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// A terminator is forbidden if policies forbade it every time that gossip brought it, and still do at the end.
func TestNoForbiddenRechecksTerminatorsThatReappear(t *testing.T) {
	term := id(rtr1, 1)
	store := func(kind model.Kind, e *model.Entry) func(*tale) {
		return func(b *tale) {
			b.work(ctl1, b.step)
			m := model.Msg{Kind: kind, Term: term, Router: rtr1, Service: web}
			if e != nil {
				m.Body = e
			}
			b.note(ctl1, m)
		}
	}
	policy := func(verb model.Verb) func(*tale) {
		return func(b *tale) { b.command(model.Entry{Verb: verb, Router: rtr1, Service: web, N: 1}) }
	}
	show, hide := store(model.NoteShown, nil), store(model.NoteHidden, &model.Entry{Origin: model.ByRouter})
	allow, deny := policy(model.Allow), policy(model.Deny)
	logged := func(b *tale) { b.row(b.step, term, web, 0) }
	disconnect := func(b *tale) { b.channel(rtr1, ctl1, false) }
	type steps = []func(*tale)
	for _, c := range []struct {
		name  string
		steps steps
		want  Status
	}{
		{"appears while forbidden", steps{show}, Violated},
		{"reappears while still forbidden", steps{show, hide, show}, Violated},
		{"reappears while allowed", steps{show, hide, allow, show, deny}, Holds},
		{"was allowed once", steps{allow, show, hide, deny, show}, Holds},
		{"is hidden again", steps{show, hide}, Holds},
		{"comes from the log", steps{logged}, Holds},
		{"is allowed at the end", steps{show, allow}, NotJudged},
		{"has a router that does not reconnect", steps{show, disconnect}, Violated},
		{"has a router that is down", steps{show, func(b *tale) { b.event("crash", rtr1) }}, NotJudged},
	} {
		cfg := taleConfig()
		cfg.Release = model.ZitiGossip
		b := begin(&tale{c: checker.New(cfg)})
		b.note(ctl1, model.Msg{Kind: model.NoteStore})
		b.bind(rtr2, db, 1) // Another router, so that the run has something to check without rtr1.
		policy(model.Bind)(b)
		for _, step := range c.steps {
			step(b)
		}
		b.settle()
		r := b.finish(24 * sim.Hour)
		if v := r.Verdict("no-forbidden"); v.Status != c.want {
			t.Errorf("a terminator that %s: %v, want %v: %s", c.name, v.Status, c.want, v.Text)
		}
	}
}
