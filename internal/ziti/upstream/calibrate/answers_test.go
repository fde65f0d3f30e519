package calibrate

import "testing"

// TestRuleAppliesUpToItsBoundaries chooses requests: each rule has one that is just in, and one that is just out.
func TestRuleAppliesUpToItsBoundaries(t *testing.T) {
	type request struct {
		kind    string
		k       int
		ms      float64
		waiting int
	}
	for _, c := range []struct {
		rule    Answer
		in, out request
	}{
		{Answer{}, request{toRemove, 1, 0, 0}, request{toInspect, 1, 0, 0}},
		{Answer{To: toCreate}, request{toCreate, 1, 0, 0}, request{toRemove, 1, 0, 0}},
		{Answer{From: 10}, request{toCreate, 1, 10, 0}, request{toCreate, 1, 9.9, 0}},
		{Answer{Until: 10}, request{toCreate, 1, 9.9, 0}, request{toCreate, 1, 10, 0}},
		{Answer{First: 3}, request{toCreate, 3, 0, 0}, request{toCreate, 4, 0, 0}},
		{Answer{Every: 3}, request{toCreate, 6, 0, 0}, request{toCreate, 5, 0, 0}},
		{Answer{MinWaiting: 5}, request{toCreate, 1, 0, 5}, request{toCreate, 1, 0, 4}},
	} {
		fits := func(r request) bool { return c.rule.appliesTo(r.kind, r.k, r.ms, r.waiting) }
		if !fits(c.in) || fits(c.out) {
			t.Errorf("%+v: %+v %v, %+v %v", c.rule, c.in, fits(c.in), c.out, fits(c.out))
		}
	}
}

// TestRangeAllowsOnlyItsMargin leaves room on either side, and no more.
func TestRangeAllowsOnlyItsMargin(t *testing.T) {
	s := valueRange{100, 140}
	for x, want := range map[float64]bool{89: false, 90: true, 150: true, 151: false} {
		if s.allows(x, 0) != want {
			t.Errorf("%v: %v", x, !want)
		}
	}
	if !s.allows(160, 20) || s.allows(161, 20) {
		t.Error("more room")
	}
}

// TestStartOverIsInferredFromClosedBind finds out that a refusal told the SDK to start over: the bind ended with the
// first one.
func TestStartOverIsInferredFromClosedBind(t *testing.T) {
	refused := func(ms float64) Event { return Event{Ms: ms, Event: "create-reply", Detail: "T1 #1 FailedOther"} }
	closed := Event{Ms: 5, Event: "to-sdk", Detail: "StateClosed"}
	for _, c := range []struct {
		want   string
		events []Event
	}{
		{withStartOver, []Event{refused(5), closed}},
		{withFailed, []Event{refused(4), closed}},
		{withFailed, []Event{refused(1), refused(2), refused(5), closed}}, // three in a row end it anyway
	} {
		tl := Timeline{Suite: "sdk-hosted-HEAD", Events: c.events}
		tl.normalize(0)
		last := tl.Events[len(tl.Events)-2]
		if last.What != c.want {
			t.Errorf("%d events: %s, want %s", len(c.events), last.What, c.want)
		}
	}
}
