package excuse

import (
	"fmt"
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A harm is something that the users of a cluster have suffered, counted without any excuse.
type harm interface {
	// isIn reports whether another run has the same harm.
	isIn(o *play.Outcome) bool
	// spares reports whether another run has much less of it.
	spares(o *play.Outcome) bool
	// violatedBy returns the property that a run violates with this kind of harm to the same victim, or "".
	violatedBy(o *play.Outcome) string
	// shorten returns the part of a scenario that matters for the harm.
	shorten(p *plan.Plan) *plan.Plan
	// coincides reports whether another harm of the same run has the same time, and so probably the same cause.
	coincides(other harm) bool
	// laterPart returns the steps of g that come once the harm has begun, unless that is all or none of them.
	laterPart(g group) []group

	describe(names *model.Names) string
	sparedText() string
	noun() string
}

// Much harm is an outage of over a minute, or this many recreations of one terminator. One that the router has
// decided on in the step in which it learned of an edit has shown its cause, and does not count.
const manyRecreations = 10

// maxOutages is how many services' outages are tested in a run.
const maxOutages = 3

// harmsOf returns the harms of a run that are worth an experiment.
func harmsOf(o *play.Outcome) (all []harm) {
	h := &o.Report.Harm
	for _, long := range h.LongOutages[:min(len(h.LongOutages), maxOutages)] {
		all = append(all, outage(long))
	}
	if h.Unprompted >= manyRecreations {
		all = append(all, recreations{h.UnpromptedOf, h.Unprompted})
	}
	return all
}

// An outage is the harm of a service that clients could not reach.
type outage checker.LongOutage

func (h outage) length() sim.Duration { return h.To.Sub(h.From) }

// in returns the longest outage of the same service in another run, or an empty one.
func (h outage) in(o *play.Outcome) outage {
	all := o.Report.Harm.LongOutages
	if i := slices.IndexFunc(all, func(other checker.LongOutage) bool { return other.Service == h.Service }); i >= 0 {
		return outage(all[i])
	}
	return outage{}
}

// isIn asks for half of the outage, since each change of a scenario shifts its retries.
func (h outage) isIn(o *play.Outcome) bool { return h.coincides(h.in(o)) }

func (h outage) coincides(with harm) bool {
	other, _ := with.(outage)
	shared := min(h.To, other.To).Sub(max(h.From, other.From))
	return shared >= h.length()/2 && shared >= other.length()/2
}

func (h outage) spares(o *play.Outcome) bool { return h.in(o).length() < h.length()-sim.Minute }

func (h outage) violatedBy(o *play.Outcome) string {
	for _, property := range []string{"reachable", "no-missing"} {
		if o.Breaks(property) && o.Report.Verdict(property).Subject.Service == h.Service {
			return property
		}
	}
	return ""
}

// shorten ends the scenario with the outage. Otherwise a run could fail merely because it lacks the step that has ended
// the outage in time.
func (h outage) shorten(p *plan.Plan) *plan.Plan {
	short := p.Clone()
	if start := settleStart(p); start < h.To {
		short.SettleAt, short.Settle = start, h.To.Sub(start)
		return short
	}
	short.Steps = slices.DeleteFunc(short.Steps, func(d plan.Directive) bool { return d.At >= h.To })
	for i := range short.Steps {
		d := &short.Steps[i]
		d.Until, d.For = min(d.Until, h.To), min(d.For, h.To.Sub(d.At))
	}
	short.SettleAt, short.Settle = h.To, sim.Millisecond
	return short
}

func (h outage) laterPart(g group) []group {
	if i := slices.IndexFunc(g, func(d plan.Directive) bool { return d.At > h.From }); i > 0 {
		return []group{g[i:]}
	}
	return nil
}

func (h outage) describe(names *model.Names) string {
	return fmt.Sprintf("%s was unreachable for %s", names.Name(model.ClassService, uint64(h.Service)),
		display.Time(h.length()/sim.Second*sim.Second))
}

func (outage) sparedText() string { return "has no such outage" }
func (outage) noun() string       { return "outage is" }

// recreations is the harm of a wanted terminator that is deleted again and again.
type recreations struct {
	of    verdict.Subject
	count uint64
}

func (h recreations) isOf(s verdict.Subject) bool {
	return s.Router == h.of.Router && s.Service == h.of.Service
}

// isIn does not compare the terminators, since several may be recreated equally often.
func (h recreations) isIn(o *play.Outcome) bool {
	other := o.Report.Harm.Unprompted
	return other >= h.count/2 && h.count >= other/2
}

func (h recreations) spares(o *play.Outcome) bool {
	return o.Report.Harm.Unprompted+manyRecreations <= h.count
}

func (h recreations) violatedBy(o *play.Outcome) string {
	for _, property := range []string{"no-spin", "stays-converged"} {
		if o.Breaks(property) && h.isOf(o.Report.Verdict(property).Subject) {
			return property
		}
	}
	if o.Report.IllegalLifeCycle && h.isOf(o.Report.LifeCycles.Subject) {
		return play.Linearizable
	}
	return ""
}

func (recreations) shorten(p *plan.Plan) *plan.Plan { return p }
func (recreations) coincides(harm) bool             { return false }
func (recreations) laterPart(group) []group         { return nil }

func (h recreations) describe(names *model.Names) string {
	return fmt.Sprintf("%s on %s was deleted %d times although it was wanted",
		names.Name(model.ClassService, uint64(h.of.Service)), names.Name(sim.Nodes, uint64(h.of.Router)), h.count)
}

func (recreations) sparedText() string { return "keeps it" }
func (recreations) noun() string       { return "deletes are" }
