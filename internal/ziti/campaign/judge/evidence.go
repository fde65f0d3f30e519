package judge

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/campaign/repeats"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Case is a run of a scenario, and what to compare it with.
type Case struct {
	Plan    *plan.Plan
	Options play.Options  // name the version, the seed, the user's checks and the user's registry
	Outcome *play.Outcome // the run, in place of Plan, if it has been made already
	Run     trial.RunFunc // makes all runs; nil is play.Run

	// Each of these may be zero.
	Version string          // of OpenZiti, for which the run stands, unless its algorithm says so
	Source  string          // the version whose gaps can excuse a violation, if the run stands for none
	Holds   model.Algorithm // of gyre fuzz --holds
	Base    Base            // the earlier model
	Saved   []string        // the properties for which the scenario is saved as a regression test

	drill        *drill.Drill
	drillFailure string
}

// Evidence is what runs show about a case. Apart from the first run, each answer is found when it is first asked for,
// and does not depend on what else has failed. It is not safe for concurrent use.
type Evidence struct {
	// The Outcome lacks the verdicts on the user's checks, so that no rule can excuse those. Attribution adds the
	// explanation of each violation that no documented bug causes.
	Outcome *play.Outcome
	Checks  []verdict.Verdict
	SecondOpinion
	// Err says why a comparison could not be made. The rule that needed it has been passed over.
	Err error

	Gaps   func() []doubt.Doubt // those of the model on which a violation depends
	Doubts func() []doubt.Doubt // why the result, be it a pass or a failure, may not be that of OpenZiti
	Outage func() []string      // the services that no client can reach at the end of a run that passes

	c           Case
	ctx         context.Context
	trials      *trial.Budget // shared with the evidence about further runs
	longer      func() (*Evidence, error)
	experiments func() []*excuse.Result
	derived     map[*play.Outcome]*Evidence // about the runs of experiments
	causes      map[string][]attribution.Violation

	control     *control        // nil unless a registry is tested
	held        *play.Outcome   // the run with Case.Holds
	onBase      map[string]bool // whether Case.Base violates a property too
	isConfirmed bool            // fresh seeds have shown that the edit breaks the scenario
	remaining   *drill.Failure  // what a drill still has with the fixes of the bugs that it provokes
}

// Evaluate makes the run of a case, unless the case has it. It fails only if that run cannot be made.
func Evaluate(ctx context.Context, c Case) (*Evidence, error) {
	if c.Run == nil {
		c.Run = play.Run
	}
	e := &Evidence{
		Outcome: c.Outcome, c: c, ctx: ctx, derived: map[*play.Outcome]*Evidence{},
		causes: map[string][]attribution.Violation{}, onBase: map[string]bool{},
	}
	e.c.Outcome, e.c.Options.Observers, e.c.Options.StopAt = nil, nil, "" // These are for the first run alone.
	if c.Outcome != nil {
		e.c.Options.Algorithm, e.c.Options.Seed = c.Outcome.Algorithm, &c.Outcome.Seed
	} else if err := e.play(c.Plan, c.Options); err != nil {
		return nil, err
	}
	e.c.Plan, e.c.Version = e.Outcome.Plan, cmp.Or(c.Version, e.Outcome.Algorithm.Version)
	e.trials = trial.NewBudget(e.Outcome, e.rerun)
	e.trials.Registry = c.Options.Registry
	e.Gaps, e.Doubts, e.Outage = sync.OnceValue(e.findGaps), sync.OnceValue(e.findDoubts), sync.OnceValue(e.findOutage)
	e.experiments = sync.OnceValue(e.testExcuses)
	e.longer = sync.OnceValues(e.lengthened)
	return e, nil
}

// About is Evaluate for a run that has been made.
func About(ctx context.Context, c Case, o *play.Outcome) *Evidence {
	c.Outcome = o
	e, _ := Evaluate(ctx, c) // Only making the run can fail.
	return e
}

// play makes the first run, with the observers that its evidence needs.
func (e *Evidence) play(p *plan.Plan, options play.Options) (err error) {
	options.Record = true
	if options.Registry != nil {
		e.control, options.NoDigest = &control{Evidence: e, repeats: repeats.NewCounter()}, false
		options.Observers = append(slices.Clip(options.Observers), e.control.repeats)
	}
	if e.Outcome, err = e.c.Run(p, options); err != nil {
		return err
	}
	if all := e.Outcome.Report.Verdicts; e.Outcome.Fault == nil {
		builtIn := len(all) - len(options.Checks)
		e.Outcome.Report.Verdicts, e.Checks = all[:builtIn], all[builtIn:]
	}
	e.SecondOpinion = askPorcupine(e.Outcome)
	return nil
}

// Repeat makes the first run once more. The two differ only if the user's code is not deterministic.
func (e *Evidence) Repeat() (*Evidence, error) { return Evaluate(e.ctx, e.c) }

// rerun makes a trial with the settings of the case, and within its limit of events.
func (e *Evidence) rerun(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.Set, o.Events = e.c.Options.Set, cmp.Or(o.Events, e.c.Options.Events)
	return e.c.Run(p, o)
}

