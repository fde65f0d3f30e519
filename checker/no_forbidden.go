package checker

import (
	"gyre/checker/verdict"
	"gyre/model"
)

// noForbidden finds terminators that stores show although edge-router policies forbid them. Without gossip, a
// controller refuses to create those. One that was there before the policy may stay, with or without gossip.
type noForbidden struct {
	// forbidden says whether policies forbade the terminator every time that its row appeared.
	forbidden map[model.TermID]bool
}

func (*noForbidden) name() string { return "no-forbidden" }

// follow tracks the terminators that controllers learn by gossip and list although the policies forbid them. One that
// was created while it was allowed may stay, so only those count that were forbidden each time they appeared.
func (x *noForbidden) follow(c *Checker, e *event) {
	if e.kind != rowCreated {
		return
	}
	if x.forbidden == nil {
		x.forbidden = map[model.TermID]bool{}
	}
	alwaysForbidden, appearedBefore := x.forbidden[e.term.ID]
	if wasOnceAllowed := appearedBefore && !alwaysForbidden; wasOnceAllowed {
		return
	}
	cameByGossip := e.term.Created == 0 // it has no log index
	x.forbidden[e.term.ID] = cameByGossip && c.createForbidden(e.place)
}

// verdict reports the database rows of connected routers that policies forbade when they appeared and still forbid at
// the end.
func (x *noForbidden) verdict(c *Checker, e *endState) verdict.Verdict {
	checked, findings := 0, []finding(nil)
	for _, i := range e.sortedPlaces {
		place := &c.view.Places[i]
		if !c.createForbidden(i) || !c.routerConnected(i) {
			continue
		}
		checked++
		for _, row := range place.Rows {
			if id := c.view.Terms[row].ID; x.forbidden[id] {
				findings = append(findings, finding{id, "forbidden-row"})
			}
		}
	}
	v := c.endStateVerdict(e, checked, findings, "controllers still offer %s, which policies forbid",
		"policies forbid nothing that a connected router hosts")
	v.Evidence = verdict.Evidence{} // The cause is a missing check, so there is no step to trace.
	return v
}
