package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/harness"
	"gyre/model"
	"gyre/sim"
)

const (
	ctl1 sim.NodeID = iota + 1
	ctl2
	spare
	rtr1
	sdk1
)

const web model.ServiceID = 1

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s:\n got %v\nwant %v", what, got, want)
	}
}

// rig is a cluster whose processes only record the commands that they get, and answer operations with a fixed code.
type rig struct {
	*Cluster
	t        *testing.T
	code     model.Code // None: operations get no answer
	commands []string
}

type stub struct {
	*rig
	id sim.NodeID
}

func (stub) Canon(*sim.Canon) {}

func (s stub) Step(_ sim.Time, in *sim.Input[model.Msg], out *sim.Outbox[model.Msg]) {
	if in.Kind != sim.Command {
		return
	}
	s.commands = append(s.commands, s.config.Names.Nodes[s.id]+" "+s.describe(&in.Msg))
	if in.Op != 0 && s.code != model.None {
		out.Reply(in.Op, model.Msg{Kind: model.OpDone, Code: s.code})
	}
}

// describe returns the verb of a write or the kind of another command, and those of its operands that are set.
func (r *rig) describe(m *model.Msg) string {
	words := []string{strings.TrimPrefix(m.Kind.String(), "op-")}
	add := func(isSet bool, word any) {
		if isSet {
			words = append(words, fmt.Sprint(word))
		}
	}
	if e, ok := m.Body.(*model.Entry); ok {
		words[0] = e.Verb.String()
		add(e.N != 0, e.N)
		add(e.Origin == model.ByCopy, "copied")
	}
	add(m.Peer != 0, r.config.Names.Nodes[m.Peer])
	add(m.Flags&model.On != 0, "on")
	add(m.Flags&model.NonVoter != 0, "non-voter")
	return strings.Join(words, " ")
}

// newRig returns a cluster that has run for a second, without a leader. rtr1 hosts two terminators of web.
func newRig(t *testing.T) *rig {
	r := &rig{t: t, code: model.OK, Cluster: New(&model.Config{
		Release: model.Ziti118, Params: model.DefaultParams(), Voters: 2,
		Names: &model.Names{Nodes: []string{"", "ctl1", "ctl2", "ctl3", "rtr1", "sdk1"},
			Services: []string{"", "web", "db"}},
		Controllers: []sim.NodeID{ctl1, ctl2}, Spares: []sim.NodeID{spare}, Routers: []sim.NodeID{rtr1},
		SDKs: []sim.NodeID{sdk1},
		Genesis: []model.Entry{
			{Verb: model.Allow, Service: web, Router: rtr1}, {Verb: model.Bind, Service: web, Router: rtr1, N: 2}},
	})}
	r.World = sim.New[model.Msg](sim.Config{})
	r.Timeline = harness.New(r.Cluster, Directives(), nil)
	for id := ctl1; id <= sdk1; id++ {
		r.AddHost(r.config.Names.Nodes[id], nil, func(uint32) sim.Node[model.Msg] { return stub{r, id} })
	}
	r.ObserveOnly(r.Observer(), Interest())
	r.Open(false)
	expect(t, "at the start", r.run(sim.Second), "rtr1 connect ctl1, rtr1 connect ctl2")
	return r
}

// run lets time pass, and returns the commands that arrived meanwhile.
func (r *rig) run(d sim.Duration) string {
	r.commands = nil
	if _, err := r.Timeline.Advance(r.Now().Add(d), func() bool { r.Attend(); return true }); err != nil {
		r.t.Fatal(err)
	}
	return strings.Join(r.commands, ", ")
}

func (r *rig) note(id sim.NodeID, m model.Msg) {
	r.Observer().Effect(sim.Stamp{Node: id}, &sim.Effect[model.Msg]{Kind: sim.Note, Msg: m})
}

func (r *rig) lead(id sim.NodeID, term uint64) {
	r.note(id, model.Msg{Kind: model.NoteLeader, Index: term, Flags: model.On})
}

