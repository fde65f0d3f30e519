package controller

import (
	"testing"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
)

// ask dispatches an empty command for the operator. It returns the code of the outcome, or None while there is none.
func (r *rig) ask() model.Code { return opDone(r.command(model.Nothing)) }

func (r *rig) command(verb model.Verb) []sim.Effect[model.Msg] {
	return r.step(sim.Input[model.Msg]{Kind: sim.Command, Op: 1,
		Msg: model.Msg{Kind: model.OpEntry, Body: &model.Entry{Verb: verb, Term: term(9), Service: web, Router: rtr4}}})
}

func opDone(effects []sim.Effect[model.Msg]) model.Code {
	if e := find(effects, func(e sim.Effect[model.Msg]) bool { return e.Kind == sim.Reply }); e != nil {
		return e.Msg.Code
	}
	return model.None
}

// forwarded dispatches a command at a follower that is connected to the leader. It returns the message to the leader.
func (r *rig) forwarded() *model.Msg {
	r.follow(ctl3)
	r.connect(ctl3)
	m := r.sent(r.command(model.Nothing), ctl3, model.Forward)
	if m == nil {
		r.t.Fatal("nothing was forwarded")
	}
	return m
}

func (r *rig) replied(m *model.Msg, code model.Code, index uint64) model.Code {
	return opDone(r.deliver(ctl3, model.Msg{Kind: model.ForwardReply, Req: m.Req, Code: code, Index: index}))
}

func TestDispatchClassifiesFailures(t *testing.T) {
	tests := []struct {
		name string
		run  func(r *rig) model.Code
		want model.Code
	}{
		{"leader applies", func(r *rig) model.Code { r.lead(); r.ask(); return opDone(r.commit()) }, model.OK},
		{"leader's entry fails", func(r *rig) model.Code {
			r.lead()
			r.command(model.DeleteTerm)
			return opDone(r.commit())
		}, model.NotFound},
		{"read-only", func(r *rig) model.Code {
			r.lead()
			r.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpReadOnly, Flags: model.On}})
			return r.ask()
		}, model.ReadOnly},
		{"another version in the mesh", func(r *rig) model.Code {
			r.lead()
			r.connect(ctl1)
			r.deliver(ctl1, model.Msg{Kind: model.PeerHello, Aux: uint64(model.Ziti118)})
			return r.ask()
		}, model.ReadOnly},
		{"the other version has left", func(r *rig) model.Code {
			r.lead()
			r.connect(ctl1)
			r.deliver(ctl1, model.Msg{Kind: model.PeerHello, Aux: uint64(model.Ziti118)})
			r.step(sim.Input[model.Msg]{Kind: sim.Down, From: ctl1, Conn: r.on[ctl1]})
			r.ask()
			return opDone(r.commit())
		}, model.OK},
		{"leader's window is full", func(r *rig) model.Code {
			r.lead()
			for range r.cfg.Params.RaftWindowMax {
				r.ask()
			}
			return r.ask()
		}, model.RateLimited},
		{"not leader after all", func(r *rig) model.Code { r.lead(); r.log.refuse = model.Leaderless; return r.ask() },
			model.Leaderless},
		{"transfer in progress", func(r *rig) model.Code {
			r.lead()
			r.log.refuse = model.TransferInProgress
			return r.ask()
		}, model.TransferInProgress},
		{"leadership lost", func(r *rig) model.Code {
			r.lead()
			r.ask()
			return opDone(r.call(func() { r.c.Outcome(raftlog.Ticket(1), model.LeadershipLost, 0) }))
		}, model.LeadershipLost},
		{"no leader known", func(r *rig) model.Code { return r.ask() }, model.Leaderless},
		{"no connection to the leader", func(r *rig) model.Code {
			r.follow(ctl3)
			if got := r.ask(); got != model.None {
				return got
			}
			return opDone(r.expire(timerDeadline, r.cfg.Params.ConnectPeer))
		}, model.RateLimited},
		{"the leader is no peer", func(r *rig) model.Code { r.follow(77); return r.ask() }, model.RateLimited},
		{"the leader does not answer", func(r *rig) model.Code {
			r.forwarded()
			return opDone(r.expire(timerDeadline, r.cfg.Params.ForwardTimeout))
		}, model.RateLimited},
		{"the connection to the leader closes", func(r *rig) model.Code {
			r.forwarded()
			return opDone(r.step(sim.Input[model.Msg]{Kind: sim.Down, From: ctl3, Conn: r.on[ctl3]}))
		}, model.Other},
		{"the leader succeeds, not applied here in time", func(r *rig) model.Code {
			r.replied(r.forwarded(), model.OK, r.c.db.applied+1)
			return opDone(r.expire(timerDeadline, r.cfg.Params.WaitForIndex))
		}, model.WaitIndexTimeout},
		{"the leader succeeds, applied here before", func(r *rig) model.Code {
			return r.replied(r.forwarded(), model.OK, r.c.db.applied)
		}, model.OK},
		{"the leader succeeds, applied here later", func(r *rig) model.Code {
			r.replied(r.forwarded(), model.OK, r.c.db.applied+2)
			if got := opDone(r.apply(model.Entry{Verb: model.Nothing})); got != model.None {
				return got
			}
			return opDone(r.apply(model.Entry{Verb: model.Nothing}))
		}, model.OK},
		{"the leader is limited", func(r *rig) model.Code { return r.replied(r.forwarded(), model.RateLimited, 0) },
			model.RateLimited},
		{"the leader has lost it", func(r *rig) model.Code { return r.replied(r.forwarded(), model.LeadershipLost, 0) },
			model.LeadershipLost},
		{"the leader is none any more", func(r *rig) model.Code { return r.replied(r.forwarded(), model.Leaderless, 0) },
			model.Leaderless},
	}
	class := map[model.Code]bool{model.RateLimited: true, model.Leaderless: true}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := newRig(t, model.Ziti210)
			got := test.run(r)
			if got != test.want {
				t.Errorf("outcome %v, want %v", got, test.want)
			}
			if r.c.isRetryable(got) != class[got] {
				t.Errorf("%v is busy: %v", got, r.c.isRetryable(got))
			}
		})
	}
}

