package hostingtest

import (
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// Soak is a randomized stress test of the terminator registry. For half an hour of virtual time it performs random
// actions and gives random replies, or none. For another half hour there is a leader and every request succeeds,
// so that the registry can converge. everyMinute, unless nil, is called once a minute.
func (r *Router) Soak(seed sim.Seed, everyMinute func()) {
	rng := seed.Stream("soak")
	r.Limit.Window = 1 + int(rng.Below(8))
	healthy := false
	r.Answer = func(request Request) { r.scheduleRandomReply(&rng, request, healthy) }

	r.Leader = 1
	hosted := map[core.Key]bool{}
	// One action at a random time in each slot of 15 seconds, for half an hour.
	const actions, slotMs, minuteMs = 120, 15_000, 60_000
	for i := range actions {
		r.At(float64(i)*slotMs+float64(rng.Below(slotMs)), func() { r.randomAction(&rng, hosted) })
	}
	r.At(actions*slotMs, func() {
		healthy = true
		r.Leader = 1
		r.Join(1)
	})
	if everyMinute != nil {
		for i := 1; i <= 60; i++ {
			r.At(float64(i)*minuteMs, everyMinute)
		}
	}
	r.Run(sim.Time(sim.Hour))
}

// scheduleRandomReply answers request, which has just been sent, after a random delay. If healthy is set, the reply is
// a success. Otherwise it is random, and may never come.
func (r *Router) scheduleRandomReply(rng *sim.Stream, request Request, healthy bool) {
	delay := rng.Between(sim.Millisecond, sim.Second)
	const noAnswer = 0
	code := []model.Code{model.OK, model.OK, model.OK, model.Busy, model.Failed, noAnswer}[rng.Below(6)]
	if healthy {
		code = model.OK
	}
	// Requests are numbered from 1, and this one is the newest of its kind.
	createNumber, removeNumber := len(r.Creates), len(r.Removes)
	r.When(r.now.Add(delay), func() {
		switch {
		case code == noAnswer:
		case request.Msg.Kind == model.CreateRequest:
			r.CreateReply(createNumber, code)
		case request.Msg.Kind == model.RemoveRequest:
			r.RemoveReply(removeNumber, code)
		}
	})
}

// randomAction hosts or closes a random service, changes the leader, connects or disconnects a controller, or
// validates all terminators. hosted tracks what is hosted.
func (r *Router) randomAction(rng *sim.Stream, hosted map[core.Key]bool) {
	const services, terminatorsEach, controllers = 6, 2, 3
	key := core.Key{Service: model.ServiceID(1 + rng.Below(services)), Index: uint16(rng.Below(terminatorsEach))}
	ctrl := sim.NodeID(1 + rng.Below(controllers))
	switch rng.Below(9) {
	case 0, 1: // Hosting and connecting (5, 6) are twice as likely as the other actions.
		if !hosted[key] {
			r.Reg.Host(key)
			hosted[key] = true
		}
	case 2:
		r.Reg.Close(key)
		delete(hosted, key)
	case 3:
		r.Leader = ctrl
		r.Reg.CtrlEvent(core.LeaderChanged, ctrl)
	case 4: // Close a controller's channel for good.
		if r.Ctrls[ctrl].Registered {
			r.Shut(ctrl)
			r.Reg.CtrlEvent(core.Disconnected, ctrl)
		}
	case 5, 6:
		r.Join(ctrl)
	case 7: // Lose the connection, but keep the controller registered.
		r.Lose(ctrl)
		r.Reg.CtrlEvent(core.Disconnected, ctrl)
	case 8: // Validate every terminator, and report that a session has ended.
		r.Reg.Entries(func(id model.TermID, _ core.Key, _ model.State) { r.Reg.Valid(id) })
		r.Reg.SessionsRemoved(ctrl, []model.Token{0})
	}
}
