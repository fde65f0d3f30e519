package openziti_test

import (
	"encoding/json"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/longtest"
)

// TestReportedVersion: a scenario without expectations fails if it fails in any version that the answer names, and JSON
// says why clients cannot reach the service.
func TestReportedVersion(t *testing.T) {
	longtest.BeforeMerge(t, "it runs a long spin")
	stdout, _, code := cmdtest.Run(t, "run", "ziti-4011")
	if code != command.ExitViolated || !strings.Contains(stdout, "2.0.0\n") {
		t.Errorf("exit %d: %s", code, stdout)
	}
	stdout, _, code = cmdtest.Run(t, "run", "ziti-4011", "-a", "2.0.0", "--json")
	var run struct {
		Outages []struct {
			Service, Says string
			Hosts         []struct{ Host, Why, Ends string }
		}
	}
	if err := json.Unmarshal([]byte(stdout), &run); err != nil || code != command.ExitViolated {
		t.Fatalf("exit %d: %v: %s", code, err, stdout)
	}
	if len(run.Outages) != 1 || run.Outages[0].Says != "service has no terminators" || len(run.Outages[0].Hosts) != 1 ||
		run.Outages[0].Hosts[0].Ends != "restart sdk1" {
		t.Errorf("%+v", run)
	}
}

func TestPassFailsIfTheExperimentsRefuteItsExcuse(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=3 routers=1\nservice mail on rtr1\nseed 1\n8m transfer ctl1\n"+
		"9m skew ctl1 by=1ms for=30s every=1m until=15m\n10m bind web on rtr1\n10m10s allow web on rtr1\nsettle 45m")
	const why = "with ziti-fixed, the same steps cause at most"
	mustPrint(t, "run s.txt -a ziti-2.1.0", command.ExitViolated, why, "bug S33")
	mustPrint(t, "run s.txt -a 2.0.3 --seeds 2", command.ExitViolated, why)
	mustPrint(t, "run s.txt -a ziti-2.1.0 --json", command.ExitViolated, `"status":"violated"`)
	mustPrint(t, "run s.txt -a ziti-2.1.0 --without S33", 0)

	inDirWithScenario(t, "cluster controllers=1 routers=1\nservice web on rtr1\n2m lag ctl1 by=6s for=50s\n"+
		"2m1s retire web on rtr1\nsettle 45m")
	mustPrint(t, "run s.txt -a 2.1.0-pre4", command.ExitViolated, "goes on if the scenario then stands still")
	mustPrint(t, "run s.txt -a 2.1.0-pre4 --json", command.ExitViolated, `"outcome":"refuted"`)

	inDirWithScenario(t, "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n5m crash rtr1 for=9m\nsettle 45m")
	mustPrint(t, "run s.txt -a ziti-2.1.0 --json", 0, `"outcome":"stands"`, "the reference suffers too")
}

func TestFirstLineTellsOfALoopThatNoAnswerCouldEnd(t *testing.T) {
	for length, first := range map[string]string{"9m": "loops while it gets no answers, then converges", "9s": "converges"} {
		inDirWithScenario(t, "cluster controllers=1 routers=1\nsdk web via rtr1\nseed 1\n1m stall rtr1->sdk1 for="+length+
			"\n61s rebind sdk1\nsettle 45m")
		if stdout, _, code := cmdtest.Run(t, "run", "s.txt", "-a", "ziti-2.1.0"); code != 0 || !strings.HasPrefix(stdout, first) {
			t.Errorf("a stall of %s: exit code %d:\n%s", length, code, stdout)
		}
	}
}

func TestPassShowsTheHarmThatItHasExcused(t *testing.T) {
	const head = "cluster controllers=1 routers=1\nservice web on rtr1\nservice db on rtr1\nseed 1\n"
	inDirWithScenario(t, head+"1m cut rtr1<->ctl1 for=5s\n3m touch db\n4m lookup db at ctl1\nsettle 30m")
	mustPrint(t, "run s.txt -a ziti-2.1.0", 0,
		"excused web was unreachable for 5s (1m cut rtr1<->ctl1 for=5s); 1 recreation of rtr1 db (3m touch db)")
	mustPrint(t, "run s.txt -a ziti-2.1.0 --json", 0, `"outage_ms":5000`, `"recreation_steps":["3m touch db"]`)

	// Rare calls try the same two of three programs first.
	var text, asJSON string
	for _, hung := range []string{"sdk1,sdk2", "sdk1,sdk3", "sdk2,sdk3"} {
		inDirWithScenario(t, "cluster controllers=3 routers=1\nsdk web via rtr1 x=3\nseed 1\n10m pause "+hung+" for=1h\n"+
			"11m call web at ctl1 every=5m until=1h\nsettle 45m")
		text += mustPrint(t, "run s.txt -a ziti-2.1.0", 0)
		asJSON += mustPrint(t, "run s.txt -a ziti-2.1.0 --json", 0)
	}
	wantPhrases(t, strings.Join(strings.Fields(text), " "), "unreachable for 10 calls in 45m, although it had a healthy host")
	wantPhrases(t, asJSON, `"failed_calls":10`)

	inDirWithScenario(t, head+"1m skew ctl1 by=1s\nsettle 30m")
	for _, flag := range []string{"", "--json"} {
		if printed := mustPrint(t, "run s.txt -a reference "+flag, 0); strings.Contains(printed, "excused") {
			t.Errorf("a run without harm has a line for it: %s", printed)
		}
	}
}
