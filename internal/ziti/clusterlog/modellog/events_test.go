package modellog_test

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/golden"
	"gyre/internal/ziti/clusterlog/modellog"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// particular matches what depends on the run: times, ids of events, and which controller does what.
var particular = regexp.MustCompile(`\d\d:\d\d:[\d.]+Z|\b[\da-f]{8}-[\da-f-]{27}|ctl\d`)

// TestEvents writes the event logs of a short run, in which a policy changes, the leader is lost and the router starts
// again, as releases before 1.4 and today's write them. The golden files have each form of line once.
func TestEvents(t *testing.T) {
	p := plantest.Parse(t, `# everything that a controller writes
cluster controllers=3 routers=1
service web on rtr1
set ha=1
1s   elect ctl1
20s  touch web
30s  crash ctl1
40s  start ctl1
50s  retire web on rtr1
settle 20s
`)
	for _, release := range []string{"ziti-1.1.8", "ziti-2.1.0"} {
		var lines []string
		write := func(_ sim.NodeID, line []byte) { lines = append(lines, particular.ReplaceAllString(string(line), "X")) }
		a := plantest.Algorithm(t, release)
		plantest.Play(t, p, release, play.Options{Observers: []sim.Observer[model.Msg]{modellog.Events(p, a.Release, write)}})
		slices.Sort(lines)
		golden.Check(t, release, strings.Join(slices.Compact(lines), ""))
	}
}

// A twin connects from its own machine, under the name of the router whose keys it has.
func TestTwinIsLoggedAsTheRouterItImitates(t *testing.T) {
	p := plantest.Parse(t, "# twins\ncluster controllers=1 routers=2\nservice web on rtr1\ntwin rtr2 of rtr1\nsettle 1s\n")
	var log []byte
	events := modellog.Events(p, model.Ziti210, func(_ sim.NodeID, line []byte) { log = append(log, line...) })
	controller := sim.Stamp{Node: p.Node("ctl1")}
	events.Input(controller, &sim.Input[model.Msg]{Kind: sim.Boot})
	events.Input(controller, &sim.Input[model.Msg]{Kind: sim.Up, Conn: 1, From: p.Node("rtr2")})
	events.Effect(controller, &sim.Effect[model.Msg]{Kind: sim.Send, Conn: 1, Msg: model.Msg{Kind: model.CtrlAddresses}})
	has := func(text string) bool { return bytes.Contains(log, []byte(text)) }
	if !has("rtr1") || has("rtr2") || !has("10.0.0.3:") {
		t.Errorf("want rtr1 at the address of the third node:\n%s", log)
	}

	log = nil
	events.Input(controller, &sim.Input[model.Msg]{Kind: sim.Down, Conn: 1})
	if !has("rtr1") || has("rtr2") {
		t.Errorf("want rtr1 to go offline:\n%s", log)
	}
}
