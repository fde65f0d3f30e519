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
	r.Answer = func(request Request) {
		after := rng.Between(sim.Millisecond, sim.Second)
		const noAnswer = 0
		code := []model.Code{model.OK, model.OK, model.OK, model.Busy, model.Failed, noAnswer}[rng.Below(6)]
		if healthy {
			code = model.OK
		}
		creates, removes := len(r.Creates), len(r.Removes)
		r.When(r.now.Add(after), func() {
			switch {
			case code == noAnswer:
			case request.Msg.Kind == model.CreateRequest:
				r.CreateReply(creates, code)
			case request.Msg.Kind == model.RemoveRequest:
				r.RemoveReply(removes, code)
			}
		})
	}
	r.Leader = 1
	hosted := map[core.Key]bool{}
	// One action in every 15 seconds for half an hour. At takes milliseconds.
	const actions = 120
	for i := range actions {
		r.At(float64(i)*15000+float64(rng.Below(15000)), func() { r.randomAction(&rng, hosted) })
	}
	r.At(actions*15000, func() {
		healthy = true
		r.Leader = 1
		r.Join(1)
	})
	if everyMinute != nil {
		for i := 1; i <= 60; i++ {
			r.At(float64(i)*60000, everyMinute)
		}
	}
	r.Run(sim.Time(sim.Hour))
}

// randomAction hosts or closes a random service, changes the leader, connects or disconnects a controller, or
// validates all terminators. hosted tracks what is hosted.
func (r *Router) randomAction(rng *sim.Stream, hosted map[core.Key]bool) {
	key := core.Key{Service: model.ServiceID(1 + rng.Below(6)), Index: uint16(rng.Below(2))}
	ctrl := sim.NodeID(1 + rng.Below(3))
	switch rng.Below(9) {
	case 0, 1:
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
	case 4:
		if r.Ctrls[ctrl].Registered {
			r.Shut(ctrl)
			r.Reg.CtrlEvent(core.Disconnected, ctrl)
		}
	case 5, 6:
		r.Join(ctrl)
	case 7:
		r.Lose(ctrl)
		r.Reg.CtrlEvent(core.Disconnected, ctrl)
	case 8:
		r.Reg.Entries(func(id model.TermID, _ core.Key, _ model.State) { defer r.Reg.Valid(id) })
		r.Reg.SessionsRemoved(ctrl, []model.Token{0})
	}
}
