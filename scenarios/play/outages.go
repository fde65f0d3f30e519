package play

import (
	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/sim"
)

// RemedyEvents is the budget of a report for the replays that try remedies, beyond those that it needs in any case.
const RemedyEvents = 3_000_000

// Outages explains why clients cannot reach some services at the end of a run; it returns nil if they can reach
// all. It replays the run to find the causes, and again for each distinct remedy, to report whether that really
// helps. The remedies of the first service are always tried, and the others within RemedyEvents.
func Outages(o *Outcome) []outage.Service {
	d, budget := DiagnoseOutages(o), uint64(RemedyEvents)
	for i := range d.Services {
		if i == 0 {
			d.TryRemedies(i, nil)
		} else {
			d.TryRemedies(i, &budget)
		}
	}
	return d.Services
}

// An OutageDiagnosis has the services that clients cannot reach at the end of a run.
type OutageDiagnosis struct {
	Services []outage.Service

	outcome *Outcome
	tried   map[string]map[model.ServiceID]string // the results of each remedy
}

// DiagnoseOutages is like Outages, but leaves it to the caller which remedies are tried.
func DiagnoseOutages(o *Outcome) *OutageDiagnosis {
	d := &OutageDiagnosis{outcome: o, tried: map[string]map[model.ServiceID]string{}}
	aborted := o.Fault != nil || o.Limit != nil // by a failed assertion or an exceeded limit
	if len(o.Report.Dark) == 0 || aborted {
		return d
	}
	var watch *outage.Watch
	o.replay(replayOptions{lean: true, observer: func(cfg *model.Config) sim.Observer[model.Msg] {
		watch = outage.New(cfg)
		return watch
	}})
	d.Services = watch.Explain(o.Report.Dark)
	return d
}