func TestForwardWaitsForConnection(t *testing.T) {
	r := newRig(t, model.Ziti210)
	r.follow(ctl3)
	r.ask()
	m := r.sent(r.connect(ctl3), ctl3, model.Forward)
	if m == nil {
		t.Fatal("the command was not sent when the connection came up")
	}
	r.now = r.now.Add(sim.Second)
	if got := r.replied(m, model.OK, r.c.db.applied); got != model.OK {
		t.Errorf("outcome %v", got)
	}
	if got := r.replied(m, model.OK, r.c.db.applied); got != model.None {
		t.Errorf("a late reply completed the operation again: %v", got)
	}
}

// forwardIn delivers n commands of a follower to the leader.
func (r *rig) forwardIn(n int) {
	for i := range n {
		r.deliver(ctl1, model.Msg{Kind: model.Forward, Req: uint64(i + 1), Body: &model.Entry{Verb: model.Nothing}})
	}
}

func TestForwardsAreLimitedByWorkers(t *testing.T) {
	for _, test := range []struct {
		release model.Release
		want    int
	}{
		{model.Ziti100, 1}, {model.Ziti110, 1}, {model.Ziti118, 1}, {model.Ziti140Pre, 1}, {model.Ziti140, 1},
		{model.Ziti180, 64}, {model.Ziti210, 64},
	} {
		r := newRig(t, test.release)
		r.lead()
		r.connect(ctl1)
		r.forwardIn(400)
		if got := len(r.log.proposed); got != test.want {
			t.Errorf("release %d: %d proposals under way, want %d", test.release, got, test.want)
		}
		effects := r.commit()
		if r.sent(effects, ctl1, model.ForwardReply) == nil {
			t.Errorf("release %d: no reply to the follower", test.release)
		}
		served := 0
		for len(r.log.proposed) > r.log.done {
			served += len(r.log.proposed) - r.log.done
			r.commit()
		}
		if got := served + test.want; got != 250+test.want {
			t.Errorf("release %d: %d of 400 commands were served, want the queue's 250 and the workers' %d",
				test.release, got, test.want)
		}
	}
}

func TestFullQueueOfAFollowerRefusesOnlyThatFollower(t *testing.T) {
	for _, test := range []struct {
		release          model.Release
		refuses          bool
		waiting, working int64
	}{
		{model.Ziti210, true, 250, 65},
		{model.Ziti140, true, 251, 1},
		{model.Ziti100, false, 251, 1},
	} {
		r := newRig(t, test.release)
		r.lead()
		r.connect(ctl1)
		r.connect(ctl3)
		r.forwardIn(400)
		write := model.Msg{Kind: model.Forward, Req: 401, Body: &model.Entry{Verb: model.Nothing}}
		reply := r.sent(r.deliver(ctl1, write), ctl1, model.ForwardReply)
		if refused := reply != nil && reply.Code == model.RateLimited && reply.Req == 401; refused != test.refuses {
			t.Errorf("%+v: the reply is %+v", test, reply)
		}
		r.deliver(ctl3, write)
		if waiting, working := r.c.forwardLoad(); waiting != test.waiting || working != test.working {
			t.Errorf("%+v: %d writes wait, and %d have a worker", test, waiting, working)
		}
	}
}

func TestLimiterAdaptsItsWindow(t *testing.T) {
	r := newRig(t, model.Ziti210)
	r.lead()
	for range 200 {
		r.ask()
	}
	r.now = r.now.Add(6 * sim.Second) // longer than the apply timeout, which counts as backoff
	r.commit()
	if w := r.c.limiter.window; w >= 250 || r.c.limiter.inFlight != 0 {
		t.Errorf("after 200 backoffs: window %d, taken %d", w, r.c.limiter.inFlight)
	}
	for range 400 {
		r.ask()
		r.commit()
	}
	if w := r.c.limiter.window; w < 35 {
		t.Errorf("the window did not grow again: %d", w)
	}
	r.ask()
	r.expire(timerSweep, 31*sim.Second)
	if r.c.limiter.inFlight != 0 {
		t.Error("the sweep left an old slot")
	}
	if got := opDone(r.commit()); got != model.OK {
		t.Errorf("a swept operation ended with %v", got)
	}
}

func TestForwardedWriteAfterATimeoutHasADeadlineToo(t *testing.T) {
	r := newRig(t, model.Ziti210)
	r.forwarded()
	r.expire(timerDeadline, r.cfg.Params.ForwardTimeout)
	armsDeadline := func(e sim.Effect[model.Msg]) bool { return e.Kind == sim.Arm && e.Timer == timerDeadline }
	if e := find(r.command(model.Nothing), armsDeadline); e == nil || e.After != r.cfg.Params.ForwardTimeout {
		t.Errorf("the second write arms %+v, want a timer of %v", e, r.cfg.Params.ForwardTimeout)
	}
}
