package excuse

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
)

// Without its crashes the twin would stay, and cause an outage of its own that is taken for the one under test.
func TestExperimentsNeverLeaveATwinRunning(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=1 routers=2\nservice web on rtr1\ntwin rtr2 of rtr1\n"+
		"0s crash rtr2\n1m start rtr2\n2m crash rtr2\n3m crash rtr1 for=5m\nsettle 45m without=rtr2")
	check.Equal(t, "the steps that may be left out", union(groupsOf(p, nil)), group{1, 3})
}
