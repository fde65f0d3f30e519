package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"gyre/harness"
	"gyre/internal/parallel"
	"gyre/sim"
)

// Search is a randomized search for a plan that violates an expectation. Each seed generates new faults for the
// hosts and expectations of Base.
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
	Span       sim.Duration // time in which they begin; 0 is that of the base's own, or a minute
	Longest    sim.Duration // maximum duration of a fault; 0 is a quarter of Span

	Missing  []string    // unsupported features that programs asked for; Run adds to it
	Unjudged []string    // as in Outcome, and the plans without a verdict
	Asserts  []Assertion // what the programs' own assertions came to in all runs; Run adds to it

	ops      []Op                            // operations that test programs offer
	hotspots hotspots                        // learned from the baseline run
	ready    sim.Time                        // when the programs completed their setup; faults begin later
	runPlan  func(p *Plan) (*Outcome, error) // Run, except in tests
}

// Finding is a plan that violates an expectation.
type Finding struct {
	*Outcome
	Plan    *Plan // shrunk
	From    int   // directives before shrinking
	Plays   int   // runs spent on shrinking
	Stopped bool  // shrinking ran out of time or runs
}

// span returns the period in which generated faults begin: s.Span, or else the length of the scenario's own
// timeline, or else a minute.
func (s *Search) span() sim.Duration {
	last := sim.Duration(0)
	for _, d := range s.Base.Steps {
		last = max(last, d.At.Sub(0)+d.For)
	}
	return cmp.Or(s.Span, last, sim.Minute)
}

// injectableFaults returns the kinds of faults that generated plans may contain: those that s enables and that
// have a possible target. It is not a method, because its result type would then make every package that uses a
// Search instantiate the generic simulator again.
func injectableFaults(s *Search, hosts, victims []string) []harness.Row[*world] {
	return slices.DeleteFunc(directiveTable(), func(r harness.Row[*world]) bool {
		verb, targets := r.Usage.Verb(), victims
		// A link fault needs two hosts, so targets is empty if there is only one.
		if r.Usage.Links() {
			targets = hosts[1:]
		}
		wanted := s.Faults == nil && (!optInFault(verb) || s.Base.hasDirective(verb)) || slices.Contains(s.Faults, verb)
		// Drop directives that end a fault (r.Ends) or are no faults, and faults that are disabled or have no target.
		return r.Ends != "" || verb == "start" || verb == "tell" || verb == "upgrade" || !wanted || len(targets) == 0
	})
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

// Run runs plans until one fails, and returns it shrunk, or nil if none fails. The result does not depend on the
// number of workers.
//
// The first run has no faults. It shows where faults are likely to matter and which operations a test program
// offers. Next comes the scenario as written, and then the generated plans.
func (s *Search) Run(ctx context.Context) (*Finding, error) {
	if err := cmp.Or(s.Base.checkPrograms(), s.checkNames()); err != nil {
		return nil, err
	}
	if s.runPlan == nil {
		s.runPlan = func(p *Plan) (*Outcome, error) { return Run(p) }
	}
	o, p, err := s.runBaseline()
	if err != nil {
		return nil, err
	}
	switch {
	// A line that is expected after the last fault is printed only earlier, which is a mistake in the scenario.
	case o.matchedTooEarly && !s.Base.hasTest():
		return nil, fmt.Errorf("%s would fail after any late fault, however harmless:\n%s", o.Violation.Property,
			o.Violation.Text)
	// The calls and returns that the clients printed cannot be matched, so no run could be checked.
	case o.Tangled != "":
		return nil, errors.New(o.Tangled)
	case o.Violation != nil:
		return s.shrinkInitialFailure(ctx, p, o), nil
	}
	s.ops, s.Asserts, s.Missing, s.Unjudged = o.Ops, o.Asserts, o.Missing, o.Unjudged
	p = s.Base.clone()
	if len(p.Steps) > 0 { // generated plans do not have the scenario's own faults
		if o, err = s.runPlan(p); err != nil {
			s.Unjudged = append(s.Unjudged, fmt.Sprintf("the scenario as written has no verdict: %v", err))
		} else if o.Violation != nil {
			return s.shrinkInitialFailure(ctx, p, o), nil
		}
	}
	return s.runGeneratedPlans(ctx)
}

// shrinkInitialFailure returns the shrunk finding for a plan that failed before any was generated.
func (s *Search) shrinkInitialFailure(ctx context.Context, p *Plan, o *Outcome) *Finding {
	f := &Finding{Outcome: o, Plan: p, From: len(p.Steps)}
	s.Played(1, o.Virtual)
	s.Reduce(ctx, f)
	return f
}

// planResult is a generated plan with the outcome of its run.
type planResult struct {
	*Outcome
	plan *Plan
	err  error
}

// runGeneratedPlans runs generated plans in parallel until one fails or the count or time limit is reached, and
// shrinks the failure. Inconclusive runs are noted in s.Unjudged and do not end the search.
func (s *Search) runGeneratedPlans(ctx context.Context) (found *Finding, searchErr error) {
	timed, cancel := ctx, context.CancelFunc(func() {})
	if s.For > 0 {
		timed, cancel = context.WithTimeout(ctx, s.For)
	}
	defer cancel()
	virtual := sim.Duration(0)
	h := harness.Hunt[planResult]{Count: s.Count}
	// Play runs the nth plan on some worker. Take receives the results in order, and reports whether to continue.
	h.Play = func(n uint64) planResult {
		p := s.generatePlan(s.First + sim.Seed(n))
		o, err := s.runPlan(p)
		return planResult{o, p, err}
	}
	h.Take = func(n uint64, r planResult) (more bool) {
		switch limit := (sim.Limit{}); {
		case errors.As(r.err, &limit):
			s.Unjudged = append(s.Unjudged, fmt.Sprintf("seed %s has no verdict: %v", r.plan.Seed, r.err))
		case r.err != nil:
			searchErr = r.err
			return false
		case r.Violation != nil:
			found = &Finding{Outcome: r.Outcome, Plan: r.plan, From: len(r.plan.Steps)}
			h.After(func() { s.Reduce(ctx, found) }, nil)
		// The calls and returns that the clients printed cannot be matched.
		case r.Tangled != "":
			searchErr = fmt.Errorf("seed %s: %s", r.plan.Seed, r.Tangled)
			return false
		case r.Undecided:
			s.Unjudged = append(s.Unjudged, fmt.Sprintf("seed %s has no verdict: %s", r.plan.Seed, r.Unknown()))
		}
		if r.Outcome != nil {
			virtual += r.Virtual
			for _, a := range r.Asserts {
				s.Asserts = mergeAssertion(s.Asserts, a)
			}
			for _, what := range r.Missing {
				if !slices.Contains(s.Missing, what) {
					s.Missing = append(s.Missing, what)
				}
			}
		}
		s.Played(int(n)+1, virtual)
		return found == nil
	}
	parallel.Run(timed, &h, s.Workers)
	return found, searchErr
}

// Text formats the finding as a scenario file whose leading comment describes the violation.
func (f *Finding) Text() string {
	p := f.Plan.clone()
	p.Story = append([]string{fmt.Sprintf("%s: %s", p.Name, f.Violation)}, f.Violation.Because...)
	p.Clock = cmp.Or(p.Clock, clockMoves)
	return p.String()
}
