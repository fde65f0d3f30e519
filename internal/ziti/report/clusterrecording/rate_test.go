package clusterrecording

import (
	"slices"
	"testing"

	"gyre/internal/report/recording"
	"gyre/sim"
)

func TestRateHasTheRequestsOfEachSecondAndZeroInPauses(t *testing.T) {
	const second = sim.Time(sim.Second)
	var r rate
	for _, at := range []sim.Time{0, second - 1, second, 5*second + 1} {
		r.count(at)
	}
	r.closeSecond()
	want := []recording.Change{
		{At: 0, Value: "2"}, {At: second, Value: "1"}, {At: 2 * second, Value: "0"},
		{At: 5 * second, Value: "1"}, {At: 6 * second, Value: "0"},
	}
	if !slices.Equal(r.track.Changes, want) {
		t.Errorf("got %v, want %v", r.track.Changes, want)
	}
}
