package gyretest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/doubt"
	trials "gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file decides which failures of one run count.

// A trial is a run of a scenario.
type trial struct {
	// Outcome lacks the verdicts on the user's checks, so that nothing can excuse those.
	*play.Outcome
	checks   []verdict.Verdict
	panicked []string       // the names of checks
	repeats  *repeatCounter // nil unless a registry is tested
}

// A review is what the run of a scenario says about the system under test.
type review struct {
	trial
	own   []ownFailure
	known []attribution.Violation // documented bugs of the release
	// isLikeRelease means that the run is the same as with the release's own registry.
	isLikeRelease bool

	search   *search
	only     verdict.Bucket       // unless it is zero, other failures are not judged
	doubts   func() []doubt.Doubt // why the result may not be that of OpenZiti
	controls []trial              // with the seed of the run and the following ones, as far as they were needed
}

// An ownFailure is a failure that nothing excuses.
type ownFailure struct {
	property string
	excess   string // the class of an excess; empty for the verdict on the property
	text     string // of an excess or a check
}

func (s *search) runTrial(p *plan.Plan, o play.Options) (t trial, err error) {
	s.panicked = nil
	if s.options.Registry != nil {
		t.repeats = newRepeatCounter()
		o.Observers = []sim.Observer[model.Msg]{t.repeats}
	}
	if s.given != nil {
		o.Observers = append(o.Observers, doubt.Observers(p)...)
	}
	if t.Outcome, err = s.count(play.Run(p, o)); err != nil || t.Fault != nil {
		return t, err
	}
	all := t.Report.Verdicts
	t.panicked = s.panicked
	t.Report.Verdicts, t.checks = all[:len(all)-len(o.Checks)], all[len(all)-len(o.Checks):]
	return t, nil
}

// review runs a scenario, and decides which of its failures count.
func (s *search) review(p *plan.Plan) (*review, error) { return s.reviewOnly(p, verdict.Bucket{}) }

// reviewOnly is review, but saves the reruns that would judge other failures than the given one.
func (s *search) reviewOnly(p *plan.Plan, only verdict.Bucket) (*review, error) {
	t, err := s.runTrial(p, s.options)
	if err != nil {
		return nil, err
	}
	return s.reviewOf(t, only), nil
}

func (s *search) reviewOf(t trial, only verdict.Bucket) *review {
	r := &review{trial: t, search: s, only: only}
	r.doubts = sync.OnceValue(r.findDoubts)
	if t.Fault != nil {
		if !s.tolerates(verdict.Fault) {
			r.own = []ownFailure{{property: verdict.Fault}}
		}
		return r
	}
	if !s.isCheck(only.Property) {
		s.judge(r)
	}
	if s.options.Registry != nil {
		r.addExcesses()
	}
	for _, v := range t.checks {
		if v.Status == verdict.Violated && (!s.tolerates(v.Property) || slices.Contains(t.panicked, v.Property)) {
			r.own = append(r.own, ownFailure{property: v.Property, text: v.Text})
		}
	}
	return r
}

// reviewUntilSpin is review, but if the run has a spin that ends the search, it reviews the scenario only up to that
// spin. The rest may have millions of events.
func (s *search) reviewUntilSpin(p *plan.Plan, endsSearch func(HostingFinding) bool) (*review, error) {
	options := s.options
	options.StopAt = "no-spin"
	t, err := s.runTrial(p, options)
	if err != nil {
		return nil, err
	}
	if !t.Stopped {
		return s.reviewOf(t, verdict.Bucket{}), nil
	}
	r, err := s.review(truncate(p, sim.Time(t.Virtual/sim.Second*sim.Second+sim.Second)))
	if err != nil || slices.ContainsFunc(r.findings(0), endsSearch) {
		return r, err
	}
	return s.review(p)
}

// truncate returns a scenario that is like p up to a time, and ends soon afterwards.
func truncate(p *plan.Plan, end sim.Time) *plan.Plan {
	short := p.Clone()
	short.Steps = slices.DeleteFunc(short.Steps, func(d plan.Directive) bool { return d.At > end })
	for i := range short.Steps {
		d := &short.Steps[i]
		d.Until, d.For = min(d.Until, end), min(d.For, end.Sub(d.At)+sim.Second)
	}
	short.SettleAt, short.Settle = end, 5*sim.Second
	return short
}

