package calibrate

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/model"
)

// record runs a script and returns what was done and seen, but for some kinds of events.
func record(t *testing.T, suite string, script []Event, without ...string) Timeline {
	t.Helper()
	s, _ := suiteOf(suite)
	made := Timeline{Suite: suite, Name: "made", Determinism: exact, Events: script}
	p := newReplayer(&made, s, model.DefaultParams(), 0, interpretation{answers: []Answer{{To: toInspect, With: withOK}}})
	p.replayToEnd()
	if p.failedAction >= 0 {
		t.Fatal(p.failure)
	}
	made.Events = slices.DeleteFunc(append(slices.Clone(script), p.modelEvents...), func(e Event) bool {
		return e.Answer != nil || slices.Contains(without, cmp.Or(map[bool]string{true: e.What}[e.Event == action], e.Event))
	})
	for i := range made.Events { // the script names no terminators, so the model has called them others
		made.Events[i].Term = strings.ReplaceAll(made.Events[i].Term, "another", "T")
	}
	slices.SortStableFunc(made.Events, func(a, b Event) int { return cmp.Compare(a.Ms, b.Ms) })
	made.normalize(Version)
	return made
}

// TestOmittedRepliesAreInferred records scripts, takes out what was said of their answers and actions, and wants the
// rest to be understood.
func TestOmittedRepliesAreInferred(t *testing.T) {
	act := func(ms float64, e Event) Event { e.Ms, e.Event = ms, action; return e }
	start := []Event{act(0, Event{What: "connect", Controller: 1}), act(0, Event{What: "lead", Controller: 1})}
	answer := func(a Answer) Event { return act(0, Event{Answer: &a}) }
	one, end := act(10000, Event{What: "host", Service: "A"}), Event{Ms: 70000, Event: "note"}
	bind := act(10000, Event{What: "bind", Service: "A", Listener: "L"})
	replies := []string{"create-reply", "remove-reply"}
	requests := append([]string{createSent, removeSent, "create-attempt"}, replies...)
	for _, c := range []struct {
		what, suite, script string // how it is understood
		events              []Event
		without             []string
	}{
		{"no reply", "tunnel-HEAD", "creates unanswered",
			[]Event{answer(Answer{To: toCreate, With: withNothing}), one, end}, requests},
		{"busy for a while", "sdk-hosted-HEAD", "creates busy after 25 ms until a state shows success",
			[]Event{answer(Answer{With: withOK, RoundTrip: 25}),
				answer(Answer{To: toCreate, With: withBusy, Until: 11000, RoundTrip: 25}), bind, end}, requests},
		{"busy, and nothing but the limiter", "sdk-hosted-HEAD", "creates busy after 25 ms until 11000 ms",
			[]Event{answer(Answer{With: withOK, RoundTrip: 25}),
				answer(Answer{To: toCreate, With: withBusy, Until: 11000, RoundTrip: 25}), bind, end},
			append([]string{state, "to-sdk"}, requests...)},
		{"a queue", "sdk-hosted-HEAD", "creates busy after 80 ms while 3 wait, otherwise ok after 80 ms, one at a time",
			[]Event{answer(Answer{To: toCreate, With: withOK, RoundTrip: 80, Queue: true}),
				answer(Answer{To: toCreate, With: withBusy, RoundTrip: 80, MinWaiting: 3}),
				act(10000, Event{What: "bind", Count: 30}), end},
			append([]string{state, "to-sdk"}, requests...)},
		{"no replies", "tunnel-HEAD", "creates and removes ok when a state shows success",
			[]Event{answer(Answer{With: withOK, RoundTrip: 30}), one, act(20000, Event{What: "close", Service: "A"}), end},
			replies},
		{"no hosts", "tunnel-HEAD", "host T1 at 10000 ms (not in the file)",
			[]Event{answer(Answer{With: withOK, RoundTrip: 50}), one, end}, []string{"host"}},
		{"no losses", "tunnel-HEAD", "lose c1 at 30000 ms (not in the file), regain c1 at 35000 ms (not in the file)",
			[]Event{act(30000, Event{What: "lose", Controller: 1}), act(35000, Event{What: "regain", Controller: 1}), end},
			[]string{"lose", "regain"}},
		{"dials that wait", "tunnel-HEAD", "lose c1 at 30000 ms",
			[]Event{act(30000, Event{What: "lose", Controller: 1}), act(30100, Event{What: "regain", Controller: 1}),
				act(30350, Event{What: "lose", Controller: 1}), act(30400, Event{What: "regain", Controller: 1}), end}, nil},
	} {
		made := record(t, c.suite, append(slices.Clone(start), c.events...), c.without...)
		r, err := Replay(&made)
		if first, event := r.FirstDifference(); err != nil || r.Verdict != Agreed || !strings.Contains(r.Script, c.script) {
			t.Errorf("%s: %v, %s %s; %s %+v\nhave %s\nwant %s", c.what, err, r.Verdict, r.Why, event, first, r.Script, c.script)
		}
	}
}

// TestUnexplainedDifferenceRemains wants a difference to remain one if no answers explain it.
func TestUnexplainedDifferenceRemains(t *testing.T) {
	made := record(t, "tunnel-HEAD", []Event{{Event: action, What: "connect", Controller: 1},
		{Event: action, What: "lead", Controller: 1}, {Ms: 10000, Event: action, What: "host", Service: "A"},
		{Ms: 70000, Event: "note"}}, "create-reply")
	made.event(createSent).Ms += 7
	if r, err := Replay(&made); err != nil || r.Verdict != Differed {
		t.Errorf("%v, %s", err, r.Verdict)
	}
}

// TestAssumptionsAreReported: a timeline that agrees only because something is supposed says so, and is counted apart.
func TestAssumptionsAreReported(t *testing.T) {
	longtest.BeforeMerge(t, "it runs long timelines")
	var results []Result
	for _, tl := range loadTestdata(t, "timelines.json").Timelines {
		if tl.Name != "S1" && tl.Name != "S9" {
			continue
		}
		r, err := Replay(&tl)
		if err != nil {
			t.Fatal(err)
		}
		results = append(results, r)
		if open := r.Name == "S9"; r.Verdict != Agreed || open != (len(r.Assumptions) > 0) {
			t.Errorf("%s: %s, supposed %q", r.Name, r.Verdict, r.Assumptions)
		}
	}
	if s := Sum(results); s.Agreed != 2 || s.Supposed != 1 {
		t.Errorf("%+v", s)
	}
	var r Result
	r.noteAssumptions(interpretation{lateActions: true}, interpretation{}, 1)
	if len(r.Assumptions) != 2 {
		t.Errorf("another reading and another seed: %q", r.Assumptions)
	}
}
