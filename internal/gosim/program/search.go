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

// Search looks for a plan that violates an expectation. It draws plans from seeds: the hosts and expectations are those
// of the base, the faults are new.
type Search struct {
	Base    *Plan
	First   sim.Seed
	Count   uint64 // of seeds; 0 is no limit
	Workers int
	For     time.Duration // how long to look for a plan; 0 is no limit
	Shrink  time.Duration // and how long to make it smaller; 0 is no limit
	Budget  int           // most plays for that; 0 is no limit
	Reseed  bool          // the smaller plan may have another seed
	Played  func(plans int, virtual sim.Duration)
	Smaller func(f *Finding) // hears of each play that is to make the finding smaller; may be nil

	Faults     []string     // kinds of faults; nil is all but some, see demanding
	Immune     []string     // hosts without faults; their links may still have some
	Directives int          // most faults and operations in a plan; 0 is 32
	Span       sim.Duration // time in which they begin; 0 is that of the base's own, or a minute
	Longest    sim.Duration // most time of a fault; 0 is a quarter of Span

	Missing  []string    // what programs did not get in the runs, each once; Run adds to it
	Unjudged []string    // as in Outcome, and the plans without a verdict
	Asserts  []Assertion // what the programs' own assertions came to in all runs; Run adds to it

	ops     []Op                            // what tests can be told to do
	moments moments                         // near which faults may hurt
	ready   sim.Time                        // the programs are, so faults may begin
	play    func(p *Plan) (*Outcome, error) // Run, except in tests
}

// Finding is a plan that violates an expectation.
type Finding struct {
	*Outcome
	Plan    *Plan // shrunk
	From    int   // directives before shrinking
	Plays   int   // for shrinking
	Stopped bool  // before nothing was left to try
}

// span returns the time in which faults begin.
func (s *Search) span() sim.Duration {
	last := sim.Duration(0)
	for _, d := range s.Base.Steps {
		last = max(last, d.At.Sub(0)+d.For)
	}
	return cmp.Or(s.Span, last, sim.Minute)
}

// drawable returns the faults that plans may have, for these hosts. It is no method: each package that uses a Search
// would compile the simulator again, to which its result leads.
func drawable(s *Search, hosts, victims []string) []harness.Row[*world] {
	return slices.DeleteFunc(rows(), func(r harness.Row[*world]) bool {
		verb, targets := r.Usage.Verb(), victims
		if r.Usage.Links() {
			targets = hosts[1:]
		}
		wanted := s.Faults == nil && (!demanding(verb) || s.Base.has(verb)) || slices.Contains(s.Faults, verb)
		return r.Ends != "" || verb == "start" || verb == "tell" || verb == "upgrade" || !wanted || len(targets) == 0
	})
}

// check refuses names of faults and hosts that do not exist.
func (s *Search) check() error {
	var faults []string
	for _, r := range rows() {
		if r.Ends == "" {
			faults = append(faults, r.Usage.Verb())
		}
	}
	return cmp.Or(harness.Unknown("Faults", s.Faults, faults), harness.Unknown("Immune", s.Immune, s.Base.Hosts()))
}

// Run plays until a plan fails, and shrinks it. It returns nil if none does. Which finding comes first does not depend
// on the number of workers.
//
// The first plan has no faults. It tells where they may hurt and, if the scenario has a test, what that can be told to
// do.
func (s *Search) Run(ctx context.Context) (*Finding, error) {
	if err := cmp.Or(s.Base.check(), s.check()); err != nil {
		return nil, err
	}
	if s.play == nil {
		s.play = func(p *Plan) (*Outcome, error) { return Run(p) }
	}
	o, p, err := s.rehearse()
	if err != nil {
		return nil, err
	}
	switch {
	case o.early && !s.Base.tests():
		return nil, fmt.Errorf("%s would fail after any late fault, however harmless:\n%s", o.Violation.Property,
			o.Violation.Text)
	case o.Tangled != "":
		return nil, errors.New(o.Tangled)
	case o.Violation != nil:
		return s.first(ctx, p, o), nil
	}
	s.ops, s.Asserts, s.Missing, s.Unjudged = o.Ops, o.Asserts, o.Missing, o.Unjudged
	p = s.Base.clone()
	if len(p.Steps) > 0 { // drawn plans do not have the scenario's own faults
		if o, err = s.play(p); err != nil {
			s.Unjudged = append(s.Unjudged, fmt.Sprintf("the scenario as it is written has no verdict: %v", err))
		} else if o.Violation != nil {
			return s.first(ctx, p, o), nil
		}
	}
	return s.find(ctx)
}

// first returns the finding of a plan that failed before any was drawn.
func (s *Search) first(ctx context.Context, p *Plan, o *Outcome) *Finding {
	f := &Finding{Outcome: o, Plan: p, From: len(p.Steps)}
	s.Played(1, o.Virtual)
	s.Reduce(ctx, f)
	return f
}

// played is the run of a plan.
type played struct {
	*Outcome
	plan *Plan
	err  error
}

// find plays one plan after the other until one fails.
func (s *Search) find(ctx context.Context) (found *Finding, wrong error) {
	timed, cancel := ctx, context.CancelFunc(func() {})
	if s.For > 0 {
		timed, cancel = context.WithTimeout(ctx, s.For)
	}
	defer cancel()
	virtual := sim.Duration(0)
	h := harness.Hunt[played]{Count: s.Count}
	h.Play = func(n uint64) played {
		p := s.draw(s.First + sim.Seed(n))
		o, err := s.play(p)
		return played{o, p, err}
	}
	h.Take = func(n uint64, r played) (more bool) {
		switch limit := (sim.Limit{}); {
		case errors.As(r.err, &limit):
			s.Unjudged = append(s.Unjudged, fmt.Sprintf("seed %s has no verdict: %v", r.plan.Seed, r.err))
		case r.err != nil:
			wrong = r.err
			return false
		case r.Violation != nil:
			found = &Finding{Outcome: r.Outcome, Plan: r.plan, From: len(r.plan.Steps)}
			h.After(func() { s.Reduce(ctx, found) }, nil)
		case r.Tangled != "":
			wrong = fmt.Errorf("seed %s: %s", r.plan.Seed, r.Tangled)
			return false
		case r.Undecided:
			s.Unjudged = append(s.Unjudged, fmt.Sprintf("seed %s has no verdict: %s", r.plan.Seed, r.Unknown()))
		}
		if r.Outcome != nil {
			virtual += r.Virtual
			for _, a := range r.Asserts {
				s.Asserts = meet(s.Asserts, a)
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
	return found, wrong
}

// Text returns the finding as a scenario, with its story.
func (f *Finding) Text() string {
	p := f.Plan.clone()
	p.Story = append([]string{fmt.Sprintf("%s: %s", p.Name, f.Violation)}, f.Violation.Because...)
	p.Clock = cmp.Or(p.Clock, moves)
	return p.String()
}
