package releases_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// clock is a row of the clockwork: what a registry does, to the millisecond, computed by hand from the constants of
// OpenZiti at the revision of the release. The releases of a row do the same.
type clock struct {
	name     string
	source   string // where the numbers come from
	releases []model.Release
	script   func(f *hostingtest.Router)
	until    float64 // seconds
	want     string  // lines of the kinds that are in it, one after the other
}

var (
	blocking = []model.Release{model.Ziti100, model.Ziti110, model.Ziti118}
	machines = []model.Release{model.Ziti140Pre, model.Ziti140, model.Ziti180}
)

// start registers the leader, controller 1, and hosts service 1 at 1 s.
func start(f *hostingtest.Router) {
	f.Leader = 1
	f.At(0, func() { f.Join(1) })
	f.At(0, func() { f.Reg.CtrlEvent(core.LeaderChanged, 1) })
	f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
}

// answered is start with every request answered after 50 ms.
func answered(f *hostingtest.Router) {
	f.Replies = true
	start(f)
}

// with answers creates with a code after 50 ms.
func with(f *hostingtest.Router, code model.Code) {
	f.Answer = func(w hostingtest.Request) {
		if k := len(f.Creates); w.Msg.Kind == model.CreateRequest {
			f.When(f.Now().Add(50*sim.Millisecond), func() { f.CreateReply(k, code) })
		}
	}
}

func clocks() []clock {
	return append(append(retryCases(), deleteCases()...), append(reestablishCases(), idCacheCases()...)...)
}

// retryCases returns the timing cases for failed creates. The first attempt is at 1 s. From then on OpenZiti waits
// for the answer and backs off, or scans once a minute.
func retryCases() []clock {
	return []clock{
		{"no answer", "backoff from 5 s by 1.5 after waits of 10 s (fabric.go, establishTerminatorWithRetry): 11+5, " +
			"26+7.5, 43.5+11.25, 64.75+16.875, 91.625+25.3125, ...; 677.65+288.3 is beyond 901", blocking,
			start, 1000, `
1.000 create-sent T1 #1 c1
16.000 create-sent T1 #2 c1
33.500 create-sent T1 #3 c1
54.750 create-sent T1 #4 c1
81.625 create-sent T1 #5 c1
116.937 create-sent T1 #6 c1
164.906 create-sent T1 #7 c1
231.859 create-sent T1 #8 c1
327.289 create-sent T1 #9 c1
465.433 create-sent T1 #10 c1
667.650 create-sent T1 #11 c1
677.650 give-up T1`},
		{"no answer", "scan each minute of what is older than 2 min (hosted.go, scanForRetries): 120-1 is not, 180-1 is; " +
			"300-180 is not, 360-180 is", machines,
			start, 600, `
1.000 create-sent T1 #1 c1
180.000 create-sent T1 #2 c1
360.000 create-sent T1 #3 c1
540.000 create-sent T1 #4 c1`},
		{"refused", "a failure waits for the scan as a lost answer does (HandleCreateTerminatorResponse)", machines,
			func(f *hostingtest.Router) { start(f); with(f, model.Failed) }, 200, `
1.000 create-sent T1 #1 c1
180.000 create-sent T1 #2 c1`},
		{"busy", "busy is sent again at once: 50 ms there and back", machines,
			func(f *hostingtest.Router) { start(f); with(f, model.Busy) }, 1.2, `
1.000 create-sent T1 #1 c1
1.050 create-sent T1 #2 c1
1.100 create-sent T1 #3 c1
1.150 create-sent T1 #4 c1
1.200 create-sent T1 #5 c1`},
		{"the slot of a lost answer", "slots older than 30 s, looked at every 30 s (rate_limiter.go): 30-1 is not, 60-1 is",
			machines, start, 100, `
60.000 limiter-expired `},
		{"no controller", "no timer is armed; the tick of the minute (run)", machines,
			func(f *hostingtest.Router) {
				f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
				f.At(20000, func() { f.Establish(1) })
			}, 200, `
60.000 create-sent T1 #1 c1`},
		{"the answer comes late", "an answer after the scan's attempt counts all the same", machines,
			func(f *hostingtest.Router) {
				start(f)
				f.At(181000, func() { f.CreateReply(1, model.OK) })
			}, 600, `
1.000 create-sent T1 #1 c1
180.000 create-sent T1 #2 c1`},
	}
}

