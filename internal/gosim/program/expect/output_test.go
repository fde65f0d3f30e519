package expect

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestExpectationsAboutOutput(t *testing.T) {
	const noLine = "15s: no program printed a matching line after the last fault"
	for _, c := range []struct{ expect, script, want string }{
		{"never bad", "1s a | good", ""},
		{"never bad", "1s b | too bad", "1s b: too bad"},
		{"never bad", "1s b | bad\a", `1s b: bad\a`},
		{"says up", "5s a | up", ""},
		{"says up", "6s a | down", noLine},
		{"says up", "4s b | up", noLine + ", but b did at 4s (if that is enough: expect some a,b says up)"},
		{"says up", "3s a | up; 4s b | up", noLine + ", but a did at 3s (if that is enough: expect each a,b says up)"},
		{"each a,b says up", "1s a | up; 9s b | up", ""},
		{"each a,b says up", "1s a | up; 1s c | up", "15s b: never printed a matching line"},
		{"each a,b says up", "1s a | up; 2s b | down", "15s b: never printed a matching line; last output: down"},
		{"some a,b says up", "1s b | up", ""},
		{"some a,b says up", "1s c | up", "15s: none of these hosts printed a matching line"},
		{"never a says b", "1s a | b", ""},

		{`agree (\d) is (\w)`, "1s a | 1 is x; 2s b | 2 is y; 3s b | 1 is x", ""},
		{`agree (\d) is (\w)`, "1s a | 1 is x; 2s b | 2 is y; 3s b | 1 is y", "3s b: 1 is y, but a printed at 1s: 1 is x"},
		{`one leads (\d)`, "1s a | state leads 1; 2s b | state leads 2; 3s a | state leads 1", ""},
		{`one leads (\d)`, "1s a | state leads 1; 2s b | state leads 1", "2s b: state leads 1, while a is in state leads 1"},
		{`one leads (\d)`, "1s a | state leads 1; 2s a | state follows; 3s b | state leads 1", ""},
		{`one leads (\d)`, "1s a | state leads 1; 2s a exit status 0; 3s b | state leads 1", ""},
		{`one leads (\d)`, "1s a | state leads 1; 2s b | leads 1; 3s c | state follows", ""},
	} {
		if c.want != "" {
			c.want = "expect " + c.expect + ": " + c.want
		}
		if got := newStubWorld(t, programtest.TwoServers+"expect "+c.expect).play(c.script); got != c.want {
			t.Errorf("%s:\nhave %s\nwant %s", c.script, got, c.want)
		}
	}
}

func TestDisagreementInvolvesTheFirstClaim(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers+`expect agree (\d) is (\w)`)
	w.play("1s a | 1 is x; 3s b | 1 is y")
	if got := w.Outcome.Violation.Involved; len(got) != 1 || got[0] != (Moment{"a", programtest.TimeOf("1s")}) {
		t.Errorf("involved: %v, want a at 1s", got)
	}
}

func TestWhichExitsAreFailures(t *testing.T) {
	const server, periodic = "host a runs ./kv\n", "host a every 1m runs ./kv\n"
	const stopped, stoppedTwice = server + "1s stop a\n", server + "1s stop a\n2s stop a\n"
	const panics = "3s a | panic: oops; 3s a exit status 1"
	for _, c := range []struct{ scenario, script, want string }{
		{server, "3s a exit status 0", ""},
		{server, "3s a exit status 1", scenario.Failed + ": 3s a: exit status 1"},
		{server, "1s a | bye; 3s a exit status 1", scenario.Failed + ": 3s a: exit status 1; last output: bye"},
		{server, panics, scenario.Failed + ": 3s a: panic: oops"},
		{server, "3s a | fatal error: oops; 3s a exit status 1", scenario.Failed + ": 3s a: fatal error: oops"},
		{server, "3s a signal: terminated", scenario.Failed + ": 3s a: signal: terminated"},
		{"client a runs ./kv\n", panics, ""},
		{stopped, "3s a signal: terminated", ""},
		{stopped, "3s a exit status 1", scenario.Failed + ": 3s a: exit status 1"},
		{stoppedTwice, "3s a exit status 1", ""},
		{stoppedTwice, "3s a signal: killed", scenario.Failed + ": 3s a: signal: killed"},
		{stoppedTwice, panics, scenario.Failed + ": 3s a: panic: oops"},
		{periodic + "4s start a\n", "3s a exit status 1", ""},
		{periodic, "3s a exit status 1", scenario.Failed + ": 15s a: exit status 1"},
		{periodic, panics, scenario.Failed + ": 3s a: panic: oops"},
		{"test a runs ./t\n", "3s a exit status 0", ""},
		{"test a runs ./t\n", "3s a exit status 1", scenario.TestPasses + ": 3s a: exit status 1"},
		{"test a runs ./t\n", "", scenario.TestPasses + ": 15s: did not exit within 10s"},
	} {
		if got := newStubWorld(t, c.scenario+"5s heal\nsettle 10s").play(c.script); got != c.want {
			t.Errorf("%q with %q:\nhave %s\nwant %s", c.scenario, c.script, got, c.want)
		}
	}
}

