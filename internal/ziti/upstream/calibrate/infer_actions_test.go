package calibrate

import (
	"slices"
	"strings"
	"testing"
)

// TestOmittedEventsAreTolerated records scripts, takes out some kinds of events and actions, and wants the rest to be
// understood.
func TestOmittedEventsAreTolerated(t *testing.T) {
	act := func(ms float64, what, service string, controller int) Event {
		e := Event{Ms: ms, Event: action, What: what, Service: service, Controller: controller}
		if what == "bind" {
			e.Listener = service
		}
		return e
	}
	answer := func(a Answer) Event { return Event{Event: action, Answer: &a} }
	ok, end := answer(Answer{With: withOK, RoundTrip: 35}), Event{Ms: 90000, Event: "note"}
	replies := []string{"create-reply", "remove-reply"}
	requests := append([]string{createSent, removeSent, "create-attempt"}, replies...)
	for _, c := range []struct {
		what, suite, script string // how it is understood
		events              []Event
		without             []string
	}{
		{"states", "tunnel-HEAD", "creates and removes answered as recorded",
			[]Event{ok, act(10000, "host", "A", 0), act(20000, "close", "A", 0), end}, []string{state}},
		{"failed removes", "tunnel-HEAD", "removes answered as recorded", []Event{ok,
			answer(Answer{To: toRemove, With: withBusy, First: 2, RoundTrip: 35}), act(10000, "host", "A", 0),
			act(20000, "close", "A", 0), end}, []string{"remove-failed"}},
		{"all but failed removes", "tunnel-HEAD", "removes busy after 5000 ms for the first 2, otherwise ok", []Event{ok,
			answer(Answer{To: toRemove, With: withNothing, First: 2}), act(10000, "host", "A", 0),
			act(20000, "close", "A", 0), end},
			append([]string{state}, requests...)},
		{"hosts and closes of an earlier release", "tunnel-V2-094542732", "host T1 at 10000 ms (not in the file), " +
			"host T2 at 12000 ms (not in the file), close T1 at 30000 ms (not in the file)", []Event{ok,
			act(10000, "host", "A", 0), act(12000, "host", "B", 0), act(30000, "close", "A", 0), end},
			[]string{"host", "close"}},
		{"a new leader", "tunnel-HEAD", "lead c2 at 32500 ms (not in the file)", []Event{ok, act(0, "connect", "", 2),
			act(10000, "host", "A", 0), act(30000, "lose", "", 1), act(32500, "lead", "", 2), act(41000, "regain", "", 1), end},
			[]string{"lead"}},
		{"a new channel", "tunnel-HEAD", "connect c1 at 36000 ms (not in the file)", []Event{ok, act(10000, "host", "A", 0),
			act(30000, "disconnect", "", 1), act(36000, "connect", "", 1), end}, []string{"connect"}},
		{"replies, one of which has ended the bind", "sdk-hosted-HEAD", "creates start-over after 35 ms", []Event{ok,
			answer(Answer{To: toCreate, With: withStartOver, First: 1, RoundTrip: 35}), act(10000, "bind", "A", 0),
			act(16000, "bind", "B", 0), end}, replies},
		{"replies, one of which came after the unbind", "sdk-hosted-HEAD", "removes ok when a state shows success",
			[]Event{answer(Answer{With: withOK, RoundTrip: 300}), act(10000, "bind", "A", 0), act(10200, "unbind", "A", 0),
				end}, replies},
		{"a queue, but not its effects", "tunnel-HEAD", "creates busy after 70 ms until a state shows success", []Event{
			answer(Answer{With: withOK, RoundTrip: 70, Queue: true}),
			answer(Answer{To: toCreate, With: withBusy, RoundTrip: 70, MinWaiting: 4}),
			{Ms: 10000, Event: action, What: "host", Count: 25}, end},
			replies},
	} {
		made := record(t, c.suite, append([]Event{act(0, "connect", "", 1), act(0, "lead", "", 1)}, c.events...),
			c.without...)
		r, err := Replay(&made)
		if first, event := r.FirstDifference(); err != nil || r.Verdict != Agreed || !strings.Contains(r.Script, c.script) {
			t.Errorf("without %s: %v, %s %s; %s %+v\nhave %s\nwant %s", c.what, err, r.Verdict, r.Why, event, first, r.Script,
				c.script)
		}
	}
}

// TestConnectOrderWithinMillisecondIsFree: the order within a millisecond is free, also that in which controllers
// connect, which matters to a router.
func TestConnectOrderWithinMillisecondIsFree(t *testing.T) {
	connect := func(ms float64, c int) Event { return Event{Ms: ms, Event: action, What: "connect", Controller: c} }
	tl := Timeline{Events: []Event{connect(0, 3), {Event: action, What: "lead", Controller: 1}, connect(0, 1),
		connect(5, 2)}}
	if have := tl.eventOrder(true); !slices.Equal(have, []int{2, 0, 1, 3}) ||
		!slices.Equal(tl.eventOrder(false), []int{0, 1, 2, 3}) {
		t.Errorf("%v", have)
	}
	s, _ := suiteOf("tunnel-HEAD")
	if list := tl.interpretations(s); !list[len(list)-1].connectInOrder || list[0].connectInOrder {
		t.Error("only one order is tried")
	}
}

// TestRecordingMaySkipTerminatorNames: a recording may name T2, and not T1.
func TestRecordingMaySkipTerminatorNames(t *testing.T) {
	tl := Timeline{Events: []Event{{Term: "T2,T4"}, {Term: "unknown-1"}}}
	if named, all := tl.terminatorNames(false), tl.terminatorNames(true); !slices.Equal(named, []string{"T2", "T4"}) ||
		!slices.Equal(all, []string{"T1", "T2", "T3", "T4"}) {
		t.Errorf("%q, %q", named, all)
	}
}

// TestRepliesAreInferredFromStates: without replies, a state shows that a request succeeded, and the next request that
// one was refused.
func TestRepliesAreInferredFromStates(t *testing.T) {
	success := func(ms float64, term string) Event {
		return Event{Ms: ms, Event: state, Term: term, Why: "create notification received"}
	}
	tl := Timeline{Events: []Event{{Ms: 10, Event: createSent, Request: 1, Term: "T1"},
		{Ms: 10, Event: createSent, Request: 2, Term: "T2"},
		{Ms: 30, Event: createSent, Request: 3, Term: "T1"}, success(40, "T2"), success(55, "T1"), {Ms: 99, Event: "note"}}}
	want := []exchange{{"T1", 10, 20, withBusy}, {"T2", 10, 30, withOK}, {"T1", 30, 25, withOK}}
	if have := tl.exchanges(toCreate); !slices.Equal(have, want) {
		t.Errorf("have %+v\nwant %+v", have, want)
	}
	tl.Events[5] = Event{Ms: 60, Event: "create-reply", Request: 3, What: withOK}
	if have := tl.exchanges(toCreate); have[0].reply != withNothing {
		t.Errorf("a request without a reply got none where others have one: %+v", have)
	}
}
