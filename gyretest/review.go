package gyretest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file has package judge evaluate the scenarios, and converts its results.

// A review is the evaluation of a scenario.
type review struct {
	*judge.Evaluation
	search      *search
	isTruncated bool // the scenario was cut short after a spin, and owes no other verdict
}

// judge returns the judge of the search.
func (s *search) judge() judge.Judge {
	s.panicked = nil
	j := judge.Judge{Use: judge.Search, Trial: s.Run, Given: s.given, Tolerates: s.tolerates}
	if s.given != nil {
		j.Use = judge.Run
	}
	return j
}

func (s *search) reviewOf(e *judge.Evaluation, err error) (*review, error) {
	return &review{Evaluation: e, search: s}, err
}

// review evaluates a saved scenario, or a variant of one.
func (s *search) review(p *plan.Plan) (*review, error) {
	return s.reviewOf(s.judge().Evaluate(context.Background(), p, s.options))
}

// reviewOnce only asks for which failures a scenario itself counts. Unless only is zero, no other is judged.
func (s *search) reviewOnce(p *plan.Plan, only verdict.Bucket) (*review, error) {
	j := s.judge()
	j.Only = only
	return s.reviewOf(j.EvaluateOnce(context.Background(), p, s.options))
}

// reviewProposed evaluates one of search.scenarios. stopAt is that of play.Options.
func (s *search) reviewProposed(p *plan.Plan, stopAt string) (*review, error) {
	j, options := s.judge(), s.options
	j.IsGenerated, options.StopAt = s.given == nil, stopAt
	options.Record = s.Seeds == 1 && s.builtin == nil
	return s.reviewOf(j.Evaluate(context.Background(), p, options))
}

func (s *search) reviewWhole(p *plan.Plan) (*review, error) { return s.reviewProposed(p, "") }

// reviewUntilSpin is reviewWhole, but if the run has a spin that ends the search, it reviews the scenario only up to
// that spin. The rest may have millions of events.
func (s *search) reviewUntilSpin(p *plan.Plan, endsSearch func(HostingFinding) bool) (*review, error) {
	r, err := s.reviewProposed(p, "no-spin")
	if err != nil || !r.Outcome.Stopped {
		return r, err
	}
	r, err = s.reviewOnce(truncate(p, sim.Time(r.Outcome.Virtual/sim.Second*sim.Second+sim.Second)), verdict.Bucket{})
	r.isTruncated = true
	if err != nil || slices.ContainsFunc(r.findings(0), endsSearch) {
		return r, err
	}
	return s.reviewWhole(p)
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

var errNondeterministic = errors.New("is not deterministic")

// confirm passes on the results of a review, or an error if the user's code makes a failing run different the second
// time. Such a failure could be neither shrunk, explained nor replayed.
func (s *search) confirm(r *review, err error) (*review, error) {
	if err != nil || s.options.Registry == nil && s.options.Checks == nil {
		return r, err
	}
	for _, e := range r.Runs() {
		if e.Counting() != nil {
			return r, repeats(e)
		}
	}
	return r, nil
}

// repeats returns an error unless a failing run is the same the second time.
func repeats(e *judge.Evaluation) error {
	again, err := e.Repeat()
	if err != nil {
		return err
	}
	if again.Outcome.Digest != e.Outcome.Digest {
		return fmt.Errorf("the registry %w: %s has violated %s, and then run differently", errNondeterministic,
			e.Outcome.Plan.Name, e.Counting()[0].Property)
	}
	for i, v := range again.Checks {
		if v.Status != e.Checks[i].Status {
			return fmt.Errorf("the check %s %w: it has both passed and failed with seed %s", v.Property,
				errNondeterministic, e.Outcome.Seed)
		}
	}
	return nil
}

// tolerates reports whether a property or a check may be violated. No check may panic.
func (s *search) tolerates(property string) bool {
	return slices.Contains(s.Tolerate, property) && !slices.Contains(s.panicked, property)
}

// findings returns the failures that count in any run of the review, not yet shrunk. seed is that of the search, or 0.
func (r *review) findings(seed sim.Seed) (all []HostingFinding) {
	for _, e := range r.Runs() {
		for _, b := range countedBuckets(e) {
			o := e.Outcome
			found := HostingFinding{
				Bucket: b, Text: e.Counted(b).Text, Plan: o.Plan, From: len(o.Plan.Steps), Seed: seed, events: o.Events,
				maker: r.search.options.Registry, version: o.Algorithm.Version, isOfCheck: r.search.isCheck(b.Property),
			}
			if last := r.Last(); e == last.Without {
				found.refutation = last.Excuse.Text
			}
			all = append(all, found)
		}
	}
	return all
}

// countedBuckets returns the bucket of each failure that counts in one run.
func countedBuckets(e *judge.Evaluation) (all []verdict.Bucket) {
	var properties []string
	for _, v := range e.Counting() {
		if judge.ExcessOf(v.Bucket) == "" {
			properties = append(properties, v.Property)
		}
	}
	var explained []verdict.Bucket
	if properties != nil { // One replay explains them all.
		whole := *e.Outcome
		whole.Report.Verdicts = slices.Concat(whole.Report.Verdicts, e.Checks)
		explained = whole.Explain(properties...).Buckets
	}
	for _, v := range e.Counting() {
		b := v.Bucket
		if judge.ExcessOf(b) == "" {
			b = explained[slices.IndexFunc(explained, func(b verdict.Bucket) bool { return b.Property == v.Property })]
		}
		if !slices.Contains(all, b) { // It may have several bugs.
			all = append(all, b)
		}
	}
	return all
}
