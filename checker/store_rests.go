package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model/gossip"
	"gyre/sim"
)

// storeRests finds stores that go on taking entries, or keep tombstones, although no terminator changes.
type storeRests struct {
	changed sim.Time // the newest outside event, or change in the registry of a router
	taken   sim.Time // when a store last took an entry
	late    breach   // entries that were taken later than restsWithin after the change
}

// restsWithin is the time for controllers to agree, and then the longest life of a tombstone.
const restsWithin = sameWithin + 2*gossip.ReapEvery

func (*storeRests) about() verdict.Property {
	return verdict.Property{Name: "store-rests", Mode: verdict.AtRest,
		Why: "with gossip, " + span(restsWithin) + " after the last change no controller takes entries or has tombstones"}
}

func (x *storeRests) follow(_ *Checker, e *event) {
	switch e.what {
	case outsideEvent, entryNoted:
		x.changed, x.late = e.stamp.At, breach{}
	case stored:
		x.taken = e.stamp.At
		if x.taken.Sub(x.changed) > restsWithin {
			x.late.note(e.stamp, e.stamp.Node, -1, 0)
		}
	}
}

func (x *storeRests) verdict(c *Checker, _ *end) verdict.Verdict {
	at, dead := c.view.Tombstones()
	rested := c.at.Sub(x.changed)
	has := "no tombstone is left"
	if dead > 0 {
		has = fmt.Sprintf("%s has %s %s after the last change", c.node(at), count(dead, "tombstone"), span(rested))
	}
	text := fmt.Sprintf("%s, and a store last took an entry at %s", has, point(x.taken))
	bound := "; both must be over after " + span(restsWithin)
	switch {
	case x.taken == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no store ever took an entry"}
	case !c.settled:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case x.late.found || dead > 0 && rested > restsWithin:
		return verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: x.changed.Add(restsWithin),
			Problem: "restless", Over: dead == 0 && c.at.Sub(x.taken) > gossip.ReapEvery, Text: text + bound}
	case dead > 0:
		return verdict.Verdict{Status: verdict.Unknown, Text: "settle too short: " + text + bound}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: text}
}
