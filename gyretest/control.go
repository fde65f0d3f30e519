package gyretest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file tells the failures of a registry from those of the release around it. The control is the same scenario with
// the release's own registry.

// controlSeeds is the number of seeds of the control. Another registry shifts the timing of a run, as a seed does.
const controlSeeds = 3

// A trial is a run of a scenario, with what its registry has repeated.
type trial struct {
	*play.Outcome
	repeats *repeatCounter
}

// A review is what the run of a scenario says about the registry under test.
type review struct {
	trial
	own   []ownFailure
	known []attribution.Violation // documented bugs of the release
	// isLikeRelease means that the run is the same as with the release's own registry.
	isLikeRelease bool

	search  *hostingSearch
	control compare.Control
}

// An ownFailure is a failure that is blamed on the registry.
type ownFailure struct {
	property string
	excess   string // the class and the text of an excess; empty for the verdict on the property
	text     string
}

func (s *hostingSearch) runTrial(p *plan.Plan, o play.Options) (trial, error) {
	t := trial{repeats: newRepeatCounter()}
	o.Observers = []sim.Observer[model.Msg]{t.repeats}
	var err error
	t.Outcome, err = play.Run(p, o)
	return t, err
}

// review runs a scenario with the registry under test, and decides what is to blame for its failures.
func (s *hostingSearch) review(p *plan.Plan) (*review, error) {
	t, err := s.runTrial(p, s.options)
	if err != nil {
		return nil, err
	}
	r := &review{trial: t, search: s}
	r.control = compare.Control{Side: s.releaseSide(p), Case: compare.Case{Seed: t.Seed}, Seeds: controlSeeds}
	violated := slices.DeleteFunc(t.Violated(), s.tolerates)
	isUndecided := func(v verdict.Verdict) bool { return v.Status == verdict.Unknown }
	needsControl := len(violated) > 0 || t.Limit != nil || slices.ContainsFunc(t.Report.Verdicts, isUndecided)
	// Only the newest release has documented bugs. Those of an older one are what its registry is tested for.
	canExcuse := attribution.Covers(t.Algorithm) && t.Fault == nil
	if canExcuse && needsControl {
		own, _ := r.control.Own(context.Background())
		r.isLikeRelease = own.Digest == t.Digest && own.Events == t.Events
	}
	for _, property := range violated {
		var bugs []attribution.Violation
		if canExcuse {
			bugs = r.documentedBugs(property)
		}
		r.known = append(r.known, bugs...)
		if bugs == nil && !r.isLikeRelease {
			r.own = append(r.own, ownFailure{property: property})
		}
	}
	r.addExcesses()
	return r, nil
}

var errNondeterministic = errors.New("the registry is not deterministic")

// reviewTwice is review, but returns an error if the registry is to blame for a run that is different the second time.
// Such a failure could be neither shrunk, explained nor replayed.
func (s *hostingSearch) reviewTwice(p *plan.Plan) (*review, error) {
	r, err := s.review(p)
	if err != nil || len(r.own) == 0 {
		return r, err
	}
	again, err := s.runTrial(p, s.options)
	if err == nil && again.Digest != r.Digest {
		err = fmt.Errorf("%w: %s has violated %s, and then run differently", errNondeterministic, p.Name, r.own[0].property)
	}
	return r, err
}

func (s *hostingSearch) tolerates(property string) bool { return slices.Contains(s.Tolerate, property) }

// releaseSide returns the side that runs p with the release's own registry. Its costs are the excesses, and it never
// returns an error.
func (s *hostingSearch) releaseSide(p *plan.Plan) compare.Side {
	return func(_ context.Context, cases []compare.Case) (all []compare.Observation, _ error) {
		for _, c := range cases {
			options := s.options
			options.Registry, options.Seed = nil, &c.Seed
			t, err := s.runTrial(p, options)
			sim.Assert(err == nil, "a scenario that has just run: %v", err)
			o := compare.ObservationOf(t.Outcome)
			for kind, e := range excesses {
				o.Costs[e.class] = uint64(t.repeats.most[kind])
			}
			all = append(all, o)
		}
		return all, nil
	}
}

// documentedBugs returns the documented bugs that explain the violation of a property, or nil. The fix of a bug may be
// broad enough to cover up a mistake of the registry too, so the control must also violate the property.
func (r *review) documentedBugs(property string) []attribution.Violation {
	if isShared, _ := r.control.Fails(context.Background(), property); !isShared {
		return nil
	}
	withRegistry := func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Registry = r.search.options.Registry
		return play.Run(p, o)
	}
	_, bugs := attribution.Violations(r.Outcome, []string{property}, withRegistry)
	if slices.ContainsFunc(bugs, func(v attribution.Violation) bool { return !v.IsDocumented() }) {
		return nil
	}
	return bugs
}

// addExcesses adds the kinds of needless work that the registry does far more of than the control.
func (r *review) addExcesses() {
	for kind, e := range excesses {
		count, usual := r.repeats.most[kind], 0
		if count <= e.slack || r.search.tolerates(e.property) {
			continue
		}
		alike, _ := r.control.Find(context.Background(), func(o *compare.Observation) bool {
			usual = max(usual, int(o.Costs[e.class]))
			return count <= 3*usual+e.slack
		})
		if alike == nil {
			text := fmt.Sprintf(e.text+"; with the registry of %s, at most %d", count, r.Algorithm.Name, usual)
			r.own = append(r.own, ownFailure{e.property, e.class, text})
		}
	}
}

// findings returns the failures of the registry, not yet shrunk. seed is the one that has generated the scenario, or 0.
func (r *review) findings(seed sim.Seed) (all []HostingFinding) {
	for _, f := range r.own {
		b := verdict.Bucket{Algorithm: r.Algorithm.Name, Property: f.property, Class: f.excess}
		if f.excess == "" {
			b = r.Explain(f.property).Buckets[0]
		}
		all = append(all, HostingFinding{
			Bucket: b, Text: f.text, Plan: r.Plan, From: len(r.Plan.Steps), Seed: seed, maker: r.search.options.Registry,
		})
	}
	return all
}

// find returns the failure of the registry that has the property and the excess of a bucket.
func (r *review) find(b verdict.Bucket) (f ownFailure, ok bool) {
	i := slices.IndexFunc(r.own, func(f ownFailure) bool { return f.property == b.Property && f.excess == excessOf(b) })
	if i < 0 {
		return f, false
	}
	return r.own[i], true
}

// excessOf returns the class of a bucket if that is the class of an excess, and otherwise "".
func excessOf(b verdict.Bucket) string {
	for _, e := range excesses {
		if e.class == b.Class {
			return e.class
		}
	}
	return ""
}
