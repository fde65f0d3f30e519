// Package vacuity finds the parts of a scenario that test nothing, as when no service is hosted at that time. A pass
// says less than it seems to if there are any.
package vacuity

import (
	"fmt"
	"slices"

	"gyre/checker"
	"gyre/internal/cli"
	"gyre/internal/display"
	"gyre/internal/ziti/cluster"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Notes returns a clause about the faults of a scenario that have met nothing hosted, and one about its end. It runs
// the scenario, with the given options, until shortly after its last step.
func Notes(p *plan.Plan, o play.Options) (notes []string) {
	var h *checker.History
	keep := func(history *checker.History) error { h = history; return nil }
	short := p.Clone()
	// The delete of a terminator does not change what is wanted, and thousands of them take long to simulate.
	short.Steps = slices.DeleteFunc(short.Steps, func(d plan.Directive) bool { return d.Verb == "delete" })
	short.Settle = min(p.Settle, cluster.OperatorPatience+cluster.ReplyPatience)
	_, err := play.Run(short, play.Options{
		Algorithm: o.Algorithm, Seed: o.Seed, Set: o.Set, Registry: o.Registry, Events: o.Events,
		NoDigest: true, Lean: true, Hush: true, Checks: []checker.Check{{Name: "history", Func: keep}},
	})
	if err != nil || h == nil || len(h.Wanted) == 0 { // Such a run does not pass.
		return nil
	}
	if faults := idleFaults(p, h); faults != nil {
		notes = append(notes, "no service is hosted where and when these faults strike: "+cli.Few(faults))
	}
	return append(notes, describeEnd(p, h)...)
}

// idleFaults returns the faults that find no wanted terminator which they could affect. One that repeats is idle only
// if all its repetitions are.
func idleFaults(p *plan.Plan, h *checker.History) (faults []string) {
	// A router takes a while to recover from a fault, and to remove a terminator that is no longer wanted.
	const aftermath = 10 * sim.Second
	var texts []string
	first, meets := map[string]sim.Time{}, map[string]bool{}
	for i := range p.Steps {
		d := &p.Steps[i]
		form, text := plan.Form(d.Verb), plan.Text(d)
		if form.Effects == 0 && d.Verb != "transfer" || meets[text] {
			continue
		}
		if _, ok := first[text]; !ok {
			texts, first[text] = append(texts, text), d.At
		}
		until := max(d.At.Add(d.For), d.Until).Add(aftermath)
		if lasts := form.Usage.Has("for=") && d.For == 0; lasts {
			until = h.End
		}
		hosts := hostsOf(d)
		meets[text] = slices.ContainsFunc(h.Wanted, func(w checker.Wanted) bool {
			return w.From <= until && d.At <= w.To.Add(aftermath) && (hosts == nil || slices.Contains(hosts, w.Router))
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
func describeEnd(p *plan.Plan, h *checker.History) (notes []string) {
	removed := map[string]sim.Time{} // when each service was last wanted
	var last sim.Time
	for _, w := range h.Wanted {
		removed[w.Service], last = max(removed[w.Service], w.To), max(last, w.To)
	}
	for _, d := range p.Steps {
		// A service that goes much later was removed on purpose.
		if at, ok := removed[d.Service]; ok && d.Verb == "toggle" && at < min(h.End, d.Until.Add(d.Span)) {
			notes = append(notes, fmt.Sprintf("toggle leaves %s removed; until=%s would restore it", d.Service,
				display.Time(d.Until.Add(d.Span))))
		}
	}
	if notes == nil && last < h.End {
		notes = append(notes, "no service is hosted from "+last.Clock()+" to the end")
	}
	return notes
}
