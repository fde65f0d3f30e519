package program

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A service that never recovers makes its clients wait for 20 minutes, which costs many times as much as the rest of
// the run. This file lets a search pay that once for each new cause: a failure is found and shrunk with a short wait,
// and the full wait confirms the result.

// tryBriefly runs a generated plan with the short wait, and again with the full one unless that has settled it.
func (s *Search) tryBriefly(ctx context.Context, p *scenario.Plan) trial {
	t, isSettled := s.tryShortWait(ctx, p)
	if isSettled {
		return t
	}
	return s.tryFullWait(ctx, t)
}

// tryProvisionally is like tryBriefly, but may leave the full wait to Subject.Shrink. The run has the given name.
func (s *Search) tryProvisionally(ctx context.Context, p *scenario.Plan, name string) trial {
	t, isSettled := s.tryShortWait(ctx, p)
	switch {
	case isSettled:
	case s.mayConfirmLater != nil && s.mayConfirmLater(t):
		t.provisional = &provisional{name: name, short: t.Outcome, plan: p}
	default:
		return s.tryFullWait(ctx, t)
	}
	return t
}

// tryShortWait runs a plan with the short wait, if it has one, and reports whether the full wait could add nothing.
func (s *Search) tryShortWait(ctx context.Context, p *scenario.Plan) (t trial, isSettled bool) {
	const negligible = 3 * sim.Second // No time limit of a client is as short.
	if s.failsAnyway == nil || !canHurry(p) {
		return s.try(ctx, p), true
	}
	t = s.try(ctx, p.WithPatience(shortPatience))
	t.plan, t.hasCause = p, map[string]bool{}
	isNew := func(v *expect.Violation) bool { return !s.failsAnyway(ctx, t, v) }
	switch {
	case t.err != nil, waited(p, t.Outcome) < negligible:
		return t, true
	case t.Undecided != "":
		return t, false
	case t.failed():
		return t, !slices.ContainsFunc(t.Violations, isNew)
	}
	return t, len(t.RefusedWrites) == 0
}

// tryFullWait repeats a run that the short wait has not settled.
func (s *Search) tryFullWait(ctx context.Context, short trial) trial {
	if short.failed() && s.confirming != nil {
		var release func()
		ctx, release = s.confirming(ctx)
		defer release()
	}
	t := s.try(ctx, short.plan)
	t.isRepeated = short.failed()
	return t
}

// A provisional is a run that has failed with the short wait, and has not had the full one. Its failures share it.
type provisional struct {
	name  string
	plan  *scenario.Plan
	short *expect.Outcome

	runOnce, reportOnce sync.Once
	full                trial
}

// confirmations has what a campaign knows about its provisional runs.
type confirmations struct {
	ctx   context.Context // of the campaign, since no time limit may keep a failure from being confirmed
	saved []finding.Cause // of the saved findings, which are read before the first run
	// isSlow means that the full wait has once refuted the short one. From then on it comes before shrinking, which would
	// often be wasted.
	isSlow     atomic.Bool
	hasVerdict atomic.Bool // some full wait has given a provisional run a verdict
}

// canConfirmLater reports whether the failures of a run with the short wait may be shrunk before they are confirmed.
// Nothing must be able to excuse them, since the run as a whole might then never get the full wait, and a service that
// is merely slow could hide a new bug behind an excused one.
func (s *Subject) canConfirmLater(t trial) bool {
	mayBeExcused := func(v *expect.Violation) bool {
		isAbout := func(saved finding.Cause) bool { return saved.IsZero() || saved.SameSymptom(v.Cause) }
		return !v.Cause.Unshrunk || slices.ContainsFunc(s.waits.saved, isAbout)
	}
	// Replicas get half of the wait to agree. After a much shorter one, it is cheap to repeat the run at once.
	hasWaited := waited(t.plan, t.Outcome) >= shortPatience/3
	return t.failed() && t.Undecided == "" && hasWaited && !s.waits.isSlow.Load() &&
		s.campaign.Base == nil && s.campaign.Accept == "" && !slices.ContainsFunc(t.Violations, mayBeExcused)
}

// shrinkProvisional shrinks the failure of a provisional run, and confirms it with the full wait or retracts it.
func (s *Subject) shrinkProvisional(ctx context.Context, search *Search, f *failure) {
	p, found, patiences := f.Case.provisional, f.Case.Finding, shrinkingPatiences()
	if !s.waits.isSlow.Load() {
		if search.reduceWithPatience(ctx, found, patiences[0]) {
			s.waits.hasVerdict.Store(true)
			return
		}
		patiences = patiences[1:]
	}
	p.runOnce.Do(func() { p.full = s.try(s.waits.ctx, p.plan) })
	if p.full.err == nil && p.full.Undecided == "" {
		s.waits.hasVerdict.Store(true)
	}
	if !p.full.shows(f.Cause) {
		s.waits.isSlow.Store(true)
		f.Retracted = &caseResult{}
		p.reportOnce.Do(func() { *f.Retracted = s.resultOfFullWait(p) })
		return
	}
	outcome := *p.full.Outcome
	outcome.Violation = outcome.ViolationWith(f.Cause)
	found.Outcome = &outcome
	search.reduceWithPatiences(ctx, found, patiences)
}

// resultOfFullWait returns what the full wait has shown about a provisional run, and the short one has not.
func (s *Subject) resultOfFullWait(p *provisional) caseResult {
	r := s.resultOf(s.waits.ctx, []trial{p.full})
	r.Failures = slices.DeleteFunc(r.Failures, func(f *failure) bool { return p.short.ViolationWith(f.Cause) != nil })
	r.Merge = func(*caseResult) error {
		if s.waits.ctx.Err() != nil {
			s.notef(cli.OneRun, "%s fails with a short wait, and was interrupted before the full wait could confirm that",
				p.name)
			return nil
		}
		added := progress{Gaps: p.full.gaps(p.name), Requests: requestsOf([]trial{p.full})}
		s.gaps = append(s.gaps, added.Gaps...)
		s.result.Requests.Add(added.Requests)
		return s.campaign.Log(added.masked())
	}
	return r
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
		if s.hasCause(ctx, f, cause) {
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
