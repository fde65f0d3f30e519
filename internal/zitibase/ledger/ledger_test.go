package ledger_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/zitibase/attr"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

const (
	rtr = 3
	web = model.ServiceID(1)
)

// script applies entries and returns what they did, a word each.
func script(l *ledger.Ledger, index uint64, code model.Code, e model.Entry) string {
	words := []string{}
	if l.Apply(&model.Msg{Index: index, Code: code, Body: &e}) == nil {
		return "known"
	}
	for _, f := range l.Facts() {
		word := [...]string{"nothing", "created", "renewed", "deleted", "spared", "ruled", "updated"}[f.Kind]
		if f.Kind == ledger.Ruled {
			word = fmt.Sprintf("%v->%v", f.Was, f.Now)
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

func TestUpdateSetsOnlyItsFieldsOfARowThatExists(t *testing.T) {
	l, first := ledger.New(), attr.Values{Cost: 1, Key: 2}
	update := model.Entry{Verb: model.UpdateTerm, Term: 7, Update: attr.Values{Cost: 5}.Only(attr.CostField)}
	got := []string{
		script(l, 1, model.NotFound, update),
		script(l, 2, model.OK, model.Entry{Verb: model.CreateTerm, Term: 7, Update: first.Changed()}),
		script(l, 3, model.OK, update),
	}
	if want := []string{"nothing", "created", "updated"}; !slices.Equal(got, want) || !l.Facts()[0].Changes() {
		t.Errorf("facts %v, want %v and a change", got, want)
	}
	script(l, 4, model.OK, update)
	if r, _ := l.Row(7); r.Values != (attr.Values{Cost: 5, Key: 2}) || l.Facts()[0].Changes() {
		t.Errorf("after the same update again: %+v", l.Facts())
	}
}

func TestEntriesYieldFacts(t *testing.T) {
	create := func(id model.TermID, gen uint64) model.Entry {
		return model.Entry{Verb: model.CreateTerm, Router: rtr, Service: web, N: 1, Term: id, Gen: gen}
	}
	l := ledger.New()
	for i, x := range []struct {
		index uint64
		code  model.Code
		entry model.Entry
		want  string
	}{
		{1, model.OK, model.Entry{Verb: model.Allow, Router: rtr, Service: web}, "{0 false}->{0 true}"},
		{2, model.OK, model.Entry{Verb: model.Bind, Router: rtr, Service: web, N: 2}, "{0 true}->{2 true}"},
		{3, model.OK, create(7, 1), "created"},
		{3, model.OK, create(7, 1), "known"},
		{2, model.OK, create(8, 1), "known"},
		{5, model.Duplicate, create(7, 1), "nothing"},
		{6, model.OK, create(7, 4), "renewed"},
		{7, model.AccessDenied, create(9, 1), "nothing"},
		{8, model.OK, model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{7, 9}, Gens: []uint64{3, 3}}, "spared nothing"},
		{9, model.AccessDenied, model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{7}}, "nothing"},
		{10, model.AccessDenied, model.Entry{Verb: model.DeleteTerm, Term: 7}, "nothing"},
		{11, model.OK, create(6, 1), "created"},
		{12, model.OK, model.Entry{Verb: model.DeleteTerm, Term: 7}, "deleted"},
		{13, model.NotFound, model.Entry{Verb: model.DeleteTerm, Term: 7}, "nothing"},
		{14, model.AccessDenied, model.Entry{Verb: model.Unbind, Router: rtr, Service: web}, ""},
		{15, model.OK, model.Entry{Verb: model.Deny, Router: rtr, Service: web}, "{2 true}->{2 false}"},
		{16, model.OK, model.Entry{Verb: model.Touch, Service: web}, ""},
	} {
		if got := script(l, x.index, x.code, x.entry); got != x.want {
			t.Errorf("entry %d: %s, want %s", i, got, x.want)
		}
	}
	if r, ok := l.Row(6); !ok || r.Created != 11 || r.Place != (ledger.Place{rtr, web, 1}) {
		t.Errorf("%+v", r)
	}
	if rows := l.Rows(ledger.Place{rtr, web, 1}); !slices.Equal(rows, []model.TermID{6}) || l.Index() != 16 {
		t.Errorf("rows %v at index %d", rows, l.Index())
	}
	rule := l.Rule(rtr, web)
	if rule.Want(0) != ledger.Tolerated || rule.Want(2) != ledger.Unwanted || (ledger.Rule{1, true}).Want(0) != ledger.Wanted {
		t.Errorf("%+v", rule)
	}
}

// BenchmarkApply measures a create and a delete, each applied by three controllers.
func BenchmarkApply(b *testing.B) {
	l := ledger.New()
	for id := range model.TermID(1000) {
		l.Begin(&model.Entry{Verb: model.CreateTerm, Term: id + 10, Router: rtr, Service: web})
	}
	entries := [...]model.Entry{
		{Verb: model.CreateTerm, Term: 1, Router: rtr, Service: web}, {Verb: model.DeleteTerms, Terms: []model.TermID{1}},
	}
	b.ReportAllocs()
	index := l.Index()
	for b.Loop() {
		for i := range entries {
			index++
			for range 3 {
				l.Apply(&model.Msg{Index: index, Code: model.OK, Body: &entries[i]})
			}
		}
	}
}
