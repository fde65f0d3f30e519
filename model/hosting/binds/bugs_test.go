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

// hangUp ends a channel to an SDK.
func (f *rig) hangUp(conn sim.ConnID) {
	f.open[conn] = false
	f.sdk.Closed(conn)
}

// TestEachBugSwitchChangesOnlyItsCase: what each switch changes, and what it leaves alone. A create or remove is
// answered after 50 ms.
func TestEachBugSwitchChangesOnlyItsCase(t *testing.T) {
	for _, c := range []struct {
		what    string
		bug     model.Bug
		script  func(f *rig)
		creates int
		removes [2]int // requests, without the bug and with it
	}{
		{"a channel closes while a create is under way", 10, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(1020, func() { f.hangUp(1) })
		}, 1, [2]int{1, 0}},
		{"a channel closes when the create was answered", 10, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(1100, func() { f.hangUp(1) })
		}, 1, [2]int{1, 1}},
		{"a channel closes while a later create of a terminator is under way", 10, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(5000, func() { f.sdk.Reconnected() })
			f.At(15_020, func() { f.hangUp(1) })
		}, 2, [2]int{1, 1}},
		{"a listener closes while a create is under way", 10, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(1020, func() { f.sdk.Unbind(1, 1) })
		}, 1, [2]int{1, 1}},
		{"a channel closes: one request for all of it, and another", 11, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 8); f.bind(1, 2, 9) })
			f.At(2000, func() { f.hangUp(1) })
		}, 2, [2]int{1, 2}},
		{"a channel closes while removes wait for room: they are two in the end", 11, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(2000, func() { f.Limit.Window = 0; f.hangUp(1) })
			f.At(3000, func() { f.Limit.Window = 250 })
		}, 1, [2]int{1, 2}},
		{"a listener closes", 11, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(2000, func() { f.sdk.Unbind(1, 1) })
		}, 1, [2]int{1, 1}},
		{"a listener closes while a create is under way", 16, func(f *rig) {
			f.At(1000, func() { f.bind(1, 1, 9) })
			f.At(1020, func() { f.sdk.Unbind(1, 1) })
		}, 1, [2]int{1, 1}},
	} {
		for n, bugs := range []model.Switches{{}, model.BugsOf(c.bug)} {
			f := newRig()
			f.Bugs = bugs
			c.script(f)
			f.Run(sim.Time(10 * sim.Minute))
			if len(f.Creates) != c.creates || len(f.Removes) != c.removes[n] || len(f.sdk.terms) != 0 {
				t.Errorf("%s, bugs %q: %d creates, %d removes, %d entries, want %d, %d, none", c.what, bugs, len(f.Creates),
					len(f.Removes), len(f.sdk.terms), c.creates, c.removes[n])
			}
			if len(f.Limit.Taken) != 0 {
				t.Errorf("%s, bugs %q: %d slots are taken at the end", c.what, bugs, len(f.Limit.Taken))
			}
		}
	}
}

// TestB16CreatesUnderUnknownID is B16: of a terminator that is closed while its create waits for a controller, the
// create goes out all the same, under an id that the registry never had.
func TestB16CreatesUnderUnknownID(t *testing.T) {
	for bugs, creates := range map[model.Switches]int{{}: 0, model.BugsOf(16): 1} {
		f := newRig()
		f.Bugs = bugs
		var id model.TermID
		f.At(900, func() { f.Shut(1) })
		f.At(1000, func() { f.bind(1, 1, 9); id = f.sdk.terms[0].id })
		f.At(2000, func() { f.sdk.Unbind(1, 1) })
		f.At(3000, func() { f.Join(1) })
		f.At(61_000, func() {
			if len(f.Limit.Taken) != 0 {
				t.Errorf("bugs %q: a create that nobody waits for has a slot", bugs)
			}
		})
		f.Run(sim.Time(10 * sim.Minute))
		if len(f.Creates) != creates || len(f.Removes) != 1 || f.Removes[0].Msg.Term != id || len(f.sdk.terms) != 0 {
			t.Errorf("bugs %q: creates %v, removes %v, want %d and one of %d", bugs, f.Creates, f.Removes, creates, id)
		}
		for _, w := range f.Creates {
			if w.Msg.Term == id || w.Msg.Term == 0 || !w.Msg.Term.SDK() {
				t.Errorf("bugs %q: created as %d, known as %d", bugs, w.Msg.Term, id)
			}
		}
	}
}

