package scenario_test

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestRealRecognizesProgramScenarios(t *testing.T) {
	for text, want := range map[string]bool{
		"# a story\n\nhost n1 runs ./kv":           true,
		"date 2027-01-31\nhost n1 runs ./kv":       true,
		"seed 3\nlink a<->b latency=1s\nclient c":  true,
		"role leader says x":                       true,
		"files testdata":                           true,
		"seed 3\ncluster controllers=3\nhost r1 s": false,
		"service s\nhost r1 s":                     false,
		"settle 1m":                                false,
		"":                                         false,
	} {
		if scenario.Real(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

func TestParseErrorsNameLineAndCause(t *testing.T) {
	const head = "host n1,n2 runs ./kv\n"
	for _, c := range []struct{ text, want string }{
		{"settle 1m", "no host"},
		{head, "no settle"},
		{"host n1 ./kv\nsettle 1m", "a.txt:1: host: write host NODES [at TIME] [every SPAN] runs COMMAND"},
		{head + "host n1 runs ./kv", `a.txt:2: the name "n1" is empty or taken`},
		{head + "client c every runs ./kv", "a.txt:2: client: write"},
		{head + `client c runs ./kv "x`, "unterminated quote"},
		{head + "link n1->n3 latency=1s", `a.txt:2: there is no host "n3" (have n1, n2)`},
		{head + "10s crash n9", `a.txt:2: crash: there is no host "n9"`},
		{head + "10s overload n1 x=3", `a.txt:2: unknown directive "overload" (did you mean slow? have crash, `},
		{head + "10s frobnicate n1", `a.txt:2: unknown directive "frobnicate" (have crash, `},
		{head + "10s crash n1\n5s crash n2", "a.txt:3: 5s is earlier than the previous directive (10s)"},
		{head + "crash n1", `a.txt:2: "crash" is neither a time (write 5s crash n1) nor`},
		{head + "client c runs A=b", "a.txt:2: no program in: A=b"},
		{head + "role n1 says x", `a.txt:2: role: the name "n1" is empty or taken`},
		{head + "date today", "a.txt:2: date: write date 2026-12-31"},
		{head + "expect never (", "missing closing )"},
		{head + "expect something", "a.txt:2: expect: write one of: never REGEXP, says REGEXP,"},
	} {
		if _, err := scenario.Parse("a.txt", c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: want %q, have %v", c.text, c.want, err)
		}
	}
}

func TestPropertiesAreThoseOfThePlan(t *testing.T) {
	for scenario, want := range map[string]string{
		programtest.TwoServers:                                         scenario.Failed,
		programtest.TwoServers + "test t runs ./t":                     scenario.Failed + "; " + scenario.TestPasses,
		programtest.TwoServers + "expect never x\nexpect linearizable": scenario.Failed + "; expect never x; expect linearizable",
	} {
		var names []string
		for _, p := range programtest.MustParse(t, scenario).Properties() {
			names = append(names, p[0])
		}
		programtest.WantList(t, scenario, names, want)
	}
}

func TestBadOptionOfACheckerNamesItsLine(t *testing.T) {
	_, err := scenario.Parse("a.txt", "host n runs ./kv\nsettle 1s\nexpect queue lifo")
	if err == nil || !strings.HasPrefix(err.Error(), `a.txt:3: queue: unknown option "lifo"`) {
		t.Error(err)
	}
}

func TestProgressRuleIsValidated(t *testing.T) {
	for text, want := range map[string]string{
		"within 1ms while 1 of n1..n12":  "",
		"within 999us while 1 of n1":     "at least 1ms",
		"within 1s while 1 of n1..n13":   "at most 12 hosts",
		"after 1s while 1 of n1":         "write expect progress",
		"within 1s if 1 of n1":           "write expect progress",
		"within 1s while 1 of n1 n2":     "write expect progress",
		"within soon while 1 of n1":      "soon",
		"within 1s while 1 in n1":        "write N of NODES",
		"within 1s while 0 of n1":        "no number from 1 to 1",
		"within 1s while 2 of n1":        "no number from 1 to 1",
		"within 1s while 1 of n1 says (": "missing closing )",
	} {
		_, err := scenario.Parse("a.txt", "host n1..n13 runs ./kv\nsettle 1s\nexpect progress "+text)
		programtest.WantError(t, text, err, want)
	}
}

func TestFullListOfHotspotsIsThinnedEvenly(t *testing.T) {
	var a scenario.Activity
	for at := range sim.Time(scenario.MaxHotspots + 1) {
		a.AddSync(at)
	}
	all := a.Syncs
	if len(all) != scenario.MaxHotspots/2+1 {
		t.Fatalf("%d hotspots", len(all))
	}
	for i, at := range all {
		if at != sim.Time(2*i) {
			t.Fatalf("hotspot %d is %d", i, at)
		}
	}
}
