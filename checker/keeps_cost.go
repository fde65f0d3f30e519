package checker

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// keepsCost finds terminators that have lost the precedence which an operator gave them. Without gossip it lasts as
// long as the row. So a terminator with a new id starts without it.
type keepsCost struct {
	drained map[model.TermID][]sim.NodeID // what was ever shown as drained, and the controllers that still do
}

func (*keepsCost) name() string { return "keeps-cost" }

// follow tracks which controllers list each terminator as drained, that is, with the precedence "failed" that an
// operator gave it. Whenever a controller lists, hides or re-ranks a terminator, it is removed from that terminator's
// set, and added back if the terminator is now drained.
func (x *keepsCost) follow(_ *Checker, e *event) {
	if e.kind != visibilityChanging && e.kind != precedenceChanged {
		return
	}
	id, node := e.msg.Term, e.stamp.Node
	if controllers, ok := x.drained[id]; ok {
		x.drained[id] = slices.DeleteFunc(controllers, func(n sim.NodeID) bool { return n == node })
	}
	if nowDrained := e.kind == precedenceChanged && e.msg.Flags&model.On != 0; nowDrained {
		if x.drained == nil {
			x.drained = map[model.TermID][]sim.NodeID{}
		}
		x.drained[id] = append(x.drained[id], node)
	}
}

// verdict checks that terminators stay drained. An operator drains one by giving it the precedence "failed", so that
// clients choose it last. The property is violated if such a terminator is still hosted at the end of the run, and some
// controller lists it without that precedence.
func (x *keepsCost) verdict(c *Checker, e *endState) verdict.Verdict {
	checked, findings := 0, []finding(nil)
	controllers, _ := c.view.Stores()
	for _, i := range e.sortedPlaces {
		place := &c.view.Places[i]
		for _, row := range place.Rows {
			term := &c.view.Terms[row]
			listedAsDrainedBy, wasDrained := x.drained[term.ID]
			if !wasDrained {
				continue
			}
			if stillHosted := c.view.Hosts(term) && c.view.Routers[place.Owner].Connected(); !stillHosted {
				continue
			}
			checked++
			lostPrecedence := func(n sim.NodeID) bool {
				return c.view.Shows(n, term.ID) && !slices.Contains(listedAsDrainedBy, n)
			}
			if slices.ContainsFunc(controllers, lostPrecedence) {
				findings = append(findings, finding{term.ID, "lost-cost"})
			}
		}
	}
	v := c.endStateVerdict(e, checked, findings, "a controller sends calls to %s, which an operator has drained",
		"no terminator that an operator drained is hosted")
	v.Evidence = verdict.Evidence{} // There is no create or delete whose cause could be traced.
	return v
}
