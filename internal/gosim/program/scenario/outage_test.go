package scenario_test

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestFaultsThatFollowCloselyAreOneOutage(t *testing.T) {
	for _, c := range []struct{ steps, longest, limited string }{
		{"1s crash a for=1m", "1m", "crash a for=20s"},
		{"1s slow a->b by=1s for=1m", "0s", "slow a->b by=1s for=1m"},
		{"1s crash a for=15s\n10s cut a->b for=15s", "24s", "crash a for=15s; cut a->b for=11s"},
		{"1s crash a for=19s\n24s pause b for=2s\n25s pause a for=2s", "26s", "crash a for=19s; pause a for=2s"},
		{"1s crash a for=15s\n21s pause b for=16s", "16s", "crash a for=15s; pause b for=16s"},
	} {
		p := programtest.MustParse(t, "host a,b runs ./kv\noutages up to 20s\n"+c.steps+"\nsettle 1s")
		longest, wasAllowed := p.LongestOutage(), p.HasOnlyAllowedFaults()
		p.LimitOutages()
		if longest.String() != c.longest || wasAllowed != (p.LongestOutage() == longest) || !p.HasOnlyAllowedFaults() {
			t.Errorf("%q: the outage lasts %s, allowed: %t; then %s", c.steps, longest, wasAllowed, p.LongestOutage())
		}
		var limited []string
		for _, d := range p.Steps {
			limited = append(limited, scenario.FormatDirective(&d))
		}
		programtest.WantList(t, c.steps, limited, c.limited)
	}
}

func TestASavedFindingFollowsTheLimitsOfItsScenario(t *testing.T) {
	const hosts = "host a runs ./kv\n"
	saved := programtest.MustParse(t, hosts+"backoff up to 20m\n1s crash a for=1m\nsettle 1s")
	for lines, want := range map[string]string{
		"": "2m1s", "backoff up to 9s": "10s", "outages up to 1m": "2m1s", "outages up to 59s": "obsolete",
	} {
		plan, misfit, obsolete := programtest.MustParse(t, hosts+lines+"\nsettle 1s").Refit(saved)
		got := plan.TimeToSettle().String() + misfit
		if obsolete {
			got = "obsolete"
		}
		if got != want {
			t.Errorf("%q: have %s, want %s", lines, got, want)
		}
	}
}

func TestAdviceOnALongOutageIsNoNoteOfTheUser(t *testing.T) {
	p := programtest.MustParse(t, "host a runs ./kv\n1s crash a for=61s\nsettle 1s")
	advice := p.OutageAdvice()
	if text := strings.Join(advice, " "); !strings.Contains(text, "about 1m1s") || !strings.HasSuffix(text, "outages up to 30s") {
		t.Error(text)
	}
	p.Story, p.Steps[0].For = append(advice, "mine"), 2*p.Steps[0].For
	programtest.WantList(t, "notes", p.Notes(p.OutageAdvice()), "mine")
}

func TestBadLimitsOfOutagesAreRejected(t *testing.T) {
	for line, want := range map[string]string{
		"outages 5m": "write outages up to SPAN", "outages up to 0s": "at least 1ms", "backoff up to soon": "backoff",
		"1s lose-message a->b": "for= is missing",
	} {
		_, err := scenario.Parse("kv.txt", "host a,b runs ./kv\n"+line+"\nsettle 1s")
		programtest.WantError(t, line, err, want)
	}
	_, err := programtest.ParseCluster(t, programtest.ClusterHead+"outages up to 1m")
	programtest.WantError(t, "in a cluster", err, "no outages or backoff line")
}

func TestAdviceKeepsOutagesLongEnoughForFailover(t *testing.T) {
	for rule, want := range map[string]bool{"45s while 1": false, "5s while 1": true, "45s while 2": true} {
		p := programtest.MustParse(t, "host a,b runs ./kv\n1s crash a for=1m\nsettle 1s\nexpect progress within "+rule+" of a,b")
		if advice := strings.Join(p.OutageAdvice(), " "); strings.Contains(advice, "outages up to") != want {
			t.Errorf("%s: %s", rule, advice)
		}
	}
}
