package spin

import (
	"fmt"

	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/sim"
)

// churn counts how often each wanted terminator has been deleted in its quiet phase, whatever the cause.
// Such deletes prove a spin only once all reactions to outside events are over. A run that ends sooner, while they go
// on, does not show that no-spin holds.
type churn struct {
	series []deleteSeries // by place
}

// A deleteSeries describes the deletes of one terminator.
type deleteSeries struct {
	phase      uint64 // the event that began the quiet phase
	count      uint64
	last       sim.Time
	longestGap sim.Duration
}

func (x *churn) recordDelete(r *property.Run, place int32) {
	for int(place) >= len(x.series) {
		x.series = append(x.series, deleteSeries{})
	}
	s := &x.series[place]
	if phase := r.PhaseOf(place).Event; s.phase != phase {
		*s = deleteSeries{phase: phase}
	}
	if s.count > 0 {
		s.longestGap = max(s.longestGap, r.Now().Sub(s.last))
	}
	s.count, s.last = s.count+1, r.Now()
}

// mayGoOn reports whether the deletes are more than one outside event usually causes, and have not clearly ended.
func (s deleteSeries) mayGoOn(now sim.Time) bool {
	const usual = 3
	return s.count > usual && now.Sub(s.last) <= 2*s.longestGap
}

// verdict returns an unknown verdict if the run has ended too early to tell whether one of the places spins.
func (x *churn) verdict(r *property.Run, places []int32) (v verdict.Verdict, undecided bool) {
	for _, place := range places {
		if int(place) >= len(x.series) {
			continue
		}
		if s := x.series[place]; s.mayGoOn(r.Now()) && s.phase == r.PhaseOf(place).Event {
			text := fmt.Sprintf("%s was deleted %d times since the last change or fault, and the run ended too early to "+
				"tell whether that stops: settle for longer", r.PlaceName(place), s.count)
			return verdict.Verdict{Status: verdict.Unknown, Text: text}, true
		}
	}
	return verdict.Verdict{}, false
}
