package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
	"gyre/scenarios/plan"
)

// TestLastLineAgreesWithTheExitCode runs scenarios that touch a gap of the model or end in an outage, each beside a
// similar one that does not and keeps its definite answer.
func TestLastLineAgreesWithTheExitCode(t *testing.T) {
	longtest.BeforeMerge(t, "it builds and runs tests")
	t.Parallel()
	const (
		router      = "cluster controllers=3 routers=1\nservice web on rtr1\n"
		tunneler    = "cluster controllers=3 routers=1\nsdk web via rtr1 client=ziti-edge-tunnel-"
		cutOff      = "10m cut sdk1<->ctl1,sdk1<->ctl2,sdk1<->ctl3 for=40m\n"
		election    = "5m pause leader for=5s\n5m touch web\n"
		settle      = "settle 45m\n"
		noRouter    = router + "5m crash rtr1\nsettle 45m without=rtr1\n"
		expectation = "expect no-spin\n----\nziti-2.1.0 holds\n"
		outage      = "unknown: no client reaches web at the end"
		noReason    = "more this is one seed"
	)
	for _, c := range []struct {
		name, scenario, version string
		code                    int
		end                     string // begins the last paragraph, or its last line
	}{
		{"a settle phase that is too short", router + "settle 15s\n", "ziti-2.1.0", command.ExitInconclusive, "unknown: no-stuck could not be decided"},
		{"an expectation that is met", router + settle + expectation, "2.1.0-pre2", command.ExitOK, "as expected"},
		{"the same in an unknown version", router + settle + expectation, "2.1.0", command.ExitInconclusive, "unknown: 2.1.0 is newer"},

		{"a router that stays down", noRouter, "2.0.3", command.ExitInconclusive, outage},
		{"the same with another expectation", noRouter + expectation, "ziti-2.1.0", command.ExitInconclusive, outage},
		{"an outage that is expected", noRouter + "expect reachable\n----\nziti-2.1.0 holds\n", "ziti-2.1.0", command.ExitOK, "as expected"},
		{"a router without controllers", router + "5m disconnect rtr1->controllers\n" + settle, "2.0.3", command.ExitInconclusive, outage},
		{"no controller is left", router + "5m crash controllers\nsettle 45m without=controllers\n", "2.0.3", command.ExitInconclusive, outage},
		{"one controller is cut off", router + "5m cut ctl3 | ctl1,ctl2,rtr1\nsettle 45m without=ctl3\n", "2.0.3", command.ExitOK, noReason},
		{"a service that was retired", router + "5m retire web on rtr1\n" + settle, "2.0.3", command.ExitOK, noReason},

		{"a login that stays expired", tunneler + "1.18.1\n" + cutOff + settle, "2.0.3", command.ExitViolated, noReason},
		{"the same at an older router", tunneler + "1.18.1\n" + cutOff + settle, "1.6.20", command.ExitInconclusive,
			"unknown: a program's login expires"},
		// The cut ends halfway between two attempts to log in, which are over a minute apart (S49).
		{"a program that logs in again", "cluster controllers=3 routers=1\nsdk web via rtr1\n" +
			"10m cut sdk1<->controllers for=40m30s\n" + settle, "2.0.3", command.ExitOK, noReason},
		{"events that can change places", router + "5m50s delete web on rtr1\n6m break rtr1<->leader\n" + settle, "2.1.0-pre2",
			command.ExitInconclusive, "unknown: 2.1.0-pre2 has a race (B56, ziti#4369)"},
		{"the same with a later edit", router + "5m50s delete web on rtr1\n6m break rtr1<->leader\n6m40s touch web\n" + settle,
			"2.1.0-pre2", command.ExitOK, noReason},
		{"one of two programs that stays down", "cluster controllers=1 routers=1\nsdk web via rtr1 x=2\n5m crash sdk2\n" +
			"settle 45m without=sdk2\n", "2.0.3", command.ExitOK, noReason},
		{"a limit that it keeps", router + "seed 1\nset reachable-within=20s\n" + election + settle, "2.1.0-pre2", command.ExitOK, noReason},
		{"a leader that dies in a router's first second", "cluster controllers=3 routers=1\nservices 5 on rtr1\nseed 5\n1s elect ctl1\n" +
			"1m restart rtr1 down=1s\n1m1.9s crash ctl1\n2m leave ctl1\n" + settle, "2.1.0-pre2", command.ExitInconclusive,
			"unknown: a real router hosts nothing in its first second"},
		{"a restart without that", router + "1m restart rtr1 down=1s\n" + settle, "2.1.0-pre2", command.ExitOK, noReason},
		{"a restore before its command", router + "20m restore ctl1 by=5m\n" + settle, "1.3.3", command.ExitInconclusive,
			"unknown: this version has no command"},
		{"a tunneler at a router of the report", tunneler + "1.18.1\n" + settle, "2.0.0", command.ExitInconclusive,
			"unknown: routers of this version deleted"},
	} {
		if plan.LacksSeed(c.scenario) {
			c.scenario = strings.Replace(c.scenario, "\n", "\nseed 0\n", 1)
		}
		stdout, stderr, code := cmdtest.PipedRun(t, "# test: "+c.name+".\n\n"+c.scenario, "run", "-", "-a", c.version)
		paragraphs := strings.Split(strings.TrimSpace(stdout), "\n\n")
		last := strings.Join(strings.Fields(paragraphs[len(paragraphs)-1]), " ")
		if code != c.code || !strings.Contains(last, c.end) {
			t.Errorf("%s: exit code %d, want %d and %q at the end\n%s%s", c.name, code, c.code, c.end, stdout, stderr)
		}
		if strings.Count(stdout, "\nunknown") > 1 {
			t.Errorf("%s: it says twice that the result is not known\n%s", c.name, stdout)
		}
	}
}

func TestServicesWithTheSameOutageAreSummarisedOnce(t *testing.T) {
	t.Parallel()
	const scenario = "# test: five routers stay down.\n\ncluster controllers=1 routers=5\nservices 20 on rtr1\n" +
		"service b on rtr2\nservice c on rtr3\nservice d on rtr4\nservice e on rtr5\nseed 0\n1m crash routers\nsettle 1m without=routers\n"
	stdout, _, _ := cmdtest.PipedRun(t, scenario, "run", "-", "-a", "ziti-1.4.0,ziti-1.8.0")
	if strings.Count(stdout, "clients cannot reach") != 3 || !strings.Contains(stdout, "clients cannot reach svc1, svc2") ||
		!strings.Contains(stdout, "in ziti-1.4.0, ziti-1.8.0\n") || !strings.Contains(stdout, "-v explains 2 more outages") {
		t.Errorf("want one explanation for the twenty services, two more, and the number of the rest\n%s", stdout)
	}
	stdout, _, _ = cmdtest.PipedRun(t, scenario, "run", "-", "-a", "ziti-2.1.0", "-v")
	if n := strings.Count(stdout, "clients cannot reach"); n != 5 {
		t.Errorf("-v has %d explanations, want 5\n%s", n, stdout)
	}
}
