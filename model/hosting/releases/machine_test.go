package releases_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// hostMachine drives a registry beside the set of keys that should be hosted. Every request that leaves the router is
// answered when and how rapid says, or never.
type hostMachine struct {
	f       *hostingtest.Router
	release model.Release
	hosted  map[core.Key]bool
	made    map[model.TermID]core.Key // whose id it is, once it has been one's
	creates int                       // answered, in order of sending
	removes int
	gave    map[core.Key]bool // given up: before ziti-2.1.0, after a quarter of an hour in vain
	living  []model.TermID    // entries that are not being deleted
	told    int               // lines of the log that have been looked at
}

// TestRegistryMachine: whatever is hosted, closed, answered, lost and reconnected, a registry has an entry for each
// key it should host and has not given up, and no living one for any other; it never gives an id to two keys, never
// calls invalid what it has, and lets every job of the pool end. ziti-2.1.0 is right, in the end, once all is well.
func TestRegistryMachine(t *testing.T) {
	for _, release := range []model.Release{model.Ziti100, model.Ziti118, model.Ziti210} {
		t.Run(fmt.Sprint(release), func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) { runStateMachine(rt, release, nil) })
		})
	}
}

// runStateMachine runs one rapid state-machine test of a release's registry. A non-nil mistake plants a bug that
// the test should find.
func runStateMachine(rt *rapid.T, release model.Release, mistake func(m *mistaken)) {
	m := &hostMachine{release: release, hosted: map[core.Key]bool{}, gave: map[core.Key]bool{}, made: map[model.TermID]core.Key{}}
	params := model.DefaultParams()
	params.RecentlyRemoved = 10 * sim.Second // how long sessions spin; 5 minutes of it take too much time
	m.f = newRouter(release, sim.Seed(rapid.Uint64().Draw(rt, "seed")), params)
	m.f.Limit.Window = rapid.IntRange(1, 8).Draw(rt, "window")
	f := m.f
	if mistake != nil {
		wrong := &mistaken{Registry: f.Reg}
		mistake(wrong)
		f.Reg = wrong
	}
	key := rapid.Custom(func(t *rapid.T) core.Key {
		return core.Key{
			Service: model.ServiceID(rapid.IntRange(1, 4).Draw(t, "service")), Index: uint16(rapid.IntRange(0, 1).Draw(t, "index")),
		}
	})
	ctrl := rapid.Custom(func(t *rapid.T) sim.NodeID { return sim.NodeID(rapid.IntRange(1, 3).Draw(t, "ctrl")) })
	code := rapid.SampledFrom([]model.Code{model.OK, model.OK, model.Busy, model.Failed, 0}) // 0 is no answer
	do := func(call func()) { f.When(f.Now(), call); f.Run(f.Now()) }
	rt.Repeat(map[string]func(*rapid.T){
		"host": func(rt *rapid.T) {
			if k := key.Draw(rt, "key"); !m.hosted[k] { // the router never asks twice
				m.hosted[k] = true
				delete(m.gave, k)
				do(func() { f.Reg.Host(k) })
			}
		},
		"close": func(rt *rapid.T) {
			k := key.Draw(rt, "key")
			delete(m.hosted, k)
			do(func() { f.Reg.Close(k) })
		},
		"answer": func(rt *rapid.T) { m.answer(code.Draw(rt, "code")) },
		"answer all": func(*rapid.T) {
			for range len(f.Creates) + len(f.Removes) - m.creates - m.removes { // what is asked meanwhile waits
				m.answer(model.OK)
			}
		},
		"wait":      func(rt *rapid.T) { f.Run(f.Now().Add(sim.Duration(rapid.IntRange(0, 5_000_000).Draw(rt, "span")))) },
		"wait long": func(rt *rapid.T) { f.Run(f.Now().Add(sim.Duration(rapid.IntRange(0, 400).Draw(rt, "s")) * sim.Second)) },
		"join":      func(rt *rapid.T) { c := ctrl.Draw(rt, "to"); do(func() { f.Join(c) }) },
		"lose": func(rt *rapid.T) {
			if c := ctrl.Draw(rt, "of"); f.Ctrls[c].Connected {
				do(func() { f.Lose(c); f.Reg.CtrlEvent(core.Disconnected, c) })
			}
		},
		"shut": func(rt *rapid.T) {
			if c := ctrl.Draw(rt, "of"); f.Ctrls[c].Registered {
				do(func() { f.Shut(c); f.Reg.CtrlEvent(core.Disconnected, c) })
			}
		},
		"lead": func(rt *rapid.T) {
			c := ctrl.Draw(rt, "who")
			do(func() { f.Leader = c; f.Reg.CtrlEvent(core.LeaderChanged, c) })
		},
		"sessions": func(rt *rapid.T) {
			c := ctrl.Draw(rt, "from")
			do(func() { f.Reg.SessionsRemoved(c, []model.Token{0, model.NewToken(c, 1, 1)}) })
		},
		"validate": func(rt *rapid.T) {
			if len(m.living) > 0 {
				m.validate(rt, rapid.SampledFrom(m.living).Draw(rt, "id"))
			}
		},
		"": func(rt *rapid.T) { m.check(rt, release == model.Ziti210) },
	})
	m.checkConvergence(rt)
}