// TestB16CreateIsDroppedWhenChannelCloses: with B16, a create waits without an id once its terminator is closed. It is
// forgotten when the channel closes, which removes what it finds once more, as it does without the bug.
func TestB16CreateIsDroppedWhenChannelCloses(t *testing.T) {
	for bugs, blank := range map[model.Switches]int{{}: 0, model.BugsOf(16): 1} {
		f := newRig()
		f.Bugs = bugs
		f.At(900, func() { f.Shut(1) })
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() { f.sdk.Unbind(1, 1) })
		f.At(2400, func() {
			if n := len(f.sdk.establishSet); n != blank || n > 0 && !f.sdk.establishSet[0].idCleared {
				t.Errorf("bugs %q: %d creates wait, want %d without an id", bugs, n, blank)
			}
		})
		f.At(2500, func() { f.hangUp(1) })
		f.At(3000, func() { f.Join(1) })
		f.Run(sim.Time(10 * sim.Minute))
		if len(f.Creates) != 0 || len(f.Removes) != 2 || len(f.sdk.terms)+len(f.sdk.establishSet)+len(f.sdk.deleteSet) != 0 {
			t.Errorf("bugs %q: creates %v, removes %v, %d entries", bugs, f.Creates, f.Removes, len(f.sdk.terms))
		}
	}
}

// B30: the first refusal ends a bind, whatever it says.
func TestB30EndsBindAtFirstRefusal(t *testing.T) {
	for want, f := range map[int]*rig{3: newRig(), 1: newRig(model.B30)} {
		f.Replies = false
		f.Answer = func(w hostingtest.Request) {
			f.When(f.Now().Add(50*sim.Millisecond), func() {
				f.sdk.CreateReply(&model.Msg{Term: w.Msg.Term, Code: model.Failed})
			})
		}
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.Run(sim.Time(20 * sim.Minute))
		if len(f.Creates) != want || f.told[len(f.told)-1] != "sdk-closed 1.1" {
			t.Errorf("%d creates, want %d; told %v", len(f.Creates), want, f.told)
		}
	}
}

// bundle are the parts of B31: what happens, and what a router with it and without it ends up with.
var bundle = []struct {
	what       string
	script     func(f *rig)
	less, with string
}{
	{"the entry of a deleted id was replaced meanwhile", func(f *rig) {
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() { f.sdk.Unbind(1, 1) })
		f.At(2010, func() { // no message brings this about: a bind takes over nothing that is being deleted
			old := f.sdk.terms[0]
			f.open[1] = true
			f.sdk.put(&terminator{Bind: core.Bind{Host: 7, Conn: 1, Serial: 2, Service: 1, Index: model.SDKIndex, Listener: 9},
				id: old.id, state: model.Established})
		})
	}, "1.2 established, 2 creates, 1 removes, told 1.2 success", "1.2 established, 1 creates, 1 removes, told 1.1 success"},
	{"two binds of a listener change places", func(f *rig) {
		f.At(1000, func() { f.bind(1, 2, 9) })
		f.At(2000, func() { f.bind(1, 1, 9) })
	}, "1.2 established, 1 creates, 0 removes, told 1.2 success", "1.1 established, 1 creates, 0 removes, told 1.1 success"},
	{"the channel of a bind that ends has no room", func(f *rig) {
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() { f.full = true; f.sdk.Denied(7) })
		f.At(3000, func() { f.full = false })
	}, "nothing, 1 creates, 1 removes, told 1.1 closed", "nothing, 1 creates, 1 removes, told 1.1 success"},
	{"an SDK that has said that it listens gives up before the create is answered", func(f *rig) {
		f.Replies = false
		f.At(1000, func() {
			f.open[1] = true
			f.sdk.Bind(core.Bind{Host: 7, Conn: 1, Serial: 1, Service: 1, Index: model.SDKIndex, Listener: 9, Inspect: true})
			f.sdk.Inspected(1, 1, f.asked[0].Aux, true)
		})
		f.At(70_000, func() { f.Replies = true; f.CreateReply(1, model.OK) })
		f.At(71_000, func() {
			if len(f.asked) > 1 {
				f.sdk.Inspected(1, 1, f.asked[1].Aux, false)
			}
		})
	}, "nothing, 1 creates, 1 removes, told 1.1 inspect", "1.1 established, 1 creates, 0 removes, told 1.1 success"},
	{"the loop finds a channel closed before it is told", func(f *rig) {
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(5000, func() { f.sdk.Reconnected() })
		f.At(10_000, func() { f.Shut(1) })
		f.At(16_000, func() { f.open[1] = false; f.sdk.Closed(1) })
		f.At(17_000, func() { f.Join(1) })
	}, "nothing, 1 creates, 1 removes, told 1.1 success", "nothing, 1 creates, 0 removes, told 1.1 success"},
}

