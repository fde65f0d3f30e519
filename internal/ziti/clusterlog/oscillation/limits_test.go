package oscillation

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/checker/verdict"
	"gyre/internal/ziti/clusterlog/eventlog"
)

var midnight = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func after(d time.Duration) time.Time { return midnight.Add(d) }

func expect(t *testing.T, what string, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// feed gives a new detector one event for each part of "TIME WHAT ID [OPTION ...]; ...". Terminators belong to the
// service web at the router r1, unless an option says otherwise.
func feed(t *testing.T, script string) *Detector {
	t.Helper()
	events := map[string]eventlog.Event{
		"create":  {Kind: eventlog.Created, Entity: eventlog.Terminators},
		"update":  {Kind: eventlog.Updated, Entity: eventlog.Terminators},
		"delete":  {Kind: eventlog.Deleted, Entity: eventlog.Terminators, Author: eventlog.Author{Type: "router"}},
		"logged+": {Kind: eventlog.TerminatorCreated, Entity: eventlog.Terminators, Spoken: true},
		"logged-": {Kind: eventlog.TerminatorDeleted, Entity: eventlog.Terminators, Spoken: true},
		"edit":    {Kind: eventlog.Updated, Entity: "services"}, "drop": {Kind: eventlog.Deleted, Entity: "services"},
		"online": {Kind: eventlog.RouterOnline}, "offline": {Kind: eventlog.RouterOffline},
		"host-online": {Kind: eventlog.HostOnline}, "host-offline": {Kind: eventlog.HostOffline},
		"login": {Kind: eventlog.LoggedIn}, "bind": {Kind: eventlog.BindAsked}, "called": {Kind: eventlog.CircuitCreated},
		"refused":     {Kind: eventlog.CircuitFailed, Cause: noTerminators},
		"none-online": {Kind: eventlog.CircuitFailed, Cause: noneOnline},
		"leader":      {Kind: eventlog.HasLeader}, "line": {},
	}
	d := New()
	for part := range strings.SplitSeq(script, ";") {
		words := strings.Fields(part)
		since, err := time.ParseDuration(words[0])
		e, known := events[words[1]]
		if err != nil || !known {
			t.Fatalf("bad event %q", part)
		}
		e.Time, e.ID, e.Controller = after(since), words[2], "c1"
		term := &e.Terminator
		term.Service, term.Router, term.Binding = "web", "r1", tunnel
		for _, option := range words[3:] {
			key, value, _ := strings.Cut(option, "=")
			if key == "text" {
				e.Spoken = true
			} else if _, err := fmt.Sscan(value, map[string]any{
				"service": &term.Service, "router": &term.Router, "host": &term.Host, "instance": &term.Instance,
				"binding": &term.Binding, "at": &e.Controller, "by": &e.Author.Type, "index": &e.Index, "sdk": &e.SDK,
			}[key]); err != nil {
				t.Fatalf("bad option %q: %v", option, err)
			}
		}
		d.Add(&e)
	}
	return d
}

// describeFindings returns the property and status of each finding, and what the log hides.
func describeFindings(d *Detector) string {
	var all []string
	for _, f := range d.Findings() {
		all = append(all, strings.Join(append([]string{f.Verdict.Property + " " + f.Verdict.Status.String()}, f.Hidden...), ": "))
	}
	return strings.Join(all, "; ")
}

func TestMissingTerminatorIsCertainOnlyWithEvidence(t *testing.T) {
	const (
		edits   = "0s edit other; "
		router  = "1s create t; 10m delete t; "
		program = "1s create t host=app; 10m delete t host=app; "
		end     = "1h line -"
		missing = "no-missing violated"
		unknown = "no-missing unknown: "
	)
	burst := func(n int) (script string) {
		for i := range n {
			script += fmt.Sprintf("%ds delete t%d host=app service=s%d; ", 570+15*i, i, i)
		}
		return edits + script + end
	}
	for _, c := range []struct{ script, want string }{
		{edits + router + end, missing},
		{router + end, unknown + "who edits services and policies"},
		{router + "11m refused -; " + end, missing},
		{"0s refused -; " + router + end, unknown + "who edits services and policies"},
		{edits + router + "15m line -", ""},
		{edits + router + "15m1s line -", missing},
		{edits + router + "20m edit web; " + end, ""},
		{edits + router + "20m host-offline r1; " + end, missing},
		{"0s create old; 1m edit web; 2m delete old; 3m create t; 10m delete t; " + end,
			unknown + "whether the router shall host the service"},
		{edits + program + end, unknown + "whether the program still runs"},
		{edits + program + "15m line -", unknown + "what happened afterwards"},
		{edits + program + "20m host-online other; " + end, unknown + "whether the program has stopped to listen"},
		{edits + program + "20m host-offline other; " + end, unknown + "whether the program has stopped to listen"},
		{edits + program + "20m host-offline app; " + end, ""},
		{edits + program + "20m create u host=app router=r2; " + end, ""},
		{edits + "1s create t host=app; 9m edit web; 10m delete t host=app; " + end, ""},
		{edits + "1s create t host=app; 8m edit web; 10m delete t host=app; " + end, unknown + "whether the program still runs"},
		// A router deletes a terminator about twelve minutes after its creation if an inspection fails.
		{edits + "0s create t host=app; 11m delete t host=app; " + end, unknown + "whether the program still runs"},
		{edits + "0s create t host=app; 12m delete t host=app; 13m line -", missing},
		{edits + "0s create t host=app; 14m delete t host=app; " + end, unknown + "whether the program still runs"},
		{edits + "0s create t host=app; 12m delete t host=app by=identity binding=edge; " + end,
			unknown + "whether the program still runs"},
		{"0s logged+ t; 10m logged- t; " + end, ""},
		{"0s logged+ t; 10m logged- t; 59m refused -; " + end, missing},
		{"0s logged+ t host=app; 12m logged- t; " + end, unknown + "who edits services and policies"},
		{"0s create t; 1m delete t by=identity; 2m create u", ""},
		{"0s create t; 1m delete t by=identity; 2m1s create u", missing},
		{"0s create t; 0s create u; 1m delete t by=identity; " + end, ""},
	} {
		expect(t, c.script, describeFindings(feed(t, c.script)), c.want)
	}
	// Only the deletes in the middle have all the others in their own or a neighbouring half minute.
	expect(t, "certain in a burst", strings.Count(describeFindings(feed(t, burst(burstMin))), missing), 2)
	expect(t, "certain in fewer", strings.Count(describeFindings(feed(t, burst(burstMin-1))), missing), 0)
}

func TestRequestsInVainAreFindingsUntilTheyAreServed(t *testing.T) {
	const missing = "no-missing violated"
	for _, c := range []struct{ script, want string }{
		{"0s refused -", missing},
		{"0s refused -; 1s called -", ""},
		{"0s refused -; 1s create t", ""},
		{"0s refused -; 1s drop web", ""},
		{"0s create t; 1s refused -", ""},
		{"0s create t; 1s none-online -", missing},
		{"0s create t; 1s none-online - text", ""},
		{"0s logged+ t; 1s none-online - text", missing},
		{"0s create t; 1s none-online -; 2s online r1", ""},
		{"0s create t; 1s none-online -; 2s online r1 at=c2", missing},
		{"0s create t; 1s none-online -; 2s online r2", missing},
		{"0s create t; 1s none-online -; 2s offline r1", missing},
		{"0s refused - text; 5m line -", missing},
		{"0s refused - text; 5m1s line -", "no-missing unknown: whether it has got one since then"},
		{"0s refused -; 1h line -", missing},
		{"0s bind app; 5m line -", ""},
		{"0s bind app; 5m1s line -", missing},
		{"0s bind app; 1s host-offline app; 1h line -", ""},
		{"0s bind app; 1s host-offline app; 2s host-online app; 1h line -", missing},
		{"0s create t host=app; 1s bind app; 1h line -", ""},
	} {
		expect(t, c.script, describeFindings(feed(t, c.script)), c.want)
	}
	refusals := func(script string) uint64 { return feed(t, script).Hosts.Refused["web"].Times }
	expect(t, "echoes in text logs", refusals("0s refused - text; 99ms refused - text; 100ms refused - text"), uint64(2))
	expect(t, "events", refusals("0s refused -; 1ms refused -"), uint64(2))
}

func TestOldTerminatorIsAnOrphanOnlyIfTheNewOneReplacesIt(t *testing.T) {
	const orphan = "no-orphan violated"
	for _, c := range []struct{ script, want string }{
		{"0s create t; 1m online r1; 2m create u; 7m line -", ""},
		{"0s create t; 1m online r1; 2m create u; 7m1s line -", orphan},
		{"0s create t; 1m online r1; 2m create u; 8m delete t", orphan},
		{"0s create t; 1m online r1; 2m create u; 6m create v; 7m1s line -", orphan},
		{"0s online r1; 1m create t; 2m create u; 1h line -", ""},
		{"0s create t; 1m online r1; 90s edit web; 2m create u; 1h line -", ""},
		{"0s create t; 30s edit web; 1m online r1; 2m create u; 1h line -", orphan},
		{"0s create t; 1m online r1; 2m create u instance=b; 1h line -", ""},
		{"0s create t; 1m online r1; 2m create u binding=transport; 1h line -", ""},
		{"0s logged+ t; 1m online r1; 2m logged+ u; 1h line -", ""},
		{"0s create t host=app; 2m create u host=app binding=edge; 1h line -",
			"no-orphan unknown: whether two programs host it with this identity"},
		{"0s create t host=app; 1m host-offline app; 1m host-online app; 2m create u host=app; 1h line -", orphan},
		{"0s create t host=app; 90s edit web; 2m create u host=app; 1h line -", ""},
	} {
		expect(t, c.script, describeFindings(feed(t, c.script)), c.want)
	}
}

func TestChangesThatSeveralControllersReportCountOnce(t *testing.T) {
	for script, want := range map[string][3]int{ // creates, deletes, existing
		"0s create t; 1s create t":                                        {1, 0, 1},
		"0s create t; 1s delete t; 2s delete t; 3s update t":              {1, 1, 0},
		"0s update t; 1s create t":                                        {1, 0, 1},
		"0s delete t index=2; 1s create t index=1":                        {1, 1, 0},
		"0s delete t index=2; 1h create t index=1":                        {1, 1, 1},
		"0s delete t index=2; 1s create t":                                {1, 1, 1},
		"0s create t index=3; 1s delete t index=2":                        {1, 1, 1},
		"0s logged+ t; 1s create u; 2s logged+ v":                         {2, 0, 1},
		"0s create t; 1s delete t; 2s create u; 3s delete u; 4s create t": {3, 2, 1},
	} {
		d := feed(t, script)
		expect(t, script, [3]int{int(d.Seen.Creates), int(d.Seen.Deletes), d.Existing()}, want)
		expect(t, script+": rows of the place", d.Places[Place{"web", "r1", "r1"}].Rows, want[2])
	}
}

func TestOfflineRoutersAreThoseThatTheAskedControllerLacks(t *testing.T) {
	const hosted = "0s create t; 0s create u router=r2; 0s create v router=r3 service=mail; 1m offline r3; "
	for script, want := range map[string]string{
		"2m offline r1; 3m offline r1; 9m none-online -":                        "r1 is offline since 00:02:00",
		"2m offline r2; 3m offline r1; 9m none-online -":                        "r1 and r2 are offline since 00:03:00",
		"2m offline r1; 3m online r1 at=c2; 9m none-online -":                   "r1 is not connected to c1 since 00:02:00",
		"2m offline r1 at=c2; 3m offline r1 at=c3; 9m none-online -":            "r1 is offline since 00:03:00",
		"2m offline r1 at=c2; 3m online r1 at=c3; 9m none-online -":             "their routers are offline since 00:09:00",
		"2m offline r1; 3m online r1; 4m offline r2; 9m none-online -":          "r2 is offline since 00:04:00",
		"2m offline r1; 3m offline r2; 8m delete u router=r2; 9m none-online -": "r1 is offline since 00:02:00",
	} {
		findings := feed(t, hosted+script).Findings()
		if len(findings) != 1 || !strings.HasPrefix(findings[0].Text(), "its terminators exist, but "+want+";") {
			t.Errorf("%s: got %+v, want one finding with %q", script, findings, want)
		}
	}
}

func TestFlappingCountsDisconnectsThatAreNeitherEchoesNorFarApart(t *testing.T) {
	d := New()
	disconnect := func(router string, times ...time.Duration) {
		for _, at := range times {
			d.Add(&eventlog.Event{Kind: eventlog.RouterOffline, ID: router, Time: after(at * time.Second)})
		}
	}
	disconnect("echo", 0, 4, 10, 20, 30)
	disconnect("pause", 0, 601, 610, 620, 630)
	disconnect("five", 0, 5, 605, 610, 620)
	disconnect("six", 0, 10, 20, 30, 40, 50)
	expect(t, "flapping", d.Flapping(), []string{
		"six lost its connection to controllers 6 times from 00:00:00 to 00:00:50",
		"five lost its connection to controllers 5 times from 00:00:00 to 00:10:20",
	})
}

func TestLeaderLogIsMissingUnlessClockSkewExplainsItsSilence(t *testing.T) {
	for script, want := range map[string][]Blind{
		"0s leader c2; 1s line -":                        {{"c2", after(0), after(time.Second)}},
		"0s line - at=c2; 1m leader c2; 1h line -":       nil,
		"0s line - at=c2; 2m leader c2; 3m line - at=c2": nil,
		"0s line - at=c2; 2m leader c2; 4m line - at=c2": {{"c2", after(2 * time.Minute), after(4 * time.Minute)}},
		"0s leader c2; 2m create t":                      nil,
		"0s leader c2; 1m create t":                      {{"c2", after(0), after(time.Minute)}},
		"0s leader c3; 1m leader c2; 2m leader c3; 3m line -": {
			{"c3", after(0), after(3 * time.Minute)}, {"c2", after(time.Minute), after(2 * time.Minute)},
		},
	} {
		expect(t, script, feed(t, script).MissingLeaderLogs(), want)
	}
	for script, want := range map[string]Blind{
		"0s leader c1; 5m line - at=c2; 10m line -":                               {},
		"0s leader c1; 1m line - at=c2; 1h line -":                                {},
		"0s leader c1; 5m line - at=c2; 20m line -; 25m line - at=c2; 31m line -": {"c1", after(0), after(20 * time.Minute)},
		"0s line -; 5m leader c1 at=c2; 30m line - at=c2":                         {"c1", after(5 * time.Minute), after(30 * time.Minute)},
		"0s leader c1; 5m line - at=c2; 20m leader c2 at=c2; 21m line - at=c2":    {"c1", after(0), after(20 * time.Minute)},
	} {
		expect(t, script, feed(t, script).LongestLeaderSilence(), want)
	}
}

func TestSpinIsCertainOnlyIfTheLogCouldShowItsCause(t *testing.T) {
	complete, slow := Seen{Edits: true, Routers: true}, manualCycleMin
	tunneler, program := Place{"web", "r1", "r1"}, Place{"web", "r1", "app"}
	by := func(d Deleter) map[Deleter]uint64 { return map[Deleter]uint64{d: 2, ByOperator: 1} }
	for i, c := range []struct {
		seen        Seen
		fromTextLog bool
		finding     Finding
		want        verdict.Status
	}{
		{complete, false, Finding{Place: tunneler, Period: slow, Deletes: by(ByRouter)}, verdict.Violated},
		{complete, true, Finding{Place: tunneler, Period: slow}, verdict.Unknown},
		{Seen{Edits: true}, false, Finding{Place: tunneler, Period: slow}, verdict.Unknown},
		{Seen{}, false, Finding{Place: tunneler, Period: slow - 1}, verdict.Violated},
		{Seen{}, false, Finding{Place: tunneler, Period: slow, Twins: true}, verdict.Violated},
		{complete, false, Finding{Place: program, Period: slow, Deletes: by(ByRouter)}, verdict.Unknown},
		{complete, false, Finding{Place: program, Period: slow, Deletes: by(ByHost)}, verdict.Unknown},
		{complete, false, Finding{Place: program, Period: slow, Deletes: by(ByController)}, verdict.Violated},
		{complete, false, Finding{Place: Place{Host: eventlog.AnyProgram}}, verdict.Unknown},
		{complete, false, Finding{Place: Place{Host: eventlog.AnyProgram}, Twins: true}, verdict.Violated},
	} {
		d := Detector{memory: memory{Seen: c.seen}}
		got, _ := d.classifySpin(&c.finding, c.fromTextLog)
		expect(t, fmt.Sprint("case ", i), got, c.want)
	}
}

func TestDeleterFollowsFromAuthorAndSource(t *testing.T) {
	for _, c := range []struct {
		kind           eventlog.Kind
		author, source string
		want           Deleter
	}{
		{eventlog.TerminatorDeleted, "", "", ByUnknown}, {eventlog.TerminatorDeleted, "router", "", ByRouter},
		{eventlog.Deleted, "", "ctrl.channel", ByController}, {eventlog.Deleted, "identity", "ctrl.channel", ByHost},
		{eventlog.Deleted, "identity", "rest", ByOperator},
	} {
		expect(t, fmt.Sprint(c), deleterOf(&eventlog.Event{Kind: c.kind, Author: eventlog.Author{Type: c.author}, Source: c.source}),
			c.want)
	}
	d := feed(t, "0s create t host=app; 1m login app; 2m login other; 3m edit app sdk=go")
	expect(t, "last login", d.Outside.About["app"].Connect, Cause{Kind: HostConnect, At: after(time.Minute)})
	expect(t, "SDKs", d.Hosts.SDK, map[string]string{"app": "go"})
}

func TestMemoryIsBounded(t *testing.T) {
	var router entityEvents
	for _, address := range []string{"a:1", "b:1", "a:2", "no port", "c:1", "d:1", "e:1"} {
		router.addMachine(address)
	}
	expect(t, "machines", router.Machines, []string{"b", "c", "d", "e"})

	script := "0s create kept service=kept; 0s delete idle service=idle; 1s delete recent service=recent; 6h1s line -"
	for i := range gapsMax + 1 {
		script += fmt.Sprint("; 6h1s delete t", i)
	}
	d := feed(t, script)
	d.evictIdlePlaces()
	for service, want := range map[string]bool{"kept": true, "idle": false, "recent": true} {
		expect(t, service, []bool{d.Places[Place{service, "r1", "r1"}] != nil, d.Outside.About[service] != nil}, []bool{want, want})
	}
	web := d.Places[Place{"web", "r1", "r1"}]
	expect(t, "gaps and ids", []any{len(web.Gaps), web.Gaps[0].ID, len(web.Used)}, []any{gapsMax, "t1", usedMax})

	d.findings = make([]Finding, findingsMax)
	d.addFinding(Finding{Turns: 7})
	expect(t, "findings, and the worst of them", []any{len(d.findings), d.findings[0].Turns}, []any{findingsMax / 2, uint64(7)})
}

func TestSampleIsSpreadEvenlyOverALongSeries(t *testing.T) {
	var s sample
	expect(t, "median of nothing", s.median(), time.Duration(0))
	var want []time.Duration
	for d := range time.Duration(4 * sampleSize) {
		s.add(d)
		if d%4 == 0 {
			want = append(want, d)
		}
	}
	expect(t, "kept", s.Kept, want)
	expect(t, "median", s.median(), want[sampleSize/2-1])
}

func TestHistogramKeepsTheTotalWhenItWidens(t *testing.T) {
	const ms = time.Millisecond
	var c Comb
	c.add(after(0), after(3*ms))
	c.add(after(127*ms), after(128*ms))
	want := make([]time.Duration, 64)
	want[0], want[1], want[63] = 2*ms, ms, ms
	expect(t, "buckets", c, Comb{Start: after(0), Part: 2 * ms, Dark: want})
	expect(t, "half of each of two buckets", c.DarkBetween(after(ms), after(3*ms)), ms+ms/2)
}

func TestClueCountsOnlyIfItIsCloseInTime(t *testing.T) {
	clue := Clue{From: after(0), To: after(time.Minute)}
	for began, want := range map[time.Duration]bool{
		-hostRecoveryMax - 1: false, -hostRecoveryMax: true, time.Minute + causeLead: true, time.Minute + causeLead + 1: false,
	} {
		expect(t, fmt.Sprint("began at ", began), clue.Precedes(after(began)), want)
	}
	d := New()
	for key, span := range map[string][2]time.Duration{
		"dial a": {0, 10}, "dial b": {20, 25}, "dial early": {0, 9}, "dial late": {21, 90}, "bind": {0, 50},
	} {
		d.Hosts.Clues[key] = &attempts{From: after(span[0]), To: after(span[1]), Times: 3}
	}
	got := d.occurrences("dial", after(10), after(20))
	expect(t, "times and longest series", []any{got.Times, got.For}, []any{uint64(6), time.Duration(10)})
}

func TestDurationsAndPlacesAreWrittenForPeople(t *testing.T) {
	for d, want := range map[time.Duration]string{
		999 * time.Millisecond: "about every 999 ms", time.Second: "about every 1 s", 45 * time.Second: "about every 45 s",
		46 * time.Second: "about once a minute", 75 * time.Second: "about every 75 s", 2 * time.Minute: "about every 2 minutes",
		2 * time.Hour: "about every 2 hours", 150 * time.Minute: "about every 2.5 hours",
	} {
		expect(t, d.String(), formatPeriod(d), want)
	}
	for place, want := range map[Place]string{
		{"web", "", ""}: "web", {"web", "", "app"}: "web of app", {"web", "r1", "r1"}: "web at r1",
		{"web", "r1", "app"}: "web of app at r1",
	} {
		expect(t, want, place.String(), want)
	}
	layouts := []string{feed(t, "0s line -; 24h line -").TimeLayout(), feed(t, "0s line -; 24h1s line -").TimeLayout()}
	if !slices.Equal(layouts, []string{time.TimeOnly, time.DateTime}) {
		t.Errorf("got the layouts %q, want a date only beyond 24 hours", layouts)
	}
}
