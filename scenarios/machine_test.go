package scenarios_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker/linear"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A clusterMachine is a rapid state machine over a whole cluster. Each action appends to the timeline of a scenario,
// and the machine tracks enough of the cluster's state to offer only actions that make sense. The action settle ends
// all faults, lets the cluster converge and checks it. Runs are deterministic, so it can run the scenario from its
// start each time, and the actions after it continue from the state before it.
type clusterMachine struct {
	clusterTest

	controllers, routers []string
	header               string
	timeline             []string
	now                  sim.Duration
	down                 map[string]bool // by node
	hosted               map[string]bool // by "SERVICE on ROUTER"
}

// A clusterTest says which algorithm the machine runs, and how a settled run is checked.
type clusterTest struct {
	algorithm model.Algorithm
	settleFor sim.Duration
	check     func(*rapid.T, *play.Outcome)
}

func newClusterMachine(t *rapid.T, test clusterTest) *clusterMachine {
	m := &clusterMachine{
		clusterTest: test, now: 10 * sim.Second,
		controllers: numbered("ctl", rapid.SampledFrom([]int{1, 2, 3, 5}).Draw(t, "controllers")),
		routers:     numbered("rtr", rapid.IntRange(1, 2).Draw(t, "routers")),
		down:        map[string]bool{}, hosted: map[string]bool{"web on rtr1": true},
	}
	m.header = fmt.Sprintf("cluster controllers=%d routers=%d\nservice web on rtr1\nseed %d\nset latency=%dms\n",
		len(m.controllers), len(m.routers), rapid.IntRange(1, 1000).Draw(t, "seed"),
		rapid.SampledFrom([]int{10, 50, 200, 400}).Draw(t, "latency in ms"))
	return m
}

func numbered(prefix string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprint(prefix, i+1))
	}
	return names
}

// do lets some time pass, and then carries out a directive.
func (m *clusterMachine) do(t *rapid.T, format string, args ...any) {
	m.now += sim.Duration(rapid.IntRange(1, 100).Draw(t, "tenths of a second")) * 100 * sim.Millisecond
	m.timeline = append(m.timeline, fmt.Sprintf("%v ", m.now)+fmt.Sprintf(format, args...))
}

// drawNode draws one of the nodes that are down, or one of those that are up. If there is none it skips the action.
func (m *clusterMachine) drawNode(t *rapid.T, nodes []string, down bool) string {
	candidates := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return m.down[node] != down })
	if len(candidates) == 0 {
		t.Skip("no such node")
	}
	return rapid.SampledFrom(candidates).Draw(t, "node")
}

func drawDelay(t *rapid.T) sim.Duration {
	return sim.Duration(rapid.IntRange(0, 30).Draw(t, "delay in tenths of a second")) * 100 * sim.Millisecond
}

func (m *clusterMachine) slowLink(t *rapid.T) {
	router := rapid.SampledFrom(m.routers).Draw(t, "router")
	m.do(t, "slow %s->%s by=%v", rapid.SampledFrom(m.controllers).Draw(t, "controller"), router, drawDelay(t))
}

func (m *clusterMachine) lagController(t *rapid.T) {
	m.do(t, "lag %s by=%v", m.drawNode(t, m.controllers, false), drawDelay(t))
}

func (m *clusterMachine) changeLeader(t *rapid.T) {
	m.do(t, "elect %s", m.drawNode(t, m.controllers, false))
}

func (m *clusterMachine) crash(t *rapid.T) {
	node := m.drawNode(t, slices.Concat(m.controllers, m.routers), false)
	m.down[node] = true
	m.do(t, "crash %s", node)
}

func (m *clusterMachine) start(t *rapid.T) {
	node := m.drawNode(t, slices.Concat(m.controllers, m.routers), true)
	m.down[node] = false
	m.do(t, "start %s", node)
}

