package gyretest

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/campaign/intest"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/judge"
)

// One mistake violates several properties, in many runs. This file reports it once. A failure is left out only while
// another one fails the test, so that accepting that one hides nothing.

// aftermath is the number of events for which the search continues after a failure, to find its most telling form.
const aftermath = 1_500_000

// Rounds implements intest.Subject. Each round is one run or, if that fails, all runs of its aftermath. The search then
// ends, unless the user wants all findings: to accept them, or from gyre fuzz.
func (s *subject) Rounds(ctx context.Context) iter.Seq[campaign.Round[*testCase]] {
	return intest.OneByOne(func(yield func(func() result) bool) {
		var held []result
		var until eventCounter
		flush := func() bool {
			r := s.group(held)
			held = nil
			return yield(func() result { return r })
		}
		for p, seed := range s.scenarios() {
			if s.timeIsUp() {
				s.wasCutShort = true
				break
			}
			before, r := s.work, s.runScenario(p, seed)
			if slices.ContainsFunc(r.Failures, s.fails) {
				s.failedRuns++
				if held == nil {
					until = before + aftermath
				}
			}
			held = append(held, r)
			s.saveEarly(r.Failures)
			if s.work < until && !r.Halt && ctx.Err() == nil && !slices.ContainsFunc(r.Failures, s.endsSearch) {
				continue
			}
			if !flush() || s.failedRuns > 0 && s.test.Request == nil {
				return
			}
		}
		s.isComplete = !s.wasCutShort
		flush()
	})
}

// saveEarly saves the failures of a run at once, apart from those for which the most telling one will stand.
func (s *subject) saveEarly(failures []*failure) {
	hasLead := false
	for _, f := range slices.SortedStableFunc(slices.Values(failures), mostTellingFirst) {
		isRelated := s.mayShareCause(f)
		if s.fails(f) && (!isRelated || !hasLead) {
			s.driver.SaveEarly(f)
		}
		hasLead = hasLead || isRelated
	}
}

// fails reports whether a failure will fail the test.
func (s *subject) fails(f *failure) bool {
	return s.test.Accept == "" && s.driver.Judge(f.Occurrence).Fails
}

// spinEndsSearch reports whether the search needs no aftermath once a spin fails the test. No built-in property tells
// more.
func (s *subject) spinEndsSearch() bool {
	return s.test.Accept == "" && s.test.Request == nil && s.options.Checks == nil && !s.tolerates("no-spin")
}

func (s *subject) endsSearch(f *failure) bool {
	return f.Cause.Kind == "no-spin" && s.spinEndsSearch() && s.fails(f)
}

// mayShareCause reports whether a failure can be a symptom of another.
func (s *subject) mayShareCause(f *failure) bool {
	return s.fails(f) && !judge.StandsAlone(f.Cause.Kind)
}

// group merges the results of some runs. Of the violations that have occurred together, it keeps the most telling one.
func (s *subject) group(results []result) (merged result) {
	var runs [][]*failure
	for _, r := range results {
		merged.Problems, merged.Halt = append(merged.Problems, r.Problems...), merged.Halt || r.Halt
		var related []*failure
		for _, f := range r.Failures {
			if s.mayShareCause(f) {
				related = append(related, f)
			} else {
				merged.Failures = append(merged.Failures, f)
			}
		}
		if related != nil {
			slices.SortStableFunc(related, mostTellingFirst)
			runs = append(runs, related)
		}
	}
	slices.SortStableFunc(runs, func(a, b []*failure) int { return mostTellingFirst(a[0], b[0]) })
	for _, failures := range runs {
		merged.Failures = append(merged.Failures, s.leadsOf(failures)...)
	}
	return merged
}

// leadsOf returns those failures of one run for which no other stands.
func (s *subject) leadsOf(run []*failure) (leads []*failure) {
	var cases []*testCase
	for _, f := range run {
		cases = append(cases, f.Case)
	}
	for c, lead := range s.groups.Leads(cases) {
		if c == lead {
			leads = append(leads, run[slices.Index(cases, c)])
		}
		if s.groups.Remember(c, lead) && c.Bucket.Property != lead.Bucket.Property {
			lead.alsoViolated = append(lead.alsoViolated, c.Bucket.Property)
		}
	}
	return leads
}

// mostTellingFirst orders failures by how much they say about their cause, and then by the cost of shrinking them. A
// verdict says more than an excess.
func mostTellingFirst(a, b *failure) int {
	x, y := a.Case, b.Case
	return cmp.Or(explanation.CompareSigns(x.Bucket.Property, y.Bucket.Property),
		cmp.Compare(judge.ExcessOf(x.Bucket), judge.ExcessOf(y.Bucket)), cmp.Compare(x.events, y.events))
}
