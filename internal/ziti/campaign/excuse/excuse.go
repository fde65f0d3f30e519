// Package excuse tests by experiment whether the steps of a scenario really excuse the harm in a run.
//
// The checks forgive harm if a step was near it, in time and in scope, and ziti-fixed suffers it too. That misses a
// mistake which ziti-fixed shares, and one of a user's registry. So for each great harm that they forgive, [Test] asks
// two questions:
//
//  1. Does a correct algorithm suffer too? If so, the excuse stands.
//  2. Are the steps needed for the harm? If the harm goes without them, the excuse stands.
//
// If both answers are no, and the run without the steps violates a property with the same harm, then they have excused
// nothing. One question is not enough: a router that is down beside a real bug fails the second, and a repair that the
// reference does not need fails the first. Neither needs to know what a step can affect.
//
// The correct algorithm is the reference or, for programs and upgrades, the newest release with all its fixes. One run
// of it serves all harms. The second experiment begins with the step that the checks have named as the excuse, and then
// halves the rest. Every harm is tested, whatever else the run violates. Harms that are alike share their reruns.
//
// A loop that a step has cut short gets another experiment, in which the scenario stands still for longer. If the loop
// goes on, nothing excuses it, even if a correct algorithm has it too.
package excuse

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// An Outcome is the result of the experiments.
type Outcome uint8

// The outcomes.
const (
	Unresolved Outcome = iota // the budget is used up, or a rerun has ended without a verdict
	Stands                    // the steps do explain the harm
	Refuted                   // they do not, and so the run fails
)

// String returns the name that JSON has.
func (o Outcome) String() string { return [...]string{"unresolved", "stands", "refuted"}[o] }

// A Result says what the experiments have shown about one harm.
type Result struct {
	Outcome Outcome
	Text    string // one or two sentences
	Runs    int    // that the experiments about all harms of the run have made

	// These are set only if the excuse is refuted.
	Steps    []string      // that explain nothing
	Without  *play.Outcome // the run of the scenario without them or, for a loop, of the one that stands still
	Property string        // that it violates
}

// Test makes the experiments about o, which is the run of a scenario with the given options. It returns a result for
// each harm that the checks have excused, apart from those that an earlier result refutes too.
func Test(o *play.Outcome, options play.Options, run trial.RunFunc) (results []*Result) {
	harms := harmsOf(o)
	if len(harms)+len(o.Report.Harm.Loops) == 0 || o.Fault != nil || o.Limit != nil {
		return nil
	}
	x := newExperiments(o, options, run)
	results = x.testLoops()
	x.endWith(harms)
	control := controlOf(x.plan)
	harms = slices.DeleteFunc(harms, func(h harm) bool {
		if x.spares(control, nil, h) {
			return false
		}
		results = append(results, x.stands(h, control.name+" suffers too"))
		return true
	})
	x.endWith(harms)
	groups := groupsOf(x.plan, harms)
	var refuted []*play.Outcome
	for _, h := range harms {
		if slices.ContainsFunc(refuted, func(o *play.Outcome) bool { return h.violatedBy(o) != "" }) {
			continue
		}
		r := x.test(h, control, namedFirst(x.plan, groups, h))
		results = append(results, r)
		if r.Outcome == Refuted {
			refuted = append(refuted, r.Without)
		}
	}
	for _, r := range results {
		r.Runs = x.runs
	}
	return results
}

// Separate is for a run whose verdict on a property is about one service, while it is about another once all documented
// bugs are fixed. It returns the run without the steps that hide the second harm, or nil.
func Separate(o *play.Outcome, property string, options play.Options, run trial.RunFunc) *Result {
	if !o.Breaks(property) || !o.Algorithm.Release.HasFixSwitches() {
		return nil
	}
	withFixes, _ := o.Algorithm.Variant(model.Fixed().Switches()) // Such a release has them all.
	x, fixed := newExperiments(o, options, run), control{algorithm: withFixes}
	victim := func(o *play.Outcome) model.ServiceID {
		if o == nil || !o.Breaks(property) {
			return 0
		}
		return o.Report.Verdict(property).Subject.Service
	}
	hidden := victim(x.runControl(fixed, nil))
	if hidden == 0 || hidden == victim(o) {
		return nil
	}
	s := &search{
		experiments: x, isTarget: func(o *play.Outcome) bool { return victim(o) == hidden },
		stays: func(left group, _ *play.Outcome) bool { return victim(x.runControl(fixed, left)) == hidden },
	}
	if s.run(groupsOf(x.plan, nil)) == nil {
		return nil
	}
	r := s.refutation(property)
	r.Text = fmt.Sprintf("The scenario lacks %s, after which another service violates %s too.", quote(r.Steps), property)
	return r
}

