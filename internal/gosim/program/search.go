package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/parallel"
	"gyre/sim"
)

// Search is a randomized search for a plan that violates an expectation. Each seed generates new faults for the
// hosts and expectations of Base. Run stops at the first such plan, and a Campaign goes on.
type Search struct {
	Base    *Plan
	First   sim.Seed
	Count   uint64 // of seeds; 0 is no limit
	Workers int
	For     time.Duration // how long to look for a plan; 0 is no limit
	Shrink  time.Duration // how long to shrink it; 0 is no limit
	Budget  int           // maximum number of runs for shrinking; 0 is no limit
	Reseed  bool          // the smaller plan may have another seed
	Played  func(plans int, virtual sim.Duration)
	Smaller func(f *Finding) // called after each run during shrinking; may be nil

	Faults     []string     // kinds of faults; nil is all except opt-in ones, see optInFault
	Immune     []string     // hosts without faults; their links may still have some
	Directives int          // maximum number of faults and operations in a plan; 0 is 32
	Span       sim.Duration // time in which they begin; 0 is a minute, or what the base needs
	Longest    sim.Duration // maximum duration of a fault; 0 is a quarter of Span

	Missing  []string    // unsupported features that programs asked for; Run adds to it
	Unjudged []string    // as in Outcome, and the plans without a verdict
	Asserts  []Assertion // what the programs' own assertions came to in all runs; Run adds to it

	ops       []Op // operations that test programs offer
	histories historyTotals
	hotspots  hotspots                        // learned from the baseline run
	ready     sim.Time                        // when the programs completed their setup; faults begin later
	sweep     []kube.Trial                    // the single faults of a cluster, learned from the baseline run
	runPlan   func(p *Plan) (*Outcome, error) // replaces RunContext in tests

	lostReplies []harness.Directive // the faults that each lose one reply of a real server in the baseline run
}

// Finding is a plan that violates an expectation.
type Finding struct {
	*Outcome
	Plan    *Plan // shrunk
	From    int   // directives before shrinking
	Plays   int   // runs spent on shrinking
	Stopped bool  // shrinking has not finished: it is under way, or ran out of time or runs

	Notes        []string // people's comments in the file that is being shrunk
	Accepted     string   // the reason for accepting the finding that this file gives
	shrunkBefore bool     // this file is the result of shrinking that did finish
}

// span returns the period in which generated faults begin: s.Span, or else a minute, or longer if the scenario says so.
func (s *Search) span() sim.Duration { return cmp.Or(s.Span, max(sim.Minute, s.Base.minimumSpan())) }

// minimumSpan returns the period that the scenario's own faults and rules cover.
func (p *Plan) minimumSpan() (span sim.Duration) {
	for _, d := range p.Steps {
		span = max(span, d.At.Sub(0)+d.For)
	}
	for _, r := range p.FaultRules {
		if r.From > 0 || r.Until > 0 {
			span = max(span, cmp.Or(r.Until, r.From.Add(sim.Minute)).Sub(0))
		}
	}
	return span
}

// checkNames rejects unknown names in s.Faults and s.Immune.
func (s *Search) checkNames() error {
	var faults []string
	for _, r := range directiveTable() {
		if r.Ends == "" {
			faults = append(faults, r.Usage.Verb())
		}
	}
	return cmp.Or(harness.Unknown("Faults", s.Faults, faults), harness.Unknown("Immune", s.Immune, s.Base.Hosts()))
}

// A trial is a plan with the outcome of its run, or with the error that prevented one.
type trial struct {
	*Outcome
	plan *Plan
	err  error
}

// try runs a plan.
func (s *Search) try(ctx context.Context, p *Plan) trial {
	t := trial{plan: p}
	if s.runPlan != nil {
		t.Outcome, t.err = s.runPlan(p)
	} else {
		t.Outcome, t.err = RunContext(ctx, p)
	}
	return t
}

func (t trial) hitLimit() bool { return errors.As(t.err, new(sim.Limit)) }
func (t trial) failed() bool   { return t.err == nil && t.Violation != nil }
func (t trial) canceled() bool { return errors.Is(t.err, errCanceled) }

// Run runs plans until one fails, and returns it shrunk, or nil if none fails. The result does not depend on the
// number of workers.
func (s *Search) Run(ctx context.Context) (*Finding, error) {
	searchCtx, cancel := withLimit(ctx, s.For)
	defer cancel()
	var found *Finding
	// proceed records a failed run in found, and reports whether the search goes on.
	proceed := func(t trial) bool {
		if t.failed() {
			found = &Finding{Outcome: t.Outcome, Plan: t.plan, From: len(t.plan.Steps)}
		}
		return found == nil
	}
	err := s.runInitialPlans(searchCtx, proceed)
	if found != nil {
		s.Played(1, found.Virtual) // Played reports progress: the number of plans so far, and their virtual time.
	} else if err == nil {
		err = s.runGeneratedPlans(searchCtx, proceed)
	}
	if found != nil {
		s.Reduce(ctx, found) // The time limit of the search does not apply to shrinking.
	}
	// A search that was canceled or ran out of time has simply found nothing.
	if errors.Is(err, errCanceled) {
		return nil, nil
	}
	return found, err
}

