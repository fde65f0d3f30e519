package binds

import (
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// With the fix for S64, as in ziti-next, a router waits after each refused removal, twice as long as before, up to
// 30 s. If a removal is not answered at all, it waits for the timeout, or with S66's fix for the scan.
func TestPauseBetweenRemovals(t *testing.T) {
	type fixes = []model.Suspect
	for _, c := range []struct {
		release       model.Release
		fixes         fixes
		refused       bool
		least, most   int          // requests within five minutes
		second, after sim.Duration // when the second request comes: from, to
	}{
		{model.Ziti210, nil, true, 6000, 7300, 0, 100 * sim.Millisecond}, // the real router: 6001 to 7242
		{model.ZitiNext, nil, true, 12, 25, 500 * sim.Millisecond, 2100 * sim.Millisecond},
		{model.Ziti210, nil, false, 72, 72, 5 * sim.Second, 5100 * sim.Millisecond}, // the real router: 72
		{model.ZitiNext, nil, false, 2, 3, 2 * sim.Minute, 3 * sim.Minute},
		{model.Ziti210, fixes{64}, true, 12, 25, 500 * sim.Millisecond, 2100 * sim.Millisecond},
		{model.Ziti210, fixes{64, 66}, true, 12, 25, 500 * sim.Millisecond, 2100 * sim.Millisecond},
		{model.Ziti210, fixes{11, 66}, true, 45, 65, 5 * sim.Second, 6100 * sim.Millisecond},
		{model.Ziti210, fixes{66}, false, 2, 3, 2 * sim.Minute, 3 * sim.Minute},
	} {
		f := newRigOf(c.release)
		f.fixes = c.fixes
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() {
			f.Replies = false
			f.Answer = func(hostingtest.Request) {
				if k := len(f.Removes); c.refused {
					f.When(f.Now().Add(50*sim.Millisecond), func() { f.RemoveReply(k, model.Failed) })
				}
			}
			f.sdk.Unbind(1, 1)
		})
		f.Run(sim.Time(5 * sim.Minute))
		if n := len(f.Removes); n < c.least || n > c.most {
			t.Fatalf("%+v: %d requests", c, n)
		}
		if wait := f.Removes[1].At.Sub(f.Removes[0].At); wait < c.second || wait > c.after {
			t.Errorf("%+v: the second request came after %s", c, wait)
		}
	}
}

func TestFixForS67RepeatsOnlyRemovalsOfLostChannel(t *testing.T) {
	for lost, want := range map[sim.NodeID]int{1: 2, 2: 1} {
		f := newRig()
		f.fixes = []model.Suspect{fixRemoveWithoutTimeout, fixResendLostRemoves}
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() { f.Replies = false; f.sdk.Unbind(1, 1) })
		f.At(3000, func() { f.sdk.Disconnected(lost) })
		f.Run(sim.Time(4 * sim.Second))
		if len(f.Removes) != want || len(f.Limit.Taken) != 1 {
			t.Errorf("channel %d: %d removals hold %d slots, want %d and 1", lost, len(f.Removes), len(f.Limit.Taken), want)
		}
	}
}

func TestTickRepeatsProbes(t *testing.T) {
	for fix, want := range map[model.Suspect]int{0: 1, fixBackOff: 5} {
		f := newRig()
		f.fixes, f.open[1] = []model.Suspect{fix}, true
		f.At(1000, func() { f.sdk.Bind(core.Bind{Host: 7, Conn: 1, Serial: 1, Service: 1, Inspect: true}) })
		f.Run(sim.Time(50 * sim.Second))
		if len(f.asked) != want {
			t.Errorf("with %v: %d probes, want %d", fix, len(f.asked), want)
		}
	}
}