func TestHostThatStaysDownOwesNothing(t *testing.T) {
	w := newStubWorld(t, "host a,b every 1m runs ./kv\n5s heal\nsettle 10s without=b\nexpect each a,b says up")
	w.addChild("a") // nor does a child process that has its machine's name
	if got := w.play("1s a | up; 2s b exit status 1"); got != "" {
		t.Error(got)
	}
}

func TestFailedCheckCommandQuotesItsLastLines(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	check := w.host("c")
	check.check = &scenario.Expectation{Kind: scenario.KindSucceeds, Text: "./check"}
	script := ""
	for i := 1; i <= 12; i++ {
		script += fmt.Sprintf("1s c | %d; 1s a | %d; ", i, i)
	}
	got := w.play(script + "2s c exit status 1")
	if want := "expect succeeds ./check: 2s c: exit status 1; last output: 12"; got != want || !check.exited {
		t.Fatalf("exited: %t\nhave %s\nwant %s", check.exited, got, want)
	}
	programtest.WantList(t, "earlier lines", w.Outcome.Violation.Because, "2; 3; 4; 5; 6; 7; 8; 9; 10; 11")
	programtest.WantList(t, "earlier lines of a server", w.host("a").earlierLines, "")

	h := &Host{check: check.check}
	for _, line := range []string{"first", "second", " \t"} {
		h.rememberOutput(line, false)
	}
	programtest.WantList(t, "a blank line is skipped", append(h.earlierLines, h.lastLine), "first; second")
}

func TestEarlyMatchIsBlamedOnTheScenarioOnlyIfNothingElseIsWrong(t *testing.T) {
	for script, want := range map[string]bool{"1s a | up": true, "": false, "1s a | up; 2s a | bad": false} {
		w := newStubWorld(t, programtest.TwoServers+"expect says up\nexpect never bad")
		w.plan.CollectAll = true
		if w.play(script); w.Outcome.MatchedTooEarly != want {
			t.Errorf("%q: matchedTooEarly is %t", script, !want)
		}
	}
}

func TestStackDumpYieldsTheOwnFunctionsOfTheRunningGoroutine(t *testing.T) {
	const dump = `main.before()
goroutine 7 [select]:
main.idle()
goroutine 9 [running]:
runtime.gopanic({0x1, 0x2})
example.com/kv/store.(*Log).append(0xc000)
	/src/example.com/kv (copy)/log.go:12 +0x1d
net/http.serve(0x1)
main.serve(...)
main.start.gowrap1()
main.go is no function
(a.b/c)
created by example.com/kv.(*Server).Run in goroutine 1
goroutine 11 [sleep]:
main.after()`
	h := &Host{}
	for line := range strings.SplitSeq(dump, "\n") {
		h.parseStackLine(line)
	}
	programtest.WantList(t, "innermost and outermost", []string{h.innerFunc, h.outerFunc}, "store.(*Log).append; main.start")
}

func TestFailedAssertionNamesItsPlaceAndDetails(t *testing.T) {
	const always = `"hit":true,"must_hit":true,"assert_type":"always"`
	const place = `,"location":{"file":"/src/kv/log.go","begin_line":7}`
	for fields, want := range map[string]string{
		always:                                    "Always: m: 1s a: assertion failed",
		always + `,"details":null`:                "Always: m: 1s a: assertion failed",
		always + `,"details":{}`:                  "Always: m: 1s a: assertion failed",
		always + place + `,"details":{"n":1}`:     `Always: m: 1s a: assertion failed at kv/log.go:7: {"n":1}`,
		always + `,"condition":true`:              "",
		`"hit":true,"assert_type":"reachability"`: "Unreachable: m: 1s a: unreachable code was reached",
		`"assert_type":"reachability"`:            "",
		`"assert_type":"always"`:                  "",
	} {
		w := newStubWorld(t, programtest.TwoServers)
		got := w.play(`1s a | {"antithesis_assert":{"message":"m",` + fields + "}}")
		if got != want || len(w.Outcome.Asserts) != 1 {
			t.Errorf("%s: assertions %v\nhave %s\nwant %s", fields, w.Outcome.Asserts, got, want)
		}
	}
}

