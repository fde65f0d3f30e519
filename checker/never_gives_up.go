package checker

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
)

// neverGivesUp finds routers that give up a terminator for good. A router should go on trying as long as the service
// is bound to it, even if other policies do not allow the terminator yet.
type neverGivesUp struct {
	breach  breach
	refused bool // the policies did not allow the first one
}

func (*neverGivesUp) about() verdict.Property {
	return verdict.Property{Name: "never-gives-up", Mode: verdict.Always,
		Why: "no router abandons a terminator that it should still host"}
}

func (x *neverGivesUp) follow(c *Checker, e *event) {
	if e.what == gaveUp && c.view.Places[e.place].Want != ledger.Unwanted {
		x.refused = x.refused || !x.breach.found && c.view.Places[e.place].Want == ledger.Tolerated
		x.breach.note(e.stamp, e.stamp.Node, e.place, e.msg.Term)
	}
}

func (x *neverGivesUp) verdict(c *Checker, _ *end) verdict.Verdict {
	b := &x.breach
	switch {
	case b.found && x.refused:
		return b.witness(c, fmt.Sprintf("%s gave up %s, because no edge-router policy lets it host; when the policy comes, "+
			"nothing is left that would try again", c.node(b.node), c.id(b.term)))
	case b.found:
		return b.witness(c, fmt.Sprintf("%s gave up %s, which it should still host, and nothing is left that would try again",
			c.node(b.node), c.id(b.term)))
	case c.tried == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no router ever tried to establish a terminator"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d times a router set out to establish a terminator, and none was abandoned", c.tried)}
}
