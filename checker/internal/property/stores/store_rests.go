package stores

import (
	"fmt"

	"gyre/checker/internal/liveness"
	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/gossip"
	"gyre/sim"
)

// StoreRests returns the property store-rests for one run.
func StoreRests() property.Property { return new(storeRests) }

// storeRests finds stores that keep taking entries, or keep tombstones, although no terminator changes.
type storeRests struct {
	lastChangeAt   sim.Time // the newest event that has reached a terminator, or change in the registry of a router
	lastAcceptedAt sim.Time // when a store last took an entry
}

func (*storeRests) Name() string { return "store-rests" }

func (x *storeRests) Follow(r *property.Run, e *property.Event) {
	switch e.Kind {
	case property.Disturbed, property.EntryNoted: // All terminators share the stores.
		x.lastChangeAt = e.Stamp.At
	case property.EntriesStored:
		x.lastAcceptedAt = e.Stamp.At
		if x.hasLateEntry(r) {
			r.Deadlines.LookAgain(x.Name())
		}
	}
}

// calmSince returns since when no store has had a reason to take an entry. A follower's fault is one: its store has to
// be filled again, and may pass on what it has kept.
func (x *storeRests) calmSince(r *property.Run) sim.Time {
	return max(x.lastChangeAt, r.View.StoresDisturbedAt())
}

func (x *storeRests) hasLateEntry(r *property.Run) bool {
	return x.lastAcceptedAt.Sub(x.calmSince(r)) > liveness.RestTime
}

// Lapses implements property.Obliger. An entry that comes after the limit shows that the stores were never at rest.
func (x *storeRests) Lapses(r *property.Run, yield func(liveness.Lapse)) {
	if _, tombstones := r.View.Tombstones(); tombstones > 0 || x.hasLateEntry(r) {
		yield(liveness.At(0, 0, liveness.Restless, x.calmSince(r)))
	}
	stores, _ := r.View.Stores()
	for _, store := range stores { // The faults of another controller do not keep this one from reaping.
		if since := r.View.TombstonesSince(store); since != sim.Never {
			yield(liveness.At(0, store, liveness.Restless, max(x.lastChangeAt, since)))
		}
	}
}

func (x *storeRests) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	open := r.Deadlines.Open(x.Name(), r.Now(), false)
	limit := "; tombstones and new entries should end within " + phrase.Span(liveness.RestTime)
	switch miss, isLate := r.MissedDeadline(e, x.Name(), open); {
	case x.lastAcceptedAt == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no store ever took an entry"}
	case isLate:
		_, tombstones := r.View.Tombstones()
		return verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: miss.Due,
			Problem: string(liveness.Restless), Over: tombstones == 0 && r.Now().Sub(x.lastAcceptedAt) > gossip.ReapEvery,
			Text: x.describe(r) + limit}
	case !r.Clock.Settled():
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case open != nil:
		return verdict.Verdict{Status: verdict.Unknown, Text: "settle too short: " + x.describe(r) + limit}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: x.describe(r)}
}

func (x *storeRests) describe(r *property.Run) string {
	text := "no tombstone is left"
	if controller, tombstones := r.View.Tombstones(); tombstones > 0 {
		text = fmt.Sprintf("%s has %s %s after the last change", r.NodeName(controller),
			phrase.Count(tombstones, "tombstone"), phrase.Span(r.Now().Sub(x.lastChangeAt)))
	}
	return text + ", and a controller last stored an entry at " + phrase.Time(x.lastAcceptedAt)
}
