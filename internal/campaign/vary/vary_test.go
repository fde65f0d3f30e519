package vary

import (
	"testing"

	"gyre/internal/harness"
	"gyre/sim"
)

func TestVariantsKeepTheirOrderAndBounds(t *testing.T) {
	steps := []harness.Directive{
		{Verb: "slow", Span: sim.Second, For: 3 * sim.Second},
		{Verb: "skew", At: 1000, Span: -sim.Second},
	}
	rng, times := sim.Seed(1).Stream("test"), map[sim.Time]bool{}
	for range 200 {
		v := Steps(&rng, steps, 4*sim.Second)
		inBounds := v[0].Span <= 2*sim.Second && v[0].For <= 4*sim.Second && v[1].Span < 0 && v[1].For == 0
		if !inBounds || v[0].At < 0 || v[1].At < v[0].At {
			t.Fatalf("%+v", v)
		}
		times[v[1].At] = true
	}
	if len(times) < 20 {
		t.Errorf("only %d different times", len(times))
	}
}
