package story

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/explain"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/flow"
	"gyre/internal/gosim/program/nearest"
	"gyre/sim"
)

func TestStoryFollowsARequestAndLeavesOutABystander(t *testing.T) {
	s := newScript(t, "500ms pause db for=1ms")
	for client, item := range map[string]string{"ann": "apples", "bob": "pears"} { // Both do the same at the same time.
		order := s.request("1s", client, "shop", "POST /"+item, nil)
		query := s.request("1010ms", "shop", "db", "PUT /"+item, order)
		s.log("1020ms", "db", "2026/01/02 15:04:05 cannot store "+item, query)
		s.respond("1030ms", query, "507")
		line := s.log("1050ms", client, "wrong "+item, s.respond("1040ms", order, "200"))
		if client == "ann" {
			s.violate(line)
		}
	}
	checkSteps(t, s.tell(undecided).Steps,
		"500ms fault db: pause db for=1ms",
		"1s message ann>shop: POST /apples -> 200",
		"1.01s message shop>db: PUT /apples -> 507",
		"1.02s log db: cannot store apples",
		"1.05s violation ann: wrong apples")
}

func TestStorySaysWhatAFaultHoldsUp(t *testing.T) {
	for want, hold := range map[string]func(s *script, request *flow.Event){
		"no response [never arrives]": func(_ *script, request *flow.Event) { request.ArrivedAt = sim.Never },
		"200 [is delayed until 3s]": func(s *script, request *flow.Event) {
			request.ArrivedAt = at("3s")
			s.respond("3s", request, "200")
		},
		"200 [the response is delayed until 3s]": func(s *script, request *flow.Event) {
			s.respond("2010ms", request, "200").ArrivedAt = at("3s")
		},
		"too late [is delayed until 3s]": func(s *script, request *flow.Event) {
			request.ArrivedAt = at("3s")
			s.add("2500ms", flow.Event{Kind: flow.Close, Host: "ann", Peer: "shop", Conn: request.Conn})
			s.respond("3s", request, "200")
		},
		"200": func(s *script, request *flow.Event) { s.respond("2010ms", request, "200") },
	} {
		s := newScript(t, "1s cut ann<->shop for=2s")
		request := s.request("2s", "ann", "shop", "GET /", nil)
		hold(s, request)
		s.request("2s", "bob", "shop", "GET /other", nil).ArrivedAt = sim.Never
		s.violate(s.log("4s", "ann", "wrong", request))
		checkSteps(t, s.tell(nearest.Result{Fault: 0}).Steps,
			"1s fault: cut ann<->shop for=2s", "2s message ann>shop: GET / -> "+want, "4s violation ann: wrong")
	}
}

func TestMessageUnderWayAtTheEndIsNotHeldUp(t *testing.T) {
	s := newScript(t, "")
	request := s.request("59999ms", "ann", "shop", "GET /", nil)
	request.ArrivedAt = sim.Never
	s.violate(s.log("1m", "ann", "wrong", request))
	checkSteps(t, s.tell(undecided).Steps, "59.999s message ann>shop: GET / -> no response", "1m0s violation ann: wrong")
}

func TestStoryShowsOnlyFaultsThatMayMatter(t *testing.T) {
	const first, second = "1s fault db: pause db for=1ms", "2s fault db: pause db for=2ms"
	const timeline = "1s pause db for=1ms\n2s pause db for=2ms\n9s pause shop for=1ms"
	for _, c := range []struct {
		timeline, summary string
		found             nearest.Result
		faults            []string
	}{
		{timeline, "These steps", undecided, []string{first, second}},
		{timeline, `The deciding fault is "pause db for=2ms"`, nearest.Result{Fault: 1, Spare: []int{0}}, []string{second}},
		{timeline, "It also fails without faults", nearest.Result{Fault: -1, NeedsNoFault: true}, nil},
		{"", "There is no fault", undecided, nil},
	} {
		s := newScript(t, c.timeline)
		s.violate(s.log("5s", "ann", "wrong", nil))
		e := s.tell(c.found)
		checkSteps(t, e.Steps, append(c.faults, "5s violation ann: wrong")...)
		if !strings.HasPrefix(e.Summary, c.summary) || e.Passing != nil {
			t.Errorf("the summary is %q, want %q; the passing run is %v", e.Summary, c.summary, e.Passing)
		}
	}
}

