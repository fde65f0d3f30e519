package gyre_test

import (
	"testing"

	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

const spin = `
	cluster controllers=3 routers=1
	service web on rtr1
	set latency=50ms
	1m restart rtr1
	settle 45m`

func TestUpgradeEndsTheSpin(t *testing.T) {
	scenario, err := plan.Parse("spin", spin)
	if err != nil {
		t.Fatal(err)
	}
	for name, spins := range map[string]bool{"1.2.2": true, "1.3.2": false} {
		version, _ := model.ByFullName(name)
		run, err := play.Run(scenario, play.Options{Algorithm: version})
		if err != nil || run.Breaks("no-spin") != spins {
			t.Errorf("%s: want spins=%t (error: %v)", name, spins, err)
		}
	}
}
