package checker

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/model"
)

// ownDelete finds rows that were deleted at the request of another router.
type ownDelete struct {
	judged uint64
	breach breach
}

func (*ownDelete) about() verdict.Property {
	return verdict.Property{Name: "own-delete", Mode: verdict.Always,
		Why: "no router's request deletes the row of another"}
}

func (x *ownDelete) follow(c *Checker, e *event) {
	if e.what != rowDeleting || e.entry.Origin != model.ByRouter || e.entry.Router == 0 { // 0: nobody knows who asked
		return
	}
	x.judged++
	if e.entry.Router != c.view.Places[e.place].Router && x.breach.note(e.stamp, e.entry.Router, e.place, e.term.ID) {
		x.breach.undo = c.undoing(e.stamp, e.term, verdict.RowDeleted)
	}
}

func (x *ownDelete) verdict(c *Checker, _ *end) verdict.Verdict {
	b := &x.breach
	switch {
	case b.found:
		return b.witness(c, fmt.Sprintf("%s had asked for the delete of %s, a row of %s", c.node(b.node), c.id(b.term),
			c.node(c.view.Places[b.place].Router)))
	case x.judged == 0:
		return verdict.Verdict{Status: verdict.NotJudged, Text: "no delete was applied that a router had asked for"}
	}
	return verdict.Verdict{Status: verdict.Holds, Text: fmt.Sprintf(
		"%d deletes that a router had asked for, all of its own rows", x.judged)}
}
