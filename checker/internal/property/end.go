package property

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/checker/internal/bound"
	"gyre/checker/internal/phrase"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/sim"
)

// End summarizes the end of a run for the verdicts.
type End struct {
	Places []int32 // all places, by router, service and index
	placeCounts
	Exempt []sim.NodeID // the routers that are down or have no channel
	Bound  bound.Bound  // the limit Repair

	// Properties fill these in for the fields of checker.Report with the same names.
	Requests            uint64
	Confirmations       []sim.Time
	Answers, LifeCycles verdict.Verdict
	IllegalLifeCycle    bool
	Loops               []Loop // for checker.Harm
}

// A Loop is a series of writes of one terminator while the scenario has stood still for it. Its router has asked for
// each of them after the one before had been applied.
type Loop struct {
	verdict.Subject
	Writes     uint64
	From, To   sim.Time // of the first and the last
	LongestGap sim.Duration
	// RoundTrip is what slow links have added to the wait for an answer. Until the first one, a host has to ask again.
	RoundTrip sim.Duration
	// IsUnanswered means that the scenario has let no answer reach its host, which therefore had to ask again.
	IsUnanswered bool
	// IsOver means that the scenario has stood still for long enough afterwards to show that it has ended.
	IsOver bool
}

// placeCounts counts the places of connected routers, except those whose programs hang or are cut off.
type placeCounts struct {
	CheckedPlaces  int
	Wanted         int // those that should have a row
	WithRows       int // those that ever had a row
	WantedAndRight int
}

// disconnectedRouters returns the routers that are down or cannot talk to any controller, in ascending order.
func (r *Run) disconnectedRouters() []sim.NodeID {
	var nodes []sim.NodeID
	for i := range int32(r.View.NumRouters()) {
		if !r.View.IsConnected(i) {
			nodes = append(nodes, r.View.RouterNode(i))
		}
	}
	slices.Sort(nodes)
	return nodes
}

// End counts the places at the end of a run.
func (r *Run) End() *End {
	e := &End{Places: r.sortPlaces(), placeCounts: r.countPlaces(), Exempt: r.disconnectedRouters()}
	e.Bound = bound.Converge(r.Config, r.History.LastStep, e.Wanted)
	return e
}

func (r *Run) countPlaces() (n placeCounts) {
	for _, p := range r.View.Places {
		if !r.View.IsConnected(p.Owner) || r.View.Stalled(&p) {
			continue
		}
		n.CheckedPlaces++
		if p.Want == ledger.Wanted {
			n.Wanted++
			if !p.Wrong {
				n.WantedAndRight++
			}
		}
		if p.Creates > 0 || len(p.Rows) > 0 {
			n.WithRows++
		}
	}
	return n
}

// sortPlaces returns the indexes of all places, ordered by router, service and index, so that reports are
// deterministic.
func (r *Run) sortPlaces() []int32 {
	order := make([]int32, r.View.NumPlaces())
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(a, b int32) int {
		x, y := r.View.PlaceAt(a), r.View.PlaceAt(b)
		return cmp.Or(cmp.Compare(x.Router, y.Router), cmp.Compare(x.Service, y.Service), cmp.Compare(x.Index, y.Index))
	})
	return order
}

// TrivialVerdict returns a verdict and true if a liveness property cannot be checked: the run has no terminators,
// no router with terminators is connected, or faults and commands never stopped (see Settle).
func (r *Run) TrivialVerdict(e *End) (verdict.Verdict, bool) {
	switch {
	case r.View.NumPlaces() == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no terminator was ever wanted or created"}, true
	case e.CheckedPlaces == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Unchecked: true,
			Text: "every router with terminators is down or has no control channel"}, true
	case !r.Clock.Settled():
		return verdict.Verdict{Status: verdict.Unknown, Text: "the run had no quiet phase"}, true
	}
	return verdict.Verdict{}, false
}

// TooShortVerdict returns the verdict unknown for a problem that was seen in a quiet phase shorter than the bound.
func (r *Run) TooShortVerdict(e *End, found string) verdict.Verdict {
	v := verdict.Verdict{Status: verdict.Unknown, Text: found}
	v.Remark("settle too short: the run ends %s after the last change or fault, and a repair may take %s: %s",
		r.SinceLastStep(), phrase.Span(e.Bound.Length), e.Bound.Text)
	return v
}

// uncheckedVerdict is TrivialVerdict for a property that concerns only some places. checked counts them, and emptyText
// is the verdict's text if there are none.
func (r *Run) uncheckedVerdict(e *End, checked int, emptyText string) (verdict.Verdict, bool) {
	v, done := r.TrivialVerdict(e)
	if checked == 0 && v.Status != verdict.NotJudged {
		return verdict.Verdict{Status: verdict.NotJudged, Text: emptyText}, true
	}
	return v, done
}

func (r *Run) noneAtEndVerdict() verdict.Verdict {
	return verdict.Verdict{Status: verdict.Holds,
		Text: fmt.Sprintf("none at the end, %s after the last change or fault", r.SinceLastStep())}
}
