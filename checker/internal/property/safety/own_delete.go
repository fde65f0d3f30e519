// Package safety has the properties that a single event violates.
package safety

import (
	"fmt"

	"gyre/checker/internal/property"
	"gyre/checker/verdict"
	"gyre/model"
)

// OwnDelete returns the property own-delete for one run.
func OwnDelete() property.Property { return new(ownDelete) }

// ownDelete finds rows that were deleted at the request of another router.
type ownDelete struct {
	checked   uint64
	violation property.Violation
}

func (*ownDelete) Name() string { return "own-delete" }

// Follow checks each delete that a router asked for, and records a violation if the deleted terminator belongs to
// another router.
func (x *ownDelete) Follow(r *property.Run, e *property.Event) {
	if e.Kind != property.RowDeleting || e.Entry.Origin != model.ByRouter {
		return
	}
	if requesterKnown := e.Entry.Router != 0; !requesterKnown {
		return
	}
	x.checked++
	if e.Entry.Router == r.View.PlaceAt(e.Place).Router {
		return
	}
	if first := x.violation.Record(e.Stamp, e.Entry.Router, e.Place, e.Term.ID); first {
		x.violation.Undo = r.Causes.Evidence(e.Stamp, e.Term, verdict.RowDeleted)
	}
}

// Verdict reports the first database row that was deleted at the request of a router other than its owner.
func (x *ownDelete) Verdict(r *property.Run, _ *property.End) verdict.Verdict {
	first := &x.violation
	switch {
	case first.Found:
		return first.WitnessVerdict(r, fmt.Sprintf("a request from %s deleted %s, which belongs to %s",
			r.NodeName(first.Node), r.TermName(first.Term), r.NodeName(r.View.PlaceAt(first.Place).Router)))
	case x.checked == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no delete was applied that a router had asked for"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d deletes that a router had asked for, all of its own rows", x.checked)}
}
