package lifeline

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/zitibase/ledger"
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

func TestLifeEndsWhenTheLastHolderReleasesIt(t *testing.T) {
	const term = 7
	place := ledger.Place{Router: 3, Service: 4, Index: 5}
	shown := model.Msg{Kind: model.NoteShown, Term: term, Router: place.Router, Service: place.Service, N: place.Index}
	hidden := model.Msg{Kind: model.NoteHidden, Term: term}
	effects := map[string]*sim.Effect[model.Msg]{
		"show": {Kind: sim.Note, Msg: shown}, "hide": {Kind: sim.Note, Msg: hidden},
		"send": {Kind: sim.Send, Msg: hidden}, "exit": {Kind: sim.Exit},
	}
	// Step i happens at time i. The digit is the controller, and a verb that is no effect is an event from outside.
	for steps, want := range map[string][]Life{
		"show1 hide1 show1":       {{0, 1}, {2, sim.Never}},
		"show1 show2 hide1":       {{0, sim.Never}},
		"show1 show2 hide1 hide2": {{0, 3}},
		"show1 send1":             {{0, sim.Never}},
		"show1 exit2 exit1":       {{0, 2}},
		"show1 crash2 crash1":     {{0, 2}},
		"show1 show2 crash1":      {{0, sim.Never}},
		"show1 pause1":            {{0, sim.Never}},
	} {
		r := NewRecorder()
		for i, step := range strings.Fields(steps) {
			verb, node := step[:len(step)-1], sim.NodeID(step[len(step)-1]-'0')
			if e := effects[verb]; e != nil {
				r.Effect(sim.Stamp{At: sim.Time(i), Node: node}, e)
			} else {
				r.Event(sim.Time(i), sim.Outside{Name: verb, Node: node})
			}
		}
		var got []Life
		for _, l := range r.lives[place] {
			got = append(got, *l)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", steps, got, want)
		}
	}
}

func TestTerminatorInTheLogSurvivesACrash(t *testing.T) {
	r := NewRecorder()
	note(r, 1, 1, &model.Entry{Verb: model.CreateTerm, Router: 1, Term: 7})
	r.Event(2, sim.Outside{Name: string(sim.Crashed), Node: 1})
	if got := *r.lives[ledger.Place{Router: 1}][0]; got != (Life{1, sim.Never}) {
		t.Errorf("got %v", got)
	}
}

func TestFaultsAreRecordedButNotRequestsOrStarts(t *testing.T) {
	for kind, recorded := range map[sim.OutsideKind]bool{
		sim.Crashed: true, sim.LinkCut: true, sim.LinkMended: true,
		sim.Started: false, sim.Invoked: false, sim.Commanded: false,
	} {
		r, e := NewRecorder(), sim.Outside{Name: string(kind), Node: 1}
		r.Event(5, e)
		if slices.Equal(r.events, []Event{{5, e}}) != recorded {
			t.Errorf("%s: the events are %v", kind, r.events)
		}
	}
}

func TestEquallyBusyPlacesAreSortedByRouterServiceAndIndex(t *testing.T) {
	want := []ledger.Place{{Router: 9}, {Router: 1, Index: 1}, {Router: 1, Index: 2}, {Router: 1, Service: 1}, {Router: 2}}
	r := NewRecorder()
	for _, place := range want {
		r.lives[place] = make([]*Life, 1)
	}
	r.lives[want[0]] = make([]*Life, 2)
	if got := r.busiest(len(want) + 1); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
