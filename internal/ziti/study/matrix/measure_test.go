package matrix

import (
	"slices"
	"testing"

	"gyre/checker/gauge"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

func TestRowCountsTheSeedsWithMoreThanAMinute(t *testing.T) {
	row := Row{Plan: &plan.Plan{Name: "web"}, Algorithm: model.Algorithm{Name: "old"}}
	for i, missing := range []sim.Duration{2 * sim.Minute, sim.Minute, 0} {
		row.readings = append(row.readings, &gauge.Reading{
			Removes: uint64(i), Missing: gauge.Span{Length: missing},
			Dark: gauge.Span{Length: 9990 * sim.Millisecond}, Orphan: gauge.Span{Length: 10 * sim.Second},
		})
	}
	want := []string{"web", "old", ".", "1 / 2", "1m / 2m (1)", "9.9s", "10s"}
	if got := row.cells(false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	row.votes = Votes{runs: 3, Violated: map[string]int{"no-spin": 2}}
	want[0], want[2] = "", "no-spin 2/3"
	if got := row.cells(true); !slices.Equal(got, want) {
		t.Errorf("below a row of the same scenario: got %q, want %q", got, want)
	}
}
