package scenario_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
	"gyre/internal/testkit/programtest"
)

func TestPromisesAreCheckedWhenParsed(t *testing.T) {
	for line, want := range map[string]string{
		"faults":                        "write faults KINDS",
		"faults heal":                   `unknown kind "heal"`,
		"faults crash on n9":            `no host "n9"`,
		"faults crash from 5s until 5s": "later than from",
		"faults crash during 5s":        "write faults KINDS",
		"down 4 of n1..n3":              "no number from 1 to 3",
		"settle 1m without=n4":          `no host "n4"`,
		"expect progress within 5s":     "write expect progress within",
		`1s tell n1 {"a": }`:            "invalid JSON",
		"host m1..m100000 runs ./kv":    "at most 1000 hosts",
		"host m1..m999999999999 runs a": "at most 1000 hosts",
		"host m1..m500,k1..k500 runs a": "at most 1000 hosts",
	} {
		if _, err := scenario.Parse("kv.txt", programtest.ThreeServers+line+"\nsettle 1m"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %s", line, err, want)
		}
	}
}

func TestRuleAllowsFaultsWithinItsHostsAndPeriod(t *testing.T) {
	for fault, want := range map[string]bool{
		"10s crash a for=10s": true, "9s crash a": false, "10s crash a for=11s": false, "10s crash a,b": false,
		"10s pause a": false, "10s cut a->b": true, "10s cut b->a": true, "10s cut b->c": false, "1s tell b go 1": true,
	} {
		p := programtest.MustParse(t, "host a,b,c runs ./kv\nfaults crash,network on a from 10s until 20s\n"+fault+"\nsettle 1s")
		if p.HasOnlyAllowedFaults() != want {
			t.Errorf("%s is allowed: %t", fault, !want)
		}
	}
}

func TestOnlyListedHostsMayStayDown(t *testing.T) {
	p := programtest.MustParse(t, "host a,b,c,d runs ./kv\ndown 1 of a,b\nsettle 1s without=c")
	for hosts, want := range map[string]bool{"a": true, "c": true, "b c": true, "d": false, "a b c": false} {
		if scenario.MayLeaveDown(p, strings.Fields(hosts)) != want {
			t.Errorf("%s may stay down: %t", hosts, !want)
		}
	}
}

func TestSettleLineHasASpanOfAtMostAYearAndHosts(t *testing.T) {
	for rest, want := range map[string]string{
		"8784h":               "",
		"8784h1us":            "settle: it is too long",
		"8784h1us without=n1": "settle: it is too long",
		"soon":                "settle: ",
		"soon without=n1":     "settle: ",
	} {
		err := scenario.ParseSettle(programtest.MustParse(t, programtest.ThreeServers+"settle 1s"), rest)
		if (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("settle %s: have %v, want %q", rest, err, want)
		}
	}
}

func TestMalformedFaultsAndDownLinesAreRejected(t *testing.T) {
	for line, want := range map[string]string{
		"faults crash on":                    "faults: write faults KINDS",
		"faults tell":                        `unknown kind "tell"`,
		"faults upgrade":                     `unknown kind "upgrade"`,
		"faults crash from soon":             "soon",
		"faults crash until soon":            "soon",
		"faults crash until 0s":              "until 0s allows no fault",
		"faults crash from 1s until 1s999us": "at least 1ms later",
		"down 1 of":                          "down: write N of NODES",
		"down 1 in n1":                       "down: write N of NODES",
		"down 1 of n9":                       `no host "n9"`,
		"down 0 of n1":                       `"0" is no number from 1 to 1`,
		"down all of n1":                     `"all" is no number from 1 to 1`,
	} {
		if _, err := scenario.Parse("kv.txt", programtest.ThreeServers+line+"\nsettle 1m"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %s", line, err, want)
		}
	}
}

func TestFaultsAndDownLinesAreFormattedAsTheyAreWritten(t *testing.T) {
	for _, line := range []string{
		"faults crash,network", "faults crash on n1", "faults default from 1s", "faults crash until 1ms",
		"faults crash on n1 from 1s until 1s1ms", "down 1 of n1",
	} {
		if text := programtest.MustParse(t, programtest.ThreeServers+line+"\nsettle 1m").String(); !strings.Contains(text, "\n"+line+"\n") {
			t.Errorf("%s has become:\n%s", line, text)
		}
	}
}

func TestRestrictedPlanSimplifiesOrDropsOtherFaults(t *testing.T) {
	p := programtest.PlanWithVerbs("unplug slow pause heal tell")
	for kinds, want := range map[string]string{
		"": "heal tell", "crash pause": "crash pause heal tell", "crash unplug cut stay-down": "unplug cut heal tell n1",
	} {
		restricted := scenario.RestrictedTo(p, strings.Fields(kinds))
		var got []string
		for _, d := range restricted.Steps {
			got = append(got, d.Verb)
		}
		if got = append(got, restricted.Without...); !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("with only %q: got %q, want %s", kinds, got, want)
		}
	}
}

func TestSimplerFaultKeepsItsTimeAndPlace(t *testing.T) {
	oneWay, bothWays := []harness.Pair{{From: "a", To: "b"}}, []harness.Pair{{From: "a", To: "b", Both: true}}
	for verb, want := range map[string]harness.Directive{
		"half-open": {At: 1, Verb: "break", Pairs: bothWays, For: 2}, "slow": {At: 1, Verb: "cut", Pairs: oneWay, For: 2},
	} {
		got, ok := scenario.SimplerFault(harness.Directive{At: 1, Verb: verb, Pairs: oneWay, For: 2, Span: 3})
		if !ok || !reflect.DeepEqual(got, want) || oneWay[0].Both {
			t.Errorf("%s: got %+v, %v, want %+v", verb, got, ok, want)
		}
	}
}
