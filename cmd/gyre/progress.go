package main

import (
	"io"
	"sync/atomic"

	"gyre/internal/cli"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// clock is an observer that publishes the virtual time of a run to other goroutines.
type clock struct{ now atomic.Int64 }

func (c *clock) Input(s sim.Stamp, _ *sim.Input[model.Msg]) { c.now.Store(int64(s.At)) }
func (c *clock) Effect(sim.Stamp, *sim.Effect[model.Msg])   {}
func (c *clock) Event(sim.Time, sim.Outside)                {}

// Interest spares the run most calls: timers are enough to tell the time.
func (c *clock) Interest() sim.Interest {
	return sim.Interest{Inputs: []sim.InputKind{sim.Expire}, Effects: []sim.EffectKind{sim.Exit}}
}

// largeCluster is the number of routers from which a run may take so long that a log gets lines of progress, too.
const largeCluster = 500

// watchRuns shows the common progress of all runs of a plan, with the remaining time. It returns a function that ends
// that.
func watchRuns(w io.Writer, plan *plan.Plan, all []play.Options) (stop func()) {
	large := plan.Routers >= largeCluster
	l := cli.NewLive(w, large)
	if !l.Terminal() && !large {
		return func() {}
	}
	end := plan.SettleAt
	for i := range plan.Steps {
		end = max(end, plan.Steps[i].At, plan.Steps[i].Until)
	}
	whole := float64(end.Add(plan.Settle)) * float64(len(all))
	clocks := make([]clock, len(all))
	for i := range all {
		all[i].Observers = append(all[i].Observers, &clocks[i])
	}
	return l.Watch(func() float64 {
		share := 0.0
		for i := range clocks {
			share += float64(clocks[i].now.Load()) / whole
		}
		return share
	})
}
