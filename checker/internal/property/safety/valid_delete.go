package safety

import (
	"fmt"

	"gyre/checker/internal/phrase"
	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
)

// ValidDelete returns the property valid-delete for one run.
func ValidDelete() property.Property { return new(validDelete) }

// validDelete finds rows that a controller deleted after a validation although they were in use.
type validDelete struct {
	checked   uint64
	violation property.Violation
}

func (*validDelete) Name() string { return "valid-delete" }

// Follow checks each delete that results from a controller's validation of a router's terminators. It records a
// violation if the router hosts the terminator and the policies want it.
func (x *validDelete) Follow(r *property.Run, e *property.Event) {
	if e.Kind != property.RowDeleting || e.Entry.Origin != model.ByValidation {
		return
	}
	x.checked++
	if r.View.PlaceAt(e.Place).Want != ledger.Wanted || !r.View.Hosts(e.Term) {
		return
	}
	if first := x.violation.Record(e.Stamp, e.Entry.Source, e.Place, e.Term.ID); first {
		x.violation.Undo = r.Causes.Evidence(e.Stamp, e.Term, verdict.RowDeleted)
	}
}

// Verdict reports the first terminator that a controller deleted although its router hosted it and the policies wanted
// it. Such a delete comes from a validation (the controller asks the router whether it hosts the terminator) or, with
// gossip, from a tombstone.
func (x *validDelete) Verdict(r *property.Run, _ *property.End) verdict.Verdict {
	first := &x.violation
	cameByGossip := first.Undo.Index == 0 && r.Config.Gossips() // Its create has no log index.
	switch {
	case first.Found && cameByGossip:
		return first.WitnessVerdict(r, fmt.Sprintf("a tombstone that %s had made ended %s, although %s hosted and wanted it",
			r.NodeName(first.Node), r.TermName(first.Term), r.NodeName(r.View.PlaceAt(first.Place).Router)))
	case first.Found:
		return first.WitnessVerdict(r, fmt.Sprintf("%s deleted %s after a validation, although %s hosted and wanted it "+
			"when the delete was applied", r.NodeName(first.Node), r.TermName(first.Term),
			r.NodeName(r.View.PlaceAt(first.Place).Router)))
	case x.checked == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no delete after a validation was applied"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%s after a validation, all of rows that nobody hosted or wanted", phrase.Count(x.checked, "delete"))}
}
