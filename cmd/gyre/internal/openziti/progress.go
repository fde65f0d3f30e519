package openziti

import (
	"io"
	"sync/atomic"

	"gyre/internal/cli"
	"gyre/internal/harness"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// progressClock is an observer that publishes the virtual time of a run to other goroutines.
type progressClock struct{ now atomic.Int64 }

func (c *progressClock) Input(s sim.Stamp, _ *sim.Input[model.Msg]) { c.now.Store(int64(s.At)) }
func (c *progressClock) Effect(sim.Stamp, *sim.Effect[model.Msg])   {}
func (c *progressClock) Event(sim.Time, sim.Outside)                {}

// Restart implements play.Restarter, so that a progress bar does not keep a run from skipping its idle end.
func (c *progressClock) Restart() { c.now.Store(0) }

var _ harness.SelectiveObserver = (*progressClock)(nil)

// Interest subscribes to few events, to keep the run fast. Timers are frequent enough to track the time.
func (c *progressClock) Interest() sim.Interest {
	return sim.Interest{Inputs: []sim.InputKind{sim.Expire}, Effects: []sim.EffectKind{sim.Exit}}
}

// largeCluster is the number of routers from which a run is slow enough to print progress even without a terminal.
const largeCluster = 500

// showProgress shows one progress bar for all runs of a scenario, based on how much virtual time they have
// covered. It adds an observer to each element of runs, and returns a function that removes the bar.
func showProgress(w io.Writer, plan *plan.Plan, runs []play.Options) (stop func()) {
	large := plan.Routers >= largeCluster
	live := cli.NewLive(w, large)
	if !live.IsTerminal() && !large {
		return func() {}
	}
	// A run lasts until its last step has ended, plus the time that the cluster gets to converge.
	end := plan.SettleAt
	for i := range plan.Steps {
		end = max(end, plan.Steps[i].At, plan.Steps[i].Until)
	}
	total := float64(end.Add(plan.Settle)) * float64(len(runs))
	clocks := make([]progressClock, len(runs))
	for i := range runs {
		runs[i].Observers = append(runs[i].Observers, &clocks[i])
	}
	return live.Watch(func() float64 {
		share := 0.0
		for i := range clocks {
			share += float64(clocks[i].now.Load()) / total
		}
		return share
	})
}
