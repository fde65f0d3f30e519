package controller

import (
	"testing"

	"gyre/model"
	"gyre/model/raftlog"
	"gyre/sim"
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

func bootStandalone(t *testing.T, disk *sim.Disk[model.Msg]) *rig {
	r := newRig(t, model.Ziti210)
	r.cfg.Standalone, r.cfg.Controllers, r.cfg.Voters = true, []sim.NodeID{ctl2}, 1
	r.c = newController(r.cfg, ctl2)
	r.c.log = raftlog.New(ctl2, r.cfg, r.c)
	r.step(sim.Input[model.Msg]{Kind: sim.Boot, Life: 1, Disk: disk})
	return r
}

func TestCrashLosesAStandaloneWriteOnlyBeforeItsFirstEffect(t *testing.T) {
	r, e := bootStandalone(t, &sim.Disk[model.Msg]{}), createEntry(term(1), ctl2)
	queued := r.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpEntry, Body: &e}})
	timer := find(queued, func(e sim.Effect[model.Msg]) bool { return e.Kind == sim.Arm })
	before := copyDisk(&r.disk)
	for n := range len(r.expire(timer.Timer, timer.After)) + 1 {
		disk := copyDisk(before)
		r.save(disk, n)
		if exists := bootStandalone(t, disk).c.db.find(e.Term) != nil; exists != (n > 0) {
			t.Errorf("after %d effects the terminator exists: %t", n, exists)
		}
	}
}