// TestEachPartOfB31Matters: each part of B31 makes a difference of its own.
func TestEachPartOfB31Matters(t *testing.T) {
	for _, c := range bundle {
		for want, f := range map[string]*rig{c.less: newRig(), c.with: newRig(model.B31)} {
			c.script(f)
			f.Run(sim.Time(5 * sim.Minute))
			if got := f.summary(); got != want {
				t.Errorf("%s: bugs %q: %s, want %s", c.what, f.Bugs, got, want)
			}
		}
	}
}

// summary describes the end state: the last terminator, the numbers of requests, and the last message to the SDK.
func (f *rig) summary() string {
	text := "nothing"
	for _, e := range f.sdk.terms {
		text = fmt.Sprintf("%d.%d %s", e.Conn, e.Serial, e.state)
	}
	last := ""
	for _, told := range f.told {
		kind, bind, _ := strings.Cut(told, " ")
		last = bind + " " + kind[strings.LastIndex(kind, "-")+1:]
	}
	return fmt.Sprintf("%s, %d creates, %d removes, told %s", text, len(f.Creates), len(f.Removes), last)
}

// TestEndedSessionClosesOnlyItsBinds: the binds of a session that its controller has deleted end, and no others. With
// B47 a refusal that says to start over is of such a session.
func TestEndedSessionClosesOnlyItsBinds(t *testing.T) {
	mine, other := model.NewToken(2, 1, 7), model.NewToken(3, 1, 7)
	for why, f := range map[string]*rig{"refused": newRig(), "session": newRig(model.B47)} {
		for conn, session := range map[sim.ConnID]model.Token{1: mine, 2: mine, 3: other, 4: 0} {
			f.open[conn] = true
			f.At(1000+float64(conn), func() {
				f.sdk.Bind(core.Bind{Host: 7, Conn: conn, Serial: 1, Service: 1, Index: model.SDKIndex, Session: session,
					Listener: uint64(conn)})
			})
		}
		f.At(2000, func() {
			of := func(_ sim.NodeID, session model.Token) bool { return session.Issuer() == 2 }
			if got := f.sdk.Sessions(of); !slices.Equal(got, []model.Token{mine}) {
				t.Errorf("sessions of controller 2: %v", got)
			}
			f.sdk.Ended(mine)
		})
		f.At(3000, func() {
			f.sdk.CreateReply(&model.Msg{Term: f.sdk.terms[0].id, Code: model.Failed, Flags: model.StartOver})
		})
		f.Run(sim.Time(10 * sim.Second))
		if len(f.sdk.terms) != 1 || f.sdk.terms[0].Session != 0 {
			t.Errorf("%d binds are left", len(f.sdk.terms))
		}
		if told := strings.Join(f.told, ", "); !strings.HasSuffix(told, "sdk-closed 1.1, sdk-closed 2.1, sdk-closed 3.1") {
			t.Errorf("told %s", told)
		}
		if states := f.changes(); !strings.Contains(states, "->deleting session") || !strings.HasSuffix(states, "->absent "+why) {
			t.Errorf("%s: %s", why, states)
		}
	}
}
