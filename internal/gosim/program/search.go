package program

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/program/assertion"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/operator"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/gosim/program/world"
	"gyre/internal/harness"
	"gyre/internal/redact"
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

	Faults     []string     // kinds of faults; nil is all except opt-in ones
	Immune     []string     // hosts without faults; their links may still have some
	Directives int          // maximum number of faults and operations in a plan; 0 is 32
	Span       sim.Duration // time in which they begin; 0 is a minute, or what the base needs
	Longest    sim.Duration // maximum duration of a fault; 0 is a quarter of Span
	OnlyRandom bool         // no seed has aimed plans, so that the seed of a plan is all that is needed to generate it

	Missing  []string              // unsupported features that programs asked for
	Unjudged []cli.Note            // as in Outcome
	Asserts  []assertion.Assertion // what the programs' own assertions came to in all runs

	ops     []expect.Op                                     // operations that test programs offer
	learned kind                                            // with what the baseline run has shown; nil before that run
	runPlan func(p *scenario.Plan) (*expect.Outcome, error) // replaces real runs in tests
	// failsAnyway reports whether a violation needs no confirmation by the full wait. If it is nil, all runs have that.
	failsAnyway func(context.Context, trial, *expect.Violation) bool
	// mayConfirmLater, which may be nil, reports whether that confirmation can wait until the failure has been shrunk.
	mayConfirmLater func(trial) bool
	// confirming, which may be nil, returns the context for that confirmation, given that of the search.
	confirming  func(context.Context) (ctx context.Context, release func())
	keepsEvents bool // see Finding.events
}

// A trial is a plan with the outcome of its run, or with the error that prevented one.
type trial struct {
	*expect.Outcome
	plan *scenario.Plan
	err  error

	hasCause    map[string]bool // as in Case; may be nil
	provisional *provisional    // nil unless its failures have yet to be confirmed
	isRepeated  bool            // it repeats, with the full wait, a run that has failed with the short one

	isLongOutage  bool // it is one of the runs of Search.tryLongOutage
	isInterleaved bool // it is that of Search.tryInterleaved
}

// try runs a plan.
func (s *Search) try(ctx context.Context, p *scenario.Plan, observers ...sim.Observer[world.Message]) trial {
	t := trial{plan: p}
	if s.runPlan != nil {
		t.Outcome, t.err = s.runPlan(p)
	} else {
		t.Outcome, t.err = kindOf(p).Run(ctx, p, observers...)
	}
	return t
}

func (t trial) hitLimit() bool { return errors.As(t.err, new(sim.Limit)) }
func (t trial) failed() bool   { return t.err == nil && t.Violation != nil }
func (t trial) canceled() bool { return errors.Is(t.err, world.ErrCanceled) }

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
	case t.err != nil: // The kind has decided that the search goes on.
	case t.MatchedTooEarly && !s.Base.HasTest():
		// The scenario expects a line after the last fault, but the programs print it only early in the run.
		return fmt.Errorf("%s would fail after any late fault, however harmless:\n%s", t.Violation.Property,
			redact.Text(t.Violation.Text))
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
	restricted, hasAll := restrictTo(p, cause)
	return hasAll && (slices.Equal(p.FaultKinds(), cause.Needs) || s.try(ctx, restricted).shows(cause))
}

// restrictTo returns p with only the kinds of faults that cause needs, and whether it has them all.
func restrictTo(p *scenario.Plan, cause finding.Cause) (restricted *scenario.Plan, hasAll bool) {
	restricted = scenario.RestrictedTo(p.WithTarget(cause), cause.Needs)
	return restricted, slices.Equal(restricted.FaultKinds(), cause.Needs)
}

// addUnjudged adds the notes that the search lacks.
func (s *Search) addUnjudged(notes []cli.Note) {
	for _, note := range notes {
		if !slices.Contains(cli.NoteTexts(s.Unjudged), note.Text) { // The journal does not keep the kind.
			s.Unjudged = append(s.Unjudged, note)
		}
	}
}

// neighbors is the number of plans around a saved finding that must pass before it is called fixed.
const neighbors = 24

// neighbor returns the i-th plan around p. The hosts that shrinking has omitted run again in it, since most bugs are
// less likely to show among fewer clients.
func (s *Search) neighbor(p *scenario.Plan, i int) *scenario.Plan {
	near := kindOf(p).Neighbor(p, i)
	near.Omitted, near.Rounds = nil, 0
	if s.Base != nil {
		near.Rounds = s.Base.Rounds
		near.Omit(s.Base.Omitted)
	}
	return near
}

