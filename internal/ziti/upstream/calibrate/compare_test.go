package calibrate

import (
	"slices"
	"testing"
)

// sentAt returns events of the kind createSent, one for each time.
func sentAt(times ...float64) (events []Event) {
	for _, ms := range times {
		events = append(events, Event{Ms: ms, Event: createSent})
	}
	return events
}

// Each recording ends at 9 ms.
func TestEventsArePairedWithinTheirMillisecond(t *testing.T) {
	for name, c := range map[string]struct {
		recorded, modeled []float64
		agreed, differed  int
	}{
		"same millisecond":     {[]float64{1.1, 2}, []float64{1.9, 2}, 2, 0},
		"one too few":          {[]float64{1, 1}, []float64{1}, 1, 1},
		"one too many":         {[]float64{1}, []float64{1, 1}, 1, 1},
		"cut off by the end":   {[]float64{1}, []float64{1, 9.5}, 1, 0},
		"missing near the end": {[]float64{9}, nil, 0, 1},
	} {
		p := newTestReplayer(t, "tunnel-HEAD")
		p.timeline = timelineOf(append(sentAt(c.recorded...), Event{Ms: 9, Event: "note"})...)
		p.modelEvents = append(sentAt(c.modeled...), Event{Ms: 1, Event: removeSent})
		for _, compare := range []func(*Kind){p.compareExact, p.compareCountsPerMs} {
			k := Kind{Event: createSent}
			compare(&k)
			if k.Agreed != c.agreed || k.Differed != c.differed {
				t.Errorf("%s: got %+v", name, k)
			}
		}
	}
}

func TestExactComparisonStopsAtAnActionThatCannotBeReplayed(t *testing.T) {
	p := newTestReplayer(t, "tunnel-HEAD")
	p.timeline = timelineOf(slices.Concat(sentAt(1, 2), []Event{act(5, "dance", 0)}, sentAt(5, 9))...)
	p.timeline.Events[1].notUnderstood = "unclear"
	p.modelEvents, p.failedAction, p.failure = sentAt(1, 5), 2, "unknown action"
	k := Kind{Event: createSent}
	p.compareExact(&k)
	checkEqual(t, "tally", k, Kind{Event: createSent, Agreed: 1, Unchecked: 3,
		Why: []string{"unclear", "after an action that cannot be replayed (unknown action)"}})
}

func TestStatisticMayLieATenthOutsideTheRangeOfTheModel(t *testing.T) {
	runs := &modelRanges{seeds: 2, kinds: map[string]map[string]*valueRange{createSent: {
		statCount: {2, 2}, statFirstMs: {100, 100}, statLastMs: {200, 200}, "pause 1": {100, 100},
	}}}
	for _, c := range []struct {
		recorded []float64
		model    string // what is out of range
	}{
		{[]float64{110, 210}, ""},
		{[]float64{111, 211}, "first ms 100..100, last ms 200..200 in 2 runs"},
		{[]float64{100, 202}, "pause 1 100..100 ms, not 102 in 2 runs"}, // Pauses have no such margin.
		{nil, "events 2..2 in 2 runs"},
	} {
		p := newTestReplayer(t, "tunnel-HEAD")
		p.timeline = timelineOf(sentAt(c.recorded...)...)
		k := Kind{Event: createSent, Recorded: len(c.recorded)}
		p.compareWithRanges(&k, runs)
		if c.model == "" && (k.Agreed != 2 || k.First != nil) ||
			c.model != "" && (k.Differed == 0 || k.First.Model != c.model) {
			t.Errorf("%v: got %+v with %+v, want %q", c.recorded, k, k.First, c.model)
		}
	}
}
