package binds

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

// rig is a router with channels to SDKs around the registry. It implements core.SDKEnv.
type rig struct {
	*hostingtest.Router
	sdk     *registry
	open    map[sim.ConnID]bool // the channels
	full    bool                // the channels to SDKs have no room
	told    []string
	decided map[uint64]string
	asked   []model.Msg
	fixes   []model.Suspect // that are switched on
}

func newRig(bugs ...model.Bug) *rig { return newRigOf(model.Ziti210, bugs...) }

// newRigOf returns a scripted router with the SDK registry of a release and these bugs. Its one controller
// connects at time 0 and accepts every request.
func newRigOf(release model.Release, bugs ...model.Bug) *rig {
	f := &rig{open: map[sim.ConnID]bool{}, decided: map[uint64]string{}}
	hostingtest.New(func(env core.Env) core.Registry {
		f.Router = env.(*hostingtest.Router)
		f.sdk = New(release, f).(*registry)
		return asRegistry{r: f.sdk}
	}, 1, model.DefaultParams())
	for _, b := range bugs {
		f.Bugs = f.Bugs.With(b)
	}
	f.Replies = true
	f.At(0, func() { f.Join(1) })
	return f
}

func (f *rig) Cured(s model.Suspect) bool { return slices.Contains(f.fixes, s) }
func (f *rig) Open(conn sim.ConnID) bool  { return f.open[conn] }
func (f *rig) Decided(ticket uint64, valid, decided bool) {
	f.decided[ticket] = fmt.Sprintf("valid=%v decided=%v", valid, decided)
}

// Tell implements core.SDKEnv. It logs a message to the SDK, or fails if the test has closed or filled the
// channel.
func (f *rig) Tell(conn sim.ConnID, m model.Msg) model.Code {
	switch {
	case !f.open[conn]:
		return model.NoChannel
	case f.full:
		return model.TooBusy
	}
	f.told = append(f.told, fmt.Sprintf("%s %d.%d", m.Kind, conn, m.Req))
	if m.Kind == model.SDKInspect {
		f.asked = append(f.asked, m)
	}
	return model.OK
}

// asRegistry lets the scripted router drive the registry as if it was the one of the router's own services.
type asRegistry struct {
	core.Registry // nil: nothing else is called
	r             *registry
}

func (a asRegistry) Boot(map[core.Key]model.TermID)         { a.r.Boot() }
func (a asRegistry) CtrlEvent(core.Event, sim.NodeID)       {}
func (a asRegistry) Expire(timer uint32)                    { a.r.Expire(timer) }
func (a asRegistry) Run(job model.Msg)                      { a.r.Run(job) }
func (a asRegistry) CreateReply(_ sim.NodeID, m *model.Msg) { a.r.CreateReply(m) }
func (a asRegistry) RemoveReply(_ sim.NodeID, m *model.Msg) { a.r.RemoveReply(m) }

func (f *rig) bind(conn sim.ConnID, serial, listener uint64) {
	f.open[conn] = true
	f.sdk.Bind(core.Bind{Host: 7, Conn: conn, Serial: serial, Service: 1, Index: model.SDKIndex, Session: 1, Listener: listener})
}

func (f *rig) changes() string { return strings.Join(f.Changes(), ", ") }

const up = "absent->establishing bind, establishing->established created"

