package checker

import (
	"fmt"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
)

// validDelete finds rows that a controller deleted after a validation although they were in use.
type validDelete struct {
	judged uint64
	breach breach
}

func (*validDelete) about() verdict.Property {
	return verdict.Property{Name: "valid-delete", Mode: verdict.Always,
		Why: "no validation deletes a row that is hosted and wanted when the delete is applied"}
}

func (x *validDelete) follow(c *Checker, e *event) {
	if e.what != rowDeleting || e.entry.Origin != model.ByValidation {
		return
	}
	x.judged++
	if c.view.Places[e.place].Want == ledger.Wanted && c.view.Hosts(e.term) &&
		x.breach.note(e.stamp, e.entry.Source, e.place, e.term.ID) {
		x.breach.undo = c.undoing(e.stamp, e.term, verdict.RowDeleted)
	}
}

func (x *validDelete) verdict(c *Checker, _ *end) verdict.Verdict {
	b := &x.breach
	switch {
	case b.found && b.undo.Index == 0 && c.view.Gossip != nil:
		return b.witness(c, fmt.Sprintf("a tombstone that %s had made ended %s, although %s hosted and wanted it",
			c.node(b.node), c.id(b.term), c.node(c.view.Places[b.place].Router)))
	case b.found:
		return b.witness(c, fmt.Sprintf("%s deleted %s after a validation, although %s hosted and wanted it when the delete "+
			"was applied", c.node(b.node), c.id(b.term), c.node(c.view.Places[b.place].Router)))
	case x.judged == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no delete after a validation was applied"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d deletes after a validation, all of rows that nobody hosted or wanted", x.judged)}
}