// generator returns a new generator of the search's plans.
func (s *Search) generator() *generate.Generator {
	return &generate.Generator{
		Base: s.Base, First: s.First, Faults: s.Faults, Immune: s.Immune, Directives: s.Directives, Span: s.Span,
		Longest: s.Longest, Ops: s.ops,
	}
}

// kind returns the kind of the search's scenario, with what it has learned so far.
func (s *Search) kind() kind {
	if s.learned == nil {
		return kindOf(s.Base)
	}
	return s.learned
}

// generatePlan returns the plan of a seed.
func (s *Search) generatePlan(seed sim.Seed) *scenario.Plan {
	return s.kind().Plan(s.generator(), seed)
}

// trySeed runs the plans of a seed: the one with random faults, which is the first trial, and any aimed ones. Unless
// target is zero, each run ends when it shows that symptom.
func (s *Search) trySeed(ctx context.Context, seed sim.Seed, target finding.Cause) (trials []trial) {
	if k, ok := s.kind().(*operator.Subject); ok {
		k.RunSeed(ctx, s.generator(), seed, target, func(p *scenario.Plan, o *expect.Outcome, err error) {
			trials = append(trials, trial{Outcome: o, plan: p, err: err})
		})
		return trials
	}
	plans := []*scenario.Plan{s.generatePlan(seed)}
	if k, ok := s.kind().(*programs); ok && !s.OnlyRandom {
		plans = append(plans, k.aimed(s.generator(), seed)...)
	}
	for _, p := range plans {
		if !target.IsZero() {
			p = p.WithTarget(target)
		}
		switch {
		case p.EventBudget > 0:
			trials = append(trials, s.tryLongOutage(ctx, p)...)
		case len(p.Interleaved) > len(s.Base.Interleaved):
			trials = append(trials, s.tryInterleaved(ctx, p))
		default:
			trials = append(trials, s.tryProvisionally(ctx, p, "seed "+seed.String()))
		}
	}
	return trials
}

// runBaseline runs the scenario once without faults, to learn when faults are worth injecting, and returns that trial.
// The error says why no search is possible.
func (s *Search) runBaseline(ctx context.Context) (trial, error) {
	s.learnTraits(ctx)
	k, g := kindOf(s.Base), s.generator()
	t := s.try(ctx, k.Baseline(g))
	err := k.Learn(ctx, g, t.plan, t.Outcome, t.err)
	s.learned = k
	return t, err
}

// Unmet returns the assertions that some run should have satisfied but none did. It considers both the assertions
// that runs reported and those declared in the programs' source code.
func (s *Search) Unmet() []assertion.Assertion {
	all := slices.Clone(s.Asserts)
	if s.Base.Programs.HasSDK && len(s.Base.Programs.DisabledAsserts) == 0 {
		for _, name := range s.Base.ProgramNames() {
			for _, a := range assertion.Declared(s.Base.Executable(name)) {
				all = assertion.Merge(all, a)
			}
		}
	}
	return slices.DeleteFunc(all, func(a assertion.Assertion) bool { return a.Met || !a.MustBeReached() })
}

// Reduce shrinks the plan of f in place. A smaller plan must violate the same property and, if the plan records a
// symptom, show that too. Reduce repeatedly drops directives and simplifies numbers and times, until nothing changes,
// ctx ends or the budget of runs is used up. Then it omits the hosts that the failure does not need.
//
// If the clients have long waited in vain, it shrinks with a short wait, and confirms the result with the full one. The
// smaller plan may only be slow to recover, and then it begins again with a longer wait.
func (s *Search) Reduce(ctx context.Context, f *Finding) {
	s.reduceWithPatiences(ctx, f, shrinkingPatiences())
}

func shrinkingPatiences() []sim.Duration { return []sim.Duration{shortPatience, 5 * shortPatience} }

// reduceWithPatiences tries the given waits in turn, and then the full one.
func (s *Search) reduceWithPatiences(ctx context.Context, f *Finding, patiences []sim.Duration) {
	for _, patience := range patiences {
		if hasOutwaited(f.Plan, f.Outcome, patience) && s.reduceWithPatience(ctx, f, patience) {
			return
		}
	}
	s.reduce(ctx, f)
}

// shortPatience is how long the clients wait for the service in the runs that find, shrink and explain a failure.
const shortPatience = sim.Minute

