package advice

import (
	"context"
	"maps"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/judge"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const (
	scenarioSeeds = 10 // with which a version has to pass the scenario
	fewSeeds      = 3  // for an upgrade, and for a comparison with and without a bug

	// learnedMax bounds the results that Learn keeps of one setup.
	learnedMax = 10 * scenarioSeeds
)

// A setup is all that decides a run, except the seed.
type setup struct {
	plan      *plan.Plan
	algorithm model.Algorithm
	set       []string
	focus     sim.Time
}

// Setups with the same key have the same results.
type setupKey struct {
	plan, algorithm, set string
	focus                sim.Time
}

func (a *Adviser) keyOf(s setup) setupKey {
	if len(s.plan.SDKs) == 0 { // Turning switches off cannot fail.
		s.algorithm, _ = s.algorithm.WithSwitches(s.algorithm.Switches().Minus(model.OnlySDKs()))
	}
	key := setupKey{plan: a.textOf(s.plan), algorithm: s.algorithm.Name,
		set: strings.Join(slices.Sorted(slices.Values(s.set)), " "), focus: s.focus}
	if s.plan.NamesVersions() { // Only then do the nodes know their version.
		key.algorithm += s.algorithm.Version
	}
	return key
}

// textOf returns a text that tells scenarios apart. It is empty for that of the adviser, which most trials have.
func (a *Adviser) textOf(p *plan.Plan) string {
	if p == a.Plan {
		return ""
	}
	return p.String()
}

// A result is what advice needs of a run. The zero value stands for a run that was not made, or was cut short.
type result struct {
	complete bool
	problems []verdict.Verdict // violated or unknown
	dark     bool              // some clients cannot reach a service at the end
	events   uint64
}

func resultOf(d *judge.Decision) result {
	o := d.Outcome
	isCutShort := slices.ContainsFunc(d.Open, func(open judge.Open) bool { return open.Limit != nil || open.IsExperiment })
	r := result{complete: o.Fault == nil && !isCutShort, dark: len(o.Report.Dark) > 0, events: o.Events}
	for _, run := range d.Runs() {
		for _, v := range run.Outcome.Report.Verdicts {
			if v.Status == verdict.Violated || v.Status == verdict.Unknown && run == d {
				r.problems = append(r.problems, v)
			}
		}
	}
	return r
}

// violates reports whether the run has a violation that meets a condition.
func (r result) violates(meets func(verdict.Verdict) bool) bool {
	return slices.ContainsFunc(r.problems, func(v verdict.Verdict) bool {
		return v.Status == verdict.Violated && meets(v)
	})
}

// isFreeOf reports whether the run is complete, and has no problem that meets a condition.
func (r result) isFreeOf(meets func(verdict.Verdict) bool) bool {
	return r.complete && !slices.ContainsFunc(r.problems, meets)
}

func isBinding(v verdict.Verdict) bool { return !v.Advisory }

// Learn records a run of the scenario that the caller has made with these settings. That saves a trial, and a version
// that has failed with any seed is not advised.
func (a *Adviser) Learn(d *judge.Decision, set []string) {
	o := d.Outcome
	known, r := a.resultsOf(setup{a.Plan, o.Algorithm, set, a.Focus}), resultOf(d)
	if a.untilVerdict(a.Plan) != a.Plan { // The run may have ended before its failure, or before its repair.
		return
	}
	if len(known) < scenarioSeeds || len(known) < learnedMax && !r.isFreeOf(isBinding) {
		known[o.Seed] = r
	}
}

func (a *Adviser) resultsOf(s setup) map[sim.Seed]result {
	if a.results == nil {
		a.results, a.doubts = map[setupKey]map[sim.Seed]result{}, map[doubtKey]string{}
	}
	key := a.keyOf(s)
	if a.results[key] == nil {
		a.results[key] = map[sim.Seed]result{}
	}
	return a.results[key]
}

// resultsBySeed returns the results of a setup in the order of their seeds.
func (a *Adviser) resultsBySeed(s setup) (results []result) {
	known := a.resultsOf(s)
	for _, seed := range slices.Sorted(maps.Keys(known)) {
		results = append(results, known[seed])
	}
	return results
}

// untilVerdict returns p with enough time for a verdict. Equal scenarios get the same result, because the cache of
// trials compares scenarios by address.
func (a *Adviser) untilVerdict(p *plan.Plan) *plan.Plan {
	if a.lengthened == nil {
		a.lengthened = map[string]*plan.Plan{}
	}
	text := a.textOf(p)
	if a.lengthened[text] == nil {
		a.lengthened[text] = generate.UntilVerdict(p)
	}
	return a.lengthened[text]
}

// run makes a trial. It returns nil if the budget is used up, or the setup cannot run.
func (a *Adviser) run(s setup, seed sim.Seed) *judge.Evidence { return a.runUntil("", s, seed) }

// runUntil is run for a trial that may stop once it has violated a property.
func (a *Adviser) runUntil(property string, s setup, seed sim.Seed) *judge.Evidence {
	e, err := judge.Evaluate(context.Background(), judge.Case{
		Plan: a.untilVerdict(s.plan), Run: a.runner().Run,
		Options: play.Options{
			Algorithm: s.algorithm, Set: s.set, Focus: s.focus, Seed: &seed, Events: a.Events,
			StopAt: property, NoDigest: true, Lean: true, Hush: true,
		},
	})
	if err != nil {
		return nil
	}
	e.Outcome.Trials = a.runner() // The reruns for doubts count too.
	return e
}

// policy counts every violation. Advice asks for the doubts about one seed of a version only.
var policy = judge.Policy{Use: judge.Compare}

// try returns the result of a setup with a seed, and runs it if necessary.
func (a *Adviser) try(s setup, seed sim.Seed) result {
	known := a.resultsOf(s)
	if _, ok := known[seed]; !ok {
		refusals := a.refusals
		var r result
		if e := a.run(s, seed); e != nil {
			r = resultOf(policy.Decide(e))
		}
		if a.refusals > refusals {
			return result{}
		}
		known[seed] = r
	}
	return known[seed]
}

// always reports whether a condition holds for all results of a setup: those that are known, and those of n seeds.
func (a *Adviser) always(s setup, n sim.Seed, holds func(result) bool) bool {
	for _, r := range a.resultsOf(s) {
		if !holds(r) {
			return false
		}
	}
	var events uint64
	for i := sim.Seed(0); i < n && (i < 2 || events < a.setupEvents()); i++ {
		r := a.try(s, a.FirstSeed+i)
		if !holds(r) {
			return false
		}
		events += r.events
	}
	return true
}

// Versions that the model does not tell apart can differ in their doubts.
type doubtKey struct {
	setupKey
	version string
}

// doubtAbout returns the first reason that find has to distrust the first seed of a setup, or "".
func (a *Adviser) doubtAbout(s setup, find func(o *play.Outcome, version string) []doubt.Doubt) string {
	key := doubtKey{a.keyOf(s), s.algorithm.Version}
	why, ok := a.doubts[key]
	if ok {
		return why
	}
	refusals := a.refusals
	e := a.run(s, a.FirstSeed)
	if e != nil {
		if doubts := find(e.Outcome, key.version); len(doubts) > 0 {
			why = doubts[0].Why
		}
	}
	if e == nil || a.refusals > refusals {
		why = "the scenario is too large to look for gaps of the model"
	}
	a.doubts[key] = why
	return why
}
