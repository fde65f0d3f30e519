package program

import (
	"context"
	"slices"

	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A service that never recovers makes its clients wait for 20 minutes, which costs many times as much as the rest of
// the run. This file lets a search pay that only for what is new.

// tryBriefly runs a generated plan with the short wait, and again with the full one unless that has settled it.
func (s *Search) tryBriefly(ctx context.Context, p *scenario.Plan) trial {
	const negligible = 3 * sim.Second // No time limit of a client is as short.
	if s.failsAnyway == nil || !canHurry(p) {
		return s.try(ctx, p)
	}
	t := s.try(ctx, p.WithPatience(shortPatience))
	t.plan, t.hasCause = p, map[string]bool{}
	isNew := func(v *expect.Violation) bool { return !s.failsAnyway(ctx, t, v) }
	switch {
	case t.err != nil, waited(p, t.Outcome) < negligible:
		return t
	case t.Undecided != "":
	case t.failed() && !slices.ContainsFunc(t.Violations, isNew), !t.failed() && len(t.RefusedWrites) == 0:
		return t
	}
	if t.failed() && s.confirming != nil {
		confirming, release := s.confirming(ctx)
		defer release()
		return s.try(confirming, p)
	}
	return s.try(ctx, p)
}

// pastTimeLimit returns a context that ends with the search, unless the time limit has ended that. It is for the run
// that decides whether a failure counts: if that were stopped, a failure that has been seen would pass.
func (s *Subject) pastTimeLimit(campaign, search context.Context) (ctx context.Context, release func()) {
	ctx, cancel := context.WithCancel(campaign)
	stop := context.AfterFunc(search, func() {
		if !s.campaign.TimeIsUp() {
			cancel()
		}
	})
	return ctx, func() {
		stop()
		cancel()
	}
}

func canHurry(p *scenario.Plan) bool { return p.HasRequests() && p.Patience() >= 2*shortPatience }

// waited returns how long a run has lasted beyond its time to settle.
func waited(p *scenario.Plan, o *expect.Outcome) sim.Duration {
	return o.Virtual - p.End().Sub(0) - p.TimeToSettle()
}

// repeatsFailingCause reports whether a violation has a cause that the full wait has confirmed, and that fails the
// campaign.
func (s *Subject) repeatsFailingCause(ctx context.Context, t trial, v *expect.Violation) bool {
	f := s.newFailure(t, v)
	f.Case.hasCause = t.hasCause // The failures that are recorded get the answers from there.
	for _, cause := range s.campaign.Candidates(f.Occurrence) {
		if s.HasCause(ctx, f, cause) {
			return s.failsCampaign(f, cause)
		}
	}
	return false
}

// failsCampaign reports whether f fails the campaign if it has a cause. Only then may the short wait decide that it
// has: a service that is merely slow could otherwise hide a new bug behind an accepted one.
func (s *Subject) failsCampaign(f *failure, cause finding.Cause) bool {
	o := f.Occurrence
	o.Cause = cause
	return s.campaign.Accept == "" && s.campaign.Judge(o).Fails
}
