package scenarios_test

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

// From 1.3.0 on, a router runs the new tunneler whatever its configuration says, also beside a router whose version has
// the choice. Only the old tunneler spins.
func TestHASettingChangesOnlyTheVersionsThatHaveIt(t *testing.T) {
	const scenario = `cluster controllers=3 routers=2
service web on rtr1
VERSIONS
seed 7
set ha=0
link ctl1<->rtr1 latency=5ms
link ctl2<->rtr1 latency=35ms
link ctl3<->rtr1 latency=35ms
1s elect ctl1
1s crash rtr1
1m start rtr1
settle 15s`
	for _, c := range []struct {
		version, line string
		spins         bool
	}{
		{"1.2.2", "", true},
		{"1.3.0", "", false},
		{"1.3.3", "version rtr2 1.2.2", false},
		{"1.3.3", "version rtr1 1.2.2", true},
		{"1.2.2", "version rtr1 1.3.0", false},
	} {
		a, _ := model.ByFullName(c.version)
		p := plantest.Parse(t, strings.Replace(scenario, "VERSIONS", c.line, 1))
		o, err := play.Run(p, play.Options{Algorithm: a, NoDigest: true, Lean: true})
		check.Must(t, err)
		check.Equal(t, c.version+" "+c.line+" spins", o.Breaks("no-spin"), c.spins)
	}
}
