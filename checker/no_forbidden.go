package checker

import (
	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/model"
)

// noForbidden finds terminators that stores show although edge-router policies forbid them. Today a controller refuses
// to create those. One that was there before the policy may stay, as today.
type noForbidden struct {
	forbidden map[model.TermID]bool // when a store first showed it
}

func (*noForbidden) about() verdict.Property {
	return verdict.Property{Name: "no-forbidden", Mode: verdict.AtRest,
		Why: "with gossip, no controller keeps showing a terminator that policies forbade when it appeared, and still do"}
}

func (x *noForbidden) follow(c *Checker, e *event) {
	if e.what != rowCreated {
		return
	}
	if x.forbidden == nil {
		x.forbidden = map[model.TermID]bool{}
	}
	if was, seen := x.forbidden[e.term.ID]; was || !seen {
		x.forbidden[e.term.ID] = e.term.Created == 0 && c.view.Places[e.place].Want == ledger.Tolerated
	}
}

func (x *noForbidden) verdict(c *Checker, e *end) verdict.Verdict {
	subjects, found := 0, []finding(nil)
	for _, i := range e.order {
		p := &c.view.Places[i]
		if p.Want != ledger.Tolerated || !c.view.Routers[p.Owner].Connected() {
			continue
		}
		subjects++
		for _, row := range p.Rows {
			if id := c.view.Terms[row].ID; x.forbidden[id] {
				found = append(found, finding{i, id, c.name(i) + " " + c.id(id), "forbidden-row"})
			}
		}
	}
	v := c.restVerdict(e, subjects, found, "forbidden", "policies forbid nothing that a connected router hosts")
	v.Evidence = verdict.Evidence{} // nothing has led to it: nobody has looked
	return v
}
