package openziti

import (
	"io"
	"testing"

	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// TestProgressWithoutTerminalOnlyForLargeClusters: without a terminal, only the run of a large cluster is watched.
func TestProgressWithoutTerminalOnlyForLargeClusters(t *testing.T) {
	for routers, want := range map[int]int{largeCluster - 1: 0, largeCluster: 1} {
		all := make([]play.Options, 1)
		showProgress(io.Discard, &plan.Plan{Routers: routers}, all)()
		if got := len(all[0].Observers); got != want {
			t.Errorf("%d routers: %d observers", routers, got)
		}
	}
}
