package play

import (
	"slices"

	"gyre/checker/explain"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/model/controller"
	"gyre/model/raftlog"
	"gyre/model/router"
	"gyre/sim"
)

// heartbeatSkip is an optimization that stops simulating heartbeats at the end of a run, where they are nearly all
// of the events. It observes the run from the last directive on.
//
// Heartbeats detect a lost connection or leader, let a member catch up, and tell a router which controller is
// nearest. None of that matters once the terminators have converged and the cluster has been idle for longer than
// every timeout, provided that the network is fast enough. The heartbeat timers are then muted. Every other timer
// that is armed still fires, up to the end of the run, so no time passes unobserved.
//
// If one of those causes new activity, heartbeats might have mattered after all. The run is then discarded and
// repeated without the optimization.
type heartbeatSkip struct {
	// idleNeeded is how long the cluster must be idle before heartbeats are muted.
	idleNeeded   sim.Duration
	lastActivity sim.Time // lastActivity is the time of the last event that was not routine.
	muted        bool     // muted is set once the heartbeat timers are muted.
	lastFullStep uint64   // lastFullStep is the last step that ran with heartbeats.
	// invalidated is set if there was activity after the heartbeats were muted.
	invalidated bool
	// dependsOnDraws is set if a follower with the shortest possible timeout could miss a heartbeat.
	dependsOnDraws bool
}

// newHeartbeatSkip returns the observer that decides when an idle cluster's heartbeats can be turned off to save
// simulation time. It returns nil if there are no heartbeats, or if the network is so slow that one could miss a
// timeout, in which case they do matter. delay is the longest one-way delay of a message,
// and jitter the most by which that varies.
func newHeartbeatSkip(cfg *model.Config, now sim.Time, delay, jitter sim.Duration) *heartbeatSkip {
	p, tick, roundTrip := &cfg.Params, raftlog.TickOf(cfg), 2*delay
	dependsOnDraws := tick+roundTrip >= min(p.RaftHeartbeat, p.RaftLease)
	// Answers arrive a tick apart, whatever the latency.
	raftMayTimeOut := max(roundTrip, tick/2+2*jitter) >= p.RaftLease
	mayLookUnresponsive := roundTrip >= p.Unresponsive
	mayLookSilent := p.HeartbeatEvery+p.HeartbeatCheck+roundTrip >= min(p.CloseSilent, p.LeaseSilent)
	if p.HeartbeatEvery == 0 || raftMayTimeOut || mayLookUnresponsive || mayLookSilent {
		return nil
	}
	// The cluster must be idle until every timeout that heartbeats could prevent has had time to expire. The factor is 2
	// because a controller gives a new channel twice CloseSilent.
	idleNeeded := max(2*p.CloseSilent, raftlog.LongestElection(p)) + roundTrip + p.HeartbeatCheck
	return &heartbeatSkip{idleNeeded: idleNeeded, lastActivity: now, dependsOnDraws: dependsOnDraws}
}

func (h *heartbeatSkip) noteActivity(at sim.Time) { h.lastActivity, h.invalidated = at, h.muted }

// due reports whether it is time to mute the heartbeats.
func (h *heartbeatSkip) due(now sim.Time) bool {
	return !h.muted && now.Sub(h.lastActivity) > h.idleNeeded
}

// Input implements sim.Observer. It watches for activity, because heartbeats may be turned off (muted) only in an idle
// cluster: activity postpones the muting, or shows that it came too early. Input also remembers the last step that ran
// with heartbeats.
func (h *heartbeatSkip) Input(s sim.Stamp, in *sim.Input[model.Msg]) {
	if !h.muted {
		h.lastFullStep = s.Step
	}
	if inputIsActivity(in) {
		h.noteActivity(s.At)
	}
}

// inputIsActivity reports whether an input shows that the cluster is not idle.
func inputIsActivity(in *sim.Input[model.Msg]) bool {
	switch in.Kind {
	case sim.Expire, sim.Work: // Timers fire and tasks finish in an idle cluster, too.
		return false
	case sim.Deliver: // A message counts when it is sent, and not again when it arrives.
		return false
	case sim.Up: // A new connection counts unless it is made for background traffic.
		return !isRoutine(&in.Msg)
	default:
		return true
	}
}

// Effect implements sim.Observer. All that a node does is activity, except for timers, tasks and background traffic.
func (h *heartbeatSkip) Effect(s sim.Stamp, e *sim.Effect[model.Msg]) {
	switch e.Kind {
	case sim.Arm, sim.Disarm, sim.Defer:
	default:
		isTraffic := e.Kind == sim.Send || e.Kind == sim.Dial
		if !isTraffic || !isRoutine(&e.Msg) {
			h.noteActivity(s.At)
		}
	}
}

// Event implements sim.Observer.
func (h *heartbeatSkip) Event(at sim.Time, _ sim.Outside) { h.noteActivity(at) }