func TestFirstSetupMessageMakesTheRunReady(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	if w.play(`2s a | {"antithesis_setup":{}}; 3s b | {"antithesis_setup":{}}`); w.Outcome.Ready != programtest.TimeOf("2s") {
		t.Errorf("ready at %s, want 2s", w.Outcome.Ready)
	}
}

func TestDeclarationOfAnAssertionIsRecordedButNotTraced(t *testing.T) {
	for line, want := range map[string]struct {
		traced   bool
		recorded int
	}{
		`{"antithesis_setup":{}}`:            {true, 0},
		`{"antithesis_assert":{"hit":true}}`: {true, 0},
		`{"antithesis_assert":{}}`:           {false, 1},
		`{"antithesis_sdk":{}}`:              {false, 0},
		`{"antithesis_setup":{}`:             {false, 0},
		`{"a":1,"antithesis_setup":{}}`:      {false, 0},

		`{"antithesis_assert":{"hit":true,"message":"` + "Go application under test compiled with CGO enabled" + `"}}`: {false, 0},
	} {
		w := &Judge{}
		if traced := w.FilterAssertion(line); traced != want.traced || len(w.Outcome.Asserts) != want.recorded {
			t.Errorf("%s: traced: %t, recorded: %v", line, traced, w.Outcome.Asserts)
		}
	}
}

func TestWeakerExpectationIsSuggestedUnlessASearchFoundTheFailure(t *testing.T) {
	for _, c := range []struct {
		name     string
		change   func(p *scenario.Plan)
		suggests bool
	}{
		{"saved finding", func(p *scenario.Plan) { p.Target.Kind = "expect says up" }, false},
		{"generated plan", func(p *scenario.Plan) { p.CollectAll = true }, false},
		{"baseline", func(p *scenario.Plan) { p.CollectAll, p.Baseline = true, &scenario.Activity{} }, true},
	} {
		w := newStubWorld(t, programtest.TwoServers+"expect says up")
		c.change(w.plan)
		got := w.play("1s a | up")
		if !strings.Contains(got, "but a did at 1s") || strings.Contains(got, "if that is enough") != c.suggests {
			t.Errorf("%s: %s", c.name, got)
		}
	}
}

func TestLinesOfATestProgram(t *testing.T) {
	const logged = "1s t |     kv_test.go:7: no server;"
	for _, c := range []struct{ script, want, trace string }{
		{`1s t | violated "no loss" witness: key 7: gone`, "no loss (single event): 1s t: key 7: gone", ""},
		{`1s a | violated "no loss" witness: gone`, "", ""},
		{"1s t | violated nothing; 1s t | op without a number", "", ""},
		{"1s t | op put 1", "", ""},
		{"1s t | op put many", scenario.TestPasses + ": 1s t: op put many: write op NAME N, where N is a number from 1", ""},
		{logged + "1s t | --- SKIP: TestKV", scenario.TestPasses + ": 1s t: the test was skipped: kv_test.go:7: no server", ""},
		{logged + "1s t exit status 1", scenario.TestPasses + ": 1s t: kv_test.go:7: no server", ""},
		{"1s t | fault crash a for=2s", "", "1s a crash; 3s a start"},
		{"1s t | fault", scenario.TestPasses + ": 1s t: fault: no directive (write crash n1)", ""},
	} {
		w := newStubWorld(t, "host a runs ./kv\ntest t runs ./t\nsettle 10s")
		if got := w.play(c.script + "; 9s t exit status 0"); got != c.want {
			t.Errorf("%s:\nhave %s\nwant %s", c.script, got, c.want)
		}
		programtest.WantList(t, c.script, w.trace, c.trace)
	}
}

func TestFaultOfATestPostponesTheEndOfFaults(t *testing.T) {
	w := newStubWorld(t, "host a runs ./kv\ntest t runs ./t\nsettle 10s")
	w.play("1s t | fault pause a for=5s; 2s t | fault skew a by=1s for=1s; 9s t exit status 0")
	if w.faultsEnd != programtest.TimeOf("6s") {
		t.Errorf("the faults end at %s, want 6s", w.faultsEnd)
	}
}

func TestNewProcessInheritsNoEvidenceOfTheLastOne(t *testing.T) {
	h := &Host{
		name: "a", stopRequests: 1, finished: true, fatal: "x", lastLine: "x", state: "x", inRunningStack: true,
		innerFunc: "x", outerFunc: "x", lastFailure: &ExitReason{},
	}
	if h.Forget(); !reflect.DeepEqual(h, &Host{name: "a"}) {
		t.Errorf("%+v", h)
	}
}
