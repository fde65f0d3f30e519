package excuse

import (
	"fmt"
	"slices"

	"gyre/checker"
	"gyre/checker/verdict"
	"gyre/internal/display"
	"gyre/model"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A harm is something that the users of one service have suffered, counted without any excuse.
type harm interface {
	// isIn reports whether another run has the same harm.
	isIn(o *play.Outcome) bool
	// spares reports whether another run has much less of it.
	spares(o *play.Outcome) bool
	// isOverIn reports whether it is known to end in another run too.
	isOverIn(o *play.Outcome) bool
	// violatedBy returns the property that a run violates with this harm, or "". The verdict may be about another.
	violatedBy(o *play.Outcome) string

	span() span
	// excusedAt returns the time of the last outside event that the checks have credited it to, or 0.
	excusedAt() sim.Time
	// describe returns what has happened, what a correct algorithm does instead, and a subject with its verb.
	describe(names *model.Names) (what, spared, subject string)
}

// Much harm is an outage of over a minute, or this many recreations of one terminator. One that the router has
// decided on in the step in which it learned of an edit has shown its cause, and does not count.
const manyRecreations = 10

// aftermath is for how long the reruns continue after the last harm.
const aftermath = 20 * sim.Second

// harmsOf returns the harms that the checks have excused in a run, and that are worth an experiment.
func harmsOf(o *play.Outcome) (all []harm) {
	for _, long := range o.Report.Harm.LongOutages {
		if long.Length() > sim.Minute {
			all = append(all, outage(long))
		}
	}
	for _, w := range o.Report.Harm.Writes {
		if len(w.UnpromptedDeletes) >= manyRecreations {
			all = append(all, recreations{w.Subject, uint64(len(w.UnpromptedDeletes))})
		}
	}
	return slices.DeleteFunc(all, func(h harm) bool { return h.violatedBy(o) != "" })
}

// An outage is the harm of a service that clients could not reach.
type outage checker.LongOutage

func (h outage) length() sim.Duration { return h.To.Sub(h.From) }

// in returns the outages of the same service in another run that overlap h, without what follows its end.
func (h outage) in(o *play.Outcome) (overlapping []outage) {
	for _, long := range o.Report.Harm.OutagesOf(h.Service) {
		if other := outage(long); other.From < h.To && other.To > h.From {
			other.To = min(other.To, h.To)
			overlapping = append(overlapping, other)
		}
	}
	return overlapping
}

func (h outage) sharedWith(other outage) sim.Duration { return other.To.Sub(max(h.From, other.From)) }

// coincides asks for half of each outage, since each change of a scenario shifts its retries.
func (h outage) coincides(other outage) bool {
	return h.sharedWith(other) >= max(h.length(), other.length())/2
}

// covers keeps the outage of one controller's clients from being taken for that of all.
func (h outage) covers(other outage) bool { return h.IsTotal || !other.IsTotal }

func (h outage) isIn(o *play.Outcome) bool {
	return slices.ContainsFunc(h.in(o), func(other outage) bool { return other.covers(h) && h.coincides(other) })
}

// spares asks for a minute less.
func (h outage) spares(o *play.Outcome) bool {
	var shared sim.Duration
	var until sim.Time
	for _, other := range h.in(o) {
		if other.covers(h) && other.To > until {
			other.From = max(other.From, until)
			shared, until = shared+h.sharedWith(other), other.To
		}
	}
	return shared < h.length()-sim.Minute
}

func (h outage) isOverIn(o *play.Outcome) bool {
	late := h
	late.From, late.To = h.To.Add(aftermath/2), h.To.Add(aftermath)
	return sim.Time(o.Virtual) >= late.To && late.in(o) == nil
}

// violatedBy asks for a deadline within the outage. One after its end may only lack the step that has ended it in time.
func (h outage) violatedBy(o *play.Outcome) string {
	for _, other := range h.in(o) {
		for _, property := range []string{"reachable", "no-missing"} {
			v := o.Report.Verdict(property)
			isDescribed := v.Subject.Service == h.Service && other.From <= v.At && v.At <= other.To
			if o.Breaks(property) && h.coincides(other) && (isDescribed || property == "reachable" && other.Due <= other.To) {
				return property
			}
		}
	}
	return ""
}

func (h outage) span() span          { return span{h.From, h.To} }
func (h outage) excusedAt() sim.Time { return h.LastEvent }

func (h outage) describe(names *model.Names) (what, spared, subject string) {
	return fmt.Sprintf("%s was unreachable for %s", names.Name(model.ClassService, uint64(h.Service)),
		display.Time(h.length()/sim.Second*sim.Second)), "has no such outage", "outage is"
}

// recreations is the harm of a wanted terminator that is deleted again and again.
type recreations struct {
	verdict.Subject
	Count uint64
}

func (h recreations) isOf(s verdict.Subject) bool {
	return s.Router == h.Router && s.Service == h.Service
}

// in returns how often a terminator of the same service and router is recreated in another run, at most.
func (h recreations) in(o *play.Outcome) (count uint64) {
	for _, r := range o.Report.Harm.Writes {
		if h.isOf(r.Subject) {
			count = max(count, uint64(len(r.UnpromptedDeletes)))
		}
	}
	return count
}

func (h recreations) isIn(o *play.Outcome) bool   { return h.in(o) >= h.Count/2 && h.Count >= h.in(o)/2 }
func (h recreations) spares(o *play.Outcome) bool { return h.in(o)+manyRecreations <= h.Count }

// violatedBy also takes a violation by a terminator that is recreated about as often, since a verdict names only one.
func (h recreations) violatedBy(o *play.Outcome) string {
	isAlike := func(s verdict.Subject) bool {
		other := recreations{Subject: s}.in(o)
		return h.isOf(s) || other >= h.in(o)*9/10 && h.in(o) >= other*9/10
	}
	for _, property := range []string{"no-spin", "stays-converged"} {
		if o.Breaks(property) && isAlike(o.Report.Verdict(property).Subject) {
			return property
		}
	}
	if o.Report.IllegalLifeCycle && isAlike(o.Report.LifeCycles.Subject) {
		return play.Linearizable
	}
	return ""
}

func (recreations) isOverIn(*play.Outcome) bool { return false }
func (recreations) span() span                  { return span{-1, sim.Never} }
func (recreations) excusedAt() sim.Time         { return 0 }

func (h recreations) describe(names *model.Names) (what, spared, subject string) {
	return fmt.Sprintf("%s on %s was deleted %d times although it was wanted",
		names.Name(model.ClassService, uint64(h.Service)), names.Name(sim.Nodes, uint64(h.Router)),
		h.Count), "keeps it", "deletes are"
}
