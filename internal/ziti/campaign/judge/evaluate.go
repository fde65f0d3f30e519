package judge

import (
	"cmp"
	"context"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/steering"
	"gyre/internal/ziti/study/doubt"
	"gyre/internal/ziti/trial"
	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An Evaluation is what the run of a scenario says about the system under test.
type Evaluation struct {
	// The Outcome lacks the verdicts on the user's checks, so that no rule can excuse those.
	Judgement
	Checks []verdict.Verdict
	SecondOpinion

	// Longer is the evaluation with more time to settle, if the run has ended too early: see Judge.IsGenerated.
	Longer *Evaluation
	// Excuse is the result of the experiments about a pass. It is nil if the run has needed none.
	Excuse *excuse.Result
	// Without is the evaluation of the scenario without the steps whose excuse is refuted.
	Without *Evaluation

	judge         Judge
	options       play.Options
	repeats       *repeatCounter // nil unless a registry is tested
	isLikeRelease bool           // the run is the same as with the release's own registry
}

// Evaluate runs a scenario, and decides which of its violations count. The options name the version, the seed, the
// user's checks and the user's registry. If the run has no verdict yet, or passes with much harm, further runs follow,
// so look for violations in all of Evaluation.Runs.
func (j Judge) Evaluate(ctx context.Context, p *plan.Plan, options play.Options) (*Evaluation, error) {
	e, err := j.EvaluateOnce(ctx, p, options)
	if err != nil || e.Outcome.Stopped {
		return e, err
	}
	if err := e.runFurther(ctx); err != nil {
		return nil, err
	}
	return e, nil
}

// Adopt is Evaluate for a run that the caller has made with the given options, which have no checks. It makes the same
// further runs, but no rulings: a comparison needs none, and gyre run asks RuleOnRun for those that it prints.
func (j Judge) Adopt(ctx context.Context, o *play.Outcome, options play.Options) (*Evaluation, error) {
	j.isUnruled = true
	e := &Evaluation{Judgement: Judgement{Outcome: o}, judge: j, options: options}
	return e, e.runFurther(ctx)
}

// runFurther makes the longer run and the experiments, as far as e needs them.
func (e *Evaluation) runFurther(ctx context.Context) (err error) {
	if e.mayTakeLonger() && e.endsTooEarly() {
		if e.Longer, err = e.evaluateFurther(ctx, lengthened(e.Outcome)); err != nil {
			return err
		}
	}
	if !e.mayTestExcuse() {
		return nil
	}
	return e.Last().testExcuse(ctx)
}

// mayTakeLonger reports whether a run gets more time if it needs that. A comparison asks only whether it passes.
func (e *Evaluation) mayTakeLonger() bool {
	return e.judge.IsGenerated || e.judge.Use&Compare != 0 && allViolated(e.Outcome) == nil
}

// mayTestExcuse reports whether the last run gets experiments if it has much harm. A given order of events fits no
// other scenario.
func (e *Evaluation) mayTestExcuse() bool {
	return e.judge.Use&(Shrink|Drills) == 0 && steering.Of(&e.options).Order == nil &&
		e.Counting() == nil && e.Last().Counting() == nil
}

// EvaluateOnce is Evaluate without further runs, for a caller that only asks whether this scenario fails. A run that
// Options.StopAt has ended gets no rulings.
func (j Judge) EvaluateOnce(ctx context.Context, p *plan.Plan, options play.Options) (*Evaluation, error) {
	options.Record = options.Record || j.asksPorcupine(p, options)
	e, err := j.play(p, options)
	if err != nil || e.Outcome.Stopped {
		return e, err
	}
	e.SecondOpinion = askPorcupine(e.Outcome)
	e.rule(ctx)
	return e, nil
}

// play makes a run with the observers that its rulings need.
func (j Judge) play(p *plan.Plan, options play.Options) (e *Evaluation, err error) {
	j.testsRegistry = j.testsRegistry || options.Registry != nil // It stays so in the runs of the control.
	e = &Evaluation{judge: j, options: options}
	e.options.Observers, e.options.StopAt, e.options.Record = nil, "", false // These are for this run alone.
	if j.testsRegistry {
		e.repeats, options.NoDigest = newRepeatCounter(), false
		options.Observers = append(slices.Clip(options.Observers), e.repeats)
	}
	if j.Use == Run {
		options.Observers = slices.Concat(options.Observers, doubt.Observers(p))
	}
	if e.Outcome, err = j.Trial(p, options); err != nil {
		return nil, err
	}
	if all := e.Outcome.Report.Verdicts; e.Outcome.Fault == nil {
		builtIn := len(all) - len(options.Checks)
		e.Outcome.Report.Verdicts, e.Checks = all[:builtIn], all[builtIn:]
	}
	return e, nil
}

// Repeat makes the run of e once more, without rulings. The two differ only if the user's code is not deterministic.
func (e *Evaluation) Repeat() (*Evaluation, error) { return e.judge.play(e.Outcome.Plan, e.options) }

// rule adds the rulings on the built-in properties, on the excesses of a registry, and on the user's checks.
func (e *Evaluation) rule(ctx context.Context) {
	j, control := e.judge, &control{Evaluation: e}
	h := j.newHearing(ctx, e.Outcome, e.options.Registry)
	if j.testsRegistry && j.Use == Search && !slices.ContainsFunc(e.Checks, j.isOnly) {
		h.control = control
		e.isLikeRelease = control.hasSameRun()
	}
	if j.Use == Run {
		h.ruleLikeRun()
	} else {
		h.rule(slices.DeleteFunc(e.Outcome.Violated(), j.ignores))
	}
	e.Judgement = h.Judgement
	if j.testsRegistry && e.Outcome.Fault == nil {
		control.addExcesses()
	}
	for _, v := range e.Checks {
		if v.Status == verdict.Violated && !j.ignores(v.Property) {
			e.addOwn(&ownCheck, verdict.Bucket{Property: v.Property}, v.Text)
		}
	}
}

// addOwn adds a failure that is no violation of a built-in property.
func (e *Evaluation) addOwn(rule *Rule, b verdict.Bucket, text string) {
	b.Algorithm = e.Outcome.Algorithm.Name
	e.Rulings = append(e.Rulings, Ruling{Violation: attribution.Violation{Bucket: b}, Rule: rule, Text: text})
}

func (j Judge) tolerates(property string) bool { return j.Tolerates != nil && j.Tolerates(property) }

func (j Judge) isOnly(v verdict.Verdict) bool { return v.Property == j.Only.Property }

// ignores reports whether a violation of the property needs no ruling.
func (j Judge) ignores(property string) bool {
	return j.tolerates(property) || j.Only.Property != "" && property != j.Only.Property ||
		slices.Contains(j.ruledEarlier, property)
}

// evaluateFurther evaluates a scenario that is derived from that of e, apart from what e has violated already.
func (e *Evaluation) evaluateFurther(ctx context.Context, p *plan.Plan) (*Evaluation, error) {
	j := e.judge
	j.ruledEarlier = slices.Concat(j.ruledEarlier, e.Outcome.Violated())
	if j.isUnruled {
		return j.play(p, e.options)
	}
	return j.EvaluateOnce(ctx, p, e.options)
}

// testExcuse makes the experiments about a run in which nothing counts.
func (e *Evaluation) testExcuse(ctx context.Context) (err error) {
	e.Excuse = excuse.Test(e.Outcome, e.options, e.experiments())
	if e.Excuse == nil || e.Excuse.Outcome != excuse.Refuted {
		return nil
	}
	if e.judge.isUnruled { // Only rulings need that run to be made again.
		e.Without = &Evaluation{Judgement: Judgement{Outcome: e.Excuse.Without}, judge: e.judge, options: e.options}
		return nil
	}
	withoutChecks := *e // A check may assume the steps that are left out.
	withoutChecks.options.Checks = nil
	e.Without, err = withoutChecks.evaluateFurther(ctx, e.Excuse.Without.Plan)
	return err
}

// experimentEvents is the budget of the experiments about a generated scenario. Most need far fewer events, and the
// others would take more time than the rest of a search.
const experimentEvents = 60_000

// experiments returns the function that makes the runs of testExcuse.
func (e *Evaluation) experiments() trial.RunFunc {
	if !e.judge.IsGenerated {
		return e.judge.Trial
	}
	left := uint64(experimentEvents)
	if e.Outcome.Events > left/2 { // Not even one run of each experiment would fit.
		left = 0
	}
	return func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
		if left == 0 {
			return nil, trial.ErrExhausted
		}
		options.Events = min(left, cmp.Or(options.Events, left))
		o, err := e.judge.Trial(p, options)
		if err == nil {
			left -= min(left, o.Events)
		}
		return o, err
	}
}

