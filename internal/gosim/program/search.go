package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/harness"
	"gyre/internal/finding"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// A Search generates and shrinks the plans of a randomized search for violations. Each seed generates new faults for
// the hosts and expectations of Base. A Subject runs them.
type Search struct {
	Base    *scenario.Plan
	First   sim.Seed
	Count   uint64 // of seeds; 0 is no limit
	Workers int
	Budget  int              // maximum number of runs for shrinking; 0 is no limit
	Reseed  bool             // the smaller plan may have another seed
	Smaller func(f *Finding) // called after each run during shrinking; may be nil

	Faults     []string     // kinds of faults; nil is all except opt-in ones, see optInFault
	Immune     []string     // hosts without faults; their links may still have some
	Directives int          // maximum number of faults and operations in a plan; 0 is 32
	Span       sim.Duration // time in which they begin; 0 is a minute, or what the base needs
	Longest    sim.Duration // maximum duration of a fault; 0 is a quarter of Span

	Missing  []string              // unsupported features that programs asked for
	Unjudged []string              // as in Outcome
	Asserts  []assertion.Assertion // what the programs' own assertions came to in all runs

	ops      []expect.Op                                     // operations that test programs offer
	hotspots hotspots                                        // learned from the baseline run
	ready    sim.Time                                        // when the programs completed their setup; faults begin later
	sweep    []kube.Trial                                    // the single faults of a cluster, learned from the baseline run
	runPlan  func(p *scenario.Plan) (*expect.Outcome, error) // replaces RunContext in tests

	lostReplies []harness.Directive // the faults that each lose one reply of a real server in the baseline run
}

// Finding is a plan that violates an expectation.
type Finding struct {
	*expect.Outcome
	Plan    *scenario.Plan // shrunk
	From    int            // directives before shrinking
	Plays   int            // runs spent on shrinking
	Stopped bool           // shrinking has not finished: it is under way, or ran out of time or runs

	Notes    []string       // people's comments in the file that is being shrunk
	recorded finding.Record // of that file
}

// span returns the period in which generated faults begin: s.Span, or else a minute, or longer if the scenario says so.
func (s *Search) span() sim.Duration { return cmp.Or(s.Span, max(sim.Minute, minimumSpan(s.Base))) }

// minimumSpan returns the period that the scenario's own faults and rules cover.
func minimumSpan(p *scenario.Plan) (span sim.Duration) {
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
	for _, r := range scenario.GeneralDirectives[harness.World]() {
		if r.Ends == "" {
			faults = append(faults, r.Usage.Verb())
		}
	}
	return cmp.Or(harness.Unknown("Faults", s.Faults, faults), harness.Unknown("Immune", s.Immune, s.Base.Hosts()))
}

// A trial is a plan with the outcome of its run, or with the error that prevented one.
type trial struct {
	*expect.Outcome
	plan *scenario.Plan
	err  error
}

// try runs a plan.
func (s *Search) try(ctx context.Context, p *scenario.Plan) trial {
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

func (t trial) shows(cause finding.Cause) bool { return t.err == nil && t.ViolationWith(cause) != nil }

func (t trial) virtualTime() sim.Duration {
	if t.err != nil {
		return 0
	}
	return t.Virtual
}

// checkBaseline returns an error if t, the run without faults, shows that a search would be pointless.
func (s *Search) checkBaseline(t trial) error {
	switch {
	case t.hitLimit() && !s.Base.HasCluster(): // It teaches nothing, but other plans may stay within the limit.
	case t.err != nil:
		return t.err
	case t.MatchedTooEarly && !s.Base.HasTest():
		// The scenario expects a line after the last fault, but the programs print it only early in the run.
		return fmt.Errorf("%s would fail after any late fault, however harmless:\n%s", t.Violation.Property,
			t.Violation.Text)
	case t.Tangled != "":
		// The calls and returns that the clients printed cannot be matched, so no run could be checked.
		return errors.New(t.Tangled)
	}
	return nil
}

// merge adds assertions and unsupported features to those that the search has seen.
func (s *Search) merge(asserts []assertion.Assertion, missing []string) {
	for _, a := range asserts {
		s.Asserts = assertion.Merge(s.Asserts, a)
	}
	for _, what := range missing {
		if !slices.Contains(s.Missing, what) {
			s.Missing = append(s.Missing, what)
		}
	}
}

// failsWithOnly reports whether a plan that shows the symptom of cause has all the kinds of faults that cause needs,
// and needs no others. Shrinking would take dozens of runs to tell, and this takes at most one.
func (s *Search) failsWithOnly(ctx context.Context, p *scenario.Plan, cause finding.Cause) bool {
	restricted := scenario.RestrictedTo(p.WithTarget(cause), cause.Needs)
	switch {
	case !slices.Equal(restricted.FaultKinds(), cause.Needs):
		return false
	case slices.Equal(p.FaultKinds(), cause.Needs):
		return true
	}
	return s.try(ctx, restricted).shows(cause)
}

// addUnjudged adds the notes that the search lacks.
func (s *Search) addUnjudged(notes []string) {
	for _, note := range notes {
		if !slices.Contains(s.Unjudged, note) {
			s.Unjudged = append(s.Unjudged, note)
		}
	}
}