// deleteCases returns the timing cases for removes. Service 1 is established at 1.05 s and closed at 10 s.
func deleteCases() []clock {
	closing := func(f *hostingtest.Router) {
		start(f)
		with(f, model.OK)
		f.At(10000, func() { f.Reg.Close(core.Key{Service: 1}) })
	}
	return []clock{
		{"a delete without answer", "SendForReply for 5 s, then again at once (RemoveTerminatorsRateLimited)", machines,
			closing, 26, `
10.000 remove-sent #1 c1 T1
15.000 remove-sent #2 c1 T1
20.000 remove-sent #3 c1 T1
25.000 remove-sent #4 c1 T1`},
		{"a delete that fails", "again at once, 50 ms there and back", machines,
			func(f *hostingtest.Router) {
				closing(f)
				create := f.Answer
				f.Answer = func(w hostingtest.Request) {
					create(w)
					if k := len(f.Removes); w.Msg.Kind == model.RemoveRequest {
						f.When(f.Now().Add(50*sim.Millisecond), func() { f.RemoveReply(k, model.Failed) })
					}
				}
			}, 10.11, `
10.000 remove-sent #1 c1 T1
10.050 remove-sent #2 c1 T1
10.100 remove-sent #3 c1 T1`},
		{"a delete that finds the controller busy", "a backoff of the limiter, and again at once", machines,
			func(f *hostingtest.Router) {
				closing(f)
				create := f.Answer
				f.Answer = func(w hostingtest.Request) {
					create(w)
					if k := len(f.Removes); w.Msg.Kind == model.RemoveRequest {
						f.When(f.Now().Add(50*sim.Millisecond), func() { f.RemoveReply(k, model.Busy) })
					}
				}
				f.At(10110, func() { f.Say("backoffs", "%d", f.Limit.Backoffs) })
			}, 10.12, `
10.000 remove-sent #1 c1 T1
10.050 remove-sent #2 c1 T1
10.100 remove-sent #3 c1 T1
10.110 backoffs 2`},
		{"a delete that is not answered", "removed once, whatever comes (fabric.go, tunnelTerminator.Close, parent of " +
			"4085c3200)", []model.Release{model.Ziti100, model.Ziti110},
			closing, 60, `
10.000 remove-sent #1 c1 T1`},
		{"batches", "50 ids a request (evaluateDeleteQueue); the limiter is looked at every 10 ms while it is full; " +
			"the pool has one worker, and starts another when that takes a job and leaves one", machines,
			func(f *hostingtest.Router) {
				f.Replies = true
				start(f)
				for i := range 119 {
					f.At(2000, func() { f.Reg.Host(core.Key{Service: model.ServiceID(i + 2)}) })
				}
				f.At(20000, func() {
					f.Limit.Window = 0
					for i := range 120 {
						f.Reg.Close(core.Key{Service: model.ServiceID(i + 1)})
					}
				})
				f.At(29991, func() { f.Limit.Window = 250 })
			}, 40, `
30.000 remove 50
30.050 remove 50
30.050 remove 20`},
	}
}

