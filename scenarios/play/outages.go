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
	// Dark lists the unreachable services. A run that ended at a failed assertion or a limit is not explained.
	if len(o.Report.Dark) == 0 || o.Fault != nil || o.Limit != nil {
		return nil
	}
	var watch *outage.Watch
	Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		watch = outage.New(cfg)
		return watch
	}, nil)
	list := watch.Explain(o.Report.Dark)
	tryRemedies(o, list)
	return list
}
