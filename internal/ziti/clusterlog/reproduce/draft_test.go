package reproduce

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"

	"gyre/internal/ziti/clusterlog/eventlog"
	"gyre/internal/ziti/clusterlog/oscillation"
	"gyre/sim"
)

var logStart = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// spinAt returns a spin of web at r1 that begins ten minutes into the log. Its window is from 300 s to 720 s.
func spinAt(host string, period time.Duration) *oscillation.Finding {
	f := &oscillation.Finding{}
	f.Service, f.Router, f.Host = "web", "r1", host
	f.Names = oscillation.Place{Service: "Web", Router: "Router\none", Host: "Router\none"}
	f.Verdict.Property, f.From, f.Period = oscillation.NoSpin, logStart.Add(10*time.Minute), period
	return f
}

// collect gives a Log one event for each line of "SECONDS CONTROLLER WHAT ID [ROUTER HOST]". A controller that ends
// in .log is a file whose lines do not name their controller.
func collect(t *testing.T, f *oscillation.Finding, lines string) *Log {
	t.Helper()
	events := map[string]eventlog.Event{
		"create":  {Kind: eventlog.Created, Entity: eventlog.Terminators},
		"delete":  {Kind: eventlog.Deleted, Entity: eventlog.Terminators, Source: "rest"},
		"remove":  {Kind: eventlog.Deleted, Entity: eventlog.Terminators},
		"add":     {Kind: eventlog.Created, Entity: "controllers"},
		"drop":    {Kind: eventlog.Deleted, Entity: "services", Source: "rest"},
		"service": {Kind: eventlog.Updated, Entity: "services"}, "identity": {Kind: eventlog.Updated, Entity: "identities"},
		"offline": {Kind: eventlog.RouterOffline}, "online": {Kind: eventlog.RouterOnline},
		"gone": {Kind: eventlog.PeerDisconnected}, "back": {Kind: eventlog.PeerConnected},
		"leads": {Kind: eventlog.LeadershipGained, Version: "v1.0.0"},
	}
	l := NewLog(f)
	for line := range strings.SplitSeq(strings.TrimSpace(lines), "\n") {
		w := append(strings.Fields(line), "", "", "")
		e, known := events[w[2]]
		since, err := time.ParseDuration(w[0] + "s")
		if err != nil || !known {
			t.Fatal(line, err)
		}
		e.Time, e.Controller, e.ID = logStart.Add(since), w[1], w[3]
		if strings.HasSuffix(w[1], ".log") {
			e.Controller, e.File = "", w[1]
		}
		e.Terminator = eventlog.Terminator{Service: w[3], Router: w[4], Host: w[5]}
		l.Add(&e)
	}
	l.resolveNames()
	return l
}

const busyLog = `
0     c2 leads
1     c2 create web r2
2     c2 create web r1
2     c2 create web r1
3     c2 create mail r2
4     c2 create api r1 app1
4     c2 create api r2 app2
100   c1 offline r1
110   c1 online r1
299   c2 service web
300   c2 service mail
301   c2 service unhosted
310   c2 identity r2
311   c2 identity admin
320   c2 delete mail r2
321   c2 remove web r1
322   c2 drop web
330   c1 offline r1
330.5 c1 online r1
340   c1 offline r1
341   c1 offline r1
345   c1 online r1
350   c2 offline r2
351   c2 online r2
360   c2 offline unknown
362   c2 online unknown
370   c2 gone c1
380   c2 back c1
390   c2 gone c1
390.5 c2 back c1
392   c2 gone c1
393   c2 back c1
400   c2 gone unknown
410   c2 back unknown
500   c1 leads
650   c2 leads
700   c2 gone c1
710   c1 offline r2
720   c2 service web
721   c2 service mail
722   c2 add c3`

const logOfFiles = `
590 logs/c2.log add c1
591 logs/c2.log add c2
591 logs/c2.log create web r1
595 logs/c2.log leads
596 other.log offline r1
599 other.log online r1
610 logs/c1.log leads`

func TestDraftRepeatsTheIncidentsInTheWindow(t *testing.T) {
	twins := spinAt("r1", time.Second)
	twins.Twins = true
	var got strings.Builder
	for _, c := range []struct {
		name string
		draft
	}{
		{"a fast spin", draft{log: collect(t, spinAt("r1", time.Millisecond), busyLog), leaderLatency: 8 * sim.Millisecond}},
		{"twins", draft{log: collect(t, twins, busyLog), trigger: "restart rtr1", bug: "B05"}},
		{"an SDK", draft{log: collect(t, spinAt("app1", time.Minute), busyLog[:strings.Index(busyLog, "100 ")])}},
		{"files", draft{log: collect(t, spinAt("r1", time.Minute), logOfFiles), trigger: "restart rtr1"}},
		{"an early leader in a file", draft{log: collect(t, spinAt("r1", time.Minute), "0 c1.log leads"+logOfFiles)}},
		{"no election", draft{log: collect(t, spinAt("r1", 0), "0 c1 create web r1"), leaderLatency: sim.Millisecond}},
	} {
		fmt.Fprintf(&got, "-- %s --\n%s\n", c.name, strings.Replace(c.text(), c.log.finding.Text(), "the finding", 1))
	}
	golden.Check(t, "drafts", got.String())
}

func TestLogIsBoundedButKeepsTheFindingsRouter(t *testing.T) {
	var lines strings.Builder
	for i := range incidentsMax + 1 {
		fmt.Fprintf(&lines, "400 c1 create s%d r2\n400 c1 service web\n", i)
	}
	l := collect(t, spinAt("r1", 0), lines.String()+"400 c1 create web r1")
	if len(l.incidents) != incidentsMax || len(l.hosts) != placesMax+1 || l.hosts[placesMax].router != "r1" {
		t.Errorf("%d incidents and %d terminators", len(l.incidents), len(l.hosts))
	}
}

// The recorded spin is faster than the model's, so the latency to the leader is tuned down to its minimum.
func TestRecordedSpinIsReproducedWithTunedLatency(t *testing.T) {
	longtest.BeforeMerge(t, "it searches for a scenario")
	logs, j := []string{"../../../../examples/logs/spin"}, oscillation.New()
	for e := range eventlog.Open(logs, nil).Events() {
		j.Add(e)
	}
	l := NewLog(&j.Findings()[0])
	for e := range eventlog.Open(logs, nil).Events() {
		l.Add(e)
	}
	r, err := l.Scenario()
	if err != nil {
		t.Fatal(err)
	}
	scenario, _, _ := strings.Cut(r.Text[strings.Index(r.Text, "\ncluster"):], "----")
	golden.Check(t, "spin", fmt.Sprintf("violated %t, every %s in the cluster and %s in the model\n%s", r.Violated(),
		l.finding.Period, r.verdict().Period, scenario))
}
