package safety

import (
	"fmt"

	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
)

// NeverGivesUp returns the property never-gives-up for one run.
func NeverGivesUp() property.Property { return new(neverGivesUp) }

// neverGivesUp finds routers that give up a terminator for good. A router should go on trying as long as the service
// is bound to it, even if other policies do not allow the terminator yet.
type neverGivesUp struct {
	violation        property.Violation
	policyWasMissing bool // the policies did not allow the first one
}

func (*neverGivesUp) Name() string { return "never-gives-up" }

func (x *neverGivesUp) Follow(r *property.Run, e *property.Event) {
	if e.Kind == property.GaveUp && r.View.PlaceAt(e.Place).Want != ledger.Unwanted {
		x.policyWasMissing = x.policyWasMissing || !x.violation.Found && r.CreateForbidden(e.Place)
		x.violation.Record(e.Stamp, e.Stamp.Node, e.Place, e.Msg.Term)
	}
}

// Verdict reports the first terminator that a router abandoned while its service was still bound, and says whether
// a missing policy was the reason.
func (x *neverGivesUp) Verdict(r *property.Run, _ *property.End) verdict.Verdict {
	first := &x.violation
	switch {
	case first.Found && x.policyWasMissing:
		return first.WitnessVerdict(r, fmt.Sprintf("%s gave up %s, because no edge-router policy lets it host; "+
			"it will not try again when the policy comes", r.NodeName(first.Node), r.TermName(first.Term)))
	case first.Found:
		return first.WitnessVerdict(r, fmt.Sprintf("%s gave up %s, which it should still host, "+
			"and will never try again",
			r.NodeName(first.Node), r.TermName(first.Term)))
	case r.History.Attempts == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever tried to establish a terminator"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d times a router set out to establish a terminator, and none was abandoned", r.History.Attempts)}
}
