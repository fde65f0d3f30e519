package recording

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"gyre/internal/harness"
	"gyre/internal/trace"
	"gyre/sim"
)

type noMessage struct{}

func (noMessage) Canon(*sim.Canon) {}

// slot is the length of a time slot in the runs of these tests.
const slot = sim.Time(sim.Second)

// sampledRecorder keeps two events after the start, and two more after the fifth slot.
func sampledRecorder() *Events[noMessage] {
	detail := Detail{End: Slots*slot - 1, After: []sim.Time{0, 5 * slot}, EventsEach: 2}
	return Record([]string{"", "n1"}, nil, trace.Words[noMessage]{}, detail)
}

func TestSampledRunKeepsSomeEventsAfterEachTimeAndCountsTheRest(t *testing.T) {
	r := sampledRecorder()
	var kept []sim.Time
	for _, at := range []sim.Time{0, 1, 2, 5*slot - 1, 5 * slot, 6 * slot, 6*slot + 1} {
		if r.shouldKeep(at, 1) {
			kept = append(kept, at)
		}
	}
	if want := []sim.Time{0, 1, 5 * slot, 6 * slot}; !slices.Equal(kept, want) || r.Recorded.Dropped != 3 {
		t.Errorf("kept the events at %v and dropped %d, want %v and 3", kept, r.Recorded.Dropped, want)
	}
	activity := r.Finish(r.detail.End).Activity[1][:8]
	if want := []uint32{3, 0, 0, 0, 1, 1, 2, 0}; !slices.Equal(activity, want) {
		t.Errorf("events in each slot: %v, want %v", activity, want)
	}
}

func TestTrackHasOneValuePerSlotWhileEventsAreDropped(t *testing.T) {
	r, track := sampledRecorder(), &Track{}
	for i, at := range []sim.Time{1, 2, 3, 4, slot, slot + 1} {
		r.shouldKeep(at, 1)
		r.SetSampled(track, at, fmt.Sprint("value ", i))
	}
	var values []string
	for _, change := range track.Changes {
		values = append(values, change.Value)
	}
	// The first two belong to events that were kept. Of the others, only the last in each slot stays.
	if want := []string{"value 0", "value 1", "value 3", "value 5"}; !slices.Equal(values, want) {
		t.Errorf("the track has %q, want %q", values, want)
	}
}

func TestKindOfAnEventFollowsFromItsMark(t *testing.T) {
	for mark, want := range map[byte]string{'<': "received", '!': "from outside", '.': "timers and tasks", '?': ""} {
		if have := (&Event{Mark: mark}).Kind(); have != want {
			t.Errorf("%c: %q, want %q", mark, have, want)
		}
	}
}

// A chained message names its event and the causes of that.
type chained []trace.Cause

func (chained) Canon(*sim.Canon) {}

func TestCausesThatASubjectKnowsReplaceThoseOfTheStep(t *testing.T) {
	words := trace.Words[chained]{
		Causes:  func(m *chained) iter.Seq[trace.Cause] { return slices.Values(*m) },
		IsNoise: func(m *chained) bool { return len(*m) > 0 && (*m)[0].ID == 3 },
	}
	r, step := Record([]string{"", "n1"}, harness.Cast{"n1"}, words, Detail{}), sim.Stamp{Step: 1, Node: 1}
	crash := trace.Cause{ID: 9, Root: 1}
	r.Event(0, sim.Outside{Root: crash.Root, Name: "crash", Node: 1})
	r.Input(step, &sim.Input[chained]{Kind: sim.Boot, Msg: chained{{ID: 1}}})
	for _, m := range []chained{
		{{ID: 2}, {ID: 1}},
		{{ID: 3}, {ID: 2}, {ID: 1}},          // hidden
		{{ID: 4}, {ID: 3}, {ID: 2}, {ID: 1}}, // so this follows from the one before
		{{ID: 5}},
		{{ID: 6}, crash},
	} {
		r.Effect(step, &sim.Effect[chained]{Kind: sim.Note, Msg: m})
	}
	var got []int
	for _, e := range r.Recorded.Events {
		got = append(got, e.Cause)
	}
	if want := []int{NoEvent, NoEvent, 1, 2, NoEvent, 0}; !slices.Equal(got, want) {
		t.Errorf("the causes are %v, want %v", got, want)
	}
}