// TestSDKBinds drives the registry through what the recorded timelines do not show.
func TestSDKBinds(t *testing.T) {
	for _, c := range []struct {
		what     string
		script   func(f *rig)
		creates  int
		removes  int
		states   string // of the registry's entries
		told     string // at the end of what SDKs were told
		duration float64
	}{
		{"an old SDK binds again: the earlier bind is a duplicate", func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 0) })
			f.At(2000, func() { f.bind(1, 2, 0) })
		}, 2, 1, up + ", absent->establishing bind, established->deleting duplicate, " +
			"establishing->established created, deleting->absent removed", "sdk-bind-success 1.2", 10_000},
		{"an older bind of a listener comes late", func(f *rig) {
			f.At(1000, func() { f.bind(1, 2, 9) })
			f.At(2000, func() { f.bind(1, 1, 9) })
		}, 1, 0, up, "sdk-connected 1.2, sdk-bind-success 1.2", 10_000},
		{"a new channel takes the terminator over, and the old one closes", func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(2000, func() { f.bind(2, 1, 9) })
			f.At(3000, func() { f.open[1] = false; f.sdk.Closed(1) })
		}, 1, 0, up, "sdk-closed 1.1, sdk-connected 2.1, sdk-bind-success 2.1", 10_000},
		{"a listener whose terminator is being deleted gets another", func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(2000, func() { f.sdk.Unbind(1, 1) })
			f.At(2010, func() { f.bind(1, 2, 9) })
		}, 2, 1, up + ", established->deleting unbind, absent->establishing bind, deleting->absent removed, " +
			"establishing->established created", "sdk-bind-success 1.2", 10_000},
		{"a channel closes: one request for all of it", func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 8); f.bind(1, 2, 9) })
			f.At(2000, func() { f.open[1] = false; f.sdk.Closed(1) })
		}, 2, 1, "", "", 10_000},
		{"the second reconnect in a row finds nothing established", func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(5000, func() { f.sdk.Reconnected() })
			f.At(6000, func() { f.sdk.Reconnected() })
		}, 2, 0, up + ", established->establishing reconnect, establishing->established created", "sdk-bind-success 1.1", 30_000},
	} {
		f := newRig()
		c.script(f)
		f.Run(sim.Time(c.duration * 1000))
		if len(f.Creates) != c.creates || len(f.Removes) != c.removes {
			t.Errorf("%s: %d creates, %d removes, want %d and %d", c.what, len(f.Creates), len(f.Removes), c.creates, c.removes)
		}
		if have := f.changes(); c.states != "" && have != c.states {
			t.Errorf("%s: states\n%s\nwant\n%s", c.what, have, c.states)
		}
		if told := strings.Join(f.told, ", "); !strings.HasSuffix(told, c.told) {
			t.Errorf("%s: told %s, want ... %s", c.what, told, c.told)
		}
	}
}

// TestThirdRefusalEndsBind: what says nothing about retrying is borne twice, two to three minutes apart; the third time
// the bind ends and its SDK is told. A refusal that says not to retry ends it at once. Neither sends a delete.
func TestThirdRefusalEndsBind(t *testing.T) {
	for _, c := range []struct {
		flags   model.Flags
		creates int
		at      sim.Duration
	}{
		{0, 3, 6 * sim.Minute},
		{model.StartOver, 1, 1050 * sim.Millisecond},
		{model.NotRetriable, 1, 1050 * sim.Millisecond},
	} {
		f := newRig()
		f.Replies = false
		f.Answer = func(w hostingtest.Request) {
			f.When(f.Now().Add(50*sim.Millisecond), func() {
				f.sdk.CreateReply(&model.Msg{Term: w.Msg.Term, Code: model.Failed, Flags: c.flags})
			})
		}
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.Run(sim.Time(20 * sim.Minute))
		last := f.Log[len(f.Log)-1]
		if len(f.Creates) != c.creates || len(f.Removes) != 0 || !strings.HasSuffix(last.Text, "->absent refused") {
			t.Errorf("hint %d: %d creates, %d removes, at the end %s", c.flags, len(f.Creates), len(f.Removes), last.Text)
		}
		if got := last.At.Sub(0); got < c.at || got > c.at+sim.Minute+sim.Second {
			t.Errorf("hint %d: ended after %s", c.flags, got)
		}
		if f.told[len(f.told)-1] != "sdk-closed 1.1" {
			t.Errorf("hint %d: told %v", c.flags, f.told)
		}
	}
}

// TestSDKThatDoesNotListenLosesTerminator: an SDK that says no, or nothing for ten minutes, loses its terminator; one
// that says yes keeps it.
func TestSDKThatDoesNotListenLosesTerminator(t *testing.T) {
	for _, c := range []struct {
		what    string
		answer  func(f *rig, m model.Msg)
		state   string
		inspect int
	}{
		{"yes", func(f *rig, m model.Msg) { f.sdk.Inspected(1, m.Req, m.Aux, true) }, "established created", 1},
		{"no", func(f *rig, m model.Msg) { f.sdk.Inspected(1, m.Req, m.Aux, false) }, "absent removed", 1},
		// Asked at the bind and at each minute tick, up to the first that is more than ten minutes later.
		{"nothing", func(*rig, model.Msg) {}, "absent removed", 11},
	} {
		f := newRig()
		f.At(1000, func() {
			f.open[1] = true
			f.sdk.Bind(core.Bind{Host: 7, Conn: 1, Serial: 1, Service: 1, Index: model.SDKIndex, Listener: 9, Inspect: true})
		})
		f.At(1100, func() {
			for _, m := range slices.Clone(f.asked) {
				c.answer(f, m)
			}
		})
		f.Run(sim.Time(15 * sim.Minute))
		if states := f.changes(); !strings.HasSuffix(states, c.state) || len(f.asked) != c.inspect {
			t.Errorf("%s: asked %d times, want %d; %s", c.what, len(f.asked), c.inspect, states)
		}
	}
}

