package explanation

import (
	"gyre/internal/explain"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/model/router"
	"gyre/sim"
)

// This file logs the requests that have never left their router. The simulator sees only those that find the queue of
// an open connection full. A user's registry may mishandle any refusal, so its Env reports them all.

// A refusedSend is a request for which Env.Send has not returned OK.
type refusedSend struct {
	ctrl sim.NodeID
	msg  model.Msg
	why  model.Code
}

// A sendLog is the part of an eventLog that follows the Env of a user's registry.
type sendLog struct {
	step    sim.Stamp     // the present one
	refused []refusedSend // in that step
}

// A routerEnv has all methods of a router's Env. A registry that missed an optional one would run differently.
type routerEnv interface {
	hosting.Env
	core.Desirer
	core.Doorman
	core.FixRecorder
	core.Namer
	ControllerAfter(ctrl sim.NodeID) sim.NodeID
	MayYetBeDeleted(id model.TermID, isDeleting bool) bool
	QueuesOffline(ctrl sim.NodeID) bool
	RemovesAsync(ctrl sim.NodeID) bool
}

// A watchedEnv reports the sends that it refuses.
type watchedEnv struct {
	routerEnv
	report func(refusedSend)
}

// Send implements hosting.Env.
func (e watchedEnv) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	code := e.routerEnv.Send(ctrl, m)
	if code != model.OK {
		e.report(refusedSend{ctrl, m, code})
	}
	return code
}

// watchedRegistry returns f.Registry with an Env that reports to f.log, while there is one.
func (f *Failure) watchedRegistry() router.Maker {
	if f.Registry == nil {
		return nil
	}
	report := func(r refusedSend) {
		if f.log != nil {
			f.log.refused = append(f.log.refused, r)
		}
	}
	return func(release model.Release, env hosting.Env) hosting.Registry {
		return f.Registry(release, watchedEnv{env.(routerEnv), report})
	}
}

// endStep logs what an Env has refused in the last step. It comes after the step's effects, which say where the
// terminators belong.
func (l *eventLog) endStep() {
	for _, r := range l.refused {
		l.noteRefused(l.step, r)
	}
	l.refused = l.refused[:0]
}

func (l *eventLog) noteRefused(s sim.Stamp, r refusedSend) {
	request := map[model.Kind]string{model.CreateRequest: "create", model.RemoveRequest: "delete"}[r.msg.Kind]
	if request == "" {
		return
	}
	why := "the send queue is full"
	switch {
	case r.why == model.NoChannel && r.ctrl == 0:
		why = "it has no controller"
	case r.why == model.NoChannel:
		why = "it has no channel to " + l.node(r.ctrl)
	}
	l.locate(&r.msg)
	l.eachTerm(&r.msg, func(id model.TermID) {
		step := explain.Step{Kind: explain.Event, Text: "cannot send the " + request + " of " + l.term(id) + ": " + why}
		l.record(s.At, s.Node, event{Step: step, about: l.places[id], term: id, isRefusal: true})
	})
}
