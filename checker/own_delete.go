package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
)

// ownDelete finds rows that were deleted at the request of another router.
type ownDelete struct {
	checked   uint64
	violation violation
}

func (*ownDelete) name() string { return "own-delete" }

// follow checks each delete that a router asked for, and records a violation if the deleted terminator belongs to
// another router.
func (x *ownDelete) follow(c *Checker, e *event) {
	if e.kind != rowDeleting || e.entry.Origin != model.ByRouter {
		return
	}
	if requesterKnown := e.entry.Router != 0; !requesterKnown {
		return
	}
	x.checked++
	if e.entry.Router == c.view.Places[e.place].Router {
		return
	}
	if first := x.violation.record(e.stamp, e.entry.Router, e.place, e.term.ID); first {
		x.violation.undo = c.undoEvidence(e.stamp, e.term, verdict.RowDeleted)
	}
}

// verdict reports the first database row that was deleted at the request of a router other than its owner.
func (x *ownDelete) verdict(c *Checker, _ *endState) verdict.Verdict {
	first := &x.violation
	switch {
	case first.found:
		return first.witnessVerdict(c, fmt.Sprintf("a request from %s deleted %s, which belongs to %s",
			c.nodeName(first.node), c.termName(first.term), c.nodeName(c.view.Places[first.place].Router)))
	case x.checked == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no delete was applied that a router had asked for"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d deletes that a router had asked for, all of its own rows", x.checked)}
}
