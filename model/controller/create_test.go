package controller

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// hello tells the controller which release rtr4 runs.
func (r *rig) hello(release model.Release) []sim.Effect[model.Msg] {
	return r.deliver(rtr4, model.Msg{Kind: model.PeerHello, Aux: uint64(release), Index: 1})
}

func TestCreateHandlerDependsOnReleasesAndRequester(t *testing.T) {
	const silent = model.None
	signs := model.BugsOf(model.B55) // a controller with B55 signs every session
	own, sdk := createRequest(1), hosted(1, web, 0)
	ownDark := createRequest(1)
	ownDark.Service = dark
	for _, c := range []struct {
		name               string
		controller, router model.Release
		bugs               model.Switches
		request            model.Msg
		reply, why         model.Code
	}{
		{"old router, signed sessions", model.Ziti180, model.Ziti110, signs, own, model.OK, model.None},
		{"SDK at an old router, signed sessions", model.Ziti180, model.Ziti110, signs, sdk, model.Failed, model.Unauthorized},
		{"SDK at a new router, signed sessions", model.Ziti180, model.Ziti180, signs, sdk, model.OK, model.None},
		{"SDK at an old router", model.Ziti180, model.Ziti110, model.BugsOf(), sdk, model.OK, model.None},
		{"router without a policy", model.Ziti180, model.Ziti180, model.BugsOf(), ownDark, silent, model.InvalidService},
		{"SDK without a policy", model.Ziti180, model.Ziti180, model.BugsOf(), hosted(1, dark, 0), model.Failed, model.InvalidService},
		{"SDK with another controller's session", model.Ziti180, model.Ziti180, model.BugsOf(),
			hosted(1, web, model.NewToken(ctl1, 1, 1)), model.Failed, model.NotFound},
	} {
		r := newRig(t, c.controller)
		r.cfg.SetSwitches(c.bugs)
		r.lead()
		r.connect(rtr4)
		r.hello(c.router)
		effects := r.request(rtr4, c.request)
		if len(r.log.proposed) > 0 {
			effects = r.commit()
		}
		if reply, why := r.code(effects, model.CreateReply), r.why(effects); reply != c.reply || why != c.why {
			t.Errorf("%s: reply %v because %v, want %v because %v", c.name, reply, why, c.reply, c.why)
		}
	}
}

func TestCreateWithIDOfAnotherServiceIsRefused(t *testing.T) {
	for _, request := range []model.Msg{createRequest(1), hosted(1, web, 0)} {
		r := newRig(t, model.Ziti180)
		r.lead()
		r.connect(rtr4)
		e := createEntry(request.Term, ctl1)
		e.Service = mail
		r.apply(e)
		effects := r.request(rtr4, request)
		if reply, why := r.code(effects, model.CreateReply), r.why(effects); reply != model.Failed || why != model.Mismatch {
			t.Errorf("SDK %v: reply %v because %v", request.Term.SDK(), reply, why)
		}
	}
}
