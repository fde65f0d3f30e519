package checker

import (
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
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
	return c.workVerdict(e, x.name(), "nothing is under way")
}

// queuedDeletes yields the deletes of terminators that controllers have queued and not yet applied. Before OpenZiti
// 2.1.0 there are none: a controller deletes at once or not at all.
func (c *Checker) queuedDeletes(yield func(liveness.Lapse)) {
	for i := range c.view.Terms {
		t := &c.view.Terms[i]
		if queued := c.history(t).queuedDelete; t.Row && queued.step != 0 && c.cfg.Release >= model.Ziti210 &&
			!c.members.member(queued.node).left {
			l := c.monitor.OfTerm(t, liveness.Queued, max(queued.at, c.phaseOf(t.Place).Since))
			l.Controller, l.Scope = queued.node, scope.All() // The controller needs no router for it.
			yield(l)
		}
	}
}

// unanswered yields the validation requests that routers have not answered yet.
func (x *noStuck) unanswered(c *Checker, yield func(liveness.Lapse)) {
	for i, validation := range x.open {
		if isOpen := validation.conn != 0; isOpen {
			router, ctl := c.view.Routers[i/len(c.members.list)].Node, c.members.list[i%len(c.members.list)].node
			l := liveness.At(router, ctl, liveness.Unanswered, validation.at)
			l.Step = validation.step
			yield(l)
		}
	}
}
