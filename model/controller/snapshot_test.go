package controller

import (
	"slices"
	"testing"

	"gyre/model"
)

// A deleted terminator keeps a record on disk only if it existed at the start of the run.
func TestRowKeysIncludeDeletedInitialTerminators(t *testing.T) {
	r := newRig(t, model.Ziti210)
	r.cfg.Genesis = append(r.cfg.Genesis, createEntry(term(1), ctl2), createEntry(term(2), ctl2))
	r.boot()
	r.apply(createEntry(term(3), ctl2))
	r.apply(createEntry(term(4), ctl2))
	for _, id := range []model.TermID{term(2), term(4)} {
		r.apply(model.Entry{Verb: model.DeleteTerm, Term: id})
		if r.c.db.find(id) != nil {
			t.Fatalf("terminator %v was not deleted", id)
		}
	}
	want := []uint64{uint64(term(1)), uint64(term(2)), uint64(term(3))}
	if got := slices.Sorted(slices.Values(r.c.rowKeys())); !slices.Equal(got, want) {
		t.Errorf("got keys %v, want %v", got, want)
	}
}
