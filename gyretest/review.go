package gyretest

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/campaign"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/campaign/judge"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// This file has package judge evaluate the scenarios, and converts its results.

// A review is the decision on a scenario.
type review struct {
	*judge.Decision
	search      *search
	isTruncated bool // the scenario was cut short after a spin, and owes no other verdict
	// waived has the problems of the checks that the run was made without.
	waived []campaign.Problem
}

// policy returns the policy of the search.
func (s *search) policy() judge.Policy {
	if s.given == nil {
		return judge.Policy{Use: judge.Search, Tolerates: s.tolerates}
	}
	// A shrunk scenario has lost its expectations.
	return judge.Policy{Use: judge.Run, Tolerates: s.tolerates, Expects: s.given.Expects}
}

// judge runs a scenario, and decides on it. stopAt is that of play.Options.
func (s *search) judge(policy judge.Policy, p *plan.Plan, stopAt string) (*review, error) {
	c := judge.Case{Plan: p, Options: s.options, Run: s.Run}
	s.panicked, c.Options.StopAt = nil, stopAt
	if s.given != nil {
		c.Options.Observers = doubt.Observers(p)
	}
	d, err := policy.Judge(context.Background(), c)
	return &review{Decision: d, search: s}, err
}

// judgeToEnd is judge, but the built-in properties see the whole run even if its history is too long for the checks.
func (s *search) judgeToEnd(policy judge.Policy, p *plan.Plan) (*review, error) {
	r, err := s.judge(policy, p, "")
	if err != nil || !r.hasOutgrownChecks() {
		return r, err
	}
	whole, err := s.withoutChecks(func() (*review, error) { return s.judge(policy, p, "") })
	if err == nil {
		whole.Checks = r.Checks // They stay unknown.
	}
	return whole, err
}

// withoutChecks makes a review in which no check can end a run.
func (s *search) withoutChecks(review func() (*review, error)) (*review, error) {
	checks := s.options.Checks
	defer func() { s.options.Checks = checks }()
	s.options.Checks = nil
	return review()
}

// review judges a saved scenario, or a variant of one.
func (s *search) review(p *plan.Plan) (*review, error) { return s.judgeToEnd(s.policy(), p) }

// reviewOnce only asks for which failures a scenario itself counts.
func (s *search) reviewOnce(p *plan.Plan) (*review, error) {
	policy := s.policy()
	policy.ScenarioOnly = true
	return s.judgeToEnd(policy, p)
}

// reviewProposed judges one of search.scenarios.
func (s *search) reviewProposed(p *plan.Plan, stopAt string) (*review, error) {
	policy := s.policy()
	policy.IsGenerated = s.given == nil
	return s.judge(policy, p, stopAt)
}

func (s *search) reviewWhole(p *plan.Plan) (*review, error) { return s.reviewProposed(p, "") }

// reviewUntilSpin is reviewWhole, but if the run has a spin that ends the search, it reviews the scenario only up to
// that spin. The rest may have millions of events.
func (s *search) reviewUntilSpin(p *plan.Plan, endsSearch func(HostingFinding) bool) (*review, error) {
	r, err := s.reviewProposed(p, "no-spin")
	if err != nil || !r.Outcome.Stopped {
		return r, err
	}
	end := sim.Time(r.Outcome.Virtual/sim.Second*sim.Second + sim.Second)
	r, err = s.reviewOnce(excuse.Until(p, end, 5*sim.Second))
	r.isTruncated = true
	if err != nil || slices.ContainsFunc(r.findings(0), endsSearch) {
		return r, err
	}
	return s.reviewWhole(p)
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
func repeats(e *judge.Decision) error {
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
// Their labels take further runs, unless the search skips them.
func (r *review) findings(seed sim.Seed) (all []HostingFinding) {
	for _, e := range r.Runs() {
		for _, ruling := range counted(e) {
			o, b := e.Outcome, ruling.Bucket
			found := HostingFinding{
				Bucket: b, Text: ruling.Text, Plan: o.Plan, From: len(o.Plan.Steps), Seed: seed, events: o.Events,
				maker: r.search.options.Registry, version: o.Algorithm.Version, isOfCheck: r.search.isCheck(b.Property),
			}
			if !r.search.skipsLabels {
				found.label = labelOf(e, b)
			}
			if e.Refutation != nil {
				found.refutation = e.Refutation.Text
			}
			all = append(all, found)
		}
	}
	return all
}

// counted returns one ruling for each failure that counts in one run, with the bucket that explaining it gives.
func counted(e *judge.Decision) (all []judge.Ruling) {
	var properties []string
	for _, r := range e.Counting() {
		if judge.ExcessOf(r.Bucket) == "" {
			properties = append(properties, r.Property)
		}
	}
	var explained []verdict.Bucket
	if properties != nil { // One replay explains them all.
		whole := *e.Outcome
		whole.Report.Verdicts = slices.Concat(whole.Report.Verdicts, e.Checks)
		explained = whole.Explain(properties...).Buckets
	}
	for _, r := range e.Counting() {
		if judge.ExcessOf(r.Bucket) == "" {
			r.Bucket = explained[slices.IndexFunc(explained, func(b verdict.Bucket) bool { return b.Property == r.Property })]
		}
		// A violation has a ruling for each of its bugs.
		if !slices.ContainsFunc(all, func(other judge.Ruling) bool { return other.Bucket == r.Bucket }) {
			all = append(all, r)
		}
	}
	return all
}
