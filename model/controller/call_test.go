package controller

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// A caller is a rig whose controller has a terminator of web on each of two connected routers.
type caller struct {
	*rig
	first, second model.TermID // in the order that the controller prefers at equal cost
}

func newCaller(t *testing.T, release model.Release, version string) *caller {
	r := newRig(t, release)
	r.cfg.SetAlgorithm(model.Algorithm{Version: version}, r.cfg.Switches())
	other := createEntry(model.NewTermID(rtr5, 1, 1), ctl1)
	other.Router = rtr5
	r.apply(createEntry(term(1), ctl1))
	r.apply(other)
	r.connect(rtr4)
	r.connect(rtr5)
	c := &caller{rig: r, first: term(1), second: other.Term}
	if c.dial(); c.routedTo() != c.first {
		c.first, c.second = c.second, c.first
	}
	c.answer(model.OK)
	return c
}

func (c *caller) dial() {
	c.step(sim.Input[model.Msg]{Kind: sim.Command, Op: 1, Msg: model.Msg{Kind: model.OpCall, Service: web}})
}

// routedTo returns the terminator of the present attempt, or noTerminator if the call has ended.
func (c *caller) routedTo() model.TermID {
	if len(c.c.pendingDials) == 0 {
		return noTerminator
	}
	return c.c.pendingDials[0].term
}

func (c *caller) answer(code model.Code) {
	c.call(func() { c.c.handleRouteReply(&model.Msg{Req: c.c.pendingDials[0].req, Code: code}) })
}

func (c *caller) wantRoute(when string, want model.TermID) {
	c.t.Helper()
	if got := c.routedTo(); got != want {
		c.t.Errorf("%s, the call goes to %v, want %v", when, got, want)
	}
}

func TestRouteTimesOutAfterTenSecondsAndACallAfterTwoRoutes(t *testing.T) {
	c := newCaller(t, model.Ziti210, "")
	c.dial()
	c.expire(timerDeadline, 10*sim.Second-1)
	c.wantRoute("before the timeout", c.first)
	if due := c.c.deadlineTimerAt; due != c.now+1 {
		t.Errorf("the timer is due at %v, want %v", due, c.now+1)
	}
	c.expire(timerDeadline, 1)
	c.wantRoute("after it", c.second)
	reply := find(c.expire(timerDeadline, 10*sim.Second), func(e sim.Effect[model.Msg]) bool { return e.Kind == sim.Reply })
	if reply == nil || reply.Msg.Code != model.Timeout {
		t.Errorf("the client gets %+v, want a timeout", reply)
	}
}

func TestFailureMakesATerminatorDearerUntilItIsCredited(t *testing.T) {
	for _, x := range []struct {
		release model.Release
		version string
		lasts   sim.Duration
	}{
		{model.Ziti118, "", 4 * sim.Minute}, {model.Ziti140, "v1.4.3", 4 * sim.Minute},
		{model.Ziti140, "v1.5.0", 2 * sim.Minute}, {model.Ziti210, "", 2 * sim.Minute},
	} {
		c := newCaller(t, x.release, x.version)
		c.dial()
		c.answer(model.Timeout)
		c.answer(model.OK)
		c.now = sim.Time(x.lasts) - 1
		c.dial()
		c.wantRoute(x.version+" before the last credit", c.second)
		c.answer(model.OK)
		c.now++
		c.dial()
		c.wantRoute(x.version+" after it", c.first)
	}
}

func TestSecondAttemptTakesTheSameTerminatorIfItIsStillTheCheapest(t *testing.T) {
	for code, isRepeated := range map[model.Code]bool{model.Timeout: true, model.NotFound: false} {
		c := newCaller(t, model.Ziti210, "")
		c.call(func() { c.c.changeCost(target{term: c.second, created: c.c.db.find(c.second).index}, 2*costOfFailure) })
		c.dial()
		if c.answer(code); isRepeated {
			c.wantRoute("after a timeout", c.first)
		} else {
			c.wantRoute("after the router has denied the terminator", c.second)
		}
	}
}

func TestUnusableTerminatorIsAvoidedForAMinute(t *testing.T) {
	c := newCaller(t, model.Ziti210, "")
	c.c.cfg.SetSwitches(model.SwitchesOf(fixAvoidUnusable))
	c.dial()
	c.answer(model.Unusable)
	c.answer(model.Failed)
	for range 3 { // These failures make the other terminator the dearer one.
		c.dial()
		c.wantRoute("while the mark lasts", c.second)
		c.answer(model.Failed)
		c.answer(model.Failed)
	}
	c.expire(timerDeadline, unusableFor)
	c.dial()
	c.wantRoute("after a minute", c.first)
	c.answer(model.Unusable)
	c.answer(model.Unusable)
	c.dial()
	c.wantRoute("if both have a mark", c.first)
}
