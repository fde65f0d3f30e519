package controller

import (
	"testing"

	"gyre/model"
)

// A session that has ended for lack of heartbeats is unknown to whoever asks for it later.
func TestIdleSessionIsForgotten(t *testing.T) {
	r := newRig(t, model.Ziti100)
	r.cfg.SetSwitches(model.BugsOf(model.B03))
	r.lead()
	r.connect(rtr4)
	r.request(rtr4, model.Msg{Kind: model.Authenticate, Req: 3})
	r.request(rtr4, createRequest(1))
	token := r.sent(r.commit(), rtr4, model.CreateReply).Token
	ask := model.Msg{Kind: model.ValidateSessions, Body: &model.TokenList{Tokens: []model.Token{token}}}
	if r.sent(r.request(rtr4, ask), rtr4, model.SessionRemoved) != nil {
		t.Error("a new session is unknown")
	}
	r.expire(timerIdle, idleTimeout)
	if r.sent(r.request(rtr4, ask), rtr4, model.SessionRemoved) == nil {
		t.Error("the session is still known")
	}
}