func TestStoryNamesTheProbeThatProvokedAViolation(t *testing.T) {
	s := newScript(t, "")
	s.violate(s.log("5s", "ann", "wrong", nil))
	s.Violation.Probe = "delays all watches by 1.1s"
	if got := s.tell(undecided).Summary; !strings.HasPrefix(got, "Gyre's probe delays all watches by 1.1s.") {
		t.Errorf("the summary is %q", got)
	}
}

func TestStoryOfAHistoryShowsTheRequestsOfItsOperations(t *testing.T) {
	s := newScript(t, "")
	put := s.log("1s", "bob", "call put k v", nil)
	s.log("1020ms", "bob", "return", s.respond("1010ms", s.request("1s", "bob", "shop", "PUT /k", nil), "204"))
	s.request("1500ms", "bob", "shop", "GET /unrelated", nil)
	get := s.log("2s", "ann", "call get k", nil)
	response := s.respond("2010ms", s.request("2s", "ann", "db", "GET /k", nil), "404")
	s.violate(s.log("2020ms", "ann", "return", response), put, get)
	checkSteps(t, s.tell(undecided).Steps,
		"1s message bob>shop: PUT /k -> 204", "2s message ann>db: GET /k -> 404", `2.02s violation ann: get k returns ""`)
}

func TestStoryOfMissingProgressShowsComplaintsSinceTheFault(t *testing.T) {
	s := newScript(t, "2s crash db for=1s")
	s.log("1s", "db", "error before the fault", nil)
	s.add("3s", flow.Event{Kind: flow.Start, Host: "db"})
	s.log("4s", "db", "listening", nil)
	s.log("4s", "shop", "error on a host that has no part in it", nil)
	for i := range 3 {
		s.log(fmt.Sprint(5+i, "s"), "db", fmt.Sprintf(`{"msg":"attempt %d","error":"locked"}`, i), nil)
	}
	s.Violation = &expect.Violation{Property: "expect says ready", At: at("1m")}
	checkSteps(t, s.tell(nearest.Result{Fault: 0}).Steps,
		"2s fault db: crash db for=1s", "3s log db: starts", "5s log db: attempt 0: locked",
		"1m0s violation: violates says ready")
}

func TestStoryOfAPowerLossShowsWhatIsLostAndItsLastWrite(t *testing.T) {
	s := newScript(t, "1s unplug db after=3 for=1s")
	change := func(when, verb, path string, cause *flow.Event) {
		s.add(when, flow.Event{Kind: flow.File, Host: "db", Text: verb + " " + path, Path: path, Cause: cause})
	}
	change("1100ms", "write", "data.log", nil)
	change("1200ms", "write", "data.log", s.request("1190ms", "bob", "db", "PUT /other", nil))
	change("1300ms", "write", "index.db", nil)
	change("1400ms", "sync", "index.db", nil)
	s.fault("1500ms", "db", "unplug")
	for _, file := range []string{"index.db", "a.tmp", "b.tmp", "data.log"} {
		s.fault("1500ms", "db", "loses the end of "+file)
	}
	s.violate(s.log("3s", "db", "wrong checksum in data.log", s.add("2500ms", flow.Event{Kind: flow.Start, Host: "db"})))
	checkSteps(t, s.tell(nearest.Result{Fault: 0}).Steps,
		"1s fault db: unplug db after=3 for=1s",
		"1.1s write db: write data.log",
		"1.5s fault db: the power fails",
		"1.5s fault db: loses the end of index.db",
		"1.5s fault db: loses the end of a.tmp",
		"1.5s fault db: loses the end of data.log",
		"2.5s log db: starts",
		"3s violation db: wrong checksum in data.log")
}

