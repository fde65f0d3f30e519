package controller

import (
	"testing"

	"gyre/model"
)

func TestStandaloneControllerAnnouncesNoLeaderAndQueuesAHundredWrites(t *testing.T) {
	r := newRig(t, model.Ziti210)
	r.cfg.Standalone = true
	r.boot()
	r.lead()
	if hello := r.sent(r.connect(rtr4), rtr4, model.CtrlAddresses); hello == nil || hello.Flags != 0 {
		t.Errorf("the handshake is %+v", hello)
	}
	for serial := range uint32(102) {
		m := r.sent(r.request(rtr4, createRequest(serial+1)), rtr4, model.CreateReply)
		if busy := m != nil && m.Code == model.Busy; busy != (serial == 101) {
			t.Errorf("request %d: %+v", serial, m)
		}
	}
}
