package rate

import (
	"math"
	"testing"
)

func TestPValueIsTheHypergeometricTail(t *testing.T) {
	for _, c := range []struct {
		now, base Count
		want      float64
	}{
		{Count{4, 4}, Count{0, 4}, 1.0 / 70}, // Fisher's lady tasting tea
		{Count{3, 4}, Count{1, 4}, 17.0 / 70},
		{Count{2, 2}, Count{0, 8}, 1.0 / 45},
		{Count{1, 10}, Count{0, 30}, 0.25},
		{Count{0, 5}, Count{3, 9}, 1},
		{Count{}, Count{}, 1},
	} {
		if got := c.now.PValue(c.base); math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%s against %s: got %g, want %g", c.now, c.base, got, c.want)
		}
	}
}

func TestOddsAllowForTheSizesOfTheSamples(t *testing.T) {
	now, base := Count{5, 10}, Count{20, 100}
	if !now.OddsExceed(base, 3) || now.OddsExceed(base, 4) || !base.Misses().OddsExceed(now.Misses(), 3) {
		t.Errorf("the odds of %s are four times those of %s", now, base)
	}
}

func TestSignTestIsTheTailOfABinomial(t *testing.T) {
	for counts, want := range map[[2]int]float64{{0, 0}: 1, {3, 0}: 1.0 / 8, {8, 2}: 56.0 / 1024, {0, 2000}: 1} {
		if got := SignTest(counts[0], counts[1]); math.Abs(got-want) > 1e-9 {
			t.Errorf("%v: got %v, want %v", counts, got, want)
		}
	}
}
