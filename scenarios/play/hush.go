package play

import (
	"slices"

	"gyre/checker/explain"
	"gyre/model"
	"gyre/model/controller"
	"gyre/model/raftlog"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// hush leaves the heartbeats out of the end of a run, where they are nearly all that happens. It observes the run from
// the last directive on.
//
// Heartbeats find out that a connection or a leader is gone, let a member catch up, and tell a router which controller
// is the nearest. None of that matters once the rows are right and the cluster has been calm for longer than every
// timeout, if the network is fast enough. Then their timers are muted. Everything else is still played: scans, leases
// and sessions.
//
// If one of those ends the calm, heartbeats might have mattered after all. Then the run is void, and is played again
// without a hush.
type hush struct {
	wait    sim.Duration // how long it must be calm
	stirred sim.Time     // since when it is
	on      bool         // the heartbeats are muted
	step    uint64       // the last one before that
	broken  bool         // the calm has ended since
}

// newHush returns the hush of a run, or nil if a heartbeat could come too late in it. delay is the longest that a
// message can take.
func newHush(p *model.Params, now sim.Time, delay sim.Duration) *hush {
	trip := 2 * delay
	if p.HeartbeatEvery == 0 || raftlog.Tick+trip >= min(p.RaftHeartbeat, p.RaftLease) ||
		trip >= p.Unresponsive || p.HeartbeatEvery+p.HeartbeatCheck+trip >= min(p.CloseSilent, p.LeaseSilent) {
		return nil
	}
	// A controller gives a new channel twice the time, and a candidate asks again after twice its own.
	return &hush{wait: 2*max(p.CloseSilent, p.RaftHeartbeat+p.RaftElection) + trip + p.HeartbeatCheck, stirred: now}
}

func (h *hush) stir(at sim.Time) { h.stirred, h.broken = at, h.on }

// due reports whether it is time to mute the heartbeats.
func (h *hush) due(now sim.Time) bool { return !h.on && now.Sub(h.stirred) > h.wait }

// Input implements sim.Observer.
func (h *hush) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if !h.on {
		h.step = s.Step
	}
	switch in.Kind {
	case sim.Expire, sim.Work, sim.Deliver: // what was sent is judged as an effect
	default:
		if in.Kind != sim.Up || !routine(&in.Msg) {
			h.stir(s.At)
		}
	}
}

// Effect implements sim.Observer.
func (h *hush) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch e.Kind {
	case sim.Arm, sim.Disarm, sim.Defer:
	default:
		if e.Kind != sim.Send && e.Kind != sim.Dial || !routine(&e.Msg) {
			h.stir(s.At)
		}
	}
}

// Event implements sim.Observer.
func (h *hush) Event(at sim.Time, _ sim.Outside) { h.stir(at) }

// routine reports whether a calm cluster sends such messages for ever, or dials in order to send them.
func routine(m *model.Msg) bool {
	switch m.Kind {
	case model.RaftPacket:
		return m.Body.(*raftlog.Packet).Heartbeat()
	case model.Heartbeat, model.HeartbeatReply, model.Subscribe, model.SDKAccess, model.ListServices, model.SDKAsk,
		model.SDKAnswer, model.DataState:
		return true
	}
	return false
}

// Restarter is an observer that can forget what it has seen, and observe the same run from its start again.
type Restarter interface{ Restart() }

// mayHush reports whether a run could be played again without anybody noticing.
func (o *Options) mayHush() bool {
	fixed := func(x sim.Observer[model.Msg]) bool { _, ok := x.(Restarter); return !ok }
	return o.Hush && !o.loud && o.After == nil && o.Enough == nil && o.Order == nil &&
		!slices.ContainsFunc(o.Observers, fixed)
}

// void reports whether the hush of a run that has ended may have made a difference.
func (r *player) void() bool {
	h := r.hush
	return h != nil && h.on && (h.broken || r.fault != nil || explain.Through(r.report.Verdicts) > h.step)
}

// aloud plays a plan again, without a hush.
func aloud(p *plan.Plan, o Options) (*Outcome, error) {
	for _, x := range o.Observers {
		x.(Restarter).Restart()
	}
	o.loud = true
	return Run(p, o)
}

// attendHush begins to watch for calm, and mutes the heartbeats when it has lasted.
func (r *player) attendHush() {
	if r.hushable {
		r.hushable = false
		r.hush = newHush(&r.config.Params, r.cluster.Now(), r.cluster.Slowest())
		if r.hush != nil {
			r.cluster.Observe(r.hush)
		}
	}
	if r.hush == nil || !r.hush.due(r.cluster.Now()) || r.cluster.Leader() == 0 || !r.checker.Converged() {
		return
	}
	r.hush.on = true
	for id := sim.NodeID(1); int(id) <= r.cluster.Hosts(); id++ {
		switch {
		case r.plan.IsController(id):
			r.cluster.Mute(id, controller.Heartbeats()...)
		case !r.plan.IsSDK(id):
			r.cluster.Mute(id, router.Heartbeats(r.plan.Controllers+r.plan.Spares)...)
		}
	}
}