// hasOutwaited reports whether the clients of a run have waited at least twice as long as patience.
func hasOutwaited(p *scenario.Plan, o *expect.Outcome, patience sim.Duration) bool {
	return p.HasRequests() && min(p.Patience(), waited(p, o)) >= 2*patience
}

// reduceWithPatience reports whether it has shrunk f. Until that is confirmed f keeps its plan, since it may be saved.
func (s *Search) reduceWithPatience(ctx context.Context, f *Finding, patience sim.Duration) bool {
	f.Stopped = true
	f.Runs++
	t := s.try(ctx, f.Plan.WithPatience(patience))
	if !f.recursIn(t) {
		return false
	}
	draft, search := *f, *s
	draft.Plan, draft.Outcome = t.plan, t.Outcome
	search.Smaller = func(*Finding) {
		f.Runs = draft.Runs
		if s.Smaller != nil {
			s.Smaller(f)
		}
	}
	search.reduce(ctx, &draft)
	var observers []sim.Observer[world.Message]
	if s.keepsEvents {
		draft.events = new(world.EventLog)
		observers = append(observers, draft.events)
	}
	t, f.Runs = s.try(ctx, draft.Plan.WithPatience(0), observers...), draft.Runs+1
	if !f.recursIn(t) {
		return false
	}
	f.Plan, f.Outcome, f.Stopped, f.minimal = t.plan, t.Outcome, draft.Stopped, draft.minimal
	f.events = draft.events
	return true
}

// recursIn reports whether a run fails in the same way as f.
func (f *Finding) recursIn(t trial) bool {
	return t.failed() && t.Violation.Property == f.Violation.Property && (f.Plan.Target.IsZero() || t.shows(f.Plan.Target))
}

func (s *Search) reduce(ctx context.Context, f *Finding) {
	// The callback s.Smaller gets f after each run, and may save it. Until the end, f counts as not fully shrunk.
	f.Stopped = true
	isValid := f.validCandidates()
	outOfBudget := func() bool {
		return ctx.Err() != nil || s.Budget > 0 && f.Runs >= s.Budget
	}
	// stillFails runs a candidate. If that fails in the same way, it becomes the plan of f.
	stillFails := func(p *scenario.Plan) (*scenario.Plan, bool) {
		if !isValid(p) {
			return p, false
		}
		f.Runs++
		t := s.try(ctx, p)
		fails := f.recursIn(t)
		if fails {
			f.Outcome, f.Plan = t.Outcome, p
		}
		if s.Smaller != nil {
			s.Smaller(f)
		}
		return p, fails
	}
	search := harness.Search[*scenario.Plan]{
		Best: f.Plan, Clone: (*scenario.Plan).Clone, Over: outOfBudget, Fails: stillFails,
		Steps: func(p *scenario.Plan) *[]harness.Directive { return &p.Steps },
	}

	for before := ""; before != search.Best.String() && !outOfBudget(); {
		before = search.Best.String()
		generate.ShrinkOnce(&search, s.Reseed, func() sim.Time { return f.Violation.At })
	}
	generate.ShrinkRounds(&search, func() sim.Time { return f.Violation.At })
	f.Plan = search.Best
	s.omitHosts(ctx, f, outOfBudget)
	f.Stopped = outOfBudget()
	f.minimal = !f.Stopped
}

// validCandidates returns a predicate for the plans to which f may be shrunk. A plan that has only allowed faults stays
// so. A failure to make progress keeps its workload, because programs that are asked nothing would fail trivially.
// So would a host that starts late, if the run were over by then.
func (f *Finding) validCandidates() func(*scenario.Plan) bool {
	wasAllowed, workload := f.Plan.HasOnlyAllowedFaults(), 0
	lastStart := sim.Time(0)
	if f.Plan.IsLiveness(f.Violation.Property) {
		workload = len(f.Plan.Workload())
		for _, g := range f.Plan.Groups {
			// A host that starts early has most of the time to settle anyway.
			if g.At > sim.Time(f.Plan.Settle/2) {
				lastStart = max(lastStart, min(g.At, f.Plan.End()))
			}
		}
	}
	return func(p *scenario.Plan) bool {
		return (!wasAllowed || p.HasOnlyAllowedFaults()) && len(p.Workload()) >= workload && p.End() >= lastStart &&
			kindOf(p).MayShrink(f.Plan, p)
	}
}