// changePolicy gives a service to a router that does not host it, or takes it away from one that does.
func (m *clusterMachine) changePolicy(t *rapid.T) {
	placement := rapid.SampledFrom([]string{"web", "db"}).Draw(t, "service") + " on " +
		rapid.SampledFrom(m.routers).Draw(t, "router")
	m.hosted[placement] = !m.hosted[placement]
	if m.hosted[placement] {
		m.do(t, "host %s", placement)
	} else {
		m.do(t, "retire %s", placement)
	}
}

func (m *clusterMachine) lookUp(t *rapid.T) {
	m.do(t, "lookup web at %s", m.drawNode(t, m.controllers, false))
}

func (m *clusterMachine) settle(t *rapid.T) {
	lines := append(slices.Clone(m.timeline), fmt.Sprintf("%v settle %v\n", m.now+10*sim.Second, m.settleFor))
	text := "# drawn by rapid\n" + m.header + "\n" + strings.Join(lines, "\n")
	p, err := plan.Parse("rapid", text)
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	o, err := play.Run(p, play.Options{Algorithm: m.algorithm, Record: true, NoDigest: true, Lean: true, Hush: true})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	m.check(t, o)
}

// property is the rapid property that check accepts every settled run.
func (test clusterTest) property(t *rapid.T) {
	m := newClusterMachine(t, test)
	t.Repeat(map[string]func(*rapid.T){
		"slow link": m.slowLink, "lag controller": m.lagController, "change leader": m.changeLeader,
		"crash": m.crash, "start": m.start, "change policy": m.changePolicy, "look up": m.lookUp, "settle": m.settle,
	})
	m.settle(t)
}

// longSettle outlasts every timeout and backoff. Only after those does the checker call churn a spin if it cannot trace
// each delete back to the create before it.
const longSettle = 25 * sim.Minute

func lookUpAlgorithm(t *testing.T, name string, without ...model.Switch) model.Algorithm {
	t.Helper()
	a, ok := model.LookupAlgorithm(name)
	if !ok {
		t.Fatalf("there is no algorithm %s", name)
	}
	a, err := a.Variant(model.SwitchesOf(without...))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func TestRapidReferenceViolatesNothing(t *testing.T) {
	planted.FixSeed(t)
	test := clusterTest{algorithm: lookUpAlgorithm(t, "reference"), settleFor: longSettle}
	test.check = func(t *rapid.T, o *play.Outcome) {
		if o.Limit != nil {
			t.Fatalf("%v\n%s", o.Limit, o.Plan)
		}
		for _, property := range o.Violated() {
			t.Fatalf("%s: %s\n%s", property, o.Why(property), o.Plan)
		}
		if illegal, undecided := o.Recorder.Check(linear.Ordered, linear.Steps); illegal != nil || undecided > 0 {
			t.Fatalf("porcupine: illegal history %v, %d undecided\n%s", illegal, undecided, o.Plan)
		}
	}
	rapid.Check(t, test.property)
}

func TestRapidFindsAndShrinksTheSpin(t *testing.T) {
	const mostSteps = 2
	for name, test := range map[string]clusterTest{
		"ziti-1.0.0":              {algorithm: lookUpAlgorithm(t, "ziti-1.0.0"), settleFor: sim.Second},
		"reference without cures": {algorithm: lookUpAlgorithm(t, "reference", model.Sync, model.Order, model.Reliability, model.Idempotency), settleFor: longSettle},
	} {
		t.Run(name, func(t *testing.T) {
			if test.settleFor == longSettle {
				longtest.AtNight(t, "its runs are long")
			}
			var smallest *play.Outcome
			test.check = func(t *rapid.T, o *play.Outcome) {
				if slices.Contains(o.Violated(), "no-spin") {
					smallest = o
					t.Fatal("it spins")
				}
			}
			planted.Shrunk(t, test.property)
			if smallest == nil {
				t.Fatal("rapid found a failure, but not the spin")
			}
			t.Logf("%s\n%s", smallest.Why("no-spin"), smallest.Plan)
			// One controller never answers from stale state, so the spin needs a second.
			if p := smallest.Plan; len(p.Steps) > mostSteps || p.Controllers < 2 || p.Routers != 1 {
				t.Errorf("want several controllers, one router and at most %d steps", mostSteps)
			}
		})
	}
}
