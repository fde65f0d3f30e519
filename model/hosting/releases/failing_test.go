package releases_test

import (
	"slices"
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/model/hosting/releases"
	"gyre/sim"
)

// loops are the releases with a run loop, one of each package and profile.
var loops = []model.Release{model.Ziti140Pre, model.Ziti180, model.Ziti210}

// established returns a router with n established terminators after 15 s. Nobody answers from then on.
func established(release model.Release, seed sim.Seed, n int) *hostingtest.Router {
	f := hostingtest.New(func(env core.Env) core.Registry { return releases.New(release, env) }, seed, model.DefaultParams())
	f.Replies, f.Leader = true, 1
	f.At(0, func() { f.Join(1) })
	f.At(1000, func() {
		for i := range n {
			f.Reg.Host(core.Key{Service: model.ServiceID(i + 1)})
		}
	})
	f.Run(sim.Time(15 * sim.Second))
	f.Replies = false
	return f
}

// TestWorkerTakesNextJobBeforeRetryIsQueued: a worker whose remove has failed takes the next job before the run loop
// queues the retry. So there is one job in the queue, never two, and no second worker starts.
func TestWorkerTakesNextJobBeforeRetryIsQueued(t *testing.T) {
	for _, release := range loops {
		f := established(release, 1, 2)
		f.At(20_000, func() { f.Reg.Close(core.Key{Service: 1}) })
		f.At(21_000, func() { f.Reg.Close(core.Key{Service: 2}) })
		f.At(22_000, func() { f.RemoveReply(1, model.Busy) })
		f.Run(sim.Time(23 * sim.Second))
		if len(f.Removes) != 2 || f.Removes[1].Msg.Term == f.Removes[0].Msg.Term || f.Workers.Total != 1 {
			t.Errorf("release %d: %d removes, %d workers, want 2 and 1", release, len(f.Removes), f.Workers.Total)
		}
	}
}

// TestSimultaneousFailuresAreBatched: two removes fail at the same instant. If the first worker has no other job, it
// blocks, and the run loop queues each terminator by itself. If it has one, the loop comes later, and finds both.
func TestSimultaneousFailuresAreBatched(t *testing.T) {
	for _, release := range loops {
		for _, c := range []struct {
			queued bool
			want   []int // terminators of the requests that follow
		}{{false, []int{1, 1}}, {true, []int{1, 2}}} {
			f := established(release, 1, 4)
			closing := func(ms float64, service model.ServiceID) {
				f.At(ms, func() { f.Reg.Close(core.Key{Service: service}) })
			}
			closing(20_000, 1) // occupies the only worker
			closing(21_000, 2)
			closing(21_100, 3)
			f.At(21_500, func() { f.RemoveReply(1, model.OK) }) // two workers send the two requests that have waited
			if c.queued {
				closing(22_000, 4)
			}
			f.At(23_000, func() {
				f.RemoveReply(2, model.Busy)
				f.RemoveReply(3, model.Busy)
			})
			f.Run(sim.Time(24 * sim.Second))
			var sizes []int
			for _, r := range f.Removes[3:] {
				n := 1
				if list, many := r.Msg.Body.(*model.TermList); many {
					n = len(list.Terms)
				}
				sizes = append(sizes, n)
			}
			if !slices.Equal(sizes, c.want) {
				t.Errorf("release %d, a job waits %v: requests for %v terminators, want %v", release, c.queued, sizes, c.want)
			}
		}
	}
}

// TestClosedChannelFailsWaitingRemoves: when a channel is closed for good, the removes that wait for a reply over it
// fail at once. After a mere loss of the connection they wait for their timeout.
func TestClosedChannelFailsWaitingRemoves(t *testing.T) {
	for _, release := range loops {
		f := established(release, 1, 1)
		f.At(20_000, func() { f.Reg.Close(core.Key{Service: 1}) })
		f.At(21_000, func() {
			f.Join(2)
			f.Shut(1)
			f.Reg.(core.Waiter).ChannelClosed(1)
		})
		f.Run(sim.Time(22 * sim.Second))
		if len(f.Removes) != 2 || f.Removes[1].At != sim.Time(21*sim.Second) || f.Removes[1].Ctrl != 2 {
			t.Errorf("release %d: removes %v, want a second one at 21 s to controller 2", release, f.Removes)
		}
	}
}
