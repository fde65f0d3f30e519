package router

import (
	"slices"
	"testing"

	"gyre/model"
	"gyre/model/hosting"
	"gyre/sim"
)

// benchWith returns a router of a release with some fixes, which is connected to the given controllers.
func benchWith(t *testing.T, release model.Release, fixes []model.Switch, ctrls ...sim.NodeID) *bench {
	cfg := config(release)
	cfg.SetSwitches(model.SwitchesOf(fixes...))
	b := newBench(t, cfg, func(_ model.Release, e hosting.Env) hosting.Registry { return &fake{env: e} })
	for _, ctrl := range ctrls {
		b.connect(ctrl)
	}
	return b
}

func membersMsg(flags model.Flags, index, term uint64, nodes ...sim.NodeID) model.Msg {
	list := &model.NodeList{Nodes: nodes, RaftTerm: term}
	return model.Msg{Kind: model.CtrlAddresses, Flags: flags, Index: index, Body: list}
}

func (b *bench) wantControllers(when string, want ...sim.NodeID) {
	b.t.Helper()
	var have []sim.NodeID
	for _, ch := range b.r.channels {
		if ch.wanted() {
			have = append(have, ch.ctrl)
		}
	}
	if !slices.Equal(have, want) {
		b.t.Errorf("%s, the router has the controllers %v, want %v", when, have, want)
	}
}

func TestFollowersListOnlyAddsUntilTheLeaderAnswers(t *testing.T) {
	for release, requests := range map[model.Release]int{model.Ziti210: 4, model.Ziti140: 0} {
		b := benchWith(t, release, []model.Switch{fixFollowersOnlyAdd}, 1, 2)
		b.onSend = func(to sim.NodeID, m model.Msg) {
			if m.Kind == model.Heartbeat {
				b.at(b.now, func() { b.deliver(to, model.Msg{Kind: model.HeartbeatReply, Req: m.Req}) })
			}
		}
		b.deliver(2, membersMsg(0, 9, 0, 2, 3))
		b.wantControllers("after a follower's list", 1, 2, 3)
		b.run(sim.Time(31 * sim.Second))
		b.deliver(2, membersMsg(model.IsLeader, 7, 0, 2, 3))
		b.wantControllers("after the leader's list with a lower index", 2, 3)
		b.run(sim.Time(5 * sim.Minute))
		if n := b.count(model.ListMembers); n != requests || b.r.leader != 2 {
			t.Errorf("release %d: %d requests for the list and leader %d, want %d and 2", release, n, b.r.leader, requests)
		}
	}
}

func TestListThatLacksItsLeaderOnlyAdds(t *testing.T) {
	b := benchWith(t, model.Ziti210, []model.Switch{fixAdoptCommittedMembers}, 1)
	b.deliver(1, membersMsg(model.IsLeader, 7, 0, 2))
	b.wantControllers("after that list", 1, 2)
	if n := b.count(model.ListMembers); n != 1 || b.r.leader != 1 {
		t.Errorf("%d requests for the list and leader %d, want 1 and 1", n, b.r.leader)
	}
}

func TestHighestTermDecidesWhoLeads(t *testing.T) {
	b := benchWith(t, model.Ziti210, []model.Switch{fixOrderClaimsByTerm}, 1, 2, 3)
	for _, step := range []struct {
		what       string
		from, want sim.NodeID
		m          model.Msg
	}{
		{"the first claim", 1, 1, membersMsg(model.IsLeader, 9, 5, 1, 2, 3)},
		{"a lower term", 2, 1, model.Msg{Kind: model.LeaderIs, Aux: 4}},
		{"a higher term in an older list", 3, 3, membersMsg(model.IsLeader, 7, 6, 1, 2, 3)},
		{"a lower term in a newer list", 1, 3, membersMsg(model.IsLeader, 10, 5, 1, 2, 3)},
		{"a claim without a term", 2, 2, model.Msg{Kind: model.LeaderIs}},
	} {
		if b.deliver(step.from, step.m); b.r.leader != step.want {
			t.Errorf("after %s the leader is %d, want %d", step.what, b.r.leader, step.want)
		}
	}
}

func TestDialOfAConfiguredEndpointOutlastsAList(t *testing.T) {
	for _, x := range []struct {
		release model.Release
		fixes   []model.Switch
		want    []sim.NodeID
	}{
		{model.Ziti180, nil, []sim.NodeID{1}},
		{model.Ziti210, nil, []sim.NodeID{1, 2}},
		{model.Ziti210, []model.Switch{fixReconnectSilent}, []sim.NodeID{1}},
	} {
		b := benchWith(t, x.release, x.fixes, 1)
		b.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpConnect, Peer: 2}})
		b.deliver(1, membersMsg(model.IsLeader, 7, 0, 1))
		b.wantControllers("after the list", x.want...)
	}
}

func TestSavedListReplacesTheConfiguredEndpoints(t *testing.T) {
	for _, release := range allReleases() {
		before := benchWith(t, release, nil, 1)
		before.deliver(1, membersMsg(model.IsLeader, 7, 0, 1, 3))
		if len(before.saves) != 1 {
			t.Fatalf("release %d saves %v", release, before.saves)
		}
		disk := &sim.Disk[model.Msg]{}
		disk.Put(fileEndpoints, slotMembers, before.saves[0])

		b := benchWith(t, release, nil)
		b.inside(func() { b.r.loadEndpoints(disk) })
		b.step(sim.Input[model.Msg]{Kind: sim.Command, Msg: model.Msg{Kind: model.OpConnect, Peer: 2}})
		b.run(sim.Time(ms))
		b.wantControllers("after a restart", 1, 3)
	}
}

func TestSilentChannelReconnectsBeforeItIsClosed(t *testing.T) {
	b := benchWith(t, model.Ziti210, []model.Switch{fixReconnectSilent}, 1)
	for _, want := range []struct {
		at                    sim.Duration
		registered, connected bool
	}{{30, true, true}, {31, true, false}, {61, true, false}, {62, false, false}} {
		b.run(sim.Time(want.at * sim.Second))
		if have := b.r.Control(1); have.Registered != want.registered || have.Connected != want.connected {
			t.Errorf("after %d seconds: %+v", want.at, have)
		}
	}
	b.wantControllers("after the close", 1)
}