// experiments makes the runs about one outcome.
type experiments struct {
	original    *play.Outcome
	whole, plan *plan.Plan // with the seed of the original run; the second may end earlier
	options     play.Options
	next        trial.RunFunc

	made       map[string]rerun
	earlier    [][]group // what the searches so far have left out
	runs       int
	unresolved string // why a run has shown nothing, since the last result
}

// A rerun has an outcome, or says why it shows nothing. It has neither if its scenario is not valid.
type rerun struct {
	*play.Outcome
	unresolved string
}

func newExperiments(o *play.Outcome, options play.Options, run trial.RunFunc) *experiments {
	p := o.Plan.Clone()
	p.Seed, p.Expect = o.Seed, nil
	return &experiments{original: o, whole: p, plan: p, next: run, made: map[string]rerun{}, options: steering.With(
		play.Options{
			Algorithm: o.Algorithm, Registry: options.Registry, Set: options.Set, Supposed: options.Supposed,
			Shuffle: options.Shuffle, Events: options.Events, Focus: options.Focus, NoDigest: true, Lean: true, Hush: true,
		}, steering.Options{NoComparison: true})}
}

// endWith makes the reruns end with the last of the harms.
func (x *experiments) endWith(harms []harm) {
	var end sim.Time
	for _, h := range harms {
		end = max(end, h.span().to)
	}
	x.plan = x.whole
	if end < settleStart(x.whole).Add(x.whole.Settle-aftermath) {
		x.plan = Until(x.whole, end.Add(aftermath), sim.Millisecond)
	}
}

// run returns the outcome of a scenario that key identifies, or nil if its run could not be made or finished.
func (x *experiments) run(key string, p func() *plan.Plan, options play.Options) *play.Outcome {
	r, ok := x.made[key]
	if !ok {
		x.runs++
		switch o, err := x.next(p(), options); {
		case errors.Is(err, trial.ErrExhausted):
			r.unresolved = err.Error()
		case err != nil: // A step may need one that is left out.
		case o.Fault != nil:
			r.unresolved = "a rerun has failed: " + o.Fault.Text
		case o.Limit != nil:
			r.unresolved = "in a rerun, " + o.Limit.Error()
		default:
			r.Outcome = o
		}
		x.made[key] = r
	}
	x.unresolved = cmp.Or(x.unresolved, r.unresolved)
	return r.Outcome
}

func (x *experiments) runWithout(steps group) *play.Outcome {
	if len(steps) == 0 {
		return x.original
	}
	return x.run(fmt.Sprint(steps), func() *plan.Plan { return without(x.plan, steps) }, x.options)
}

func (x *experiments) runControl(t control, steps group) *play.Outcome {
	if t.algorithm.Name == x.options.Algorithm.Name && x.options.Registry == nil && !t.changes(x.plan) {
		return x.runWithout(steps)
	}
	options := x.options
	options.Algorithm, options.Registry, options.Supposed = t.algorithm, nil, play.Supposed{}
	o := x.run(fmt.Sprint("control", steps), func() *plan.Plan { return t.scenario(without(x.plan, steps)) }, options)
	if o == nil { // The scenario is valid, since the algorithm under test has run it.
		x.unresolved = cmp.Or(x.unresolved, "the correct algorithm cannot run the scenario")
	}
	return o
}

// spares reports whether the control lacks the harm in the scenario without some steps.
func (x *experiments) spares(t control, steps group, h harm) bool {
	o := x.runControl(t, steps)
	return o != nil && h.spares(o)
}

// stands returns the result for a harm whose excuse no run has refuted.
func (x *experiments) stands(h harm, why string) *Result {
	what, _, _ := h.describe(x.original.Names)
	return x.result(what, why)
}

// result is stands for a harm that has been described.
func (x *experiments) result(what, why string) *Result {
	defer func() { x.unresolved = "" }()
	if x.unresolved != "" {
		return &Result{Text: what + ". It is not known whether the steps explain that: " + x.unresolved + "."}
	}
	return &Result{Outcome: Stands, Text: what + ", and " + why + "."}
}

// namedFirst returns the groups that begin before the end of a harm. The first has the step that the checks have named.
// Then come those that are farthest from the start of the harm, since they can most likely be left out together.
func namedFirst(p *plan.Plan, groups []group, h harm) []group {
	s, at := h.span(), h.excusedAt()
	rank := map[int]sim.Duration{}
	groups = slices.DeleteFunc(slices.Clone(groups), func(g group) bool { return p.Steps[g[0]].At >= s.to })
	for _, g := range groups {
		rank[g[0]] = math.MaxInt64 - 1
		for _, i := range g {
			d := &p.Steps[i]
			rank[g[0]] = min(rank[g[0]], max(0, d.At.Sub(s.from), s.from.Sub(endOf(d))))
			if d.At == at || endOf(d) == at {
				rank[g[0]] = math.MaxInt64
				break
			}
		}
	}
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Compare(rank[b[0]], rank[a[0]]) })
	return groups
}