// answer answers the oldest request that has none.
func (m *hostMachine) answer(code model.Code) {
	f := m.f
	create := m.creates < len(f.Creates) && (m.removes == len(f.Removes) || f.Creates[m.creates].At <= f.Removes[m.removes].At)
	switch {
	case create:
		m.creates++
		if code != 0 {
			f.When(f.Now(), func() { f.CreateReply(m.creates, code) })
		}
	case m.removes < len(f.Removes):
		m.removes++
		if code != 0 {
			f.When(f.Now(), func() { f.RemoveReply(m.removes, code) })
		}
	}
	f.Run(f.Now())
}

// check looks at the entries. Before ziti-2.1.0 the listener makes one call after the other, and each waits for what it
// leads to, so only at rest do the entries match what is hosted.
func (m *hostMachine) check(rt *rapid.T, match bool) {
	living := map[core.Key]int{}
	any := map[core.Key]bool{}
	last := model.TermID(0)
	m.living = m.living[:0]
	m.f.Reg.Entries(func(id model.TermID, key core.Key, state model.State) {
		if id <= last || id.Router() != m.f.Self() {
			rt.Fatalf("entry %d after %d", id, last)
		}
		last = id
		if k, ok := m.made[id]; ok && k != key {
			rt.Fatalf("id %d is of %v, and was of %v", id, key, k)
		}
		m.made[id] = key
		any[key] = true
		if state != model.Deleting {
			living[key]++
			m.living = append(m.living, id)
		}
	})
	for key, n := range living {
		if match && (!m.hosted[key] || n > 1) {
			rt.Fatalf("%v: hosted %v, %d living entries", key, m.hosted[key], n)
		}
	}
	for _, l := range m.f.Log[m.told:] {
		if l.Kind == "give-up" && m.release != model.Ziti210 {
			m.gave[m.made[m.f.ID(l.Text)]] = true
		}
	}
	m.told = len(m.f.Log)
	for key := range m.hosted {
		if match && !any[key] && !m.gave[key] {
			rt.Fatalf("%v is hosted, and has no entry\n%s", key, m.f.Text())
		}
	}
	if len(m.f.Errors) > 0 {
		rt.Fatal(m.f.Errors)
	}
}

// validate asks for an entry, as a controller does. It is no part of check, for it changes what it asks for: what is
// valid is established from then on.
func (m *hostMachine) validate(rt *rapid.T, id model.TermID) {
	f := m.f
	f.When(f.Now(), func() {
		if !f.Reg.Valid(id) {
			rt.Fatalf("entry %d of %v is invalid, and is hosted", id, m.made[id])
		}
	})
	f.Run(f.Now())
}

// checkConvergence runs for an hour with a leader that accepts every request, and then checks that no job is left
// and the entries match what is hosted. In ziti-2.1.0 all must be established.
func (m *hostMachine) checkConvergence(rt *rapid.T) {
	f := m.f
	f.Answer = func(w hostingtest.Request) {
		k, n := len(f.Creates), len(f.Removes)
		f.When(f.Now().Add(20*sim.Millisecond), func() {
			switch w.Msg.Kind {
			case model.CreateRequest:
				f.CreateReply(k, model.OK)
			case model.RemoveRequest:
				f.RemoveReply(n, model.OK)
			}
		})
	}
	f.When(f.Now(), func() { f.Leader = 1; f.Join(1) })
	f.Run(f.Now().Add(sim.Hour))
	m.check(rt, true)
	if len(f.Workers.Running)+len(f.Workers.Waiting) > 0 {
		rt.Fatalf("%d jobs run and %d wait", len(f.Workers.Running), len(f.Workers.Waiting))
	}
	if m.release != model.Ziti210 {
		return
	}
	keys := []core.Key{}
	f.Reg.Entries(func(id model.TermID, key core.Key, state model.State) {
		keys = append(keys, key)
		if state != model.Established {
			rt.Fatalf("at rest, entry %d of %v is %s", id, key, state)
		}
	})
	slices.SortFunc(keys, func(a, b core.Key) int {
		return cmp.Or(cmp.Compare(a.Service, b.Service), cmp.Compare(a.Index, b.Index))
	})
	if want := keysOf(m.hosted); !slices.Equal(keys, want) {
		rt.Fatalf("at rest it has %v, and hosts %v", keys, want)
	}
}

func keysOf(set map[core.Key]bool) []core.Key {
	cache := map[core.Key]model.TermID{}
	for key := range set {
		cache[key] = 1
	}
	return core.SortedKeys(cache)
}
