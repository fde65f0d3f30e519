package repair

import (
	"gyre/checker/internal/liveness"
	"gyre/checker/internal/property"
	"gyre/checker/internal/scope"
	"gyre/checker/verdict"
	"gyre/model"
	"gyre/sim"
)

// NoStuck returns the property no-stuck for one run.
func NoStuck() property.Property { return new(noStuck) }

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

func (*noStuck) Name() string { return "no-stuck" }

// Follow tracks the validation requests (a controller asks a router which terminators it hosts) that each router has
// yet to answer. A request is closed by its answer, by the loss of its connection, or by the end of either process.
func (x *noStuck) Follow(r *property.Run, e *property.Event) {
	switch e.Kind {
	case property.MessageArrived:
		router, controller := r.View.Router(e.Stamp.Node), r.Members.Position(e.Peer)
		fromControllerToRouter := router >= 0 && controller >= 0
		if e.Msg.Kind == model.ValidateRequest && fromControllerToRouter {
			x.validationsOf(r, router)[controller] = openValidation{e.Conn, e.Stamp.At, e.Stamp.Step}
		}
	case property.ValidationClosed:
		if router := r.View.Router(e.Stamp.Node); router >= 0 {
			validations := x.validationsOf(r, router)
			for i := range validations {
				if validations[i].conn == e.Conn {
					validations[i] = openValidation{}
				}
			}
		}
	case property.ProcessEnded:
		x.dropValidations(r, e.Stamp.Node)
	}
}

// validationsOf returns the open validations of a router, by controller.
func (x *noStuck) validationsOf(r *property.Run, router int32) []openValidation {
	many := len(r.Members.List)
	if x.open == nil {
		x.open = make([]openValidation, r.View.NumRouters()*many)
	}
	return x.open[int(router)*many : (int(router)+1)*many]
}

// dropValidations forgets the open validations that a dead router had received or a dead controller had sent.
func (x *noStuck) dropValidations(r *property.Run, node sim.NodeID) {
	if router := r.View.Router(node); router >= 0 {
		clear(x.validationsOf(r, router))
		return
	}
	if p := r.Members.Position(node); p >= 0 {
		for router := range r.View.NumRouters() {
			x.validationsOf(r, int32(router))[p] = openValidation{}
		}
	}
}

func (x *noStuck) Verdict(r *property.Run, e *property.End) verdict.Verdict {
	return r.WorkVerdict(e, x.Name(), "nothing is under way")
}

// Lapses implements property.Obliger.
func (x *noStuck) Lapses(r *property.Run, yield func(liveness.Lapse)) {
	r.Deadlines.Unfinished(yield)
	ofCore := func(l liveness.Lapse) {
		if r.Deadlines.Owes(l.Controller) {
			yield(l)
		}
	}
	queuedDeletes(r, ofCore)
	x.unanswered(r, ofCore)
}

// queuedDeletes yields the deletes of terminators that controllers have queued and not yet applied. Before OpenZiti
// 2.1.0 there are none: a controller deletes at once or not at all.
func queuedDeletes(r *property.Run, yield func(liveness.Lapse)) {
	for t := range r.View.Terms {
		if queued := r.Causes.Of(&t).Queued; t.Row && queued.Step != 0 && r.Config.Release >= model.Ziti210 &&
			!r.Members.Member(queued.Node).Left {
			l := r.Deadlines.OfTerm(&t, liveness.Queued, max(queued.At, r.PhaseOf(t.Place).Since))
			l.Controller, l.Scope = queued.Node, scope.All() // The controller needs no router for it.
			yield(l)
		}
	}
}

// unanswered yields the validation requests that routers have not answered yet.
func (x *noStuck) unanswered(r *property.Run, yield func(liveness.Lapse)) {
	for i, validation := range x.open {
		if isOpen := validation.conn != 0; isOpen {
			router, ctl := r.View.RouterNode(int32(i/len(r.Members.List))), r.Members.List[i%len(r.Members.List)].Node
			l := liveness.At(router, ctl, liveness.Unanswered, validation.at)
			l.Step = validation.step
			yield(l)
		}
	}
}
