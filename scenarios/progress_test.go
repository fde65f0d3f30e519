package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/model/hosting"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A follower needs about half an hour for these entries.
func TestSlowFollowerOwesOnlyProgress(t *testing.T) {
	const text = "cluster controllers=3 routers=2\nservices 40 on routers\nseed 1\n1m transfer ctl1\n" +
		"2m lag ctl3 by=4s\n3m retire services on routers\n4m host services on routers\n" +
		"5m retire services on routers\n50m settle 1s"
	if o := runQuickly(t, plantest.Parse(t, text), "ideal"); o.Breaks("replicated") {
		t.Error(o.Why("replicated"))
	}
}

// The reference works off any queue. The newest release passes over a terminator that an operator has deleted (S03),
// while its router stays busy with others.
func TestLongQueueOwesOnlyProgress(t *testing.T) {
	plantest.Few(t, longtest.OrAtNight(longtest.Or(2, 8), 200))
	planted.FixSeed(t)
	rapid.Check(t, func(t *rapid.T) {
		text := fmt.Sprintf("cluster controllers=2 routers=1\nservices %d on rtr1\nseed %d\nset %s\n"+
			"link ctl1<->ctl2 latency=350ms\nlink rtr1->ctl1 latency=500ms\n6m retire services on rtr1\n"+
			"6m host services on rtr1\n20m settle 1s", rapid.IntRange(130, 200).Draw(t, "services"),
			rapid.IntRange(1, 1000).Draw(t, "seed"),
			rapid.SampledFrom([]string{"request-timeout=1s", "window-max=1", "window-max=2"}).Draw(t, "setting"))
		if o := runQuickly(t, parseDrawn(t, text), "reference"); o.Breaks("reachable") {
			t.Fatalf("%s\n%s", o.Why("reachable"), text)
		}
	})

	text := "cluster controllers=1 routers=1\nservices 30 on rtr1\nservice web on rtr1\nseed 1\n" +
		"set latency=300ms window-max=1\n6m delete web on rtr1\n"
	for n := range 30 {
		text += fmt.Sprintf("6m toggle svc%d on rtr1 every=30s until=12m\n", n+1)
	}
	o := runQuickly(t, plantest.Parse(t, text+"12m settle 1s"), "ziti-2.1.0")
	if !o.Breaks("reachable") || !strings.Contains(o.Why("reachable"), "reach web") {
		t.Errorf("the router passes over web, but: %s", o.Why("reachable"))
	}
}

// In each case the log needs more than a minute for what the routers get back at once.
func TestBusyLogOwesOnlyProgress(t *testing.T) {
	for _, c := range []struct {
		cost     string
		services int
	}{{"1s", 100}, {"500ms", 200}, {"100ms", 800}}[:longtest.Or(1, 3)] {
		text := fmt.Sprintf("cluster controllers=3 routers=4\nservices %d on routers each=%d\nseed 1\nset apply-cost=%s\n"+
			"10m tunneler-off routers\n20m tunneler-on routers\nsettle 45m", c.services, c.services/4, c.cost)
		for _, algorithm := range []string{"ideal", "reference"} {
			if o := runQuickly(t, plantest.Parse(t, text), algorithm); len(o.Violated()) > 0 {
				t.Errorf("%s with %s: %s", algorithm, c.cost, o.Why(o.Violated()[0]))
			}
		}
	}
}