// reestablishCases returns the timing cases for recreating terminators after a reconnect. Service 1 is established
// at 1.05 s.
func reestablishCases() []clock {
	flap := func(f *hostingtest.Router, ctrl sim.NodeID, down, up float64) {
		f.At(down, func() { f.Lose(ctrl); f.Reg.CtrlEvent(core.Disconnected, ctrl) })
		f.At(up, func() { f.Regain(ctrl); f.Reg.CtrlEvent(core.Reconnected, ctrl) })
	}
	return []clock{
		{"the leader is lost and back", "flip at once, then 10 s (HandleReestablish)", machines,
			func(f *hostingtest.Router) { answered(f); flap(f, 1, 60000, 61000) }, 100, `
1.000 create-sent T1 #1 c1
61.000 reestablish 1
71.000 create-sent T1 #2 c1`},
		{"any channel is back", "every flag is cleared, then 10 s (HandleReconnect); the runner is busy with its round for " +
			"the first connect until 10 s, so the next one ends at 20 s", blocking,
			func(f *hostingtest.Router) {
				answered(f)
				f.At(5000, func() { f.Join(2) })
				f.At(60000, func() { f.Reg.CtrlEvent(core.Reconnected, 2) })
			}, 100, `
1.000 create-sent T1 #1 c1
20.000 create-sent T1 #2 c1
70.000 create-sent T1 #3 c1`},
		{"a follower is lost and back", "nothing while the leader is connected", machines,
			func(f *hostingtest.Router) {
				answered(f)
				f.At(0, func() { f.Join(2) })
				flap(f, 2, 60000, 61000)
			}, 200, `
1.000 create-sent T1 #1 c1`},
		{"another leads", "a change of leader alone is nothing, and neither is a new channel", machines,
			func(f *hostingtest.Router) {
				answered(f)
				f.At(60000, func() { f.Lose(1); f.Reg.CtrlEvent(core.Disconnected, 1) })
				f.At(70000, func() { f.Leader = 2; f.Reg.CtrlEvent(core.LeaderChanged, 2) })
				f.At(80000, func() { f.Join(2) })
			}, 300, `
1.000 create-sent T1 #1 c1`},
		{"validated in time", "what a controller asks about in the 10 s is established again", machines,
			func(f *hostingtest.Router) {
				answered(f)
				flap(f, 1, 60000, 61000)
				f.At(65000, func() { f.Reg.Valid(f.ID("T1")) })
			}, 200, `
1.000 create-sent T1 #1 c1
61.000 reestablish 1`},
		{"two come back", "without a leader each runs its own: the second finds nothing established", machines,
			func(f *hostingtest.Router) {
				f.Replies = true
				f.At(0, func() { f.Join(1); f.Join(2) })
				f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
				flap(f, 1, 60000, 61000)
				flap(f, 2, 60000, 64000)
			}, 200, `
1.000 create-sent T1 #1 c1
61.000 reestablish 1
71.000 create-sent T1 #2 c1`},
		{"the second outlasts the first", "established again at 66 s, flipped again at 67 s, asked for at 77 s", machines,
			func(f *hostingtest.Router) {
				f.Replies = true
				f.At(0, func() { f.Join(1); f.Join(2) })
				f.At(1000, func() { f.Reg.Host(core.Key{Service: 1}) })
				flap(f, 1, 60000, 61000)
				f.At(66000, func() { f.Reg.Valid(f.ID("T1")) })
				flap(f, 2, 60000, 67000)
			}, 200, `
1.000 create-sent T1 #1 c1
61.000 reestablish 1
67.000 reestablish 1
71.000 create-sent T1 #2 c1`},
	}
}

// idCacheCases returns the cases for the cache of terminator ids. Service 1 has three terminators from 1 s on.
func idCacheCases() []clock {
	three := func(f *hostingtest.Router) {
		f.Replies = true
		f.Leader = 1
		f.At(0, func() { f.Join(1) })
		f.At(1000, func() {
			for i := range uint16(3) {
				f.Reg.Host(core.Key{Service: 1, Index: i})
			}
		})
	}
	return []clock{
		{"several of one service", "one id for each (HostService); the loop wakes for every second", []model.Release{
			model.Ziti140Pre, model.Ziti180}, three, 60, `
1.000 create-sent T1 #1 c1
1.000 create-sent T2 #2 c1
1.000 create-sent T3 #3 c1`},
		{"several of one service", "one id for all (GetCachedTerminatorId): the set has one entry for the first two, and " +
			"another when the third is queued", []model.Release{model.Ziti140}, three, 60, `
1.000 create-sent T1 #1 c1
1.000 create-sent T1 #2 c1`},
		{"one of several is closed", "who is not in the registry any more is not removed (queueRemoveTerminatorSync); the " +
			"last one is", []model.Release{model.Ziti140},
			func(f *hostingtest.Router) {
				three(f)
				f.At(10000, func() { f.Reg.Close(core.Key{Service: 1, Index: 0}) })
				f.At(20000, func() { f.Reg.Close(core.Key{Service: 1, Index: 2}) })
			}, 60, `
20.000 remove-sent #1 c1 T1`},
	}
}

