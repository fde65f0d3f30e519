package binds

import (
	"testing"

	"gyre/model"
	"gyre/sim"
)

// newSilentRig returns a rig with the given fixes, whose controller answers only when the test says so.
func newSilentRig(fixes ...model.Suspect) *rig {
	f := newRig()
	f.fixes, f.Replies = fixes, false
	return f
}

func TestRemovalWaitsForTheLastCreate(t *testing.T) {
	fixed := []model.Suspect{fixRemoveWaitsForCreate, fixBackOff, fixRemoveWithoutTimeout}
	for _, c := range []struct {
		what      string
		fixes     []model.Suspect
		at3s      func(f *rig)
		sentAt    sim.Duration
		confirmed bool
	}{
		{"without the fix", fixed[1:], func(*rig) {}, 2 * sim.Second, false},
		{"the last create succeeds", fixed, func(f *rig) { f.CreateReply(2, model.OK) }, 3 * sim.Second, true},
		{"the last create fails", fixed, func(f *rig) { f.CreateReply(2, model.Failed) }, 3 * sim.Second, false},
		{"an earlier create succeeds", fixed, func(f *rig) { f.CreateReply(1, model.OK) }, 32 * sim.Second, false},
		{"a controller validates", fixed, func(f *rig) { f.sdk.Validate(f.sdk.terms[0].id, true, 1) }, 32 * sim.Second, false},
	} {
		f := newSilentRig(c.fixes...)
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(1500, func() { f.sdk.queueEstablish(f.sdk.terms[0]); f.sdk.Turn() })
		f.At(2000, func() { f.sdk.Unbind(1, 1) })
		f.At(3000, func() { c.at3s(f) })
		f.Run(sim.Time(sim.Minute))
		if len(f.Removes) != 1 {
			t.Fatalf("%s: %d removals", c.what, len(f.Removes))
		}
		at, confirmed := sim.Duration(f.Removes[0].At), f.Removes[0].Msg.Body.(*model.TermList).Made[0]
		if at != c.sentAt || confirmed != c.confirmed {
			t.Errorf("%s: sent at %s, confirmed %v; want %s, %v", c.what, at, confirmed, c.sentAt, c.confirmed)
		}
	}
}

func TestTakeoverSendsTheCreateThatIsOwed(t *testing.T) {
	unsent := func(f *rig) { f.Limit.Window = 0; f.bind(1, 1, 9) }
	inFlight := func(f *rig) { f.bind(1, 1, 9) }
	established := func(f *rig) { inFlight(f); f.At(1100, func() { f.CreateReply(1, model.OK) }) }
	stale := func(f *rig) { f.sdk.terms[0].recreateNeeded = true }
	for _, c := range []struct {
		what               string
		first, then        func(f *rig)
		answers            bool // the first create after the takeover
		creates, withoutIt int
	}{
		{"not sent yet", unsent, nil, false, 1, 0},
		{"in flight", inFlight, nil, true, 1, 1},
		{"established", established, nil, false, 1, 1},
		{"established with other values", established, stale, false, 2, -1},
		{"in flight with other values", inFlight, stale, false, 1, -1},
		{"answered with other values", inFlight, stale, true, 2, -1},
	} {
		for i, fixes := range [][]model.Suspect{{fixReconcileCreate, fixRemoveWaitsForCreate}, {fixReconcileCreate}, nil} {
			want := []int{c.creates, c.creates, c.withoutIt}[i]
			if want < 0 {
				continue // Only a router with the fix compares values.
			}
			f := newSilentRig(fixes...)
			f.At(1000, func() { c.first(f) })
			if c.then != nil {
				f.At(1500, func() { c.then(f) })
			}
			f.At(2000, func() { f.Limit.Window = 1; f.bind(2, 1, 9) })
			if c.answers {
				f.At(3000, func() { f.CreateReply(1, model.OK) })
			}
			f.Run(sim.Time(50 * sim.Second))
			if len(f.Creates) != want || len(f.sdk.terms) != 1 {
				t.Errorf("%s, with %v: %d creates of %d terminators, want %d of 1", c.what, fixes, len(f.Creates),
					len(f.sdk.terms), want)
			}
		}
	}
}

func TestFixForS63RefusesTakeoverFromClosedConnection(t *testing.T) {
	for fix, want := range map[model.Suspect]int{0: 1, fixUnusableTerminators: 2} {
		f := newSilentRig(fix)
		f.At(1000, func() { f.bind(1, 1, 9) })
		f.At(2000, func() { f.open[1] = false; f.bind(2, 1, 9) })
		f.Run(sim.Time(3 * sim.Second))
		if got := len(f.sdk.terms); got != want {
			t.Errorf("with %v: %d terminators, want %d", fix, got, want)
		}
	}
}
