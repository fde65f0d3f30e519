package checker

import (
	"cmp"
	"slices"

	"gyre/checker/ledger"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// noStuck finds work that is never finished: entries that a router is still creating or deleting, deletes that a
// controller queued after a validation, and validations that a router has not answered. While a validation is open,
// the controller starts no other. A limiter slot that is never released shows as an entry that is never finished.
type noStuck struct {
	open []question // by router and controller
}

// question is a validation that a router has not answered yet.
type question struct {
	conn sim.ConnID // 0: no validation is open
	at   sim.Time
	step uint64
}

func (*noStuck) about() verdict.Property {
	return verdict.Property{Name: "no-stuck", Mode: verdict.AtRest,
		Why: "no terminator of a connected router remains half created or half deleted"}
}

func (x *noStuck) follow(c *Checker, e *event) {
	switch e.what {
	case arrived:
		r, p := c.view.Router(e.stamp.Node), c.members.position(e.peer)
		if e.msg.Kind == model.ValidateRequest && r >= 0 && p >= 0 {
			x.of(c, r)[p] = question{e.conn, e.stamp.At, e.stamp.Step}
		}
	case hungUp:
		if r := c.view.Router(e.stamp.Node); r >= 0 {
			list := x.of(c, r)
			for i := range list {
				if list[i].conn == e.conn {
					list[i] = question{}
				}
			}
		}
	case died:
		x.died(c, e.stamp.Node)
	}
}

// of returns the open validations of a router, by controller.
func (x *noStuck) of(c *Checker, router int32) []question {
	many := len(c.members.list)
	if x.open == nil {
		x.open = make([]question, len(c.view.Routers)*many)
	}
	return x.open[int(router)*many : (int(router)+1)*many]
}

// died ends the validations that a process had sent or received.
func (x *noStuck) died(c *Checker, node sim.NodeID) {
	if r := c.view.Router(node); r >= 0 {
		clear(x.of(c, r))
		return
	}
	if p := c.members.position(node); p >= 0 {
		for r := range c.view.Routers {
			x.of(c, int32(r))[p] = question{}
		}
	}
}

func (x *noStuck) verdict(c *Checker, e *end) verdict.Verdict {
	found := c.entries(c.halfDone)
	found = append(found, c.queuedDeletes()...)
	return c.lastingVerdict(e, append(found, x.unanswered(c)...), "nothing is under way")
}

// halfDone says what a router is still doing with an entry, and since when, or returns an empty string.
func (c *Checker) halfDone(t *view.Term) (string, sim.Time) {
	switch {
	case t.State == model.Deleting:
		return "deleting", t.Since
	case t.State == model.Establishing && (t.EntryPlace < 0 || c.view.Places[t.EntryPlace].Want != ledger.Tolerated):
		return "establishing", t.Since
	}
	return "", 0 // nothing, or a create that the policies do not allow
}

// queuedDeletes returns the deletes that controllers have queued and not applied, by id. Before ziti-2.1.0 a
// controller queues no deletes: it runs them at once or not at all.
func (c *Checker) queuedDeletes() []lasting {
	var list []lasting
	for i := range c.view.Terms {
		t := &c.view.Terms[i]
		if t.Row && c.past(t).queued.step != 0 && c.cfg.Release >= model.Ziti210 {
			q := &c.past(t).queued
			l := c.lasting(t, q.at, "queued for deletion by "+c.node(q.node))
			l.problem = "queued"
			list = append(list, l)
		}
	}
	slices.SortFunc(list, func(a, b lasting) int { return cmp.Compare(a.term, b.term) })
	return list
}

// unanswered returns the open validations of connected routers.
func (x *noStuck) unanswered(c *Checker) []lasting {
	var list []lasting
	for i := range c.view.Routers {
		r := &c.view.Routers[i]
		if !r.Connected() {
			continue
		}
		for p, q := range x.of(c, int32(i)) {
			if q.conn != 0 {
				list = append(list, lasting{since: max(q.at, c.quiet), step: q.step, problem: "unanswered", place: -1,
					text: "owes " + c.node(c.members.list[p].node) + " an answer to its validation", name: c.node(r.Node)})
			}
		}
	}
	return list
}