func (r *rig) skipped() string { return strings.Join(r.Timeline.Skipped, "; ") }

// do carries out a directive about web, written as "VERB [HOST [PEER]] [WORD]", and lets a second pass. It returns why
// the directive changed nothing, or else the commands that it led to.
func (r *rig) do(line string) string {
	words := strings.Fields(line)
	d, on := &directive{Verb: words[0]}, target{Service: uint64(web)}
	for _, word := range words[1:] {
		switch id := sim.NodeID(slices.Index(r.config.Names.Nodes, word)); {
		case id < 0:
			d.Word = word
		case on.Host == 0:
			on.Host = id
		default:
			on.Peer = id
		}
	}
	if d.Verb == "crash" {
		r.Crash(on.Host)
		return r.run(sim.Second)
	}
	rows := Directives()
	why := rows[slices.IndexFunc(rows, func(x row) bool { return x.Usage.Verb() == d.Verb })].On(r.Cluster, d, on)
	return why + r.run(sim.Second)
}

// follow carries out lines of the form "DIRECTIVE => RESULT", and checks each result.
func (r *rig) follow(script string) {
	r.t.Helper()
	for _, line := range strings.Split(strings.TrimSpace(script), "\n") {
		what, want, _ := strings.Cut(line, "=>")
		expect(r.t, strings.TrimSpace(what), r.do(what), strings.TrimSpace(want))
	}
}

func TestRouterRemembersItsEndpointsAcrossRestarts(t *testing.T) {
	newRig(t).follow(`
		connect rtr1 ctl1    => knows ctl1
		disconnect rtr1 ctl1 => rtr1 disconnect ctl1
		disconnect rtr1 ctl1 => has forgotten ctl1
		crash rtr1
		connect rtr1 ctl3
		start rtr1           => rtr1 disconnect ctl1, rtr1 connect ctl2, rtr1 connect ctl3
		start rtr1           => is up`)
}

func TestSettleMakesRoutersForgetNonMembers(t *testing.T) {
	for _, c := range []struct {
		directives []string
		want       string
	}{
		{[]string{"connect rtr1 ctl3"}, "rtr1 disconnect ctl3"},
		{[]string{"connect rtr1 ctl3", "join ctl3"}, ""},
		{[]string{"connect rtr1 ctl3", "disconnect rtr1 ctl3"}, ""},
		{[]string{"leave ctl2"}, ""}, // ctl1 can tell the router
		{[]string{"leave ctl2", "disconnect rtr1 ctl1"}, "rtr1 disconnect ctl2"},
		{[]string{"leave ctl2", "leave ctl1"}, ""},
	} {
		r := newRig(t)
		for _, d := range c.directives {
			r.do(d)
		}
		r.Settle()
		expect(t, strings.Join(c.directives, ", "), r.run(sim.Second), c.want)
	}
}

func TestSettleStartsAllButNonMembersAndBrokenNodes(t *testing.T) {
	r := newRig(t)
	r.do("leave ctl2")
	for _, id := range []sim.NodeID{ctl1, ctl2, rtr1, sdk1} {
		r.Crash(id)
	}
	r.SettleWithout([]sim.NodeID{rtr1})
	r.run(sim.Second)
	for id, up := range map[sim.NodeID]bool{ctl1: true, ctl2: false, spare: false, rtr1: false, sdk1: true} {
		expect(t, r.config.Names.Nodes[id]+" is up", r.Up(id), up)
	}
}

func TestNewestClaimOfARunningProcessLeads(t *testing.T) {
	r := newRig(t)
	r.lead(ctl2, 2)
	r.lead(ctl1, 1)
	r.note(ctl1, model.Msg{Kind: model.NoteLeader})
	expect(t, "after an older claim and its end", r.Leader(), ctl2)
	r.note(ctl2, model.Msg{Kind: model.NoteLeader})
	expect(t, "after stepping down", r.Leader(), 0)
}
