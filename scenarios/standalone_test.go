package scenarios_test

import (
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const standalone = oneController + "standalone\n"

func TestStandaloneControllerNeedsNoElection(t *testing.T) {
	const reboot = "service web on rtr1\n1m restart ctl1 down=5s\n1m5s restart rtr1\nsettle 5m\n"
	if o := runText(t, oneController+reboot); !o.Breaks("reachable") {
		t.Error("a cluster of one has no outage")
	}
	if o := runText(t, standalone+reboot); o.Violated() != nil {
		t.Errorf("a standalone controller violates %v", o.Violated())
	}
}

func TestStandaloneControllerPassesWithoutFaults(t *testing.T) {
	for _, a := range model.Algorithms() {
		o := runTextWith(t, a.Name, standalone+"services 3 on routers\nsettle 2m\n")
		if o.Violated() != nil || o.Report.Creates != 6 {
			t.Errorf("%s: %d creates, and the violations %v", a.Name, o.Report.Creates, o.Violated())
		}
	}
}

func TestStandaloneControllerRaisesNoFalseAlarm(t *testing.T) {
	config := generate.Config{Controllers: 1, Routers: 3, Services: 5, OneRelease: true,
		Without: []string{"elect", "transfer", "join", "leave", "snapshot", "read-only"}}
	for seed := range longtest.Or[sim.Seed](5, 300) {
		p := generate.Plan(seed, config).AsStandalone()
		runExpectingNoAlarm(t, p, play.Options{Algorithm: model.IdealAlgorithm(), NoDigest: true})
		for _, name := range []string{"ziti-1.0.0", "ziti-1.8.0", "ziti-2.1.0"} {
			runTextWith(t, name, p.String()) // It fails the test if an invariant of the model breaks.
		}
	}
}

func TestStandaloneLineRejectsWhatNeedsRaft(t *testing.T) {
	for text, want := range map[string]string{
		threeControllers + "standalone\n":                        "several controllers need raft",
		"cluster controllers=1 routers=1 spares=1\nstandalone\n": "several controllers need raft",
		oneController + "standalone ctl1\n":                      "unexpected",
		standalone + "1m elect ctl1\n":                           "has no raft",
		standalone + "1m snapshot ctl1 every=1s until=2m\n":      "has no raft",
	} {
		if _, err := plan.Parse("test", text+"settle 1m\n"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q, for\n%s", err, want, text)
		}
	}
	if printed := plantest.Parse(t, standalone+"settle 1m\n").String(); !plantest.Parse(t, printed).Standalone {
		t.Errorf("the line is lost in\n%s", printed)
	}
}
