package play

import (
	"gyre/checker/outage"
	"gyre/model"
	"gyre/sim"
)

// Outages explains why clients cannot reach some services at the end of a run; it returns nil if they can reach
// all. It replays the run to find the causes, and again for each suggested remedy, to report whether that really
// helps.
func Outages(o *Outcome) []outage.Service {
	unreachable := o.Report.Dark
	aborted := o.Fault != nil || o.Limit != nil // by a failed assertion or an exceeded limit
	if len(unreachable) == 0 || aborted {
		return nil
	}
	var watch *outage.Watch
	Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		watch = outage.New(cfg)
		return watch
	}, nil)
	list := watch.Explain(unreachable)
	tryRemedies(o, list)
	return list
}
