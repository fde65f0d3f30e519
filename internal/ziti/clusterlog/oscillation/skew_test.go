package oscillation_test

import (
	"slices"
	"testing"
	"time"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
)

// TestRaftIndexOverridesTimeOrder: two controllers wrote the create and the delete of a terminator, and the clock of the second one is slow. So
// the delete comes first. The raft index tells that the terminator does not exist.
func TestRaftIndexOverridesTimeOrder(t *testing.T) {
	j, at := oscillation.New(), time.Date(2026, 12, 17, 6, 0, 0, 0, time.UTC)
	change := eventlog.Event{Entity: eventlog.Terminators, ID: "a", Author: eventlog.Author{Type: "router"},
		Terminator: eventlog.Terminator{Service: "web", Router: "er1"}}
	created, deleted := change, change
	created.Kind, created.Index, created.Time = eventlog.Created, 7, at.Add(5*time.Second)
	deleted.Kind, deleted.Index, deleted.Time = eventlog.Deleted, 8, at
	j.Add(&deleted)
	j.Add(&created)
	if j.Existing() != 0 || j.Seen.Creates != 1 || j.Seen.Deletes != 1 {
		t.Errorf("%d terminators, %+v", j.Existing(), j.Seen)
	}
}

// TestClockSkewDoesNotChangeVerdict: the clock of one controller is wrong. The detector still knows which terminators exist at the end, and says the
// same of the recording.
func TestClockSkewDoesNotChangeVerdict(t *testing.T) {
	for _, recording := range []string{"base", "edits", "upgrade", "twins"} {
		events := slices.Collect(func(yield func(eventlog.Event) bool) {
			for e := range eventlog.Open([]string{recordingsDir + recording}, nil).Events() {
				yield(*e)
			}
		})
		right := oscillation.New()
		for i := range events {
			right.Add(&events[i])
		}
		right.Findings()
		for _, controller := range []string{"ctrl1", "ctrl2", "ctrl3"} {
			for _, skew := range []time.Duration{-30 * time.Second, 30 * time.Second} {
				wrong := oscillation.New()
				for _, e := range shifted(events, controller, skew) {
					wrong.Add(&e)
				}
				wrong.Findings()
				if wrong.Existing() != right.Existing() || wrong.Status() != right.Status() {
					t.Errorf("%s, %s by %s: %d terminators, %s, want %d, %s", recording, controller, skew,
						wrong.Existing(), wrong.Status(), right.Existing(), right.Status())
				}
			}
		}
	}
}

// shifted returns the events as they are merged if the clock of a controller is wrong.
func shifted(events []eventlog.Event, controller string, skew time.Duration) []eventlog.Event {
	events = slices.Clone(events)
	for i := range events {
		if events[i].Controller == controller {
			events[i].Time = events[i].Time.Add(skew)
		}
	}
	slices.SortStableFunc(events, func(a, b eventlog.Event) int { return a.Time.Compare(b.Time) })
	return events
}