func TestLongStoryFitsAndKeepsItsFaultAndViolation(t *testing.T) {
	s := newScript(t, "1s pause db for=1ms")
	request := s.request("2s", "ann", "shop", "GET /", nil)
	for i := range 100 {
		s.log("3s", "shop", "step "+strings.Repeat("x", i), request)
	}
	s.violate(s.log("4s", "ann", "wrong", request))
	e := s.tell(nearest.Result{Fault: 0})
	if n := len(e.AllLines(cli.PageWidth - 2)); n >= explain.MaxLines || n < explain.MaxLines/2 {
		t.Fatalf("the story has %d lines", n)
	}
	checkSteps(t, append(e.Steps[:2], e.Steps[len(e.Steps)-1]),
		"1s fault db: pause db for=1ms", "2s message ann>shop: GET / -> no response", "4s violation ann: wrong")
}

func TestStepShowsTheLineThatCallsAHelper(t *testing.T) {
	t.Chdir(t.TempDir())
	file, _ := filepath.Abs("main.go")
	if err := os.WriteFile(file, []byte("\thttp.Do(r)\n\tdo(put)\n\tdo(get)\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := newScript(t, "")
	var last *flow.Event
	for i, text := range []string{"PUT /a", "GET /a"} {
		last = s.request("1s", "ann", "shop", text, last)
		last.Stack = []flow.Frame{{Function: "main.do", File: file, Line: 1}, {Function: "main.main", File: file, Line: 2 + i}}
	}
	s.violate(s.log("2s", "ann", "wrong", last))
	want := explain.Frame{File: "main.go", Line: 3, Function: "main", Source: "do(get)"}
	if got := s.tell(undecided).Steps[1].Stack; len(got) != 1 || got[0] != want {
		t.Errorf("the stack is %+v, want %+v", got, want)
	}
}

func TestLogTextDropsOnlyWhatTheStepSaysAnyway(t *testing.T) {
	for line, want := range map[string]string{
		"2026/01/02 15:04:05.123 ready":            "ready",
		"time=2026-01-02T15:04:05Z msg=ready":      "msg=ready",
		"E0102 15:04:05.000001 lost":               "lost",
		"the lease ends at 2026-01-02T15:04:05Z":   "the lease ends at 2026-01-02T15:04:05Z",
		`{"level":"info","message":"ready"}`:       "ready",
		`{"count":1}`:                              `{"count":1}`,
		strings.Repeat("x", maxText-1) + "é, more": strings.Repeat("x", maxText-1),
	} {
		if got := logText(line); got != want {
			t.Errorf("logText(%q) = %q, want %q", line, got, want)
		}
	}
}

func TestWhatAServerPushesToABystanderIsLeftOut(t *testing.T) {
	s := newScript(t, "")
	for i, client := range []string{"ann", "bob"} {
		s.add("1s", flow.Event{Kind: flow.Message, Host: "shop", Peer: client, Text: "news", Conn: 1 + i})
	}
	s.violate(s.log("2s", "shop", "wrong", nil))
	s.Violation.Involved = []expect.Moment{{Host: "ann"}}
	checkSteps(t, s.tell(undecided).Steps, "1s message shop>ann: news", "2s violation shop: wrong")
}

func TestBodyInJSONLosesItsQuotes(t *testing.T) {
	for text, want := range map[string]string{
		`200 OK, 14 bytes "{\"balance\":999}\n"`: `200 OK {"balance":999}`,
		`POST /a, 3 bytes "{a}"`:                 `POST /a "{a}"`,
		`POST /a, 9 bytes "{\n\"a\":1}"`:         `POST /a "{\n\"a\":1}"`,
	} {
		if got := contentOf(&flow.Event{Text: text}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