// further returns the evidence about a case that is derived from that of e, and shares its budget.
func (e *Evidence) further(c Case) (*Evidence, error) {
	other, err := Evaluate(e.ctx, c)
	if err == nil {
		other.trials = e.trials
	}
	return other, err
}

// longSettle is enough for every deadline of the checker, with the default settings.
const longSettle = 45 * sim.Minute

// lengthened returns the evidence about the scenario with enough time for a verdict.
func (e *Evidence) lengthened() (*Evidence, error) {
	c := e.c
	c.Plan = c.Plan.Clone()
	c.Plan.Settle = max(longSettle, 2*c.Plan.Settle, 2*e.Outcome.Report.Bound.Length)
	return e.further(c)
}

// Refutations returns the runs of the experiments that have refuted an excuse, and so show a violation that the first
// run lacks.
func (e *Evidence) Refutations() (runs []*play.Outcome) {
	for _, experiment := range e.experiments() {
		if experiment.Outcome == excuse.Refuted {
			runs = append(runs, experiment.Without)
		}
	}
	return runs
}

// testExcuses makes the experiments about each harm that the checks have excused. A given order of events fits no other
// scenario.
func (e *Evidence) testExcuses() []*excuse.Result {
	if steering.Of(&e.c.Options).Order != nil {
		return nil
	}
	return excuse.Test(e.Outcome, e.c.Options, e.trials.RunAsGiven)
}

// ofExperiment returns the evidence about a run that lacks some steps. It has no checks, which may assume those. A
// registry has to be watched, so its run is made again.
func (e *Evidence) ofExperiment(o *play.Outcome) (_ *Evidence, err error) {
	if c := e.c; e.derived[o] == nil {
		c.Plan, c.Options.Checks = o.Plan, nil
		if e.control == nil {
			c.Outcome = o
		}
		e.derived[o], err = e.further(c)
	}
	return e.derived[o], err
}

// Causes names the bugs behind a violation of a built-in property, with the evidence that an acceptance needs. It also
// takes a run with a user's registry, and changes no ruling.
func (e *Evidence) Causes(property string) []attribution.Violation {
	confirmed := *e
	confirmed.c.Saved, confirmed.causes = []string{property}, map[string][]attribution.Violation{}
	return confirmed.causesOf([]string{property})
}

// causesOf returns a violation for each bug behind one of the properties, and one without a bug for a property that no
// bug accounts for.
func (e *Evidence) causesOf(properties []string) (all []attribution.Violation) {
	open := slices.DeleteFunc(slices.Clone(properties), func(property string) bool { return e.causes[property] != nil })
	var found []attribution.Violation
	if e.control != nil {
		found = e.control.attribute(open)
	} else if len(open) > 0 {
		e.Outcome, found = attribution.Violations(e.Outcome, open, e.trials, e.proofFor)
	}
	for _, v := range found {
		e.causes[v.Property] = append(e.causes[v.Property], v)
	}
	for _, property := range properties {
		all = append(all, e.causes[property]...)
	}
	return all
}

// proofFor returns the evidence that the name of a violation needs.
func (e *Evidence) proofFor(property string) attribution.Proof {
	if e.control == nil && !slices.Contains(e.c.Saved, property) {
		return attribution.ForLabel
	}
	return attribution.Proof{Effort: trial.Quick, NeedsBug: e.control == nil}
}

// withTrials returns the run, with the budget for its reruns.
func (e *Evidence) withTrials() *play.Outcome {
	o := *e.Outcome
	o.Trials = e.trials
	return &o
}

// fails reports whether the run fails, unless a gap excuses that.
func (e *Evidence) fails() bool {
	return e.Outcome.Fault != nil || e.Outcome.Limit != nil || doubt.Violates(e.Outcome, nil)
}

func (e *Evidence) findGaps() []doubt.Doubt {
	return doubt.Violations(e.withTrials(), cmp.Or(e.c.Version, e.c.Source))
}

func (e *Evidence) findDoubts() []doubt.Doubt {
	if !e.fails() {
		return doubt.Of(e.withTrials(), e.c.Version)
	}
	return slices.Concat(e.Gaps(), doubt.UnknownVersions(e.Outcome.Plan, cmp.Or(e.c.Version, e.c.Source)))
}

// Races returns the races of OpenZiti that the model leaves to luck in a run that fails. They take reruns, and cannot
// change its result. Those of a pass are among its Doubts.
func (e *Evidence) Races() []doubt.Doubt {
	if !e.fails() {
		return nil
	}
	return doubt.Races(e.Outcome.Plan, e.withTrials(), e.c.Version)
}

// findOutage may take a replay. The properties excuse an outage while a fault lasts, but such a run is no success.
func (e *Evidence) findOutage() []string {
	if e.fails() {
		return nil
	}
	return doubt.UnreachableAtEnd(e.Outcome)
}

// succeeded records an error, and reports whether there is none.
func (e *Evidence) succeeded(err error) bool {
	e.Err = cmp.Or(e.Err, err)
	return err == nil
}
