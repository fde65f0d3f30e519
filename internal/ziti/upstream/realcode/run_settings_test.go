package realcode

import (
	"slices"
	"testing"

	"gyre/scenarios/plan"
)

func TestRealCodeGetsEverySetFlag(t *testing.T) {
	p := &plan.Plan{Settings: []plan.Setting{{Name: "ha", Value: "1"}}}
	got := withSettings(p, []string{"latency=40ms", "jitter=1ms"}).Settings
	want := []plan.Setting{{Name: "ha", Value: "1"}, {Name: "latency", Value: "40ms"}, {Name: "jitter", Value: "1ms"}}
	if !slices.Equal(got, want) || len(p.Settings) != 1 {
		t.Errorf("got %v, want %v; the original has %v", got, want, p.Settings)
	}
}