// TestTimingMatchesConstants: releases and cases without a recording do what their constants say.
func TestTimingMatchesConstants(t *testing.T) {
	for _, c := range clocks() {
		for _, release := range c.releases {
			t.Run(fmt.Sprintf("%s/%d", c.name, release), func(t *testing.T) {
				params := model.DefaultParams()
				params.RetryJitter = 0
				f := newRouter(release, 1, params)
				c.script(f)
				f.Run(sim.Time(c.until * 1e6))
				if got := lines(f, c.want); got != c.want {
					t.Errorf("got%s\nwant%s\nsince %s", got, c.want, c.source)
				}
				if len(f.Errors) > 0 {
					t.Error(f.Errors)
				}
			})
		}
	}
}

// lines returns what was logged of the kinds that another text has. A kind remove is a request by how many it has.
func lines(f *hostingtest.Router, like string) string {
	var kinds []string
	for line := range strings.Lines(like) {
		if words := strings.Fields(line); len(words) > 1 {
			kinds = append(kinds, words[1])
		}
	}
	var b strings.Builder
	for _, l := range f.Log {
		kind, text := l.Kind, l.Text
		if kind == "remove-sent" && slices.Contains(kinds, "remove") {
			kind, text = "remove", fmt.Sprint(strings.Count(text, ",")+1)
		}
		if slices.Contains(kinds, kind) {
			fmt.Fprintf(&b, "\n%d.%03d %s %s", l.At/1e6, l.At/1000%1000, kind, text)
		}
	}
	return b.String()
}

// A router that starts again with the cache it saved asks for the rows it has; ziti-1.8.0 saves none (B28).
func TestRestartReusesCachedIDs(t *testing.T) {
	for release, want := range map[model.Release]int{
		model.Ziti100: 0, model.Ziti110: 0, model.Ziti118: 0, model.Ziti140Pre: 0, model.Ziti140: 1, model.Ziti180: 0,
		model.Ziti210: 0,
	} {
		f := newRouter(release, 1, model.DefaultParams())
		f.Reg.Host(core.Key{Service: 9}) // takes the first id, and the cache forgets it
		f.Reg.Close(core.Key{Service: 9})
		answered(f)
		f.Run(sim.Time(10 * sim.Second))
		cache := f.Reg.IDCache()
		if len(cache) != want {
			t.Errorf("release %d saves %d ids, want %d", release, len(cache), want)
		}
		if want == 0 {
			continue
		}
		again := newRouter(release, 2, model.DefaultParams())
		again.Reg.Boot(cache)
		again.Reg.Host(core.Key{Service: 1})
		again.Reg.Host(core.Key{Service: 2})
		var ids []model.TermID
		again.Reg.Entries(func(id model.TermID, _ core.Key, _ model.State) { ids = append(ids, id) })
		first := core.SortedKeys(cache)[0]
		if len(ids) != 2 || !slices.Contains(ids, cache[first]) || first.Service != 1 {
			t.Errorf("release %d: ids %v after a restart, want %d and another", release, ids, cache[first])
		}
	}
}

// The wait after the first failure is 5 s, half up or down (cenkalti/backoff, RandomizationFactor 0.5).
func TestFirstBackoffHasJitter(t *testing.T) {
	for _, release := range blocking {
		low, high := sim.Never, sim.Time(0)
		for seed := sim.Seed(1); seed <= 400; seed++ {
			f := newRouter(release, seed, model.DefaultParams())
			start(f)
			f.Run(sim.Time(20 * sim.Second))
			low, high = min(low, f.Creates[1].At), max(high, f.Creates[1].At)
		}
		if low < 13_500_000 || low > 13_600_000 || high > 18_500_000 || high < 18_400_000 {
			t.Errorf("release %d: the second attempt is at %s to %s, want 13.5s to 18.5s", release, low, high)
		}
	}
}