// selected returns those of some violated properties that have to be judged.
func (r *review) selected(violated []string) []string {
	return slices.DeleteFunc(violated, func(property string) bool {
		return r.search.tolerates(property) || r.only.Property != "" && property != r.only.Property
	})
}

// judgeLikeRun applies the rules of gyre run, under which a documented bug is no excuse.
func (r *review) judgeLikeRun() {
	for i := range r.Report.Verdicts { // A shrunk scenario has lost its expectations.
		v := &r.Report.Verdicts[i]
		v.Advisory = v.Advisory && !r.search.given.Expects(v.Property)
	}
	var violated []string
	for _, v := range judge.OfRun(r.Outcome, r.doubts).Counting() {
		if r.CountsAsFailure(new(r.Report.Verdict(v.Property))) || violated == nil {
			violated = append(violated, v.Property)
		}
	}
	for _, property := range r.selected(violated) {
		r.own = append(r.own, ownFailure{property: property})
	}
}

func (r *review) findDoubts() []doubt.Doubt {
	o := *r.Outcome
	o.Trials = trials.NewCache(r.search.Run)
	return doubt.About(&o)
}

// judgeLikeFuzz applies the rules of gyre fuzz, under which a documented bug is known.
func (r *review) judgeLikeFuzz() {
	j := judge.Judge{Use: judge.Search, Trial: r.search.Run}.
		Rule(context.Background(), r.Outcome, r.selected(r.Violated())...)
	r.Outcome = j.Outcome
	for _, ruling := range j.Rulings {
		if f := (ownFailure{property: ruling.Property}); !ruling.Rule.Counts {
			r.known = append(r.known, ruling.Violation)
		} else if !slices.Contains(r.own, f) {
			r.own = append(r.own, f)
		}
	}
}

var errNondeterministic = errors.New("is not deterministic")

// confirm passes on the results of a review, or an error if the user's code makes a failing run different the second
// time. Such a failure could be neither shrunk, explained nor replayed.
func (s *search) confirm(r *review, err error) (*review, error) {
	if err != nil || len(r.own) == 0 || s.options.Registry == nil && s.options.Checks == nil {
		return r, err
	}
	again, err := s.runTrial(r.Plan, s.options)
	if err == nil && again.Digest != r.Digest {
		return r, fmt.Errorf("the registry %w: %s has violated %s, and then run differently", errNondeterministic,
			r.Plan.Name, r.own[0].property)
	}
	for i, v := range again.checks {
		if v.Status != r.checks[i].Status {
			return r, fmt.Errorf("the check %s %w: it has both passed and failed with seed %s", v.Property,
				errNondeterministic, r.Seed)
		}
	}
	return r, err
}

func (s *search) tolerates(property string) bool { return slices.Contains(s.Tolerate, property) }

// findings returns the failures that count, not yet shrunk. seed is that of the search, or 0.
func (r *review) findings(seed sim.Seed) (all []HostingFinding) {
	var properties []string
	for _, f := range r.own {
		if f.excess == "" {
			properties = append(properties, f.property)
		}
	}
	var buckets []verdict.Bucket
	if properties != nil { // One replay explains them all.
		whole := *r.Outcome
		whole.Report.Verdicts = slices.Concat(r.Report.Verdicts, r.checks)
		buckets = whole.Explain(properties...).Buckets
	}
	for _, f := range r.own {
		found := HostingFinding{
			Bucket: verdict.Bucket{Algorithm: r.Algorithm.Name, Property: f.property, Class: f.excess},
			Text:   f.text, Plan: r.Plan, From: len(r.Plan.Steps), Seed: seed,
			maker: r.search.options.Registry, version: r.Algorithm.Version, isOfCheck: r.search.isCheck(f.property),
		}
		if f.excess == "" {
			found.Bucket = buckets[slices.IndexFunc(buckets, func(b verdict.Bucket) bool { return b.Property == f.property })]
		}
		all = append(all, found)
	}
	return all
}

// find returns the failure that has the property and the excess of a bucket.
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
