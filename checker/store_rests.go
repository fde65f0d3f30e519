package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model/gossip"
	"gyre/sim"
)

// storeRests finds stores that go on taking entries, or keep tombstones, although no terminator changes.
type storeRests struct {
	lastChangeAt   sim.Time        // the newest outside event, or change in the registry of a router
	lastAcceptedAt sim.Time        // when a store last took an entry
	acceptedLate   violation       // entries that were taken later than restsWithin after the change
	breach         verdict.Verdict // the violation that there was when an outside event came, if any
}

// restsWithin is the time for controllers to agree, and then the longest life of a tombstone.
const restsWithin = maxDisagreement + 2*gossip.ReapEvery

func (*storeRests) name() string { return "store-rests" }

// follow records a violation when a store accepts entries more than restsWithin after the last outside event or
// change in a router's registry.
func (x *storeRests) follow(c *Checker, e *event) {
	switch e.kind {
	case gossipDisturbing:
		if x.breach.Status != verdict.Violated && c.now.Sub(x.lastChangeAt) > restsWithin {
			x.breach = x.judge(c, true)
		}
	case disturbed, entryNoted: // All terminators share the stores.
		x.lastChangeAt, x.acceptedLate = e.stamp.At, violation{}
	case entriesStored:
		x.lastAcceptedAt = e.stamp.At
		if x.lastAcceptedAt.Sub(x.lastChangeAt) > restsWithin {
			x.acceptedLate.record(e.stamp, e.stamp.Node, noPlace, noTerm)
		}
	}
}

// verdict checks that the controllers' gossip stores become quiescent. Once restsWithin has passed since the last
// outside event or change of a terminator, no store may accept entries or hold tombstones.
func (x *storeRests) verdict(c *Checker, _ *endState) verdict.Verdict {
	v := x.judge(c, c.faultsOver)
	if v.Status != verdict.Violated && x.breach.Status == verdict.Violated {
		x.breach.Over = v.Status == verdict.Holds
		return x.breach
	}
	return v
}

// judge returns the verdict on the time since the last change.
func (x *storeRests) judge(c *Checker, faultsOver bool) verdict.Verdict {
	controller, tombstones := c.view.Tombstones()
	quietFor := c.now.Sub(x.lastChangeAt)
	tombstonesText := "no tombstone is left"
	if tombstones > 0 {
		tombstonesText = fmt.Sprintf("%s has %s %s after the last change", c.nodeName(controller),
			count(tombstones, "tombstone"), formatSpan(quietFor))
	}
	text := fmt.Sprintf("%s, and a controller last stored an entry at %s", tombstonesText, formatTime(x.lastAcceptedAt))
	boundText := "; tombstones and new entries should end within " + formatSpan(restsWithin)
	tombstonesOverdue := tombstones > 0 && quietFor > restsWithin
	switch {
	case x.lastAcceptedAt == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no store ever took an entry"}
	case !faultsOver:
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}
	case x.acceptedLate.found || tombstonesOverdue:
		// The deadline was missed. The verdict also says whether the stores have become quiescent since (Over).
		quiescentNow := tombstones == 0 && c.now.Sub(x.lastAcceptedAt) > gossip.ReapEvery
		return verdict.Verdict{Status: verdict.Violated, Rung: verdict.Deadline, At: x.lastChangeAt.Add(restsWithin),
			Problem: "restless", Over: quiescentNow, Text: text + boundText}
	case tombstones > 0:
		return verdict.Verdict{Status: verdict.Unknown, Text: "settle too short: " + text + boundText}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: text}
}
