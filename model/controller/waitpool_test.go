package controller

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// crowdedRig leads a cluster of two routers, whose limiter has one place, and that is taken by term 1.
func crowdedRig(t *testing.T) *rig {
	r := &rig{t: t, cfg: testConfig(model.Ziti210), out: sim.NewOutbox[model.Msg](nil), on: map[sim.NodeID]sim.ConnID{}}
	r.cfg.Params.RaftWindowMin, r.cfg.Params.RaftWindowMax = 1, 1
	r.boot()
	r.lead()
	r.connect(rtr4)
	r.request(rtr4, createRequest(1))
	if len(r.log.proposed) != 1 {
		t.Fatalf("%d proposals, want 1", len(r.log.proposed))
	}
	return r
}

func TestParkedCreateWaitsForSlot(t *testing.T) {
	r := crowdedRig(t)
	if r.sent(r.request(rtr4, createRequest(2)), rtr4, model.CreateReply) != nil {
		t.Error("a create in a crowd is refused at once")
	}
	r.now = r.now.Add(300 * sim.Millisecond)
	r.commit()
	if len(r.log.proposed) != 2 {
		t.Fatalf("%d proposals, want 2: the place is free", len(r.log.proposed))
	}
	m := r.sent(r.commit(), rtr4, model.CreateReply)
	if m == nil || m.Code != model.OK || m.N != 300 {
		t.Errorf("answer %+v, want ok after a wait of 300ms", m)
	}
}

func TestParkedCreateTimesOut(t *testing.T) {
	r := crowdedRig(t)
	r.request(rtr4, createRequest(2))
	m := r.sent(r.expire(timerDeadline, maxPoolWait), rtr4, model.CreateReply)
	if m == nil || m.Code != model.Busy || m.N != 1000 {
		t.Errorf("answer %+v, want busy after %s", m, maxPoolWait)
	}
	r.commit()
	if len(r.log.proposed) != 1 {
		t.Error("a create that was refused is written")
	}
}

// TestParkedCreateIsRefusedOnceHopeless: whoever waits is refused as soon as its request could not succeed any more.
func TestParkedCreateIsRefusedOnceHopeless(t *testing.T) {
	for name, change := range map[string]func(r *rig){
		"another leader": func(r *rig) { r.follow(ctl3) },
		"no policy": func(r *rig) {
			r.apply(model.Entry{Verb: model.Unbind, Service: web, Router: rtr4})
			r.commit()
		},
	} {
		r := crowdedRig(t)
		r.request(rtr4, createRequest(2))
		change(r)
		if len(r.c.limiter.pool.ops) > 0 || len(r.log.proposed) > 1 {
			t.Errorf("%s: %d wait, %d proposals", name, len(r.c.limiter.pool.ops), len(r.log.proposed))
		}
	}
}

// TestParkedForwardFreesItsWorker: a forwarded create waits at the leader, and leaves its worker to others.
func TestParkedForwardFreesItsWorker(t *testing.T) {
	r := crowdedRig(t)
	r.connect(ctl1)
	e := createEntry(term(2), ctl1)
	r.deliver(ctl1, model.Msg{Kind: model.Forward, Req: 7, Body: &e})
	if len(r.c.limiter.pool.ops) != 1 || r.c.forwardsOf(ctl1).busyWorkers != 0 {
		t.Fatalf("%d wait, %d workers", len(r.c.limiter.pool.ops), r.c.forwardsOf(ctl1).busyWorkers)
	}
	m := r.sent(r.expire(timerDeadline, maxPoolWait), ctl1, model.ForwardReply)
	if m == nil || m.Code != model.RateLimited || m.N != 1000 || r.c.forwardsOf(ctl1).busyWorkers != 0 {
		t.Errorf("answer %+v with %d workers, want rate-limited", m, r.c.forwardsOf(ctl1).busyWorkers)
	}
}

// TestOnlyCreatesInLargeClustersAreParked: a request that is no create, and any request in a small cluster, is refused
// at once.
func TestOnlyCreatesInLargeClustersAreParked(t *testing.T) {
	r := crowdedRig(t)
	if code := r.ask(); code != model.RateLimited {
		t.Errorf("an operator's write: %v, want rate-limited", code)
	}
	r.cfg.Params.RaftWindowMax = 2
	r.boot()
	r.lead()
	r.connect(rtr4)
	for serial := range uint32(3) {
		m := r.sent(r.request(rtr4, createRequest(serial+1)), rtr4, model.CreateReply)
		if busy := m != nil && m.Code == model.Busy && m.N == 0; busy != (serial == 2) {
			t.Errorf("request %d: %+v", serial, m)
		}
	}
}
