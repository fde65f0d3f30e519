package checker

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
)

// neverGivesUp finds routers that give up a terminator for good. A router should go on trying as long as the service
// is bound to it, even if other policies do not allow the terminator yet.
type neverGivesUp struct {
	violation        violation
	policyWasMissing bool // the policies did not allow the first one
}

func (*neverGivesUp) name() string { return "never-gives-up" }

func (x *neverGivesUp) follow(c *Checker, e *event) {
	if e.kind == gaveUp && c.view.Places[e.place].Want != ledger.Unwanted {
		x.policyWasMissing = x.policyWasMissing || !x.violation.found && c.createForbidden(e.place)
		x.violation.record(e.stamp, e.stamp.Node, e.place, e.msg.Term)
	}
}

// verdict reports the first terminator that a router abandoned while its service was still bound, and says whether
// a missing policy was the reason.
func (x *neverGivesUp) verdict(c *Checker, _ *endState) verdict.Verdict {
	first := &x.violation
	switch {
	case first.found && x.policyWasMissing:
		return first.witnessVerdict(c, fmt.Sprintf("%s gave up %s, because no edge-router policy lets it host; "+
			"it will not try again when the policy comes", c.nodeName(first.node), c.termName(first.term)))
	case first.found:
		return first.witnessVerdict(c, fmt.Sprintf("%s gave up %s, which it should still host, "+
			"and will never try again",
			c.nodeName(first.node), c.termName(first.term)))
	case c.establishAttempts == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever tried to establish a terminator"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d times a router set out to establish a terminator, and none was abandoned", c.establishAttempts)}
}
