package doubt

import (
	"sync"

	"gyre/checker/verdict"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// afterFaults finds the violations that follow a point at which a real process certainly behaves unlike the model. A
// fault that only can occur changes nothing: the run without it is possible, too.
func (s *situation) afterFaults() (doubts []Doubt) {
	history := sync.OnceValue(func() *history { return historyOf(s.outcome, s.tested) })
	add := func(p *process, since sim.Time, t Topic, why string) {
		doubts = append(doubts, causing(violatedWhere(s.outcome, func(v *verdict.Verdict) bool {
			return Status(v, doubts) == verdict.Violated && history().mayAffect(p, since, v)
		}), t, why)...)
	}
	for _, f := range faults {
		if !f.certain || !f.concerns(s.plan) || !s.has(f.id) {
			continue
		}
		// If all that the fault does is to restart routers, a rerun can do the same.
		withRestarts, topic, difference := s.plan.Clone(), Topic{}, ""
		for p, why := range f.occurrences(history()) {
			if f.lastExit == nil || f.lastExit(p) == sim.Never {
				add(p, p.started, f.topicIn(p), why)
				continue
			}
			restart := plan.Directive{At: f.lastExit(p), Verb: "restart", Nodes: []string{s.outcome.Names.Nodes[p.node]}}
			withRestarts.Steps, topic, difference = append(withRestarts.Steps, restart), f.topicIn(p), why
		}
		if difference != "" {
			withRestarts.Sort()
			doubts = append(doubts, s.unless(withPlan(withRestarts), topic, difference)...)
		}
	}
	if mixesVersions(s.plan) {
		for _, r := range history().routers {
			if since := withoutDataModel(r); since != sim.Never {
				add(r, since, Topic{Kind: "pushed-data-model", Version: r.version},
					"a newer controller may send its data model to a router of "+r.version+", and in the model it sends none")
			}
		}
	}
	return doubts
}

// withoutDataModel returns since when a router that waits for a pushed data model has had a controller that sends it
// only to subscribers, or sim.Never. See hasHandler in package controller.
func withoutDataModel(r *process) sim.Time {
	since := sim.Never
	for _, c := range r.peers {
		if r.cfg.Release == model.Ziti118 && c.cfg.Release >= model.Ziti140Pre {
			since = min(since, max(r.started, c.started))
		}
	}
	return since
}

// mayAffect reports whether what process p does from some time on can lead to the violation v. A router affects only
// its own terminators, and nothing once a new process has replaced it.
func (h *history) mayAffect(p *process, since sim.Time, v *verdict.Verdict) bool {
	isOwn := v.Subject.Router == 0 || v.Subject.Router == p.node
	return since <= v.At && (h.plan.IsController(p.node) || isOwn && v.At <= p.ended)
}
