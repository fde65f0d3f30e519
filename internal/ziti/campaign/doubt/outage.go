package doubt

import (
	"fmt"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/zitibase/outage"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// MayEndInOutage reports whether a run has signs of an outage at its end.
func MayEndInOutage(o *play.Outcome) bool {
	return len(o.Report.Dark) > 0 || o.Report.Verdict("converges").Status == verdict.NotJudged
}

// UnreachableAtEnd returns the services that no client reaches at the end of a run. It may replay the run.
func UnreachableAtEnd(o *play.Outcome) (services []string) {
	if !MayEndInOutage(o) {
		return nil
	}
	var watch *outage.Watch
	play.Watch(o, func(cfg *model.Config) sim.Observer[model.Msg] {
		watch = outage.New(cfg)
		return watch
	}, nil)
	for _, service := range watch.Unreachable() {
		services = append(services, o.Names.Services[service])
	}
	return services
}

// OfOutage returns the doubt about a run that violates nothing, and at whose end some services are unreachable. It
// returns nil if there are none.
func OfOutage(services []string) []Doubt {
	if services == nil {
		return nil
	}
	why := fmt.Sprintf("no client reaches %s at the end, and no property checks that. If it is intended, add: expect "+
		"reachable", cli.Few(services))
	return []Doubt{{Topic: Topic{Kind: "unreachable"}.of(services), RunAs: "as written", Why: why,
		Breaks: []string{"reachable"}}}
}
