package loop

import (
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

func latest(env core.Env) core.Registry { return New(model.Ziti210, env) }

// hosted returns a router that is connected to the leader and has n established terminators, after one minute.
func hosted(n int) *hostingtest.Router {
	f := hostingtest.New(latest, 5, model.DefaultParams())
	f.Replies = true
	f.Leader = 1
	f.Join(1)
	for i := range n {
		f.Reg.Host(core.Key{Service: model.ServiceID(i + 1)})
	}
	f.Run(sim.Time(sim.Minute))
	return f
}

// TestQuietCostsNothing: when every terminator is established, no timer is armed and nothing changes.
func TestQuietCostsNothing(t *testing.T) {
	f := hosted(20)
	f.Run(sim.Time(3 * sim.Minute)) // the last minute tick found nothing to do
	if len(f.Armed) != 0 || f.States()[model.Established] != 20 {
		t.Fatalf("%d timers armed, states %v", len(f.Armed), f.States())
	}
	hash := func() uint64 {
		c := sim.NewState(f.Now())
		f.Reg.Canon(c)
		return c.Sum()
	}
	before := hash()
	f.Run(f.Now().Add(5 * sim.Hour))
	if hash() != before {
		t.Error("the canonical state changes although nothing happens")
	}
}

// TestSkippedTicksChangeNothing: the model arms the minute tick only if the tick can find something to do. A router
// that takes it every minute does the same at the same times.
func TestSkippedTicksChangeNothing(t *testing.T) {
	for seed := sim.Seed(1); seed <= 20; seed++ {
		lazy := hostingtest.New(latest, seed, model.DefaultParams())
		lazy.Soak(seed, nil)
		eager := hostingtest.New(latest, seed, model.DefaultParams())
		eager.Soak(seed, func() {
			if r := eager.Reg.(*registry); r.timerAt[scanClock] == sim.Never {
				r.Expire(r.timer(scanClock))
			}
		})
		if lazy.Text() != eager.Text() {
			t.Fatalf("seed %d: lazy\n%s\neager\n%s", seed, lazy.Text(), eager.Text())
		}
	}
}

// TestS16cLosesRequestForPass is S16c: a request for a pass gets lost if the re-establish goroutine has just decided to
// end.
func TestS16cLosesRequestForPass(t *testing.T) {
	f := hosted(1)
	r := f.Reg.(*registry)
	f.At(70000, func() { r.tryReestablish() })
	f.Run(sim.Time(81999 * sim.Millisecond))
	if f.Count("reestablish") != 1 || r.phase != ending && r.passRunning {
		t.Fatalf("%d passes, phase %d", f.Count("reestablish"), r.phase)
	}
	f.At(90000, func() {
		r.phase, r.passRunning = ending, true // between its last look and its end
		r.tryReestablish()
		r.Task(model.Msg{Kind: model.Task, Aux: passEnded})
	})
	f.Run(sim.Time(3 * sim.Minute))
	if f.Count("reestablish") != 1 || !r.passRequested || r.passRunning {
		t.Errorf("%d passes, required %v, running %v", f.Count("reestablish"), r.passRequested, r.passRunning)
	}
}

// TestS16bOverwritesLostLeader is S16b: the leader is lost after a pass was asked for, and before it is stored that the
// leader is connected. When the leader is back, nobody asks for a pass.
func TestS16bOverwritesLostLeader(t *testing.T) {
	f := hosted(1)
	f.At(70000, func() {
		f.Lose(1)
		f.Reg.CtrlEvent(core.Disconnected, 1)
		f.Regain(1)
		f.Reg.CtrlEvent(core.Reconnected, 1)
		f.Lose(1)
		f.Reg.CtrlEvent(core.Disconnected, 1) // before the task that stores true
	})
	f.At(100000, func() {
		f.Regain(1)
		f.Reg.CtrlEvent(core.Reconnected, 1)
	})
	f.Run(sim.Time(5 * sim.Minute))
	if n := f.Count("reestablish"); n != 1 {
		t.Errorf("%d passes", n)
	}
}

// TestS11RetriesDeleteWithoutDelay is S11: a delete that fails is sent again at once, for as long as it fails.
func TestS11RetriesDeleteWithoutDelay(t *testing.T) {
	f := hosted(2)
	f.Replies = false
	f.Answer = func(w hostingtest.Request) {
		if w.Msg.Kind == model.RemoveRequest {
			k := len(f.Removes)
			f.When(f.Now().Add(10*sim.Millisecond), func() { f.RemoveReply(k, model.Failed) })
		}
	}
	f.At(70000, func() { f.Reg.Close(core.Key{Service: 1}) })
	f.Run(sim.Time(71 * sim.Second))
	if n := len(f.Removes); n != 101 || f.Limit.Backoffs != 0 {
		t.Errorf("%d removes in a second, %d backoffs", n, f.Limit.Backoffs)
	}
}

// TestS20ScanRepeatsInflightDelete is S20: OpenZiti does not keep the time of a delete, so a scan sends another while
// one is under way.
func TestS20ScanRepeatsInflightDelete(t *testing.T) {
	f := hosted(1)
	f.Run(sim.Time(5*sim.Minute - sim.Second))
	f.Replies = false
	f.Workers.Total, f.Workers.Idle = 2, 2 // a pool with one worker would let the second wait for the first
	f.Reg.Close(core.Key{Service: 1})
	f.Run(f.Now().Add(2 * sim.Second))
	if len(f.Removes) != 2 || f.Removes[1].At != sim.Time(5*sim.Minute) {
		t.Errorf("removes %v", f.Removes)
	}
}

// TestS30WorkerSleepsThroughConnect is S30: a worker that finds no controller sleeps up to a minute, even if one
// connects.
func TestS30WorkerSleepsThroughConnect(t *testing.T) {
	f := hosted(1)
	f.At(70000, func() {
		f.Shut(1)
		f.Reg.Close(core.Key{Service: 1})
	})
	f.At(90000, func() { f.Join(1) })
	f.Run(sim.Time(4 * sim.Minute))
	// 10 ms doubling: eleven sleeps are 20.47 s.
	if len(f.Removes) != 1 || f.Removes[0].At != sim.Time(70*sim.Second+10*2047*sim.Millisecond) {
		t.Errorf("%d removes, at %s", len(f.Removes), f.Removes[0].At)
	}
}

// TestS27RetryLeaksLimiterSlot is S27: a retry overwrites the limiter slot of the attempt before, which only the sweep
// frees.
func TestS27RetryLeaksLimiterSlot(t *testing.T) {
	f := hostingtest.New(latest, 5, model.DefaultParams())
	f.Leader = 1
	f.Join(1)
	f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
	f.At(3500, func() { // a re-establish pass of long ago may queue it again
		r := f.Reg.(*registry)
		r.Post(core.QueueEstablish, r.terms[0], 0)
		r.Turn()
	})
	f.At(4000, func() { f.CreateReply(2, model.OK) })
	f.Run(sim.Time(5 * sim.Second))
	if len(f.Creates) != 2 || len(f.Limit.Taken) != 1 {
		t.Errorf("%d creates, %d slots", len(f.Creates), len(f.Limit.Taken))
	}
}

// TestBlockedDeleteTimesOut: a delete waits for room in the channel's queue until the request times out.
func TestBlockedDeleteTimesOut(t *testing.T) {
	f := hosted(1)
	f.At(70000, func() {
		f.Lose(1)
		for range 16 {
			f.Send(1, model.Msg{Kind: model.Heartbeat})
		}
		f.Reg.Close(core.Key{Service: 1})
	})
	f.At(72000, func() { f.Regain(1) })
	f.Run(sim.Time(75 * sim.Second))
	if len(f.Removes) != 1 || f.Removes[0].At != sim.Time(72*sim.Second+10*sim.Millisecond) &&
		f.Removes[0].At != sim.Time(72*sim.Second) {
		t.Errorf("removes %v", f.Removes)
	}
}

// TestUnusedCachedIDsArePruned: a terminator gets the id that it had before the restart. Ids that nobody uses leave the
// cache after four hours.
func TestUnusedCachedIDsArePruned(t *testing.T) {
	f := hostingtest.New(latest, 5, model.DefaultParams())
	r := f.Reg.(*registry)
	kept, lost := model.NewTermID(9, 7, 1), model.NewTermID(9, 7, 2)
	r.Boot(map[core.Key]model.TermID{{Service: 1}: kept, {Service: 2}: lost})
	f.Reg.Host(core.Key{Service: 1})
	f.Run(sim.Time(5 * sim.Hour))
	if i, found := r.find(kept); !found || r.terms[i].key.Service != 1 {
		t.Error("the cached id was not used")
	}
	if len(r.idCache) != 1 || r.idCache[core.Key{Service: 1}] != kept || r.IDCache() != nil {
		t.Errorf("cache %v", r.idCache)
	}
}

func BenchmarkReestablish(b *testing.B) {
	for b.Loop() {
		f := hostingtest.New(latest, 5, model.DefaultParams())
		f.Replies, f.Leader = true, 1
		f.Join(1)
		for i := range 15000 {
			f.Reg.Host(core.Key{Service: model.ServiceID(i)})
		}
		f.Run(sim.Time(sim.Minute))
		f.Log = nil
		f.Lose(1)
		f.Reg.CtrlEvent(core.Disconnected, 1)
		f.Regain(1)
		f.Reg.CtrlEvent(core.Reconnected, 1)
		f.Run(sim.Time(5 * sim.Minute))
		if f.States()[model.Established] != 15000 {
			b.Fatal(f.States())
		}
	}
}
