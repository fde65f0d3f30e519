package sdk_test

import (
	"slices"
	"testing"

	"gyre/model"
	"gyre/sim"
)

// sentOf returns the messages of one kind that have gone to routers.
func (r *rig) sentOf(kind model.Kind) []model.Msg {
	return slices.DeleteFunc(slices.Clone(r.sent), func(m model.Msg) bool { return m.Kind != kind })
}

func TestBindSaysHowTheSDKCanBeInspected(t *testing.T) {
	for want, r := range map[model.Flags]*rig{
		model.Inspectable:              newRig(),
		model.Inspectable | model.Full: newRig(model.AnswersOldWay),
		0:                              newRigOf(model.JVMClient, model.BugsOf()),
	} {
		r.up(5)
		if got := r.sent[0].Flags; got != want {
			t.Errorf("flags %v, want %v", got, want)
		}
	}
}

func TestDialSucceedsOnlyForABindThatExists(t *testing.T) {
	r := newRig()
	r.up(5)
	r.deliver(5, model.Msg{Kind: model.SDKDial, Req: 1, Aux: 8})
	r.deliver(5, model.Msg{Kind: model.SDKDial, Req: 2, Aux: 9})
	if a, b := r.sent[1], r.sent[2]; a.Code != model.OK || a.Aux != 8 || b.Code != model.Failed || b.Aux != 9 {
		t.Errorf("answers %v and %v", a, b)
	}
}

func TestInputsOfAnEarlierChannelOrAnUnknownBindAreIgnored(t *testing.T) {
	r := newRig()
	r.up(5)
	r.deliver(4, model.Msg{Kind: model.SDKClosed, Req: 1})
	r.step(sim.Input[model.Msg]{Kind: sim.Down, From: 2, Conn: 4})
	for _, kind := range []model.Kind{model.SDKConnected, model.SDKBindSuccess, model.SDKClosed} {
		r.deliver(5, model.Msg{Kind: kind, Req: 7})
	}
	r.want(t, "0s listener on=true", "0s dial", "0s sdk-bind 1")
}

func TestBuggyClientKeepsAnUnansweredBindWhenItsListenerCloses(t *testing.T) {
	for answered, unbinds := range map[bool]int{true: 1, false: 0} {
		r := newRig(model.LeavesLateBinds)
		r.up(5)
		if answered {
			r.deliver(5, model.Msg{Kind: model.SDKConnected, Req: 1})
		}
		r.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpUnbind}})
		if got := len(r.sentOf(model.SDKUnbind)); got != unbinds {
			t.Errorf("answered %t: %d unbinds, want %d", answered, got, unbinds)
		}
	}
}

func TestBuggyClientsGiveUpARouterWhereTheyLostABind(t *testing.T) {
	for _, fault := range []model.ClientFault{model.BindsOnce, model.KeepsOldChannel, model.NeverReturns} {
		r := newRig(fault)
		r.up(5)
		r.step(sim.Input[model.Msg]{Kind: sim.Down, From: 2, Conn: 5})
		r.run(sim.Time(10 * sim.Second))
		r.want(t, "0s listener on=true", "0s dial", "0s sdk-bind 1")
	}
}

func TestProgramWithALimitReplacesARouterThatItCannotReach(t *testing.T) {
	r := newRigFor(model.SDKHost{Via: []sim.NodeID{2, 4}, Max: 1, Client: model.Client{Kind: model.GoClient}}, model.BugsOf())
	fail := func(router sim.NodeID, until sim.Duration) {
		r.log = nil
		r.step(sim.Input[model.Msg]{Kind: sim.DialFailed, From: router})
		r.run(sim.Time(until))
	}
	r.want(t, "0s listener on=false", "0s listener on=true", "0s dial")
	fail(2, sim.Second)
	r.want(t, "1s listener on=false", "1s listener on=true", "1s dial")
	fail(4, 2*sim.Second) // Neither router is usable, so a terminator counts as wanted at both, and both are dialed.
	r.want(t, "2s listener on=true", "2s listener on=true", "2s dial", "2s dial")
	if want := []sim.NodeID{2, 4, 2, 4}; !slices.Equal(r.dialed, want) {
		t.Errorf("dialed %v, want %v", r.dialed, want)
	}
}

func TestRefusalThatIsNotRetriableEndsTheListenerUnlessHintsAreIgnored(t *testing.T) {
	for binds, r := range map[int]*rig{1: newRig(), 2: newRig(model.IgnoresHints)} {
		r.up(5)
		r.deliver(5, model.Msg{Kind: model.SDKClosed, Req: 1, Code: model.WhyRefused, Flags: model.NotRetriable})
		if got := len(r.sentOf(model.SDKBind)); got != binds {
			t.Errorf("%d binds, want %d", got, binds)
		}
	}
}
