// Package attribution compares a failing run of the OpenZiti model with runs that lack its possible causes. One
// comparison says whether the failure is known, and a minimization then looks for the name of its bug.
//
// The comparison is the same scenario and seed without all known causes: with the fix of every documented bug, and
// without old nodes, old clients and the limits of the design. If the property is still violated there, the failure is
// a new bug or a wrong fix. Otherwise it is known, whether or not it gets a name. A bug that was switched on, as in
// ziti-2.1.0+B24, is no known cause. It is a regression if the release passes, and fresh seeds confirm that.
//
// The name is that of the known causes which have to be removed for the property to hold. A fix counts only if its code
// has acted, and its bug is documented to break the property, since any change of a run also shifts its timing.
package attribution

import (
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Covers reports whether the violations of an algorithm are attributed. That is so for the algorithms that can still
// change: the newest release, which alone has its fixes as switches, and the reference.
func Covers(a model.Algorithm) bool {
	return a.Release.HasFixSwitches() || a.Release == model.Reference && a.Switches().OfKind(model.MissingCure).Empty()
}

// An experiment attributes the violations of one run. Its properties share the trials. It is not safe for concurrent
// use.
type experiment struct {
	failed *play.Outcome
	budget *trial.Budget
	plans  map[lifts]*plan.Plan
	proof  Proof
	found  []cause // by the last minimization, which often explains further properties of the run too
}

func newExperiment(failed *play.Outcome, budget *trial.Budget, proof Proof) *experiment {
	return &experiment{failed: failed, budget: budget, proof: proof, plans: map[lifts]*plan.Plan{0: failed.Plan}}
}

// A removal says which possible causes of the failure a trial lacks.
type removal struct {
	switches model.Switches // fixes that are switched on, and bugs and faults of clients that are switched off
	lifts    lifts
}

func (r removal) plus(s removal) removal {
	return removal{r.switches.Union(s.switches), r.lifts | s.lifts}
}

func (r removal) minus(s removal) removal {
	return removal{r.switches.Minus(s.switches), r.lifts &^ s.lifts}
}

// An origin is what the comparisons say about a violation.
type origin uint8

const (
	unresolved origin = iota // a comparison had no result
	known                    // it goes with the known causes
	unknown                  // it is a new bug, a wrong fix, or a bug that was switched on
)

// classify returns the origin of a violation, and the names of its bugs as far as they are found.
func (e *experiment) classify(property string) (origin, []string) {
	if !Covers(e.failed.Algorithm) || e.failed.Fault != nil {
		return unknown, nil
	}
	bugs := e.switchedBugsBehind(property, removal{})
	if e.isRegression(property, bugs, trial.Quick) {
		return unknown, bugs.Names()
	}
	switch like, status := e.withoutKnownCauses(property); {
	case e.budget.Exhausted() || status == trial.Undecided:
		return unresolved, nil
	case status == trial.Holds || e.budget.Registry != nil: // That need not work with all fixes, and needs a name.
		return known, like.name(property)
	case bugs.Empty():
		bugs = e.switchedBugsBehind(property, e.knownCauses())
	}
	return unknown, bugs.Names()
}

// knownCauses returns the removal of all that is known to make the scenario fail.
func (e *experiment) knownCauses() (all removal) {
	if a := e.failed.Algorithm; a.Release.HasFixSwitches() {
		all.switches = model.Fixed().Switches().Minus(a.Switches()).Minus(a.Fixes())
		all.lifts = e.reachedLimits()
	}
	for _, program := range e.failed.Plan.SDKs {
		if client, err := model.ParseClient(program.Client); err == nil {
			all.switches = all.switches.Union(client.Switches())
		}
	}
	return all
}

// withoutKnownCauses returns the status of the property in the trial without those, and the experiment about its seed.
// If the trial has no verdict, as when its cluster loses the quorum, a following seed that fails too stands in.
func (e *experiment) withoutKnownCauses(property string) (*experiment, trial.Status) {
	all, like := e.knownCauses(), e
	if all == (removal{}) {
		return e, trial.Violated
	}
	for n := range trial.Quick.Seeds {
		if n > 0 {
			like = new(*e)
			like.failed = e.trial("", removal{}, n, 0)
		}
		if trial.StatusOf(like.failed, property) != trial.Violated {
			continue
		}
		if status := like.status(property, all, 0); status != trial.Undecided {
			return like, status
		}
	}
	return e, trial.Undecided
}

// switchedBugsBehind returns a minimal set of the bugs that were switched on for the run, without which the property
// holds. It is empty if even switching all off does not help. Every trial also has the removal base.
func (e *experiment) switchedBugsBehind(property string, base removal) model.Switches {
	holdsWithout := func(bugs model.Switches) bool {
		return e.holds(property, base.plus(removal{switches: bugs}), trial.Quick)
	}
	blamed := e.failed.Algorithm.Switches().OfKind(model.KnownBug)
	if blamed.Empty() || !holdsWithout(blamed) {
		return model.Switches{}
	}
	for _, b := range blamed.List() {
		if others := blamed.Without(b); !others.Empty() && holdsWithout(others) {
			blamed = others
		}
	}
	return blamed
}

// isRegression reports whether fresh seeds confirm that some bugs, which were switched on, cause the violation. If they
// do not, those bugs may merely have shifted the timing of this seed, and so provoked a documented bug.
func (e *experiment) isRegression(property string, bugs model.Switches, effort trial.Effort) bool {
	with, without := e.side(property, removal{}), e.side(property, removal{switches: bugs})
	return !bugs.Empty() && trial.Differs(with, without, effort) == trial.Yes
}

// holds reports whether a removal makes the property hold, for the failed seed and as many more as an effort asks for.
func (e *experiment) holds(property string, r removal, effort trial.Effort) bool {
	return e.status(property, r, 0) == trial.Holds && trial.Differs(nil, e.side(property, r), effort) == trial.Yes
}

func (e *experiment) side(property string, r removal) trial.Side {
	return func(n int) trial.Status { return e.status(property, r, n) }
}

// timeToRedial exceeds the limits of reachable, with the default settings.
const timeToRedial = 15 * sim.Minute

// status says whether the trial with the n-th seed after the failed one has the violation. It is never NotApplicable.
func (e *experiment) status(property string, r removal, n int) trial.Status {
	o := e.trial(property, r, n, 0)
	// The trial may end during a repair, which is still within its limit. Only a longer run can decide that one.
	enough := max(timeToRedial, e.failed.Report.Bound.Length)
	if o != nil && o.Limit == nil && trial.StatusOf(o, property) == trial.Undecided && e.failed.Plan.Settle < enough {
		o = e.trial(property, r, n, enough)
	}
	failed := e.failed.Report.Verdict(property)
	switch status := trial.StatusOf(o, property); {
	case o == nil || o.Limit != nil && status != trial.Violated || status == trial.NotApplicable:
		return trial.Undecided
	case o.Fault != nil:
		return trial.Violated
	case property == play.Linearizable && failed.Problem == verdict.Oscillates && !o.Report.IllegalLifeCycle:
		return trial.Holds // A wrong answer is another harm than an illegal life cycle.
	case o.Report.Verdict(property).NoQuorum && failed.Rung != verdict.Deadline:
		return trial.Holds // Without a quorum no deadline can be met, but the failed run has shown its harm in another way.
	default:
		return status
	}
}

// trial runs the scenario with a removal and the n-th seed after the failed one, and returns nil if that is not
// possible. The run may stop once it violates the property. It settles for at least the given time.
func (e *experiment) trial(property string, r removal, n int, settle sim.Duration) *play.Outcome {
	a := e.failed.Algorithm
	a, err := a.WithSwitches(a.Switches().Minus(r.switches).Union(r.switches.OfKind(model.SuspectFix)))
	if err != nil {
		return nil
	}
	if e.plans[r.lifts] == nil {
		e.plans[r.lifts] = r.lifts.apply(e.failed.Plan, e.failed.Algorithm)
	}
	// More harm than a correct algorithm suffers is another failure than one that a single run shows.
	isExcess := func(v verdict.Verdict) bool {
		return v.Problem == verdict.Excess && (v.Property == property || property == "")
	}
	o, _ := e.budget.Run(e.plans[r.lifts], steering.With(play.Options{
		Algorithm: a, Seed: new(e.failed.Seed + sim.Seed(n)), StopAt: property, Settle: settle,
		Supposed: play.Supposed{Fixed: r.switches.OfKind(model.ClientBug)}, NoDigest: true, Lean: true, Hush: true,
	}, steering.Options{NoComparison: !slices.ContainsFunc(e.failed.Report.Verdicts, isExcess)}))
	return o
}
