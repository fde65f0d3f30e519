package router

import (
	"gyre/model"
	"gyre/model/hosting"
	"gyre/model/hosting/core"
	"gyre/model/internal/optional"
	"gyre/sim"
)

var (
	_ optional.OfflineQueuer  = env{}
	_ optional.DeleteTracker  = env{}
	_ optional.ControllerRing = env{}
	_ core.Desirer            = env{}
	_ core.Doorman            = env{}
	_ core.FixRecorder        = env{}
	_ core.Namer              = env{}
)

// env is what the hosting registry sees of its router. It implements hosting.Env.
type env struct {
	r *Router
}

// Now implements hosting.Env.
func (e env) Now() sim.Time { return e.r.now }

// Self implements hosting.Env.
func (e env) Self() sim.NodeID { return e.r.self }

// Life implements hosting.Env.
func (e env) Life() uint32 { return e.r.bootCount }

// Params implements hosting.Env.
func (e env) Params() *model.Params { return e.r.params }

func (e env) Bug(b model.Bug) bool { return e.r.cfg.On(b) }

func (e env) Without() model.Switches { return e.r.cfg.Switches().OfKind(model.MissingCure) }

func (e env) Cured(s model.Suspect) bool { return e.r.cfg.On(s) }

// Applies implements core.FixRecorder.
func (e env) Applies(s model.Suspect) bool { return e.r.cfg.Applies(s) }

// Desired implements hosting.Desirer.
func (e env) Desired() (index uint64, known bool) { return e.r.model.index, e.r.model.loaded }

// Draw implements hosting.Env.
func (e env) Draw() *sim.Stream { return &e.r.hostingRNG }

// AnyController implements hosting.Env.
func (e env) AnyController() sim.NodeID { return controllerOf(e.r.unlessRefusing(e.r.anyChannel())) }

// ControllerAfter returns the next connected controller in a fixed cycle, or 0 if there is no other.
func (e env) ControllerAfter(ctrl sim.NodeID) (next sim.NodeID) {
	for i := range e.r.channels {
		switch ch := &e.r.channels[i]; {
		case !ch.registered || !ch.connected() || ch.ctrl == ctrl:
		case ch.ctrl > ctrl:
			return ch.ctrl
		case next == noController:
			next = ch.ctrl
		}
	}
	return next
}

// ModelController implements hosting.Env.
func (e env) ModelController() sim.NodeID {
	return controllerOf(e.r.unlessRefusing(e.r.modelUpdateChannel()))
}

// QueuesOffline reports whether a request for ctrl would only wait in the queue of a channel that has lost its
// connection. The fix for S15 tells such requests apart.
func (e env) QueuesOffline(ctrl sim.NodeID) bool {
	return !e.r.channelTo(ctrl).connected()
}

// RemovesAsync reports whether ctrl has said in its hello that it takes removals without a timeout.
func (e env) RemovesAsync(ctrl sim.NodeID) bool { return e.r.channelTo(ctrl).removesAsync }

// LeaderConnected implements hosting.Env.
func (e env) LeaderConnected() bool { return e.r.leaderConnected() || e.r.onlyGossips() }

// Send implements hosting.Env.
func (e env) Send(ctrl sim.NodeID, m model.Msg) model.Code {
	if e.r.entries != nil && m.Router == 0 && (m.Kind == model.CreateRequest || m.Kind == model.RemoveRequest) {
		m.Router = e.r.self // A custom registry may leave that to its router.
	}
	if m.Kind == model.CreateRequest && m.N < model.SDKIndex && len(e.r.tunnel.health) > 0 {
		m.Body = e.r.createValues(hosting.Key{Service: m.Service, Index: m.N}).Body()
	}
	if e.r.gossip != nil && e.r.gossip.Request(&m) {
		return model.OK
	}
	e.r.log(ctrl, m)
	code := e.r.send(ctrl, m)
	if code == model.OK {
		e.r.trackRemove(&m)
	}
	if code == model.OK && m.Kind == model.UpdateRequest {
		e.r.trackUpdate(&m)
	}
	return code
}

// log passes m to Config.Log, as something that has happened on the channel to ctrl.
func (r *Router) log(ctrl sim.NodeID, m model.Msg) {
	if r.cfg.Log != nil {
		m.Peer = ctrl
		r.cfg.Log(m)
	}
}

// NextReq implements hosting.Env.
func (e env) NextReq() uint64 { return e.r.nextReq() }

// Arm implements hosting.Env.
func (e env) Arm(timer uint32, after sim.Duration) {
	e.r.out.Arm(e.r.tunnelerTimer(timer), after)
}

// WhenRoom implements core.Doorman.
func (e env) WhenRoom(timer uint32, boot sim.Time, every sim.Duration) {
	e.r.limiter.waiters = append(e.r.limiter.waiters, roomWaiter{e.r.tunnelerTimer(timer), boot, every})
}

// Disarm implements hosting.Env.
func (e env) Disarm(timer uint32) { e.r.out.Disarm(e.r.tunnelerTimer(timer)) }

// Queue implements hosting.Env. A job that finds a worker runs later in the same step.
func (e env) Queue(job model.Msg) bool { return e.r.pool.submit(job) }

// Done implements hosting.Env.
func (e env) Done(model.Msg) bool { return e.r.pool.finishJob() }

// Go implements hosting.Env.
func (e env) Go(task model.Msg) { e.r.out.Defer(laneTasks, task) }

// Limiter implements hosting.Env.
func (e env) Limiter() hosting.Limiter { return &e.r.limiter }

// Note implements hosting.Env. It also passes changes of state on to the gossip, and triggers B33.
func (e env) Note(m model.Msg) {
	e.r.out.Note(m)
	if e.r.entries != nil && m.Kind == model.NoteState {
		e.r.entries.record(&m)
	}
	if e.r.gossip != nil && m.Kind == model.NoteState {
		e.r.gossip.Noted(&m)
	}
	if m.Kind == model.NoteReestablish {
		e.r.stopReading()
	}
}

// nextReq returns a new request number.
func (r *Router) nextReq() uint64 {
	r.lastReq++
	return r.lastReq
}