// test makes the second experiment about a harm.
func (x *experiments) test(h harm, t control, groups []group) *Result {
	isViolated := func(o *play.Outcome) bool { return h.isIn(o) && h.violatedBy(o) != "" }
	// Without the step that ends a fault, that fault does the harm by itself, and goes on. The control suffers too.
	stays := func(left group, o *play.Outcome) bool { return h.isIn(o) && (h.isOverIn(o) || x.spares(t, left, h)) }
	s := &search{experiments: x, stays: stays, isTarget: isViolated, span: h.span()}
	for _, left := range slices.Backward(x.earlier) { // Harms that are alike need the same steps.
		if s.try(left...) {
			groups = slices.DeleteFunc(groups, func(g group) bool { return g.isAmong(left) })
			break
		}
	}
	s.run(groups)
	isSame := func(left []group) bool { return slices.EqualFunc(left, s.left, slices.Equal) }
	if s.left != nil && !slices.ContainsFunc(x.earlier, isSame) {
		x.earlier = append(x.earlier, s.left)
	}
	if s.found == nil {
		return x.stands(h, "no step that it does not need hides a violation")
	}
	x.unresolved = ""
	// The evidence is the whole scenario, unless its later steps hide the violation again, or fail in the same way.
	property := h.violatedBy(s.found)
	if !x.original.Breaks(property) {
		left := x.withLaterRepetitions(union(s.left))
		whole := x.run(fmt.Sprint("whole", left), func() *plan.Plan { return without(x.whole, left) }, x.options)
		if whole != nil && h.violatedBy(whole) == property {
			s.left, s.found = []group{left}, whole
		}
	}
	r := s.refutation(property)
	verb, them := "does", "it"
	if len(r.Steps) > 1 {
		verb, them = "do", "them"
	}
	what, spared, subject := h.describe(x.original.Names)
	r.Text = fmt.Sprintf("%s. %s %s not explain that: %s %s beside %s, and without %[6]s the %s the same.", what,
		quote(r.Steps), verb, t.name, spared, them, subject)
	return r
}

// withLaterRepetitions adds to some steps their repetitions after the end of the reruns.
func (x *experiments) withLaterRepetitions(steps group) group {
	for i := len(x.plan.Steps); i < len(x.whole.Steps); i++ {
		text := plan.Text(&x.whole.Steps[i])
		if slices.ContainsFunc(steps, func(k int) bool { return plan.Text(&x.whole.Steps[k]) == text }) {
			steps = append(steps, i)
		}
	}
	return steps
}

// refutation returns the result of a search that has found its run, without a text.
func (s *search) refutation(property string) *Result {
	return &Result{Outcome: Refuted, Without: s.found, Property: property, Steps: union(s.left).describe(s.whole)}
}

func quote(steps []string) string {
	const most = 3
	text := `"` + cli.Printable(strings.Join(steps[:min(most, len(steps))], `" and "`)) + `"`
	if len(steps) > most {
		text += fmt.Sprintf(" and %d more", len(steps)-most)
	}
	return text
}

// A control is the correct algorithm for a scenario, with which an experiment compares the run.
type control struct {
	name      string
	algorithm model.Algorithm
}

// controlOf returns the reference. That has neither SDKs nor upgrades, so for those the newest release with the fixes
// of all documented bugs stands in.
func controlOf(p *plan.Plan) control {
	reference, _ := model.LookupAlgorithm("reference")
	if t := (control{"the reference", reference}); t.scenario(p).Plays(reference) == nil {
		return t
	}
	return control{model.Fixed().Name, model.Fixed()}
}

// Correct returns the algorithm without known bugs that can run a scenario, and the scenario as that runs it.
func Correct(p *plan.Plan) (model.Algorithm, *plan.Plan) {
	t := controlOf(p)
	return t.algorithm, t.scenario(p)
}

// changes reports whether the scenario of the control differs from p.
func (control) changes(p *plan.Plan) bool {
	return len(p.Versions) > 0 || slices.ContainsFunc(p.SDKs, func(s plan.SDKs) bool { return s.Client != "" })
}

// scenario returns p without the old releases and clients that it names, which have bugs of their own.
func (control) scenario(p *plan.Plan) *plan.Plan {
	p = p.Clone()
	p.Versions = nil
	for i := range p.SDKs {
		p.SDKs[i].Client = ""
	}
	return p
}
