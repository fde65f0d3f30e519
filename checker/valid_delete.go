package checker

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
)

// validDelete finds rows that a controller deleted after a validation although they were in use.
type validDelete struct {
	checked   uint64
	violation violation
}

func (*validDelete) name() string { return "valid-delete" }

// follow checks each delete that results from a controller's validation of a router's terminators. It records a
// violation if the router hosts the terminator and the policies want it.
func (x *validDelete) follow(c *Checker, e *event) {
	if e.kind != rowDeleting || e.entry.Origin != model.ByValidation {
		return
	}
	x.checked++
	if c.view.Places[e.place].Want != ledger.Wanted || !c.view.Hosts(e.term) {
		return
	}
	if first := x.violation.record(e.stamp, e.entry.Source, e.place, e.term.ID); first {
		x.violation.undo = c.undoEvidence(e.stamp, e.term, verdict.RowDeleted)
	}
}

// verdict reports the first terminator that a controller deleted although its router hosted it and the policies wanted
// it. Such a delete comes from a validation (the controller asks the router whether it hosts the terminator) or, with
// gossip, from a tombstone.
func (x *validDelete) verdict(c *Checker, _ *endState) verdict.Verdict {
	first := &x.violation
	cameByGossip := first.undo.Index == 0 && c.view.Gossip != nil // Its create has no log index.
	switch {
	case first.found && cameByGossip:
		return first.witnessVerdict(c, fmt.Sprintf("a tombstone that %s had made ended %s, although %s hosted and wanted it",
			c.nodeName(first.node), c.termName(first.term), c.nodeName(c.view.Places[first.place].Router)))
	case first.found:
		return first.witnessVerdict(c, fmt.Sprintf("%s deleted %s after a validation, although %s hosted and wanted it "+
			"when the delete was applied", c.nodeName(first.node), c.termName(first.term),
			c.nodeName(c.view.Places[first.place].Router)))
	case x.checked == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no delete after a validation was applied"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%s after a validation, all of rows that nobody hosted or wanted", count(x.checked, "delete"))}
}
