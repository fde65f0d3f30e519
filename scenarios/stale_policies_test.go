package scenarios_test

import (
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

// The cases follow from handleModelChange in controller/sync_strats/rtx.go of OpenZiti v1.6.20 (B57, ziti#4439).
func TestStalePoliciesSpreadAndHealAsInOpenZiti(t *testing.T) {
	const (
		head = "# a test\ncluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n9m elect ctl1\n"
		lag  = "10m lag ctl3 by=30s for=8s\n"
		host = "10m5s host db on rtr1\n10m7s restart ctl3 down=2s\n"
		near = "12m slow rtr1<->ctl1,rtr1<->ctl2 by=300ms for=10m\n" // so rtr1 subscribes to ctl3
		miss = "9m50s crash rtr1\n" + lag + host + near + "12m start rtr1\n"
	)
	for _, c := range []struct {
		name, version, steps string
		missing              bool
	}{
		{"a release that always has it", "1.5.17", miss, true},
		{"a version that switches it on", "1.6.20", miss, true},
		{"the first version with the fix", "1.8.0-pre3", miss, false},
		{"a restart after the entry was applied", "1.6.20", "9m50s crash rtr1\n" + host + near + "12m start rtr1\n", false},
		{"a router that had the policy loses it", "1.6.20", lag + host + near + "12m restart rtr1\n15m touch web\n", true},
		{"another controller has nothing to send", "1.6.20", miss + "25m crash ctl3\n", true},
		{"it sends everything with the next change", "1.6.20", miss + "25m crash ctl3\n26m touch web\n27m touch web\n", false},
		{"a restart builds the data model anew", "1.6.20", miss + "20m restart ctl3\n21m restart rtr1\n", false},
	} {
		a, _, _ := model.RunAs(c.version)
		o, err := play.Run(plantest.Parse(t, head+c.steps+"settle 45m without=ctl3\n"), play.Options{
			Algorithm: a, Set: model.SettingsOf(a.Version), NoDigest: true, Lean: true, Hush: true,
		})
		if err != nil {
			t.Fatal(err)
		}
		if o.Breaks("no-missing") != c.missing {
			t.Errorf("%s: want a missing terminator: %v, have: %s", c.name, c.missing, o.Why("no-missing"))
		}
	}
}

// The router has the permissions of its program from ctl2, which applies each change minutes after the last was made.
func TestEachLatePermissionExplainsADelete(t *testing.T) {
	o := runQuickly(t, plantest.Parse(t, `cluster controllers=3 routers=1
sdk db via rtr1 client=sdk-golang
link rtr1<->ctl1 latency=100ms
link rtr1<->ctl2 latency=1ms
link rtr1<->ctl3 latency=100ms
1s    elect ctl1
1m    lag ctl2 by=2m for=25m
1m    unbind db on sdk1
1m10s bind db on sdk1
1m20s unbind db on sdk1
1m30s bind db on sdk1
1m40s unbind db on sdk1
1m50s bind db on sdk1
settle 1h`), "ziti-fixed")
	if deletes := o.Report.Harm.Recreations; deletes != 3 || o.Breaks("linearizable") {
		t.Errorf("want three explained deletes, have %d: %s", deletes, o.Why("linearizable"))
	}
}
