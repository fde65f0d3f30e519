package calibrate

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// timelineOf returns an exact timeline of the current release with the given events.
func timelineOf(events ...Event) *Timeline {
	return &Timeline{Suite: "tunnel-HEAD", Determinism: exact, Events: events}
}

func act(ms float64, what string, controller int) Event {
	return Event{Ms: ms, Event: action, What: what, Controller: controller}
}

func sent(ms float64, kind, term string, request int) Event {
	return Event{Ms: ms, Event: kind + "-sent", Term: term, Request: request}
}

func replied(ms float64, kind string, request int, with string) Event {
	return Event{Ms: ms, Event: kind + "-reply", Request: request, What: with}
}

func created(ms float64, term string) Event {
	return Event{Ms: ms, Event: state, Term: term, What: "establishing->established", Why: "create notification received"}
}

func removed(ms float64, term string) Event {
	return Event{Ms: ms, Event: state, Term: term, What: "removed", Why: "controller delete success"}
}

func checkEqual(t *testing.T, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func TestKindMayBeOmittedOnlyWithEvidenceThatItHappened(t *testing.T) {
	create, createOK := sent(1, toCreate, "T1", 1), replied(2, toCreate, 1, withOK)
	remove, removeOK := sent(3, toRemove, "T1", 1), replied(4, toRemove, 1, withOK)
	for _, c := range []struct {
		name    string
		events  []Event
		omitted string // besides state and remove-failed, which may always be omitted
	}{
		{"all answered", []Event{create, createOK, remove, removeOK}, ""},
		{"only a create's reply", []Event{createOK}, ""},
		{"only a remove's reply", []Event{removeOK}, ""},
		{"create unanswered", []Event{create}, "limiter-expired"},
		{"remove unanswered", []Event{remove}, "limiter-expired"},
		{"created without a reply", []Event{removeOK, created(5, "T1")}, "create-sent to-sdk"},
		{"created with a reply", []Event{createOK, created(5, "T1")}, "to-sdk"},
		{"removed without a reply", []Event{createOK, removed(5, "T1")}, "remove-sent"},
		{"removed with a reply", []Event{removeOK, removed(5, "T1")}, ""},
		{"connection lost", []Event{createOK, act(5, "lose", 1)}, "limiter-expired ctrl-event"},
		{"controller silent", []Event{createOK, act(5, "silence", 1)}, "limiter-expired"},
		{"new leader", []Event{createOK, act(5, "lead", 1)}, "reestablish-begin"},
		{"another event with the name of an action", []Event{createOK, {Event: "note", What: "lead"}}, ""},
		{"one service", []Event{createOK, {Event: action, What: "host", Count: 1}}, ""},
		{"many closed", []Event{createOK, {Event: action, What: "close", Count: 2}}, ""},
		{"many hosted", []Event{createOK, {Event: action, What: "host", Count: 2}}, "all"},
		{"many bound", []Event{createOK, {Event: action, What: "bind", Count: 2}}, "all"},
		{"no requests", []Event{act(0, "connect", 1)}, "all"},
	} {
		for _, kind := range []string{
			state, "remove-failed", "limiter-expired", createSent, removeSent, "to-sdk", "ctrl-event", "reestablish-begin",
			"give-up",
		} {
			want := c.omitted == "all" || slices.Contains(strings.Fields(c.omitted+" state remove-failed"), kind)
			checkEqual(t, c.name+": "+kind, timelineOf(c.events...).omitsKind(kind), want)
		}
	}
}

func TestEventsMatchInTheFieldsThatBothHave(t *testing.T) {
	full := Event{Term: "T1", What: "removed", Why: "channel closed", Controller: 1, Count: 2}
	for _, e := range []Event{{}, full, {Why: "sdk connection is closed"}, {Why: "words that are not known"}} {
		checkEqual(t, fmt.Sprintf("recorded %+v", e), matches(&e, &full), true)
	}
	checkEqual(t, "a model's event without fields", matches(&full, &Event{}), true)
	for _, e := range []Event{{Term: "T2"}, {What: "created"}, {Why: "close called"}, {Controller: 2}, {Count: 1}} {
		checkEqual(t, fmt.Sprintf("recorded %+v", e), matches(&e, &full), false)
	}
}

func TestInterpretationsVaryOnlyWhatTheRecordingLeavesOpen(t *testing.T) {
	current, _ := suiteOf("tunnel-HEAD")
	legacy, _ := suiteOf("tunnel-1.0.0")
	for _, c := range []struct {
		name        string
		suite       suite
		determinism string
		events      []Event
		want        string // the questions with both answers, besides lateActions
	}{
		{"plain", current, exact, []Event{sent(1, toRemove, "T1", 1)}, ""},
		{"regained", current, exact, []Event{act(1, "regain", 1)}, "dials"},
		{"answers again", current, exact, []Event{act(1, "answer-again", 1)}, "dials"},
		{"regained after a failed dial", current, exact, []Event{{Event: "dial-failed"}, act(1, "regain", 1)}, ""},
		{"legacy", legacy, exact, []Event{act(0, "connect", 1)}, "worker"},
		{"random removes", current, varies, []Event{sent(1, toRemove, "T1", 1)}, "worker"},
		{"random creates", current, varies, []Event{sent(1, toCreate, "T1", 1)}, ""},
		{"connects out of order", current, exact, []Event{act(0, "connect", 2), act(0, "connect", 1)}, "order"},
		{"connects apart", current, exact, []Event{act(0, "connect", 2), act(1, "connect", 1)}, ""},
		{"a gap in the names", current, exact, []Event{sent(1, toCreate, "T2", 1)}, "names"},
	} {
		timeline := timelineOf(c.events...)
		timeline.Determinism = c.determinism
		list := timeline.interpretations(c.suite)
		first, last := list[0], list[len(list)-1]
		checkEqual(t, c.name+": number", len(list), 2<<len(strings.Fields(c.want)))
		checkEqual(t, c.name+": late actions", [2]bool{first.lateActions, last.lateActions}, [2]bool{false, true})
		for question, varied := range map[string]bool{
			"dials": first.dialsRefused != last.dialsRefused, "worker": first.lateWorker != last.lateWorker,
			"order": first.connectInOrder != last.connectInOrder, "names": first.unnamedTerminators != last.unnamedTerminators,
		} {
			checkEqual(t, c.name+": "+question, varied, question == c.want)
		}
	}
}

func TestReplyPolicyFollowsFromWhatWasRecorded(t *testing.T) {
	rules := Event{Event: action, Answer: &Answer{With: withBusy}}
	create, remove := sent(1, toCreate, "T1", 1), sent(1, toRemove, "T1", 1)
	for _, c := range []struct {
		legacy            bool
		determinism, kind string
		events            []Event
		want              string
	}{
		{false, exact, toCreate, []Event{act(0, "lead", 1)}, "assumed"},
		{false, exact, toCreate, []Event{rules, create}, "assumed"},
		{false, exact, toCreate, []Event{create}, "implied"},
		{false, exact, toCreate, []Event{replied(2, toCreate, 1, withOK)}, "implied"},
		{false, exact, toCreate, []Event{created(2, "T1")}, "implied"},
		{false, exact, toRemove, []Event{remove}, "implied"},
		{true, exact, toCreate, []Event{create}, "implied"},
		{true, exact, toRemove, []Event{remove}, "assumed"},
		{true, exact, toRemove, []Event{remove, replied(2, toCreate, 1, withOK)}, "implied"},
		{true, varies, toRemove, []Event{remove}, "learned"},
		{false, aggregate, toCreate, []Event{created(2, "T1")}, "implied"},
		{false, aggregate, toCreate, []Event{create}, "learned"},
		{false, aggregate, toCreate, []Event{create, replied(2, toCreate, 1, withOK), created(2, "T1")}, "learned"},
		{false, varies, toCreate, []Event{created(2, "T1")}, "assumed"},
	} {
		r := interpretation{successImplied: map[string]bool{}, successAssumed: map[string]bool{}}
		(&Timeline{Determinism: c.determinism, Events: c.events}).inferReplyPolicy(c.kind, suite{legacy: c.legacy}, &r)
		checkEqual(t, fmt.Sprintf("%+v: implied, assumed", c), [2]bool{r.successImplied[c.kind], r.successAssumed[c.kind]},
			[2]bool{c.want == "implied", c.want == "assumed"})
	}
}

func TestInspectRepliesFollowFromWhyTheTerminatorWasDeleted(t *testing.T) {
	ask := func(ms float64) Event { return Event{Ms: ms, Event: "to-sdk", What: "ConnInspectRequest"} }
	invalid := Event{Ms: 100, Event: state, Why: "query to sdk indicated terminator is invalid"}
	for _, c := range []struct {
		events []Event
		with   string
		trip   float64
	}{
		{[]Event{ask(10)}, withOK, 0},
		{[]Event{invalid}, withOK, 0},
		{[]Event{ask(10), ask(30), invalid}, withFailed, 90},
		{[]Event{ask(10), act(20, "bind", 0), ask(30), invalid}, withFailed, 70},
		{[]Event{ask(10), act(20, "lead", 1), {Event: "note", What: "bind"}, invalid}, withFailed, 90},
		{[]Event{{Ms: 5, Event: "to-sdk", What: "BindSuccess"}, ask(10), invalid}, withFailed, 90},
		{[]Event{ask(10), {Ms: 50, Event: state, Why: "post-create inspect timed out"}}, withNothing, 0},
	} {
		checkEqual(t, fmt.Sprint(c.events), timelineOf(c.events...).inferInspectReplies(),
			[]Answer{{To: toInspect, With: c.with, RoundTrip: c.trip}})
	}
	events := []Event{created(5, "T1"), ask(10), created(10, "T2"), act(15, "lead", 1), ask(20), created(30, "T3"),
		created(40, "T4"), created(50, "T5")}
	yes := func(trip float64) candidate { return candidate{{To: toInspect, With: withOK, RoundTrip: trip}} }
	checkEqual(t, "candidates", timelineOf(events...).inspectCandidates(),
		[]candidate{{{To: toInspect, With: withNothing}}, yes(10), yes(20), yes(30)})
}

func TestRequestsArePairedWithRecordedOrImpliedReplies(t *testing.T) {
	end := Event{Ms: 1000, Event: "note"}
	for _, c := range []struct {
		name   string
		events []Event
		want   []exchange
	}{
		{"recorded", []Event{sent(0, toCreate, "T1", 1), sent(5, toCreate, "T1", 2), created(6, "T1"),
			replied(25, toCreate, 2, withFailed), replied(26, toCreate, 9, withOK), replied(27, toRemove, 1, withOK), end},
			[]exchange{{"T1", 0, 0, withNothing}, {"T1", 5, 20, withFailed}}},
		{"implied", []Event{sent(0, toCreate, "T1", 1), sent(1, toCreate, "T10", 2), sent(30, toCreate, "T1", 3),
			created(40, "T1"), created(45, "T1"), end},
			[]exchange{{"T1", 0, 30, withBusy}, {"T10", 1, 0, withNothing}, {"T1", 30, 10, withOK}}},
		{"cut off by the end", []Event{sent(0, toCreate, "T1", 1), replied(50, toCreate, 1, withOK),
			sent(949, toCreate, "T2", 2), sent(950, toCreate, "T3", 3), end},
			[]exchange{{"T1", 0, 50, withOK}, {"T2", 949, 0, withNothing}}},
		{"cut off, with an implied success", []Event{sent(0, toCreate, "T1", 1), created(50, "T1"),
			sent(950, toCreate, "T2", 2), end}, []exchange{{"T1", 0, 50, withOK}}},
		{"cut off, with an implied refusal", []Event{sent(900, toCreate, "T1", 1), sent(950, toCreate, "T1", 2), end},
			[]exchange{{"T1", 900, 50, withBusy}}},
	} {
		checkEqual(t, c.name, timelineOf(c.events...).exchanges(toCreate), c.want)
	}
}

func TestRoundTripsAreGuessedFromTheDelaysOfEffects(t *testing.T) {
	window := func(ms float64) Event { return Event{Ms: ms, Event: "limiter-window"} }
	for _, c := range []struct {
		name   string
		events []Event
		want   []float64
	}{
		{"no effects", []Event{removed(130, "T1"), {Ms: 140, Event: "to-sdk", What: "ConnInspectRequest"}}, []float64{50}},
		{"divisor, first, fractions", []Event{created(100, "T0"), created(200, "T1"), created(250, "T2")},
			[]float64{50, 100, 25, 10, 5}},
		{"a reply to the SDK", []Event{{Ms: 107, Event: "to-sdk", What: "BindSuccess"}}, []float64{7, 7}},
		{"a smaller window", []Event{window(111)}, []float64{11, 11}},
		{"a window after an expiry", []Event{{Ms: 111, Event: "limiter-expired"}, window(111)}, []float64{50}},
		{"resends", []Event{sent(100, toCreate, "T1", 1), sent(100, toRemove, "T2", 1), sent(139, toCreate, "T1", 2),
			sent(152, toCreate, "T2", 3), sent(165, toCreate, "T1", 4), sent(230, toCreate, "T1", 5)}, []float64{13, 39, 26}},
	} {
		checkEqual(t, c.name, timelineOf(c.events...).guessRoundTrips(toCreate, msToTime(100)), c.want)
	}
}

func TestCandidatesCoverEachDocumentedWayToAnswer(t *testing.T) {
	describe := func(kind string, events ...Event) (list []string) {
		for _, c := range timelineOf(events...).replyCandidates(kind, 0) {
			var rules []string
			for _, a := range c {
				rules = append(rules, strings.Replace(a.String(), " after 50 ms", "", 1))
			}
			list = append(list, strings.Join(rules, "; "))
		}
		return list
	}
	queues := []string{"ok, one at a time"}
	for n := range longestQueue {
		queues = append(queues, fmt.Sprintf("ok, one at a time; busy while %d wait", n+1))
	}
	plain := []string{"unanswered", "busy", "failed", "ok"}
	checkEqual(t, "no traces", describe(toCreate), slices.Concat(plain, []string{"ok; busy"}, queues))
	checkEqual(t, "closed bind", describe(toCreate, Event{Event: "to-sdk", What: "StateClosed"})[4], "start-over")
	checkEqual(t, "an expired slot", describe(toCreate, Event{Event: "limiter-expired"})[5],
		"ok; unanswered for the first 1")
	shrunk := describe(toCreate, Event{Ms: 1, Event: "limiter-window"}, Event{Ms: 2, Event: "limiter-window"})
	checkEqual(t, "a window that shrank twice", []string{shrunk[4], shrunk[5], shrunk[14], shrunk[15]},
		[]string{"ok; busy until 2 ms", "ok; busy for the first 20", "ok; busy for the first 29", queues[0]})
	checkEqual(t, "two failed removes", describe(toRemove, Event{Event: "remove-failed"}, Event{Event: "remove-failed"})[5:12],
		[]string{"ok; busy for the first 2", "ok; failed for the first 2", "ok; unanswered for the first 2",
			"ok; busy for the first 1", "ok; failed for the first 1", "ok; unanswered for the first 1", queues[0]})
}

func TestCandidateReplacesOnlyTheRulesOfItsKindInACopy(t *testing.T) {
	busy, ok, other := Answer{To: toCreate, With: withBusy}, Answer{To: toCreate, With: withOK}, Answer{To: toRemove}
	fresh := func(implied bool) interpretation {
		return interpretation{answers: []Answer{ok, other}, successImplied: map[string]bool{toCreate: implied},
			fallbackReply: map[string]Answer{toCreate: ok}, successAssumed: map[string]bool{toCreate: true, toRemove: true}}
	}
	apply := func(implied bool, c candidate) interpretation {
		original := fresh(implied)
		changed := original
		c.applyTo(&changed, toCreate)
		checkEqual(t, "the original", original, fresh(implied))
		return changed
	}
	stillAssumed := map[string]bool{toRemove: true} // Rules for creates say nothing about removes.
	want := fresh(true)
	want.fallbackReply[toCreate] = busy
	checkEqual(t, "one rule beside implied successes", apply(true, candidate{busy}), want)
	checkEqual(t, "two rules", apply(true, candidate{ok, busy}), interpretation{answers: []Answer{other, ok, busy},
		successImplied: map[string]bool{}, fallbackReply: map[string]Answer{}, successAssumed: stillAssumed})
	want = fresh(false)
	want.answers, want.successAssumed = []Answer{other, busy}, stillAssumed
	checkEqual(t, "one rule", apply(false, candidate{busy}), want)
}

func TestEventFieldsAreValidUpToTheirBounds(t *testing.T) {
	for _, e := range []Event{
		{}, {Ms: msMax}, {Count: servicesMax}, {IntervalMs: msMax}, {Controller: ctrlMax}, {Dials: dialsRefused},
		{Dials: dialsUnanswered}, {Answer: &Answer{With: withOK, RoundTrip: msMax}},
	} {
		e.Event = action
		checkEqual(t, fmt.Sprintf("%#v", e), e.validate(), "")
	}
	for _, e := range []Event{
		{Ms: -1}, {Ms: msMax + 1}, {Count: -1}, {Count: servicesMax + 1}, {IntervalMs: -1}, {IntervalMs: msMax + 1},
		{Controller: -1}, {Controller: ctrlMax + 1}, {Dials: "late"}, {Answer: &Answer{With: withOK, RoundTrip: msMax + 1}},
		{Answer: &Answer{With: withOK, Every: -1}},
	} {
		e.Event = action
		if e.validate() == "" {
			t.Errorf("%#v is accepted", e)
		}
	}
}

func TestStatisticsCountEventsBeforeTheCutoff(t *testing.T) {
	var events []Event
	for _, ms := range []float64{1, 3, 3.5, 3.75, 7, 7, 9} {
		events = append(events, Event{Ms: ms, Event: createSent}, Event{Ms: ms, Event: state})
	}
	checkEqual(t, "before 9 ms", measureEvents(events, createSent, 9), eventStats{
		statCount: 6, statPeak: 3, statFirstMs: 1, statLastMs: 7,
		"pause 1": 2, "pause 2": 0.5, "pause 3": 0.25, "pause 4": 3.25, "pause 5": 0,
	})
	many := measureEvents(slices.Repeat(events[:1], 50), createSent, math.MaxInt64)
	checkEqual(t, "number of statistics", len(many), 4+pausesMax)
}

func TestInternalValuesMustFitSomeRun(t *testing.T) {
	runs := &modelRanges{seeds: 2, observations: map[int]map[string][]any{
		0: {"sent": {100, 104}, "window": {5, 5}, "state": {"deleting", "established"}},
	}}
	for _, c := range []struct {
		name  string
		value any
		want  outcome
	}{
		{"sent", 114, agreed}, {"sent", 115, differed("sent=100..104 in 2 runs")},
		{"window", "6", agreed}, {"window", 7, differed("window=5 in 2 runs")},
		{"state", "established", agreed}, {"state", "new", differed("state=deleting in 2 runs")},
	} {
		checkEqual(t, fmt.Sprint(c.name, c.value), runs.compareInternals(0, &Event{Internals: map[string]any{c.name: c.value}}),
			c.want)
	}
}

func TestTerminatorNamesAreInNumericalOrder(t *testing.T) {
	timeline := timelineOf(Event{Term: "T10,T2"}, Event{Term: "unknown-1"}, Event{Term: "T2"}, Event{Term: "T4"})
	checkEqual(t, "as named", timeline.terminatorNames(false), []string{"T2", "T4", "T10"})
	checkEqual(t, "with the gaps filled", timeline.terminatorNames(true), strings.Fields("T1 T2 T3 T4 T5 T6 T7 T8 T9 T10"))
}

func TestHeartbeatsAreOnOnlyIfTheRecordingShowsThem(t *testing.T) {
	closed := Event{Ms: 5, Event: "ctrl-event", What: "closed"}
	for _, e := range []Event{
		closed, {Event: "heartbeat"}, {Event: "heartbeat-close"}, act(0, "latency", 1), act(0, "ignore-heartbeats", 1),
	} {
		checkEqual(t, e.Event+" "+e.What, timelineOf(e, act(6, "disconnect", 1)).usesHeartbeats(), true)
	}
	checkEqual(t, "closed by the script", timelineOf(act(5, "disconnect", 1), closed).usesHeartbeats(), false)
	checkEqual(t, "other events",
		timelineOf(Event{Event: "ctrl-event", What: "disconnected"}, Event{Event: state, What: "closed"}).usesHeartbeats(), false)
	window := func(n int) Event { return Event{Event: "limiter-window", Count: n} }
	checkEqual(t, "smallest window", timelineOf(window(9), window(5), window(7), Event{Count: 2}).smallestWindow(), 5)
}

func TestServiceIsSummarizedByItsDeletesAndLongestGap(t *testing.T) {
	at := func(ms int) sim.Time { return msToTime(float64(ms)) }
	lives := []Life{
		{Created: at(20_500), Deleted: sim.Never},
		{Created: at(0), Deleted: at(18_000), ByController: true},
		{Created: at(1000), Deleted: at(2000)}, // It overlaps the one before, so its end leaves no gap.
		{Created: at(17_000), Deleted: at(17_500)},
	}
	checkEqual(t, "counts", summarizeService(lives), Counts{Created: 4, ByRouter: 2, ByController: 1, Absent: 3})
	recorded := Counts{Created: 8, ByRouter: 3, ByController: 0, Absent: 2}
	checkEqual(t, "within a quarter, or a second", recorded.distance(Counts{10, 3, 0, 3}), 0)
	checkEqual(t, "beyond", recorded.distance(Counts{5, 5, 4, 11}), 1+2+4+8)
}

// newTestReplayer returns a booted router that is connected to its leader, c1.
func newTestReplayer(t *testing.T, suiteName string) *replayer {
	s, _ := suiteOf(suiteName)
	timeline := &Timeline{Suite: suiteName, Determinism: exact}
	p := newReplayer(timeline, s, model.DefaultParams(), 0, interpretation{})
	perform(t, p, Event{What: "connect"}, Event{What: "lead"})
	return p
}

func perform(t *testing.T, p *replayer, actions ...Event) {
	t.Helper()
	for _, e := range actions {
		if why := p.performAction(&e); why != "" {
			t.Fatal(why)
		}
		p.runUntil(p.now)
	}
}

// modelLog describes the model's events of one kind.
func modelLog(p *replayer, kind string) (log []string) {
	for _, e := range p.modelEvents {
		if e.Event == kind {
			log = append(log, fmt.Sprint(e.Ms, " ", e.Term, e.What))
		}
	}
	return log
}

func TestServicesAreClosedTogetherOrAtTheRecordedInterval(t *testing.T) {
	for interval, want := range map[float64][]float64{0: {0, 0}, 10: {0, 10}} {
		p := newTestReplayer(t, "tunnel-HEAD")
		perform(t, p, Event{What: "host", Count: 3}, Event{What: "close", Count: 2, IntervalMs: interval})
		p.runUntil(msToTime(100))
		var got []float64
		for _, e := range p.modelEvents {
			if e.Why == "close called" {
				got = append(got, e.Ms)
			}
		}
		checkEqual(t, fmt.Sprint("interval ", interval), got, want)
	}
}

func TestCloseFindsTheHandleThatTheActionNames(t *testing.T) {
	handles := []*handle{{service: "a", terminator: 1}, {service: "a", terminator: 2}, {service: "b", terminator: 3},
		{service: "a", terminator: 4, closed: true}}
	p := &replayer{handles: handles, names: map[model.TermID]string{1: "T1", 2: "T2", 3: "T3", 4: "T4"}}
	for _, c := range []struct {
		action Event
		want   int // the index of the handle, or -1
	}{
		{Event{Request: 1}, 0}, {Event{Request: 4}, 3}, {Event{Request: 5}, -1}, {Event{Service: "a"}, 1},
		{Event{Service: "a", Term: "T1"}, 0}, {Event{Term: "T3"}, 2}, {Event{Term: "T4"}, -1},
		{Event{Service: "b", Term: "T1"}, 2}, {Event{Service: "c", Term: "T1"}, -1},
	} {
		checkEqual(t, fmt.Sprintf("%#v", c.action), slices.Index(handles, p.findHandle(&c.action)), c.want)
	}
}

func TestQueueingControllerAnswersOneRequestAtATime(t *testing.T) {
	p := newTestReplayer(t, "tunnel-HEAD")
	p.answers = []Answer{{With: withOK, RoundTrip: 10, Queue: true}, {With: withBusy, RoundTrip: 1, MinWaiting: 2}}
	var got []string
	request := func() {
		p.answerByRules(toCreate, func(with string) { got = append(got, fmt.Sprint(p.nowMs(), " ", with)) })
	}
	request()
	request()
	request()
	p.runUntil(msToTime(15))
	request()
	p.runUntil(msToTime(100))
	checkEqual(t, "replies", got, []string{"1 busy", "10 ok", "20 ok", "30 ok"})
}

func TestDialsFailAtOnceOnlyWhileTheScriptSaysSo(t *testing.T) {
	for dials, wantFailures := range map[string]bool{dialsRefused: true, dialsUnanswered: false} {
		p := newTestReplayer(t, "tunnel-HEAD")
		p.refusesDials = !wantFailures
		perform(t, p, Event{Dials: dials}, Event{What: "lose"})
		p.runUntil(msToTime(10_000))
		checkEqual(t, dials, len(modelLog(p, "dial-failed")) > 0, wantFailures)
	}
}

func TestInternalsOfATerminatorComeFromItsOwnRegistry(t *testing.T) {
	for _, action := range []Event{{What: "host", Service: "a"}, {What: "bind", Service: "a", Listener: "L"}} {
		p := newTestReplayer(t, "sdk-hosted-HEAD")
		p.unusedNames = []string{"T1"}
		perform(t, p, action)
		for _, c := range []struct {
			name  string
			value any
			want  outcome
		}{
			{"T1.state", "establishing", agreed},
			{"T1.state", "deleting", differed("T1.state=establishing")},
			{"T2.state", "deleting", differed("T2.state=none: T2 is not there")},
			{"T2.created", false, agreed},
			{"T2.closed", true, unchecked("the model keeps nothing of a terminator that was closed and swept")},
			{"establishing", 1.0, agreed},
			{"connected", true, agreed},
			{"c2.connected", true, differed("c2.connected=false")},
			{"colour", "red", unchecked(`unknown name "colour"`)},
		} {
			p.timeline.Events = []Event{{Internals: map[string]any{c.name: c.value}}}
			checkEqual(t, action.What+": "+c.name, p.compareInternals(0), c.want)
		}
	}
}

func TestLegacyValidationRemovesUnknownIDsInBatches(t *testing.T) {
	p := newTestReplayer(t, "tunnel-V2-094542732")
	p.answers = []Answer{{With: withOK, RoundTrip: 7, First: 1}}
	checkEqual(t, "without ids", p.replayLegacyValidation(&Event{}).verdict, NotJudged)
	checkEqual(t, "with ids", p.replayLegacyValidation(&Event{Count: 2*legacyBatchSize + 1}), agreed)
	p.runUntil(sim.Time(sim.Minute))
	var got []string
	for _, r := range p.requests[toRemove] {
		got = append(got, fmt.Sprint(r.at.Sub(0), " ", len(termsOf(&r.msg))))
	}
	// The first batch is answered, and the second times out.
	timedOut := 7*sim.Millisecond + model.DefaultParams().RequestTimeout
	checkEqual(t, "batches", got, []string{"0s 50", "7ms 50", timedOut.String() + " 1"})
	checkEqual(t, "logged failures", modelLog(p, "remove-failed"), []string(nil))
}
