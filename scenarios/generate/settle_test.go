package generate

import (
	"testing"

	"gyre/scenarios/plan"
	"gyre/sim"
)

func parse(t *testing.T, steps string) *plan.Plan {
	t.Helper()
	p, err := plan.Parse("test", "# test: a story.\n\ncluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n\n"+steps+
		"settle 1m\n")
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// TestSettleStartsAfterLastFaultEnds: the quiet phase begins when the last fault is over, not when it begins.
func TestSettleStartsAfterLastFaultEnds(t *testing.T) {
	for steps, want := range map[string]sim.Duration{
		"10s crash ctl1\n": 10 * sim.Second,
		"10s cut rtr1<->ctl1 for=20s\n15s crash ctl1\n": 30 * sim.Second,
		"10s restart rtr1 down=40s\n":                   50 * sim.Second,
		"10s toggle web on rtr1 every=5s until=90s\n":   90 * sim.Second,
	} {
		if at := parse(t, steps).SettleStart(); at != sim.Time(want) {
			t.Errorf("%q: begins at %s, want %s", steps, at, want)
		}
	}
}

// TestShiftKeepsLengthOfRepetition: what repeats until some time does so for as long when it is moved, and nothing
// moves before the start.
func TestShiftKeepsLengthOfRepetition(t *testing.T) {
	for by, want := range map[sim.Duration][2]sim.Duration{
		5 * sim.Second: {15 * sim.Second, 95 * sim.Second}, -sim.Minute: {0, 80 * sim.Second},
	} {
		p := parse(t, "10s toggle web on rtr1 every=5s until=90s\n")
		d := &p.Steps[0]
		shift(d, by)
		if d.At != sim.Time(want[0]) || d.Until != sim.Time(want[1]) {
			t.Errorf("moved by %s: from %s until %s, want %s", by, d.At, d.Until, want)
		}
	}
}
