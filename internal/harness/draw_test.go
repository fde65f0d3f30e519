package harness_test

import (
	"testing"

	"gyre/internal/harness"
	"gyre/sim"
)

// Drawn faults have everything that their usage asks for, within its bounds. All hosts and both kinds of links come up.
func TestDrawFault(t *testing.T) {
	hosts := []string{"a", "b", "c"}
	const longest = 10 * sim.Second
	both, oneWay, victims, short := 0, 0, map[string]int{}, 0
	for seed := range sim.Seed(500) {
		s := seed.Stream("fault")
		for _, row := range harness.Faults[*world]() {
			if row.Ends != "" {
				continue
			}
			d := harness.Directive{}
			harness.DrawFault(&s, &d, row.Usage, hosts, hosts[:2], longest)
			if d.For > longest || row.Usage.Has("for=") != (d.For > 0) || d.Span > longest || -d.Span > longest {
				t.Fatalf("%+v", d)
			}
			if d.For > 0 && d.For < sim.Second {
				short++
			}
			for _, name := range d.Nodes {
				victims[name]++
			}
			for _, p := range d.Pairs {
				if p.From == p.To {
					t.Fatalf("%+v", d)
				}
				if p.Both {
					both++
				} else {
					oneWay++
				}
			}
		}
	}
	if both == 0 || oneWay == 0 || short == 0 || victims["a"] == 0 || victims["b"] == 0 || victims["c"] > 0 {
		t.Errorf("%d links in both directions, %d in one, %d short faults, of %v", both, oneWay, short, victims)
	}
}