// runGeneratedPlans generates a plan from each seed and runs these plans in parallel. It passes the results to proceed
// in the order of the seeds, until that returns false, ctx is done, or a run has an error that ends the search.
func (s *Search) runGeneratedPlans(ctx context.Context, proceed func(trial) bool) (err error) {
	virtual := sim.Duration(0)
	loop := harness.Hunt[trial]{Count: s.Count}
	loop.Play = func(n uint64) trial { return s.try(ctx, s.generatePlan(s.First+sim.Seed(n))) }
	loop.Take = func(n uint64, t trial) (more bool) {
		if t.canceled() {
			return false
		}
		if err = s.tally(t); err != nil {
			return false
		}
		virtual += t.virtualTime()
		s.Played(int(n)+1, virtual)
		return proceed(t)
	}
	parallel.Run(ctx, &loop, s.Workers)
	return err
}

// withLimit is context.WithTimeout, except that a limit of 0 is none.
func withLimit(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit == 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, limit)
}

func (t trial) virtualTime() sim.Duration {
	if t.err != nil {
		return 0
	}
	return t.Virtual
}

// runInitialPlans performs the two runs that precede the generated plans, and passes each to proceed until that returns
// false. The first has no faults. It shows where faults are likely to matter and which operations a test program
// offers. The second is the scenario as written, whose faults the generated plans do not have.
func (s *Search) runInitialPlans(ctx context.Context, proceed func(trial) bool) error {
	if err := cmp.Or(s.Base.checkPrograms(), s.checkNames()); err != nil {
		return err
	}
	t := s.runBaseline(ctx)
	if err := s.checkBaseline(t); err != nil {
		return err
	}
	// Keep what the run has shown: the operations on offer, why a check had no verdict, and the programs' assertions.
	s.ops, s.Unjudged = t.Ops, append(s.Unjudged, t.Unjudged...)
	s.merge(t.Asserts, t.Missing)
	if !proceed(t) || !s.Base.hasTimeline() {
		return nil
	}

	t = s.try(ctx, s.Base.clone()) // the scenario as written
	if t.canceled() {
		return t.err
	}
	if t.err != nil {
		s.Unjudged = append(s.Unjudged, fmt.Sprintf("the scenario as written has no verdict: %v", t.err))
	}
	proceed(t)
	return nil
}

// checkBaseline returns an error if t, the run without faults, shows that a search would be pointless.
func (s *Search) checkBaseline(t trial) error {
	switch {
	case t.err != nil:
		return t.err
	case t.matchedTooEarly && !s.Base.hasTest():
		// The scenario expects a line after the last fault, but the programs print it only early in the run.
		return fmt.Errorf("%s would fail after any late fault, however harmless:\n%s", t.Violation.Property,
			t.Violation.Text)
	case t.Tangled != "":
		// The calls and returns that the clients printed cannot be matched, so no run could be checked.
		return errors.New(t.Tangled)
	}
	return nil
}

// tally adds to the search's totals what the run t of a generated plan has shown, apart from violations: its clients'
// operations, its assertions, and the unsupported features that it used. What the run could not decide is noted in
// s.Unjudged. tally returns an error if the search cannot go on.
func (s *Search) tally(t trial) error {
	switch {
	case t.hitLimit():
		s.Unjudged = append(s.Unjudged, fmt.Sprintf("seed %s has no verdict: %v", t.plan.Seed, t.err))
		return nil
	case t.err != nil:
		return t.err
	case t.Violation != nil: // That is a verdict, so the two problems below do not matter.
	case t.Tangled != "": // The calls and returns that the clients printed cannot be matched.
		return fmt.Errorf("seed %s: %s", t.plan.Seed, t.Tangled)
	case t.Undecided != "":
		s.Unjudged = append(s.Unjudged, fmt.Sprintf("seed %s has no verdict: %s", t.plan.Seed, t.Unknown()))
	}
	// For most scenarios the first run, which has no faults, has shown what cannot be checked. A Kubernetes scenario has
	// further checks in runs with faults, so their notes are kept too.
	if t.plan.HasCluster() {
		for _, note := range t.Unjudged {
			if !slices.Contains(s.Unjudged, note) {
				s.Unjudged = append(s.Unjudged, note)
			}
		}
	}
	s.histories.add(t.Outcome)
	s.merge(t.Asserts, t.Missing)
	return nil
}

// merge adds assertions and unsupported features to those that the search has seen.
func (s *Search) merge(asserts []Assertion, missing []string) {
	for _, a := range asserts {
		s.Asserts = mergeAssertion(s.Asserts, a)
	}
	for _, what := range missing {
		if !slices.Contains(s.Missing, what) {
			s.Missing = append(s.Missing, what)
		}
	}
}
