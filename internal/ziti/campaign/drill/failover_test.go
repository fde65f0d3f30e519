package drill

import (
	"strings"
	"testing"

	"gyre/sim"
)

func TestFirstFailoverDrillsHitEachHostBesideCalls(t *testing.T) {
	var all strings.Builder
	for n := range sim.Seed(2 * len(lastingFaults())) {
		text := FromSeed(FirstFailover + n).Plan.String()
		if !strings.Contains(text, "call svc1 at controllers") || !strings.Contains(text, "call app at controllers") {
			t.Errorf("drill %d lacks calls:\n%s", n, text)
		}
		all.WriteString(text)
	}
	for _, fault := range []string{
		"restart rtr1 down=3m", "restart rtr2 down=3m", "pause sdk1 for=3m", "pause sdk2 for=3m", "cut rtr1<->controllers",
		"join ctl4",
	} {
		if !strings.Contains(all.String(), fault) {
			t.Errorf("no drill has %q", fault)
		}
	}
}

func TestFailoverDrillShrinksWithinItsKind(t *testing.T) {
	d := FromSeed(FreshFailover(new(sim.Seed(1).Stream("test"))))
	saved, err := Parse(d.Plan, d.Limits())
	if err != nil {
		t.Fatal(err)
	}
	text := saved.Shrink(func(*Drill) bool { return true }).Plan.String()
	if !strings.Contains(text, "controllers=1") || !strings.Contains(text, "call svc1") {
		t.Errorf("it has shrunk to\n%s", text)
	}
}
