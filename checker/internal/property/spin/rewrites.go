package spin

import (
	"fmt"

	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// writesToProve is how many writes of a row in one quiet phase prove an oscillation, if each comes after the deadline
// for converging.
const writesToProve = 4

// rewrites finds rows that are updated without end, or deleted without end although they are gone. Such a row has no
// cycles to count, and it does not matter whether the writes change it.
//
// The deadline does not grow with the number of updates that hosts have asked for, although a slow log may still be
// working through them. So each change of values also explains one write to each row, however late. A write
// that renews a loop is no such backlog, and no fault postpones its deadline.
type rewrites struct {
	series  map[int32]*rewriteSeries // by place
	changes map[hostedService]uint64 // that hosts have made
}

// A hostedService is the terminator of a service with some index, on any router.
type hostedService struct {
	service model.ServiceID
	index   uint16
}

// A rewriteSeries describes the updates of one terminator.
type rewriteSeries struct {
	writes      uint64 // in the whole run
	phase       uint64 // the event that began the quiet phase of the late ones
	late        uint64 // those after the deadline that no change explains
	first, last sim.Stamp
	isDelete    bool         // the last of those has deleted a row that was gone
	roundTrip   sim.Duration // what slow links have added at the first late write
}

// isProven reports whether the late writes have gone on for longer than a host may ask again while it awaits an answer.
func (s *rewriteSeries) isProven() bool {
	return s.late >= writesToProve && s.last.At.Sub(s.first.At) >= 2*s.roundTrip
}

func (x *rewrites) recordChange(note *model.Msg) {
	if x.changes == nil {
		x.changes = map[hostedService]uint64{}
	}
	x.changes[hostedService{note.Service, note.N}]++
}

// recordWrite counts such a write, and reports whether the row is proven to oscillate.
func (x *rewrites) recordWrite(r *property.Run, e *property.Event, isEndless bool) bool {
	if x.series == nil {
		x.series = map[int32]*rewriteSeries{}
	}
	s := x.series[e.Place]
	if s == nil {
		s = new(rewriteSeries)
		x.series[e.Place] = s
	}
	isLate := isEndless
	if p := r.View.PlaceAt(e.Place); e.Kind == property.RowUpdated {
		s.writes++
		isLate = isLate || s.writes > x.changes[hostedService{p.Service, p.Index}] && r.PastDeadline(e.Place)
	}
	if !isLate {
		return s.isProven()
	}
	switch phase := r.PhaseOf(e.Place).Event; {
	case s.late == 0 || s.phase != phase && !s.isProven():
		s.phase, s.late, s.first, s.last = phase, 1, e.Stamp, e.Stamp
		s.roundTrip = r.View.AddedRoundTrip()
	case s.phase == phase:
		s.late, s.last, s.isDelete = s.late+1, e.Stamp, !e.Term.Row
	}
	return s.isProven()
}

// verdict returns the violation for the first of the places whose row is proven to oscillate.
func (x *rewrites) verdict(r *property.Run, places []int32) (v verdict.Verdict, found bool) {
	for _, place := range places {
		s := x.series[place]
		if s == nil || !s.isProven() {
			continue
		}
		length, id := s.last.At.Sub(s.first.At), r.View.PlaceAt(place).Newest
		period := length / sim.Duration(s.late-1)
		v = verdict.Verdict{
			Status: verdict.Violated, Rung: verdict.Deadline, At: s.first.At, Step: s.first.Step, Period: period,
			Length: length, Going: r.Now().Sub(s.last.At) <= 2*period, Breaches: s.late, Problem: "rewritten",
			Subject: r.Subject(place, id), Early: s.last.At < r.View.Focus(),
		}
		verb := "updated"
		if s.isDelete {
			verb = "deleted again"
		}
		v.Say(verdict.Sentence{Who: r.PlaceName(place), What: fmt.Sprintf(
			"%s %s, every %s, from %s on, long after the last change or fault",
			verb, phrase.Times(s.late), phrase.Span(period), phrase.Time(s.first.At))})
		return v, true
	}
	return verdict.Verdict{}, false
}