func TestSlowDiskExcusesNeitherAStallNorASpin(t *testing.T) {
	longtest.BeforeMerge(t, "its runs take seconds")
	const cluster = "cluster controllers=3 routers=2\nservice web on rtr1\nseed 1\nset apply-cost=400ms\n"
	edits := "services 10 on rtr2\n"
	for n := range 10 { // They keep the log busy for an hour.
		edits += fmt.Sprintf("6m toggle svc%d on rtr2 every=8s until=1h\n", n+1)
	}
	for _, c := range []struct{ algorithm, steps, property, subject string }{
		{"ziti-2.1.0", "7m delete web on rtr1\nsettle 5m", "reachable", "reach web"},
		{"ziti-2.1.0", edits + "7m delete web on rtr1\n1h settle 1s", "reachable", "reach web"},
		{"ziti-2.1.0", edits + "7m delete web on rtr1\n1h settle 1s", "no-missing", "web"},
	} {
		o := runQuickly(t, plantest.Parse(t, cluster+c.steps), c.algorithm)
		if !o.Breaks(c.property) || !strings.Contains(o.Why(c.property), c.subject) {
			t.Errorf("%s holds in %s: %s\n%s", c.property, c.algorithm, o.Why(c.property), c.steps)
		}
	}

	p := plantest.Builtin(t, "spin-lasso")
	p.Settings = append(p.Settings, plan.Setting{Name: "apply-cost", Value: "400ms"})
	o := runQuickly(t, p, "ziti-1.0.0")
	for _, property := range []string{"no-spin", "stays-converged"} {
		if !o.Breaks(property) {
			t.Errorf("%s holds in a spin: %s", property, o.Why(property))
		}
	}
}

// The router of S38 creates its terminators one by one, although the cluster would take more.
func TestHarmlessSettingDoesNotExcuseASlowRouter(t *testing.T) {
	for _, line := range []string{
		"set request-timeout=4s", "set send-queue=15", "set apply-cost=9ms", "0s slow rtr1->ctl1 by=1ms",
	} {
		text := "cluster controllers=3 routers=1\nservices 200 on rtr1\nseed 1\nset latency=400ms\n" +
			"link controllers<->routers latency=10ms\n" + line + "\n0s crash ctl2,ctl3\n20s start ctl2,ctl3\nsettle 1h"
		if o := runQuickly(t, plantest.Parse(t, text), "ziti-2.1.0"); !o.Breaks("reachable") {
			t.Errorf("%s: %s", line, o.Why("reachable"))
		}
	}
}

// burstRegistry asks for all that it lacks every 20 seconds, and ignores that the send queue takes only a few requests.
type burstRegistry struct {
	hosting.Base
	env    hosting.Env
	keys   []hosting.Key
	states []model.State
}

func (r *burstRegistry) id(i int) model.TermID {
	return model.NewTermID(r.env.Self(), r.env.Life(), uint32(i+1))
}

func (r *burstRegistry) Host(key hosting.Key) {
	r.keys, r.states = append(r.keys, key), append(r.states, model.Establishing)
	r.env.Arm(0, 0)
}

func (r *burstRegistry) Expire(uint32) {
	for i, key := range r.keys {
		if r.states[i] == model.Establishing {
			r.env.Send(r.env.ModelController(),
				model.Msg{Kind: model.CreateRequest, Req: r.env.NextReq(), Term: r.id(i), Service: key.Service})
			r.env.Arm(0, 20*sim.Second)
		}
	}
}

func (r *burstRegistry) CreateReply(_ sim.NodeID, m *model.Msg) {
	for i := range r.keys {
		if r.id(i) == m.Term && m.Code == model.OK {
			r.states[i] = model.Established
		}
	}
}

func (r *burstRegistry) Entries(visit func(model.TermID, hosting.Key, model.State)) {
	for i, key := range r.keys {
		visit(r.id(i), key, r.states[i])
	}
}

func (*burstRegistry) Close(hosting.Key)                  {}
func (*burstRegistry) RemoveReply(sim.NodeID, *model.Msg) {}
func (*burstRegistry) Valid(model.TermID) bool            { return true }

func TestFullSendQueueDoesNotExcuseARouterThatWaits(t *testing.T) {
	bursts := func(_ model.Release, env hosting.Env) hosting.Registry { return &burstRegistry{env: env} }
	for _, queue := range []int{4, 16} {
		p := plantest.Parse(t, fmt.Sprintf("cluster controllers=1 routers=1\nservices 150 on rtr1\nset send-queue=%d\n"+
			"10s restart rtr1\nsettle 30m", queue))
		if o := plantest.Play(t, p, "ziti-2.1.0", play.Options{Registry: bursts, Lean: true}); !o.Breaks("reachable") {
			t.Errorf("send-queue=%d: %s", queue, o.Why("reachable"))
		}
		if o := runQuickly(t, p, "reference"); o.Violated() != nil {
			t.Errorf("send-queue=%d: the reference violates %s", queue, o.Violated())
		}
	}
}
