// Package excuse tests by experiment whether the steps of a scenario really excuse the harm in a run that passes.
//
// The checks forgive harm if a step was near it, in time and in scope. That is quick, but only a guess. So if a run
// passes with much harm, [Test] asks two questions:
//
//  1. Does a correct algorithm suffer too? If so, the excuse stands.
//  2. Are the steps needed for the harm? If the harm goes without them, the excuse stands.
//
// If both answers are no, and the run without the steps violates a property with the same harm, then they have excused
// nothing. One question is not enough: a router that is down beside a real bug fails the second, and a repair that the
// reference does not need fails the first. Neither needs to know what a step can affect.
//
// The correct algorithm is the reference or, for programs and upgrades, the newest release with all its fixes. The
// second experiment leaves out one kind of step after another, and keeps each out if the harm stays. The longest outage
// of each of up to three services is tested. If a rerun reaches a limit, or 48 reruns do not decide, the pass stays.
package excuse

import (
	"fmt"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// An Outcome is the result of the experiments.
type Outcome uint8

// The outcomes.
const (
	Unresolved Outcome = iota // a run has ended without a verdict, or too many runs were needed
	Stands                    // the steps do explain the harm
	Refuted                   // they do not, and so the run fails
)

// String returns the name that JSON has.
func (o Outcome) String() string { return [...]string{"unresolved", "stands", "refuted"}[o] }

// A Result says what the experiments have shown about the harm in a run.
type Result struct {
	Outcome Outcome
	Text    string // one or two sentences
	Runs    int    // that the experiments have made

	// These are set only if the excuse is refuted.
	Steps    []string      // that explain nothing
	Without  *play.Outcome // the run of the scenario without them
	Property string        // that it violates
}

// maxRuns bounds the experiments about one run.
const maxRuns = 48

// Test makes the experiments about o, which is the run of a scenario with the given options. It returns nil if that run
// fails anyway, has no verdict, or has done little harm.
func Test(o *play.Outcome, options play.Options, run trial.RunFunc) *Result {
	harms := harmsOf(o)
	if harms == nil || !passes(o) {
		return nil
	}
	x := newExperiments(o, options, run)
	var result *Result
	for _, h := range harms {
		if slices.ContainsFunc(x.searched, h.coincides) {
			continue
		}
		r := x.test(h)
		if result == nil || r.Outcome == Refuted || r.Outcome == Unresolved && result.Outcome == Stands {
			result = &r
		}
		if r.Outcome == Refuted {
			break
		}
	}
	result.Runs = x.runs
	return result
}

func passes(o *play.Outcome) bool {
	fails := func(v verdict.Verdict) bool { return v.Status == verdict.Violated && !v.Advisory }
	return o.Fault == nil && trial.WhyUndecided(o) == "" && !slices.ContainsFunc(o.Report.Verdicts, fails)
}

// experiments makes the runs about one outcome.
type experiments struct {
	original *play.Outcome
	plan     *plan.Plan // with the seed of the original run
	options  play.Options
	next     trial.RunFunc

	runs       int
	searched   []harm // for which the steps have been left out
	unresolved string // why a run has shown nothing, since the start of the present test
}

func newExperiments(o *play.Outcome, options play.Options, run trial.RunFunc) *experiments {
	p := o.Plan.Clone()
	p.Seed, p.Expect = o.Seed, nil
	return &experiments{original: o, plan: p, next: run, options: play.Options{
		Algorithm: options.Algorithm, Registry: options.Registry, Set: options.Set, Supposed: options.Supposed,
		Shuffle: options.Shuffle, Events: options.Events, Focus: options.Focus, NoDigest: true, Lean: true, Hush: true,
	}}
}

// run returns nil if the run could not be made or finished.
func (x *experiments) run(p *plan.Plan, options play.Options) *play.Outcome {
	if x.runs >= maxRuns {
		x.unresolved = fmt.Sprintf("that takes more than %d runs", maxRuns)
		return nil
	}
	x.runs++
	switch o, err := x.next(p, options); {
	case err != nil:
		x.unresolved = err.Error()
	case o.Fault != nil:
		x.unresolved = "a rerun has failed: " + o.Fault.Text
	case o.Limit != nil:
		x.unresolved = "in a rerun, " + o.Limit.Error()
	default:
		return o
	}
	return nil
}

// test makes both experiments about one harm.
func (x *experiments) test(h harm) Result {
	x.unresolved = ""
	p, what := h.shorten(x.plan), h.describe(x.original.Names)
	twin := twinOf(p)
	stands := func(why string) Result {
		if x.unresolved != "" {
			return Result{Text: what + ". It is not known whether the steps explain that: " + x.unresolved + "."}
		}
		return Result{Outcome: Stands, Text: what + ", and " + why + "."}
	}
	if !x.spares(twin, p, h) {
		return stands(twin.name + " suffers too")
	}
	x.searched = append(x.searched, h)
	needless, failing := x.findNeedless(twin, p, h)
	if needless == nil {
		return stands("no step that it does not need hides a violation")
	}
	// The evidence is the whole scenario, unless its later steps hide the violation again.
	if whole := x.run(without(x.plan, needless), x.options); whole != nil && h.violatedBy(whole) != "" {
		failing = whole
	}
	r := Result{Outcome: Refuted, Without: failing, Property: h.violatedBy(failing)}
	for _, g := range needless {
		r.Steps = append(r.Steps, g.String())
	}
	verb, them := "does", "it"
	if len(needless) > 1 {
		verb, them = "do", "them"
	}
	r.Text = fmt.Sprintf(`%s. "%s" %s not explain that: %s %s beside %s, and without %s the %s the same.`, what,
		cli.Printable(strings.Join(r.Steps, `" and "`)), verb, twin.name, h.sparedText(), them, them, h.noun())
	return r
}

// spares reports whether the twin lacks the harm in a scenario.
func (x *experiments) spares(t twin, p *plan.Plan, h harm) bool {
	if t.algorithm.Name == x.options.Algorithm.Name && x.options.Registry == nil && !t.changes(p) {
		return false // It would be the same run.
	}
	options := x.options
	options.Algorithm, options.Registry, options.Supposed = t.algorithm, nil, play.Supposed{}
	o := x.run(t.scenario(p), options)
	return o != nil && h.spares(o)
}

// findNeedless returns steps without which the scenario violates a property with the same harm, and that run. It
// leaves out one after another, and keeps each out that the harm does not need, since several may excuse the same harm.
func (x *experiments) findNeedless(t twin, p *plan.Plan, h harm) (needless []group, failing *play.Outcome) {
	// A group may be needed only because it undoes another, as allow undoes deny. So those that had to stay are tried
	// again once another one is out.
	var needed []group
	split := map[string]bool{} // the groups whose later part is a candidate
	for candidates := groupsOf(x.plan, settleStart(p)); len(candidates) > 0; candidates = candidates[1:] {
		g := candidates[0]
		tried := append(slices.Clip(needless), g)
		smaller := without(p, tried)
		switch o := x.run(smaller, x.options); {
		case o == nil:
		case !h.isIn(o):
			needed = append(needed, g)
			if !split[g.String()] {
				split[g.String()], candidates = true, append(candidates, h.laterPart(g)...)
			}
		case h.violatedBy(o) != "":
			return x.minimize(p, h, tried, o)
		case x.spares(t, smaller, h):
			needless, candidates, needed = tried, append(candidates, needed...), nil
		default: // Without g, the fault that it ends does the harm by itself.
			needed = append(needed, g)
		}
	}
	return nil, nil
}

// minimize takes back the steps that need not be left out. The last of them has to be.
func (x *experiments) minimize(p *plan.Plan, h harm, needless []group, failing *play.Outcome) ([]group, *play.Outcome) {
	for i := len(needless) - 2; i >= 0; i-- {
		fewer := slices.Delete(slices.Clone(needless), i, i+1)
		if o := x.run(without(p, fewer), x.options); o != nil && h.isIn(o) && h.violatedBy(o) != "" {
			needless, failing = fewer, o
		}
	}
	return needless, failing
}

// A twin is the correct algorithm for a scenario.
type twin struct {
	name      string
	algorithm model.Algorithm
}

// twinOf returns the reference. That has neither SDKs nor upgrades, so for those the newest release with the fixes of
// all documented bugs stands in.
func twinOf(p *plan.Plan) twin {
	reference, _ := model.LookupAlgorithm("reference")
	if t := (twin{"the reference", reference}); t.scenario(p).Plays(reference) == nil {
		return t
	}
	a := model.Newest()
	for _, fix := range model.SuspectCures() {
		if fixed, err := a.WithSwitches(a.Switches().With(fix.Suspect)); err == nil {
			a = fixed
		}
	}
	return twin{model.Newest().Name + " with all fixes", a}
}

// Correct returns the algorithm without known bugs that can run a scenario, and the scenario as that runs it.
func Correct(p *plan.Plan) (model.Algorithm, *plan.Plan) {
	t := twinOf(p)
	return t.algorithm, t.scenario(p)
}

// changes reports whether the scenario of the twin differs from p.
func (twin) changes(p *plan.Plan) bool {
	return len(p.Versions) > 0 || slices.ContainsFunc(p.SDKs, func(s plan.SDKs) bool { return s.Client != "" })
}

// scenario returns p without the old releases and clients that it names, which have bugs of their own.
func (twin) scenario(p *plan.Plan) *plan.Plan {
	p = p.Clone()
	p.Versions = nil
	for i := range p.SDKs {
		p.SDKs[i].Client = ""
	}
	return p
}
