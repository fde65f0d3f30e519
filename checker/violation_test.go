package checker_test

import (
	"testing"

	. "gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

func TestFirstViolationIsDescribedAndTheOthersAreCounted(t *testing.T) {
	const who = "web on rtr1: at 1.000s "
	deletes := func(origin model.Origin) func(*tale, model.TermID) {
		return func(b *tale, term model.TermID) {
			b.create(b.host(b.step, term, web, 0), term, web, 0)
			e := model.Entry{Verb: model.DeleteTerm, Term: term, Origin: origin, Router: rtr2, Source: ctl2}
			b.apply(b.step, e, model.OK)
		}
	}
	for _, c := range []struct {
		property, text string
		evidence       bool // it is the undoing of a row
		violate        func(b *tale, term model.TermID)
	}{
		{"own-delete", "a request from rtr2 deleted rtr1#1, which belongs to rtr1", true, deletes(model.ByRouter)},
		{"valid-delete", "ctl2 deleted rtr1#1 after a validation, although rtr1 hosted and wanted it when the delete was " +
			"applied", true, deletes(model.ByValidation)},
		{"never-gives-up", "rtr1 gave up rtr1#1, which it should still host, and will never try again", false,
			func(b *tale, term model.TermID) {
				b.giveUp(b.step, term, web, 0)
				b.command(model.Entry{Verb: model.Deny, Router: rtr1, Service: web}) // This is no excuse for the first.
			}},
	} {
		b := exactTale()
		b.bind(rtr1, web, 1)
		c.violate(b, id(rtr1, 1))
		equal(t, "once", b.says(t, c.property, Violated, "").Text, who+c.text)
		c.violate(b.until(sim.Minute), id(rtr1, 2))
		v := b.says(t, c.property, Violated, who+c.text+"; it happened twice in all")
		equal(t, c.property, []any{v.Breaches, v.Subject.Term, v.Evidence.Kind == OfUndo},
			[]any{uint64(2), id(rtr1, 1), c.evidence})
		if c.evidence {
			equal(t, c.property+": row of the evidence", v.Evidence.Undo.Term, id(rtr1, 1))
		}
	}
}
