package matrix

import (
	"testing"

	"gyre/sim"
)

// TestMostReturnsMostViolatedProperty: a row of the matrix shows the property that most seeds violate.
func TestMostReturnsMostViolatedProperty(t *testing.T) {
	v := Votes{runs: 4, Violated: map[string]int{"no-spin": 1, "no-orphan": 3, "converges": 3}}
	if got := v.MostViolated(); got != "no-orphan" {
		t.Errorf("most is %q", got)
	}
	for property, want := range map[string]string{"no-orphan": "3/4", "no-storm": "."} {
		if got, _ := v.cell(property); got != want {
			t.Errorf("%s: %q, want %q", property, got, want)
		}
	}
}

// TestMedianAndWorst takes the median and the worst.
func TestMedianAndWorst(t *testing.T) {
	list := []sim.Duration{3 * sim.Minute, 1500 * sim.Millisecond, 0}
	if have := medianAndWorst(list, rounded); have != "1.5s / 3m" {
		t.Errorf("have %s, want 1.5s / 3m", have)
	}
}