// TestValidationAsksSDKExceptAfterCreate: after a create the registry's word will do; else the SDK is asked and has 10
// s.
func TestValidationAsksSDKExceptAfterCreate(t *testing.T) {
	f := newRig()
	f.At(1000, func() {
		f.open[1] = true
		f.sdk.Bind(core.Bind{Host: 7, Conn: 1, Serial: 1, Service: 1, Index: model.SDKIndex, Listener: 9, Inspect: true})
	})
	var id model.TermID
	f.At(2000, func() {
		m := f.asked[0]
		f.sdk.Inspected(1, m.Req, m.Aux, true)
		id = f.sdk.terms[0].id
		f.sdk.Validate(id, true, 1)
		f.sdk.Validate(id+1, true, 2)
		f.sdk.Validate(id, false, 3)
	})
	f.At(14000, func() { f.sdk.Validate(id, false, 4) })
	f.At(14010, func() {
		m := f.asked[len(f.asked)-1]
		f.sdk.Inspected(1, m.Req, m.Aux, false)
	})
	f.Run(sim.Time(20 * sim.Second))
	want := map[uint64]string{1: "valid=true decided=true", 2: "valid=false decided=true", 3: "valid=true decided=false",
		4: "valid=false decided=true"}
	if fmt.Sprint(f.decided) != fmt.Sprint(want) {
		t.Errorf("have %v, want %v", f.decided, want)
	}
	if len(f.sdk.terms) != 0 || len(f.Removes) != 0 {
		t.Error("what its SDK does not know leaves the registry, and the controller deletes the row")
	}
}

// TestCloseNoticeIsRetriedWhenChannelIsFull: a bind's end that finds the SDK's channel full is told when there is room,
// at the next turn.
func TestCloseNoticeIsRetriedWhenChannelIsFull(t *testing.T) {
	f := newRig()
	f.At(1000, func() { f.bind(1, 1, 9) })
	f.At(2000, func() { f.full = true; f.bind(2, 1, 9) })
	f.At(30000, func() { f.full = false })
	f.Run(sim.Time(61 * sim.Second))
	if told := strings.Join(f.told, ", "); !strings.HasSuffix(told, "sdk-closed 1.1") {
		t.Errorf("told %s", told)
	}
}

// TestWorkerTakesNextJobBeforeRetryIsQueued: as in the registry of the router's own services, a worker whose remove has
// failed takes the next job before the run loop queues the retry.
func TestWorkerTakesNextJobBeforeRetryIsQueued(t *testing.T) {
	f := newRig()
	f.At(1000, func() { f.bind(1, 1, 8); f.bind(1, 2, 9) })
	f.At(2000, func() { f.Replies = false; f.sdk.Unbind(1, 1) })
	f.At(3000, func() { f.sdk.Unbind(1, 2) })
	f.At(4000, func() { f.RemoveReply(1, model.Busy) })
	f.Run(sim.Time(5 * sim.Second))
	if len(f.Removes) != 2 || f.Removes[1].Msg.Term == f.Removes[0].Msg.Term || f.Workers.Total != 1 {
		t.Errorf("%d removes, %d workers, want 2 and 1", len(f.Removes), f.Workers.Total)
	}
}

// TestRetriesInPairs: one request removes all terminators of a channel that has closed. If it fails, the worker puts
// them back one by one, and the run loop takes two at a time.
func TestRetriesInPairs(t *testing.T) {
	f := newRig()
	f.At(1000, func() {
		for i := range uint64(10) {
			f.bind(1, i+1, i+1)
		}
	})
	f.At(2000, func() { f.Replies = false; f.hangUp(1) })
	f.At(3000, func() { f.Replies = true; f.RemoveReply(1, model.Busy) })
	f.Run(sim.Time(10 * sim.Second))
	if len(f.Removes) != 6 || len(f.sdk.terms) != 0 {
		t.Errorf("%d removes, %d entries, want one of ten and five of two, and none", len(f.Removes), len(f.sdk.terms))
	}
}
