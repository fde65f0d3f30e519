package reproduce_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/internal/ziti/clusterlog/reproduce"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// reproduced reads the logs in a directory, and makes a scenario of the worst oscillation.
func reproduced(t *testing.T, dir string) *reproduce.Result {
	j := oscillation.New()
	for e := range eventlog.Open([]string{dir}, nil).Events() {
		j.Add(e)
	}
	findings := j.Findings()
	if len(findings) == 0 {
		t.Fatalf("%s: nothing is wrong", dir)
	}
	findings[0].Version = "" // the newest release plays bugs that it no longer has
	l := reproduce.NewLog(&findings[0])
	for e := range eventlog.Open([]string{dir}, nil).Events() {
		l.Add(e)
	}
	r, err := l.Scenario()
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// TestRecordedOscillationsReproduce: the model oscillates in the scenarios of real clusters, in the release that
// they ran.
func TestRecordedOscillationsReproduce(t *testing.T) {
	longtest.BeforeMerge(t, "it searches for scenarios")
	for _, c := range [][2]string{{"spin", "ziti-1.0.0+B03+B21+B53"}, {"twins", "ziti-2.1.0-pre4"}} {
		r := reproduced(t, "../../../../examples/logs/"+c[0])
		if !r.Violated() || r.Outcome.Algorithm.Name != c[1] {
			t.Errorf("%s: %s does not do the same in\n%s", c[0], r.Outcome.Algorithm.Name, r.Text)
		}
	}
}

// TestReproducesWithKnownBugEnabled: a cluster has a bug that the model has only on request.
func TestReproducesWithKnownBugEnabled(t *testing.T) {
	r := reproduced(t, exported(t, plantest.Builtin(t, "renewals"), "ziti-2.1.0+B05+B06"))
	if !r.Violated() || r.Outcome.Algorithm.Name != "ziti-2.1.0+B05+B06" {
		t.Errorf("%s does not do the same in\n%s", r.Outcome.Algorithm.Name, r.Text)
	}
}

// TestReproducesMissingTerminator: an operator deletes a terminator, and the router does not create it again.
func TestReproducesMissingTerminator(t *testing.T) {
	text, err := os.ReadFile("../../../../scenarios/suspects/S03-deleted-for-ever.txt")
	if err != nil {
		t.Fatal(err)
	}
	later := strings.NewReplacer("routers=1", "routers=2", "settle", "5m touch-identity rtr2\nsettle") // the log goes on
	p := plantest.Parse(t, later.Replace(string(text)))
	if r := reproduced(t, exported(t, p, "ziti-2.1.0")); r.Property != "no-missing" || !r.Violated() {
		t.Errorf("%s does not do the same in\n%s", r.Outcome.Algorithm.Name, r.Text)
	}
}

// exported runs a plan and returns the directory with its event logs.
func exported(t *testing.T, p *plan.Plan, algorithm string) string {
	dir := t.TempDir()
	logs := map[sim.NodeID][]byte{}
	write := func(controller sim.NodeID, line []byte) { logs[controller] = append(logs[controller], line...) }
	plantest.Play(t, p, algorithm, play.Options{NoChecks: true,
		Observers: []sim.Observer[model.Msg]{modellog.Events(p, plantest.Algorithm(t, algorithm).Release, write)}})
	for id, log := range logs {
		if err := os.WriteFile(filepath.Join(dir, p.Names().Nodes[id]+".log"), log, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestLoggedFaultsKeepTheirTiming: what the log shows comes back in the scenario, at the same distance in time.
func TestLoggedFaultsKeepTheirTiming(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin twice")
	p := plantest.Parse(t, `# a spin with everything that the scenario can repeat
cluster controllers=3 routers=2
service web on routers
service mail on rtr2
seed 3
link controllers<->routers latency=40ms
link ctl2<->routers latency=5ms
1s       elect ctl2
9s       delete mail on rtr2
40s      touch mail
1m20s    crash ctl3 for=10s
2m30s    break rtr1<->ctl3
settle 15m
`)
	p = plantest.FindSeed(t, p, func(p *plan.Plan) bool { // The spin that is reported has to follow the last step.
		o := plantest.Play(t, p, "ziti-1.0.0", play.Options{NoDigest: true, Lean: true, Hush: true})
		return o.Breaks("no-spin") && o.Report.Verdict("no-spin").At > p.Steps[len(p.Steps)-1].At
	})
	r := reproduced(t, exported(t, p, "ziti-1.0.0"))
	if !r.Violated() {
		t.Error("does not oscillate")
	}
	for _, want := range []string{"controllers=3 routers=2", "elect ctl2", "touch s", "delete s", "crash ctl3 for=10s",
		"break rtr1<->ctl3"} {
		if !strings.Contains(r.Text, want) {
			t.Errorf("lacks %q:\n%s", want, r.Text)
		}
	}
}
