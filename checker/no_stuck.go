package checker

import (
	"cmp"
	"slices"

	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/checker/view"
	"gyre/model"
	"gyre/sim"
)

// noStuck finds work that is never finished: entries that a router is still creating or deleting, deletes that a
// controller queued after a validation, and validations that a router has not answered. While a validation is open,
// the controller starts no other. A limiter slot that is never released shows as an entry that is never finished.
type noStuck struct {
	open []openValidation // by router and controller
}

// openValidation is a validation that a router has not answered yet.
type openValidation struct {
	conn sim.ConnID // 0: no validation is open
	at   sim.Time
	step uint64
}

func (*noStuck) name() string { return "no-stuck" }

// follow tracks the validation requests (a controller asks a router which terminators it hosts) that each router has
// yet to answer. A request is closed by its answer, by the loss of its connection, or by the end of either process.
func (x *noStuck) follow(c *Checker, e *event) {
	switch e.kind {
	case messageArrived:
		router, controller := c.view.Router(e.stamp.Node), c.members.position(e.peer)
		fromControllerToRouter := router >= 0 && controller >= 0
		if e.msg.Kind == model.ValidateRequest && fromControllerToRouter {
			x.validationsOf(c, router)[controller] = openValidation{e.conn, e.stamp.At, e.stamp.Step}
		}
	case validationClosed:
		if r := c.view.Router(e.stamp.Node); r >= 0 {
			validations := x.validationsOf(c, r)
			for i := range validations {
				if validations[i].conn == e.conn {
					validations[i] = openValidation{}
				}
			}
		}
	case processEnded:
		x.dropValidations(c, e.stamp.Node)
	}
}

// validationsOf returns the open validations of a router, by controller.
func (x *noStuck) validationsOf(c *Checker, router int32) []openValidation {
	many := len(c.members.list)
	if x.open == nil {
		x.open = make([]openValidation, len(c.view.Routers)*many)
	}
	return x.open[int(router)*many : (int(router)+1)*many]
}

// dropValidations forgets the open validations that a dead router had received or a dead controller had sent.
func (x *noStuck) dropValidations(c *Checker, node sim.NodeID) {
	if r := c.view.Router(node); r >= 0 {
		clear(x.validationsOf(c, r))
		return
	}
	if p := c.members.position(node); p >= 0 {
		for r := range c.view.Routers {
			x.validationsOf(c, int32(r))[p] = openValidation{}
		}
	}
}

func (x *noStuck) verdict(c *Checker, e *endState) verdict.Verdict {
	found := c.findEntryProblems(c.pendingOperation)
	for i := range found {
		found[i].text = "is still marked as " + found[i].problem + " at its router"
	}
	found = append(found, c.queuedDeletes()...)
	return c.transientVerdict(e, append(found, x.unanswered(c)...), "nothing is under way")
}

// pendingOperation says what a router is still doing with an entry, and since when, or returns an empty string.
func (c *Checker) pendingOperation(t *view.Term) (string, sim.Time) {
	switch {
	case t.State == model.Deleting:
		return "deleting", t.Since
	case t.State == model.Establishing && (t.EntryPlace == noPlace || !c.createForbidden(t.EntryPlace)):
		return "establishing", t.Since
	}
	return "", 0 // nothing, or a create that the policies do not allow
}

// queuedDeletes returns the deletes of terminators that controllers have queued and not yet applied, sorted by
// terminator id. Before OpenZiti 2.1.0 there are none: a controller deletes at once or not at all.
func (c *Checker) queuedDeletes() []transient {
	var list []transient
	for i := range c.view.Terms {
		t := &c.view.Terms[i]
		if inDatabase := t.Row; !inDatabase {
			continue
		}
		queued := c.history(t).queuedDelete
		if queued.step == 0 || c.cfg.Release < model.Ziti210 { // Step 0 means that no delete is queued.
			continue
		}
		// A controller that has left the cluster has no work to finish. If the row should be gone, the property no-orphan
		// reports it.
		if controller := c.members.member(queued.node); controller != nil && controller.left {
			continue
		}
		pending := c.newTransient(t, queued.at, "is still queued for deletion by "+c.nodeName(queued.node))
		pending.problem = "queued"
		list = append(list, pending)
	}
	slices.SortFunc(list, func(a, b transient) int { return cmp.Compare(a.term, b.term) })
	return list
}

// unanswered returns the validation requests that connected routers have not answered yet.
func (x *noStuck) unanswered(c *Checker) []transient {
	var list []transient
	for i := range c.view.Routers {
		router := &c.view.Routers[i]
		if !router.Connected() {
			continue
		}
		for controller, validation := range x.validationsOf(c, int32(i)) {
			if isOpen := validation.conn != 0; isOpen {
				list = append(list, transient{since: validation.at, scope: scope.Scope{Router: router.Node}, step: validation.step,
					problem: "unanswered", place: noPlace,
					text: "still owes " + c.nodeName(c.members.list[controller].node) + " an answer to its validation",
					name: c.nodeName(router.Node)})
			}
		}
	}
	return list
}
