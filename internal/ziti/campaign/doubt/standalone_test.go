package doubt

import (
	"strings"
	"testing"

	"gyre/internal/ziti/testkit/plantest"
)

func TestFailureThatNeedsRaftSaysSo(t *testing.T) {
	const reboot = "1m restart ctl1 down=5s\n1m5s restart rtr1\n"
	for lines, want := range map[string]bool{reboot: true, "1m bind db on rtr1\n70s allow db on rtr1\n": false} {
		o := runAs(t, plantest.Parse(t, smallCluster+"service web on rtr1\n"+lines+"settle 5m\n"), "1.6.20")
		if remark := WithoutRaft(o, "reachable"); !o.Breaks("reachable") || strings.Contains(remark, "passes") != want {
			t.Errorf("the violations %v and the remark %q with\n%s", o.Violated(), remark, lines)
		}
	}
}
