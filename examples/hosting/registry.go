// Package hosting has about the smallest hosting registry that passes gyretest.TestHosting.
package hosting

import (
	"maps"
	"slices"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// A registry asks for each create and delete at once, and again every five seconds until a controller confirms it.
type registry struct {
	hosting.Base
	env    hosting.Env
	serial uint32
	terms  map[model.TermID]*terminator
}

type terminator struct {
	key          hosting.Key
	state        model.State
	isDeleteSent bool
}

func newRegistry(_ model.Release, env hosting.Env) hosting.Registry {
	return &registry{env: env, terms: map[model.TermID]*terminator{}}
}

func (r *registry) id(serial uint32) model.TermID {
	return model.NewTermID(r.env.Self(), r.env.Life(), serial)
}

// Host keeps the key's terminator unless its delete has been sent. To replace it at an edit of the service would show
// clients two rows, or none, for a moment.
func (r *registry) Host(key hosting.Key) {
	canStay := func(t *terminator) bool { return t.key == key && !t.isDeleteSent }
	if !slices.ContainsFunc(slices.Collect(maps.Values(r.terms)), canStay) {
		r.serial++
		r.terms[r.id(r.serial)] = &terminator{key: key}
	}
	r.move(model.Establishing, 0, canStay)
}

// Close waits before it deletes a terminator that is not confirmed. The delete could overtake the create, and would be
// confirmed although the row is still to come.
func (r *registry) Close(key hosting.Key) {
	r.move(model.Deleting, 0, func(t *terminator) bool { return t.key == key && t.state == model.Established })
	isUnconfirmed := func(t *terminator) bool { return t.key == key && t.state == model.Establishing }
	r.move(model.Deleting, 5*sim.Second, isUnconfirmed)
}

// CtrlEvent has the terminators confirmed again, since one may have been deleted while the router was away. It waits,
// because a new leader confirms a row whose delete it has not applied yet. It ignores a follower that comes or goes,
// for which the requests of all routers would be a needless burst.
func (r *registry) CtrlEvent(event hosting.Event, ctrl sim.NodeID) {
	if event != hosting.LeaderChanged && r.env.LeaderConnected() && ctrl != r.env.ModelController() {
		return
	}
	r.move(model.Establishing, 5*sim.Second, func(t *terminator) bool { return t.state == model.Established })
}

// move gives the terminators that match a new state, and asks for what that needs after a while.
func (r *registry) move(to model.State, after sim.Duration, matches func(*terminator) bool) {
	for _, id := range slices.Sorted(maps.Keys(r.terms)) {
		if t := r.terms[id]; matches(t) {
			t.state = to
			r.env.Arm(uint32(id), after) // An id ends with its serial number.
		}
	}
}

// Expire sends the request that a terminator needs, if any. Its timer has its serial number.
func (r *registry) Expire(serial uint32) {
	if t := r.terms[r.id(serial)]; t != nil && t.state != model.Established {
		m := model.Msg{Kind: model.RemoveRequest, Req: r.env.NextReq(), Term: r.id(serial)}
		if t.state == model.Establishing {
			m.Kind, m.Service, m.N = model.CreateRequest, t.key.Service, t.key.Index
		}
		t.isDeleteSent = m.Kind == model.RemoveRequest
		r.env.Send(r.env.ModelController(), m)
		r.env.Arm(serial, 5*sim.Second)
	}
}

func (r *registry) CreateReply(_ sim.NodeID, m *model.Msg) {
	if t := r.terms[m.Term]; t != nil && t.state == model.Establishing && m.Code == model.OK {
		t.state = model.Established
	}
}

func (r *registry) RemoveReply(_ sim.NodeID, m *model.Msg) {
	if m.Code == model.OK {
		delete(r.terms, m.Term)
	}
}

func (r *registry) Valid(id model.TermID) bool { return r.terms[id] != nil }

func (r *registry) Entries(visit func(model.TermID, hosting.Key, model.State)) {
	for id, t := range r.terms {
		visit(id, t.key, t.state)
	}
}
