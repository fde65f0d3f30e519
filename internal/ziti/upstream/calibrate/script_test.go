package calibrate

import "testing"

func TestAnswerNamesOnlyTheConditionsThatItHas(t *testing.T) {
	for want, a := range map[string]Answer{
		"unanswered":        {With: withNothing, RoundTrip: 5},
		"ok after 1.235 ms": {With: "ok", RoundTrip: 1.2346},
		"busy after 5 ms, one at a time from 1 ms on until 2 ms for the first 3 for each 4. while 6 wait": {
			With: "busy", RoundTrip: 5, Queue: true, From: 1, Until: 2, First: 3, Every: 4, MinWaiting: 6,
		},
	} {
		checkEqual(t, "answer", a.String(), want)
	}
}

func TestScriptNamesTheFirstThreeActionsAfterTheSetup(t *testing.T) {
	const three = "lose c2 at 1 ms, host 2 services at 2 ms (not in the file), close web at 3 ms"
	p := newTestReplayer(t, "tunnel-HEAD")
	p.timeline = timelineOf(act(0, "connect", 1), act(1, "", 0), Event{Ms: 1, Event: state, What: "created"})
	checkEqual(t, "only a setup", p.describeScript(), "")
	p.timeline.Events = append(p.timeline.Events, act(1, "lose", 2),
		Event{Ms: 2, Event: action, What: "host", Count: 2, inferred: true},
		Event{Ms: 3, Event: action, What: "close", Service: "web"})
	checkEqual(t, "three actions", p.describeScript(), three)
	p.timeline.Events, p.timeline.unknown = append(p.timeline.Events, act(4, "lead", 1)), []string{"colour"}
	checkEqual(t, "four actions", p.describeScript(), three+", 1 more; ignored: colour")
}
