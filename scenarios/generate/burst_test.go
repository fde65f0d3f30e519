package generate_test

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/generate"
	"gyre/scenarios/play"
	"gyre/sim"
)

func TestBurstsBreakTheReleaseAndNotTheReference(t *testing.T) {
	seeds, broken := longtest.Or(60, 1000), 0
	options := play.Options{NoDigest: true, Lean: true, Hush: true}
	for seed := range sim.Seed(seeds) {
		p := generate.Burst(seed+1, generate.Config{})
		check.Equal(t, "the same seed again", generate.Burst(seed+1, generate.Config{}).String(), p.String())
		if violated := plantest.Play(t, p, "reference", options).Violated(); violated != nil {
			t.Errorf("the reference violates %v in\n%s", violated, p)
		}
		if plantest.Play(t, p, "ziti-2.1.0", options).Violated() != nil {
			broken++
		}
	}
	if broken < seeds/10 {
		t.Errorf("ziti-2.1.0 fails in %d of %d bursts, want a tenth at least", broken, seeds)
	}
}