// isRoutine reports whether m is background traffic that an idle cluster sends forever.
func isRoutine(m *model.Msg) bool {
	switch m.Kind {
	case model.RaftPacket:
		return m.Body.(*raftlog.Packet).Heartbeat()
	case model.Heartbeat, model.HeartbeatReply, model.Subscribe, model.SDKAccess, model.ListServices, model.SDKAsk,
		model.SDKAnswer, model.DataState, model.Audit, model.AuditReply:
		return true
	}
	return false
}

// Restarter is an observer that can forget what it has seen, and observe the same run from its start again.
type Restarter interface{ Restart() }

// maySkipHeartbeats reports whether heartbeats may be skipped. That requires that the run can be discarded and
// repeated unnoticed: no callbacks, no explicit schedule, and only observers that can restart.
func (o *Options) maySkipHeartbeats() bool {
	fixed := func(x sim.Observer[model.Msg]) bool { _, ok := x.(Restarter); return !ok }
	steered := steering.Of(o)
	return o.endsEarly() && !o.forceHeartbeats && steered.After == nil && steered.Enough == nil && steered.Order == nil &&
		!slices.ContainsFunc(o.Observers, fixed)
}

// skipWasUnsound reports whether skipping heartbeats may have changed the result of the finished run: there was
// activity afterwards, an assertion failed, or a violation depends on a later step.
func (r *runner) skipWasUnsound() bool {
	h := r.skip
	return h != nil && h.muted && (h.invalidated || r.fault != nil || explain.Through(r.report.Verdicts) > h.lastFullStep)
}

// rerunWithHeartbeats resets the observers and runs the scenario again, with heartbeats for longer or to the end.
func (r *runner) rerunWithHeartbeats() (*Outcome, error) {
	o := r.options
	for _, x := range o.Observers {
		x.(Restarter).Restart()
	}
	// Activity that comes once, such as a late retry, still leaves an idle end for a second attempt.
	o.forceHeartbeats, o.skipFrom = o.skipFrom > 0 || !r.skip.invalidated, r.skip.lastActivity
	outcome, err := runOnce(r.plan, o)
	if err == nil { // A switch of the first attempt may have been the reason for the second.
		outcome.Consulted = outcome.Consulted.Union(*r.config.Consulted)
	}
	return outcome, err
}

// maybeSkipHeartbeats saves simulation time by turning off heartbeats in an idle cluster. It is called after each event
// once the timeline is over. The first call starts observing for idleness. When the cluster has been idle long enough,
// has a leader, and has converged or is stuck, it mutes the heartbeat timers of all controllers and routers.
func (r *runner) maybeSkipHeartbeats() {
	if r.skipPending {
		r.skipPending = false
		r.skip = newHeartbeatSkip(r.config, r.cluster.Now(), r.cluster.Slowest(), r.longestJitter())
		if r.skip != nil {
			r.cluster.Observe(r.skip)
		}
	}
	if now := r.cluster.Now(); r.skip == nil || !r.skip.due(now) || now <= r.options.skipFrom.Add(r.skip.idleNeeded) {
		return
	}
	if hasLeader := r.cluster.Leader() != 0; !hasLeader || !r.checker.Converged() && !r.checker.AtRest() {
		return
	}
	if r.routerWillRedial() || r.skip.dependsOnDraws && r.followerMayTimeOut() {
		// Look again later, when the router has dialed, or an election may have drawn other timeouts.
		r.skip.noteActivity(r.cluster.Now())
		return
	}
	r.skip.muted = true
	for id := sim.NodeID(1); int(id) <= r.cluster.Hosts(); id++ {
		switch {
		case r.plan.IsController(id):
			r.cluster.Mute(id, controller.Heartbeats()...)
		case !r.plan.IsSDK(id):
			r.cluster.Mute(id, router.Heartbeats(r.plan.Controllers+r.plan.Spares)...)
		}
	}
}

// routerWillRedial reports whether a running router is backing off from a controller. That can take minutes, in which
// the cluster looks idle, and the dial would then make the run start again.
func (r *runner) routerWillRedial() bool {
	for i, process := range r.processes {
		if rtr, ok := process.(*router.Router); ok && rtr.AwaitsRedial() && r.cluster.Up(sim.NodeID(i+1)) {
			return true
		}
	}
	return false
}

// followerMayTimeOut reports whether some controller can miss its leader in an idle cluster. Heartbeats are sent a tick
// apart, so they arrive at most a tick and the jitter of their link apart.
func (r *runner) followerMayTimeOut() bool {
	jitter := r.longestJitter()
	return slices.ContainsFunc(r.processes[:r.plan.Controllers+r.plan.Spares], func(process sim.Node[model.Msg]) bool {
		return process != nil && controller.HeartbeatTimeout(process) <= raftlog.TickOf(r.config)+jitter
	})
}

func (r *runner) longestJitter() sim.Duration {
	jitter := r.config.Params.Jitter
	for _, link := range r.plan.Links {
		jitter = max(jitter, link.Jitter)
	}
	return jitter
}
