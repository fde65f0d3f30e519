package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/sim"
)

// churn counts how often each wanted terminator has been deleted since the last outside event, whatever the cause.
// Such deletes prove a spin only once all reactions to that event are over. A run that ends sooner, while they go on,
// does not show that no-spin holds.
type churn struct {
	places map[int32]deleteSeries
}

// A deleteSeries describes the deletes of one terminator.
type deleteSeries struct {
	count      uint64
	last       sim.Time
	longestGap sim.Duration
}

func (x *churn) reset() { clear(x.places) }

func (x *churn) recordDelete(place int32, at sim.Time) {
	if x.places == nil {
		x.places = map[int32]deleteSeries{}
	}
	s := x.places[place]
	if s.count > 0 {
		s.longestGap = max(s.longestGap, at.Sub(s.last))
	}
	s.count, s.last = s.count+1, at
	x.places[place] = s
}

// mayGoOn reports whether the deletes are more than one outside event usually causes, and have not clearly ended.
func (s deleteSeries) mayGoOn(now sim.Time) bool {
	return s.count > cyclesToProveBusy && now.Sub(s.last) <= 2*s.longestGap
}

// verdict returns an unknown verdict if the run has ended too early to tell whether one of the places spins.
func (x *churn) verdict(c *Checker, places []int32) (v verdict.Verdict, undecided bool) {
	for _, place := range places {
		if s := x.places[place]; s.mayGoOn(c.now) {
			text := fmt.Sprintf("%s was deleted %d times since the last outside event, and the run ended too early to "+
				"tell whether that stops: settle for longer", c.placeName(place), s.count)
			return verdict.Verdict{Status: verdict.Unknown, Text: text}, true
		}
	}
	return verdict.Verdict{}, false
}
