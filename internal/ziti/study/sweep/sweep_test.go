package sweep_test

import (
	"slices"
	"testing"

	"gyre/internal/ziti/study/sweep"
)

func TestParseAxis(t *testing.T) {
	for text, want := range map[string][]string{
		"latency=1ms..100ms": {"1ms", "3ms200us", "10ms", "32ms", "100ms"},
		"controllers=1..3":   {"1", "2", "3"},
		"ha=1,0":             {"1", "0"},
	} {
		if a, err := sweep.ParseAxis(text, 5); err != nil || !slices.Equal(a.Values, want) {
			t.Errorf("%s: %q, %v, want %q", text, a.Values, err, want)
		}
	}
	for _, text := range []string{"", "latency", "latency=", "latency=0s..1s", "latency=2s..1s", "latency=1..2s"} {
		if a, err := sweep.ParseAxis(text, 5); err == nil {
			t.Errorf("%q is no range, but gives %q", text, a.Values)
		}
	}
}

// TestExploreRefinesOnlyBoundaries: where two regions meet, the result is right at every point, and far from the
// border few are run.
func TestExploreRefinesOnlyBoundaries(t *testing.T) {
	truth := func(p sweep.Point) bool { return p.Y*p.Y > p.X*(p.Map+3) }
	played := 0
	results := sweep.Explore(2, 33, 17, func(points []sweep.Point, got func(sweep.Point, bool)) bool {
		for _, p := range points {
			got(p, truth(p))
		}
		played += len(points)
		return true
	})
	if len(results) != 2*33*17 || played > len(results)/2 {
		t.Errorf("%d of %d points were run", played, len(results))
	}
	for p, r := range results {
		if r != truth(p) {
			t.Errorf("%v: %t", p, r)
		}
	}
}
