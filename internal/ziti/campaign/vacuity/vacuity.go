// Package vacuity finds the parts of a scenario that test nothing, as when no service is hosted at that time. A pass
// says less than it seems to if there are any.
package vacuity

import (
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/zitibase/wanted"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Notes returns a clause about the faults of a run that have met nothing hosted, and one about its end.
func Notes(o *play.Outcome) (notes []string) {
	periods := wanted.Of(&o.Report).Periods()
	if o.Fault != nil || o.Limit != nil || o.Stopped || len(periods) == 0 { // Such a run does not pass.
		return nil
	}
	if faults := idleFaults(o, periods); faults != nil {
		notes = append(notes, "no service is hosted where and when these faults strike: "+cli.Few(faults))
	}
	return append(notes, describeEnd(o, periods)...)
}

// idleFaults returns the faults that find no wanted terminator which they could affect. One that repeats is idle only
// if all its repetitions are.
func idleFaults(o *play.Outcome, periods []wanted.Period) (faults []string) {
	// A router takes a while to recover from a fault, and to remove a terminator that is no longer wanted.
	const aftermath = 10 * sim.Second
	var texts []string
	first, meets := map[string]sim.Time{}, map[string]bool{}
	for i := range o.Plan.Steps {
		d := &o.Plan.Steps[i]
		form, text := plan.Form(d.Verb), plan.Text(d)
		if form.Effects == 0 && d.Verb != "transfer" || meets[text] {
			continue
		}
		if _, ok := first[text]; !ok {
			texts, first[text] = append(texts, text), d.At
		}
		until := max(d.At.Add(d.For), d.Until).Add(aftermath)
		if lasts := form.Usage.Has("for=") && d.For == 0; lasts {
			until = sim.Never
		}
		hosts := hostsOf(d)
		meets[text] = slices.ContainsFunc(periods, func(w wanted.Period) bool {
			overlaps := w.From <= until && d.At.Add(-aftermath) <= w.To
			return overlaps && (hosts == nil || slices.Contains(hosts, o.Names.Nodes[w.Router]))
		})
	}
	for _, text := range texts {
		if !meets[text] {
			faults = append(faults, display.Time(first[text])+" "+text)
		}
	}
	return faults
}

// hostsOf returns the routers to which a fault is confined, or nil if it may affect any.
func hostsOf(d *plan.Directive) (routers []string) {
	for _, node := range d.Nodes {
		if !plan.IsRouter(node) {
			return nil
		}
		routers = append(routers, node)
	}
	for _, link := range d.Pairs {
		ends := slices.DeleteFunc([]string{link.From, link.To}, func(node string) bool { return !plan.IsRouter(node) })
		if len(ends) == 0 {
			return nil
		}
		routers = append(routers, ends...)
	}
	return routers
}

// describeEnd says so if nothing is hosted at the end, or if a toggle has left its service removed.
func describeEnd(o *play.Outcome, periods []wanted.Period) (notes []string) {
	for _, d := range o.Plan.Steps {
		if d.Verb != "toggle" || !slices.Contains(o.Names.Services, d.Service) {
			continue
		}
		service := model.ServiceID(slices.Index(o.Names.Services, d.Service))
		// A service that goes much later was removed on purpose.
		if at := wanted.Of(&o.Report).Until(service); at > 0 && at < d.Until.Add(d.Span) {
			notes = append(notes, fmt.Sprintf("toggle leaves %s removed; until=%s would restore it", d.Service,
				display.Time(d.Until.Add(d.Span))))
		}
	}
	var last sim.Time
	for _, w := range periods {
		last = max(last, w.To)
	}
	if notes == nil && last != sim.Never {
		notes = append(notes, "no service is hosted from "+last.Clock()+" to the end")
	}
	return notes
}