// endsTooEarly reports whether more time may give the run a verdict that it lacks.
func (e *Evaluation) endsTooEarly() bool {
	return e.Outcome.Limit == nil && slices.ContainsFunc(e.Undecided(), isUnknown)
}

// longSettle is enough for every deadline of the checker, with the default settings.
const longSettle = 45 * sim.Minute

// lengthened returns the scenario of a run with enough time for a verdict.
func lengthened(o *play.Outcome) *plan.Plan {
	p := o.Plan.Clone()
	p.Settle = max(longSettle, 2*p.Settle, 2*o.Report.Bound.Length)
	return p
}

// Runs returns e and the evaluations of its further runs. No two of them rule on the same built-in property.
func (e *Evaluation) Runs() []*Evaluation {
	if further := cmp.Or(e.Longer, e.Without); further != nil {
		return append([]*Evaluation{e}, further.Runs()...)
	}
	return []*Evaluation{e}
}

// Last returns the evaluation of the longest run of the scenario. That has the final say on what is undecided, and
// has the experiments about a pass.
func (e *Evaluation) Last() *Evaluation { return cmp.Or(e.Longer, e) }

// IsExcuseUnresolved reports whether the scenario passes with harm whose excuse the experiments could not test.
func (e *Evaluation) IsExcuseUnresolved() bool {
	x := e.Last().Excuse
	return x != nil && x.Outcome == excuse.Unresolved
}

