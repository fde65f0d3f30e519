package scenario

import (
	"slices"

	"gyre/internal/gosim/program/requests/hurl"
	"gyre/sim"
)

// Activity has the times of events in a run without faults, near which faults are likely to expose bugs.
type Activity struct {
	Syncs, Votes []sim.Time
	Last         map[string]sim.Time // when each client has sent or said something, last
	Messages

	// The times of syncs come from the journal of a disk. The messages of a program that writes to one can have other
	// times than in a run that cuts no power, and therefore keeps no journal.
	SkipsJournal bool // the run is to keep none
	HasJournaled bool // a program has written to one
}

// Messages has the messages of a run at which faults can be aimed.
type Messages struct {
	Replies []Reply
	Traffic Traffic
	Changes []Change // in the order of their first acknowledgements
}

// A Change is an entry in a file of requests that changes something, with the replies that have acknowledged it.
type Change struct {
	Entry            *hurl.Entry
	Acknowledgements []Sent
}

// AddAcknowledgement notes that a client has taken a message for the acknowledgement of an entry.
func (m *Messages) AddAcknowledgement(e *hurl.Entry, s Sent) {
	const maxSamples = 10_000
	i := slices.IndexFunc(m.Changes, func(c Change) bool { return c.Entry == e })
	if i < 0 {
		i, m.Changes = len(m.Changes), append(m.Changes, Change{Entry: e})
	}
	if c := &m.Changes[i]; len(c.Acknowledgements) < maxSamples {
		c.Acknowledgements = append(c.Acknowledgements, s)
	}
}

// AddSync notes that a program has synced a file.
func (a *Activity) AddSync(at sim.Time) { a.Syncs = appendHotspot(a.Syncs, at) }

// AddVote notes that a server has printed something about an election.
func (a *Activity) AddVote(at sim.Time) { a.Votes = appendHotspot(a.Votes, at) }

// A Reply is data from a real server, such as Postgres, at the moment at which it reaches a client.
type Reply struct {
	Server, Client string
	At             sim.Time
}

// maxHotspots limits the times kept per kind of event.
const maxHotspots = 1000

// appendHotspot appends a time unless it repeats the last one. A full list is first thinned to every second entry.
func appendHotspot(all []sim.Time, at sim.Time) []sim.Time {
	if len(all) > 0 && all[len(all)-1] == at {
		return all
	}
	if len(all) == maxHotspots {
		all = everySecond(all)
	}
	return append(all, at)
}

// everySecond thins a list in place.
func everySecond[T any](all []T) []T {
	for i := range len(all) / 2 {
		all[i] = all[2*i]
	}
	return all[:len(all)/2]
}
