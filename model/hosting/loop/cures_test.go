package loop

import (
	"testing"

	"gyre/internal/ziti/testkit/hostingtest"
	"gyre/model"
	"gyre/model/hosting/core"
	"gyre/sim"
)

// fixedEnv switches on the fix for one suspect.
type fixedEnv struct {
	core.Env
	fix model.Suspect
}

func (e fixedEnv) Cured(s model.Suspect) bool { return s == e.fix }

// When all controllers restart, the router loses its channels in any order. The fix for S15 repeats a create once,
// when its own channel is lost.
func TestFixForS15RepeatsOnlyCreatesOfLostChannel(t *testing.T) {
	withFix := func(env core.Env) core.Registry { return latest(fixedEnv{env, fixResendLostCreates}) }
	for _, order := range [][]sim.NodeID{{1, 2, 3}, {2, 1, 3}, {2, 3, 1}} {
		f := hostingtest.New(withFix, 1, model.DefaultParams())
		f.Leader = 1
		f.Join(1)
		f.Reg.Host(core.Key{Service: 1})
		f.Run(sim.Time(5 * sim.Second))
		want := 1
		for _, ctrl := range order {
			f.Lose(ctrl)
			f.Reg.CtrlEvent(core.Disconnected, ctrl)
			f.Run(f.Now().Add(sim.Millisecond))
			if ctrl == f.Leader {
				want++
			}
			if got := f.Count("create-attempt"); got != want {
				t.Errorf("order %v: %d creates after the loss of channel %d, want %d", order, got, ctrl, want)
			}
		}
	}
}

// The loop has no tick, so a removal whose create is never answered waits for the scan.
func TestFixForS62MakesRemovalWaitForItsCreate(t *testing.T) {
	validate := func(f *hostingtest.Router) { f.Reg.Valid(f.Creates[0].Msg.Term) }
	for _, c := range []struct {
		what string
		fix  model.Suspect
		at5s func(f *hostingtest.Router)
		want sim.Duration
	}{
		{"without the fix", 0, func(*hostingtest.Router) {}, 4 * sim.Second},
		{"answered", fixRemoveWaitsForCreate, func(f *hostingtest.Router) { f.CreateReply(1, model.OK) }, 5 * sim.Second},
		{"validated", fixRemoveWaitsForCreate, validate, sim.Minute},
	} {
		withFix := func(env core.Env) core.Registry { return latest(fixedEnv{env, c.fix}) }
		f := hostingtest.New(withFix, 1, model.DefaultParams())
		f.Leader = 1
		f.Join(1)
		f.Reg.Host(core.Key{Service: 1})
		f.At(4000, func() { f.Reg.Close(core.Key{Service: 1}) })
		f.At(5000, func() { c.at5s(f) })
		f.Run(sim.Time(2 * sim.Minute))
		if got := sim.Duration(f.Removes[0].At); got != c.want {
			t.Errorf("%s: the removal is sent at %s, want %s", c.what, got, c.want)
		}
	}
}

// A router that has lost its disk has lost its count of starts too. To its registry, this is the first one.
func TestFixForS36RecoversTheIDOfAWipedRouter(t *testing.T) {
	withFix := func(env core.Env) core.Registry { return latest(fixedEnv{env, fixComputeIDs}) }
	f := hostingtest.New(withFix, 1, model.DefaultParams())
	f.Leader = 1
	f.Join(1)
	f.Reg.Host(core.Key{Service: 1})
	f.Run(sim.Time(5 * sim.Second))
	first := f.Creates[0].Msg
	if f.Life() != 1 || first.Flags&model.On == 0 {
		t.Fatalf("in start %d, the first create does not depend on the absence of another row: %+v", f.Life(), first)
	}
	lost := model.NewTermID(f.Self(), 7, 7)
	f.Reg.CreateReply(1, &model.Msg{Kind: model.CreateReply, Req: first.Req, Term: first.Term, Code: model.Mismatch,
		Index: uint64(lost)})
	f.Run(sim.Time(10 * sim.Second))
	if last := f.Creates[len(f.Creates)-1].Msg; last.Term != lost {
		t.Errorf("the last create is for %v, want the id of the row, %v", last.Term, lost)
	}
}
