package lifeline

import (
	"strings"
	"testing"

	"gyre/checker/ledger"
	"gyre/model"
	"gyre/sim"
)

// note lets a controller apply an entry of the log.
func note(r *Recorder, at sim.Time, index uint64, e *model.Entry) {
	r.Effect(sim.Stamp{At: at}, &sim.Effect[model.Msg]{
		Kind: sim.Note, Msg: model.Msg{Kind: model.NoteApplied, Index: index, Code: model.OK, Body: e},
	})
}

// spinning records a terminator that is deleted and created again every 50ms, a hundred times, starting after one
// second.
func spinning() *Recorder {
	r, index, at := NewRecorder(), uint64(0), sim.Time(0)
	for range 100 {
		index++
		note(r, at, index, &model.Entry{Verb: model.CreateTerm, Router: 1, Term: 7})
		note(r, at+1, index, &model.Entry{Verb: model.CreateTerm, Router: 1, Term: 7}) // the second controller applies it
		at = max(at, sim.Time(sim.Second)).Add(25 * sim.Millisecond)
		index++
		note(r, at, index, &model.Entry{Verb: model.DeleteTerms, Terms: []model.TermID{7, 8}})
		at = at.Add(25 * sim.Millisecond)
	}
	return r
}

// TestRecorderCountsEachLifetimeOnce counts each life once, however many controllers apply the entry.
func TestRecorderCountsEachLifetimeOnce(t *testing.T) {
	lives := spinning().lives[ledger.Place{Router: 1}]
	if len(lives) != 100 || lives[1].Until.Sub(lives[1].From) != 25*sim.Millisecond {
		t.Errorf("%d lives, want 100; the second is %+v", len(lives), lives[1])
	}
}

// TestVisibleRangeResolvesSpin: the picture shows the time before the spin, and the bars of the spin can be told apart.
func TestVisibleRangeResolvesSpin(t *testing.T) {
	from, until := visibleRange([]Run{{"spins", spinning()}})
	if first := sim.Time(1025 * sim.Millisecond); from >= first || until < first.Add(sim.Second) || until.Sub(from) > 2*sim.Second {
		t.Errorf("shows %s to %s", from, until)
	}
}

// TestSlowStartDoesNotHideSpin: a terminator that first came back every ten seconds and then spun shows the spin.
func TestSlowStartDoesNotHideSpin(t *testing.T) {
	r, index, at := NewRecorder(), uint64(0), sim.Time(0)
	for n := range 200 {
		note(r, at, index+1, &model.Entry{Verb: model.CreateTerm, Router: 1, Term: 7})
		at = at.Add(20 * sim.Millisecond)
		note(r, at, index+2, &model.Entry{Verb: model.DeleteTerm, Term: 7})
		index += 2
		at = at.Add(30 * sim.Millisecond)
		if n < 60 {
			at = at.Add(10 * sim.Second)
		}
	}
	if from, until := visibleRange([]Run{{"spins", r}}); from < sim.Time(9*sim.Minute) || until.Sub(from) > 5*sim.Second {
		t.Errorf("shows %s to %s, and the spin begins at 10m3s", from, until)
	}
}

// TestDrawEscapesNames: names are escaped, and a run without terminators is drawn too.
func TestDrawEscapesNames(t *testing.T) {
	names := &model.Names{Nodes: []string{"", "rtr1"}, Services: []string{"a<b"}}
	picture := Draw("x & y", names, []Run{{"spins", spinning()}, {"empty", NewRecorder()}})
	for _, want := range []string{"x &amp; y", "a&lt;b on rtr1", "created 100 times", "the last at 5s"} {
		if !strings.Contains(picture, want) {
			t.Errorf("no %q in the picture", want)
		}
	}
}

// TestBusiestPlacesAreShown: the picture has room for a few places, and shows those whose terminators came back most
// often.
func TestBusiestPlacesAreShown(t *testing.T) {
	r := spinning()
	for n := range sim.NodeID(3) {
		note(r, 9, 1000+uint64(n), &model.Entry{Verb: model.CreateTerm, Router: n, Service: 5, Term: model.TermID(100 + n)})
	}
	if places := r.busiest(2); len(places) != 2 || places[0] != (ledger.Place{Router: 1}) {
		t.Errorf("%+v", places)
	}
}
