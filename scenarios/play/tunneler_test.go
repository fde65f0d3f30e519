package play_test

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
)

// Without its flag a router hosts nothing, in any release. Directives about its services take effect when the flag is
// set again. Removing a flag that is not set changes nothing.
func TestRouterWithoutTunnelerFlagHostsNothing(t *testing.T) {
	const head = "# s\ncluster controllers=1 routers=2\nservice web on routers\nservice mail on rtr1 terminators=2\n"
	p := plantest.Parse(t, head+"1m tunneler-off rtr1\n1m10s tunneler-off rtr1\n1m20s tunneler-on rtr2\n1m30s retire web on rtr1\n"+
		"1m40s host db on rtr1\n2m tunneler-on rtr1\n2m10s retire mail on rtr1\nsettle 45m\n")
	for _, a := range append(model.Algorithms(), model.IdealAlgorithm()) {
		o := plantest.Play(t, p, a.Name, play.Options{})
		if failed := o.Explain().Buckets; len(failed) > 0 || len(o.Skipped) > 0 {
			t.Errorf("%s: %v %v", a.Name, failed, o.Skipped)
		}
		idle := strings.Join(o.Idle, "; ")
		if want := "rtr1: rtr1 has no tunneler flag; 1m20s tunneler-on rtr2: rtr2 has the tunneler flag"; !strings.HasSuffix(idle, want) {
			t.Errorf("%s: idle %s", a.Name, idle)
		}
	}
	off := plantest.Parse(t, head+"1m tunneler-off rtr1\n1m40s host db on rtr1\nsettle 45m\n")
	o := plantest.Play(t, off, "ziti-2.1.0", play.Options{})
	if failed := o.Explain().Buckets; len(failed) > 0 || o.Report.Creates != 4 || o.Report.Deletes != 3 {
		t.Errorf("without the flag: %v, %d creates and %d deletes", failed, o.Report.Creates, o.Report.Deletes)
	}
}

// Two routers use the same terminator ids. That does no harm to the router that owns the rows, even if it starts while
// the other one is creating them. The only complaint is that a request to remove another router's row is answered with
// success (ziti#4234).
func TestClonedIDsDoNotHarmOwner(t *testing.T) {
	f, _ := scenarios.Load("cloned-disk")
	for _, more := range []string{"", "2m30s    restart rtr1\n"} {
		p := plantest.Parse(t, strings.Replace(f.Text, "3m ", more+"3m ", 1))
		for algorithm, want := range map[string]string{
			"ziti-2.1.0+B27": "linearizable", "ziti-2.1.0+B27+B41": "converges no-missing agree own-delete reachable",
		} {
			var failed []string
			for _, b := range plantest.Play(t, p, algorithm, play.Options{}).Explain().Buckets {
				failed = append(failed, b.Property)
			}
			if have := strings.Join(failed, " "); have != want {
				t.Errorf("%q, %s: %s, want %s", more, algorithm, have, want)
			}
		}
	}
}
