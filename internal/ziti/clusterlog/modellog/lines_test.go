package modellog

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/ledger"
	"gyre/model"
	"gyre/sim"
)

func loggerFor(t *testing.T, write Write) *eventLogger {
	p := plantest.Parse(t, "# log\ncluster controllers=2 routers=1\nsdk web via rtr1\nsettle 1s\n")
	return Events(p, model.Ziti210, write).(*eventLogger)
}

// The nodes of the scenario in loggerFor.
const ctl1, ctl2, rtr1, sdk1 = 1, 2, 3, 4

func TestEditOfAnOperatorChangesItsEntity(t *testing.T) {
	x := loggerFor(t, nil)
	for verb, want := range map[model.Verb]struct {
		kind           eventlog.Kind
		entity, method string
	}{
		model.Bind:          {eventlog.Created, "servicePolicies web on rtr1", "POST"},
		model.Unbind:        {eventlog.Deleted, "servicePolicies web on rtr1", "DELETE"},
		model.Allow:         {eventlog.Created, "edgeRouterPolicies web on rtr1", "POST"},
		model.Deny:          {eventlog.Deleted, "edgeRouterPolicies web on rtr1", "DELETE"},
		model.Touch:         {eventlog.Updated, "services web", "PATCH"},
		model.TouchIdentity: {eventlog.Updated, "identities rtr1", "PATCH"},
		model.DropIdentity:  {eventlog.Deleted, "identities rtr1", "DELETE"},
		model.MakeIdentity:  {eventlog.Created, "identities rtr1", "POST"},
	} {
		entry := &model.Entry{Verb: verb, Origin: model.ByOperator, Service: 1, Router: rtr1}
		e, ok := x.editEvent(entry)
		x.setAuthor(&controller{}, entry, &e)
		if !ok || e.Kind != want.kind || e.Entity+" "+e.ID != want.entity || e.Method != want.method || e.Source != "rest" {
			t.Errorf("got %+v, want %+v", e, want)
		}
	}
}

func TestAuthorOfATerminatorChange(t *testing.T) {
	x := loggerFor(t, nil)
	for _, c := range []struct {
		entry   model.Entry
		index   uint16
		release model.Release
		want    string // the author's type and name, the source and the method
	}{
		{model.Entry{Origin: model.ByRouter, Verb: model.CreateTerm}, model.SDKIndex, model.Ziti210,
			"identity sdk1 ctrl.channel create.terminator"},
		{model.Entry{Origin: model.ByRouter, Verb: model.DeleteTerm}, model.SDKIndex, model.Ziti210,
			"router rtr1 ctrl.channel tunnel.remove.terminator"},
		{model.Entry{Origin: model.ByRouter, Verb: model.CreateTerm}, 0, model.Ziti118,
			"router rtr1 ctrl.channel tunnel.create.terminator.v2"},
		{model.Entry{Origin: model.ByRouter, Verb: model.CreateTerm}, 0, model.Ziti118 - 1,
			"router rtr1 ctrl.channel tunnel.create.terminator"},
		{model.Entry{Origin: model.ByValidation, Verb: model.CreateTerm}, model.SDKIndex, model.Ziti140,
			"controller ctl2 ctrl.channel "},
		{model.Entry{Origin: model.ByValidation, Verb: model.DeleteTerm}, 0, model.Ziti140Pre, "unattributed  unattributed "},
	} {
		kind := eventlog.Deleted
		if c.entry.Verb == model.CreateTerm {
			kind = eventlog.Created
		}
		c.entry.Router, c.entry.Source = rtr1, ctl2
		var row ledger.Row
		row.Router, row.Service, row.Index = rtr1, 1, c.index
		e := x.terminatorEvent(kind, row)
		x.setAuthor(&controller{release: c.release}, &c.entry, &e)
		if got := strings.Join([]string{e.Author.Type, e.Author.Name, e.Source, e.Method}, " "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestControllerLogsOnlyChangesOfItsPeersAndItsMode(t *testing.T) {
	type input = sim.Input[model.Msg]
	type kinds = []eventlog.Kind
	var logged kinds
	x := loggerFor(t, func(_ sim.NodeID, line []byte) {
		e, err := eventlog.Decode(line)
		if err != nil {
			t.Fatal(err)
		}
		logged = append(logged, e.Kind)
	})
	oldHello := model.Msg{Kind: model.PeerHello, Aux: uint64(model.Ziti140)}
	for _, step := range []struct {
		name  string
		node  sim.NodeID
		input input
		want  kinds
	}{
		{"program without a controller", sdk1, input{Kind: sim.Boot}, nil},
		{"controller starts", ctl1, input{Kind: sim.Boot}, kinds{eventlog.Leaderless}},
		{"program starts", sdk1, input{Kind: sim.Boot}, kinds{eventlog.LoggedIn, eventlog.Connected}},
		{"peer connects", ctl1, input{Kind: sim.Up, From: ctl2, Conn: 1}, kinds{eventlog.PeerConnected}},
		{"second connection", ctl1, input{Kind: sim.Up, From: ctl2, Conn: 2}, nil},
		{"hello of no peer", ctl1, input{Kind: sim.Deliver, From: rtr1, Msg: oldHello}, nil},
		{"peer is older", ctl1, input{Kind: sim.Deliver, From: ctl2, Msg: oldHello}, kinds{eventlog.ReadOnly}},
		{"one connection ends", ctl1, input{Kind: sim.Down, Conn: 1}, nil},
		{"the last ends", ctl1, input{Kind: sim.Down, Conn: 2}, kinds{eventlog.PeerDisconnected, eventlog.ReadWrite}},
		{"forced", ctl1, input{Kind: sim.Command, Msg: model.Msg{Kind: model.OpReadOnly, Flags: model.On}},
			kinds{eventlog.ReadOnly}},
		{"released", ctl1, input{Kind: sim.Command, Msg: model.Msg{Kind: model.OpReadOnly}}, kinds{eventlog.ReadWrite}},
	} {
		logged = nil
		x.Input(sim.Stamp{Node: step.node}, &step.input)
		if !slices.Equal(logged, step.want) {
			t.Errorf("%s: logged %v, want %v", step.name, logged, step.want)
		}
	}
}