// Undecided returns the verdicts that the run owes and lacks: those that are unknown, and the violations that depend on
// a gap of the model.
func (e *Evaluation) Undecided() (all []verdict.Verdict) {
	for _, v := range e.Outcome.Report.Verdicts {
		hasGap := slices.ContainsFunc(e.Rulings, func(r Ruling) bool { return r.Property == v.Property && r.IsUndecided() })
		if hasGap || !e.isLikeRelease && e.isOwed(v) {
			all = append(all, v)
		}
	}
	return append(all, e.undecidedChecks()...)
}

// undecidedChecks returns the part of Undecided that is about the user's checks.
func (e *Evaluation) undecidedChecks() []verdict.Verdict {
	return slices.DeleteFunc(slices.Clone(e.Checks), func(v verdict.Verdict) bool { return !e.isOwed(v) })
}

// isOwed reports whether v is unknown for no good reason. Without a quorum nothing can be written, so no algorithm
// could have converged. That is a good reason, unless the user has written the scenario. A comparison accepts no
// reason, since its other side may have a verdict.
func (e *Evaluation) isOwed(v verdict.Verdict) bool {
	return v.Status == verdict.Unknown && e.Outcome.Fault == nil && !e.judge.tolerates(v.Property) &&
		(e.judge.Use&Compare != 0 || !v.Advisory && (!v.NoQuorum || e.judge.Use == Run))
}

// IsDecided reports whether every built-in property has a verdict in the end, whether or not the run owes one.
func (e *Evaluation) IsDecided() bool {
	last := e.Last()
	return trial.WhyUndecided(last.Outcome) == "" &&
		!slices.ContainsFunc(slices.Concat(e.Rulings, last.Rulings), Ruling.IsUndecided)
}

// Violates reports whether a run of the scenario violates a property or a check, whether or not that counts.
func (e *Evaluation) Violates(property string) bool {
	isViolated := func(v verdict.Verdict) bool { return v.Property == property && v.Status == verdict.Violated }
	return slices.ContainsFunc(e.Runs(), func(e *Evaluation) bool {
		return e.Outcome.Breaks(property) || slices.ContainsFunc(e.Checks, isViolated)
	})
}

// UnexplainedLimit returns the limit of the simulator that has ended the run, unless that is no news. Requests that
// multiply or never end exhaust any limit, so it is then the effect of a violation that has its ruling. That does not
// go for a user's registry or checks, whose other verdicts are still owed.
func (e *Evaluation) UnexplainedLimit() *sim.Limit {
	o := e.Outcome
	isStorm := !e.judge.testsRegistry && (o.Breaks("no-storm") || o.Breaks("no-spin"))
	if (isStorm || e.isLikeRelease) && len(e.Checks) == 0 {
		return nil
	}
	return o.Limit
}

// withRegistry returns a function that makes the runs of run with a registry, which may be nil.
func withRegistry(run trial.RunFunc, registry router.Maker) trial.RunFunc {
	if registry == nil {
		return run
	}
	return func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Registry = registry
		return run(p, o)
	}
}
