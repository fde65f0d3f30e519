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
