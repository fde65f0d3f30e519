package judge

import (
	"cmp"
	"context"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/excuse"
	"gyre/internal/ziti/campaign/repeats"
	"gyre/internal/ziti/trial"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Policy says what counts. All its fields but Use may be zero.
type Policy struct {
	Use       Use                        // selects the rules
	Tolerates func(property string) bool // reports whether the user allows violations of a property or a check
	Expects   func(property string) bool // reports whether a property counts even if it is advisory

	// IsGenerated means that Gyre has chosen the scenario, so a run that ends too early for a verdict gets more time.
	IsGenerated bool
	// ScenarioOnly is for the question whether this very scenario fails. Nothing follows from another one.
	ScenarioOnly bool

	only    []string                   // see Only
	ignored func(property string) bool // reports whether an earlier run of the case has its ruling
}

// Only returns the policy for the question whether this very scenario violates some properties or checks.
func (p Policy) Only(properties ...string) Policy {
	p.only, p.ScenarioOnly = append([]string{}, properties...), true
	return p
}

// ignores reports whether a property needs no ruling.
func (p Policy) ignores(property string) bool {
	return p.Tolerates != nil && p.Tolerates(property) || p.only != nil && !slices.Contains(p.only, property) ||
		p.ignored != nil && p.ignored(property)
}

func (p Policy) expects(property string) bool { return p.Expects != nil && p.Expects(property) }

// A Decision says which violations of a case count, which are known, and what is undecided. Its methods are about one
// run, unless they say otherwise, so look for violations in all of Runs.
type Decision struct {
	*Evidence
	Rulings []Ruling
	// Open has what the whole case leaves undecided. It is empty in the decisions about further runs.
	Open []Open

	Longer      *Decision        // about the scenario with more time to settle, or nil
	Experiments []*excuse.Result // about the harms that the checks have excused in the longest run
	Reduced     []*Decision      // about scenarios without the steps that hide a violation
	Refutation  *excuse.Result   // for one of those, the experiment that has found it

	policy Policy
}

// An Open question is something that a case leaves undecided. It has a Limit, a Verdict, or only its Why.
type Open struct {
	Limit        *sim.Limit       // of the simulator, which has ended the run
	Verdict      *verdict.Verdict // one that is unknown, or a violation that depends on a gap of the model
	IsCheck      bool             // that verdict is on a check of the user
	Why          string           // a doubt, or why an experiment or a comparison is unresolved
	Topic        doubt.Topic      // what Why is about, unless that is an experiment
	IsExperiment bool

	Excuse string // the rule by which the case needs no answer; if there is none, it has no verdict
}

// Decide applies the rules to the evidence, and asks for as much of it as they need.
func (p Policy) Decide(e *Evidence) *Decision {
	d := p.ruleOn(e)
	for _, step := range steps() {
		if step.uses&p.Use != 0 && !e.Outcome.Stopped && (!step.runsOthers || !p.ScenarioOnly) {
			step.take(d)
		}
	}
	return d
}

// Judge is Evaluate and Decide in one.
func (p Policy) Judge(ctx context.Context, c Case) (*Decision, error) {
	e, err := Evaluate(ctx, c)
	if err != nil {
		return nil, err
	}
	return p.Decide(e), nil
}

// Causes returns the violations of the given properties in a run, as a search classifies them: one for each bug behind
// a property, and one without a bug for a property that has no name.
func Causes(o *play.Outcome, run trial.RunFunc, properties ...string) (all []attribution.Violation) {
	return About(context.Background(), Case{Run: run}, o).causesOf(properties)
}

// ruleOn returns the rulings on one run: on the built-in properties, the excesses of a registry, and the user's checks.
// A run that Options.StopAt has ended gets none.
func (p Policy) ruleOn(e *Evidence) *Decision {
	d := &Decision{Evidence: e, policy: p}
	if e.Outcome.Stopped {
		return d
	}
	var open []string
	for _, property := range d.violated() {
		v := attribution.Violation{Bucket: verdict.Bucket{Algorithm: e.Outcome.Algorithm.Name, Property: property}}
		if !d.apply(beforeAttribution(), v) {
			open = append(open, property)
		}
	}
	for _, v := range e.causesOf(open) {
		d.apply(afterAttribution(), v)
	}
	for kind, x := range repeats.Excesses {
		if e.control != nil && e.Outcome.Fault == nil && !p.ignores(x.Property) {
			text := e.control.excess(repeats.Excess(kind))
			d.addOwn(&ownExcess, verdict.Bucket{Property: x.Property, Class: x.Class}, text)
		}
	}
	for _, v := range e.Checks {
		if v.Status == verdict.Violated && !p.ignores(v.Property) {
			d.addOwn(&ownCheck, verdict.Bucket{Property: v.Property}, cmp.Or(v.Text, "it fails"))
		}
	}
	return d
}

// violated returns the properties that need a ruling. One that only repeats another needs it if the policy names it.
func (d *Decision) violated() []string {
	if d.c.drill != nil {
		return []string{d.c.drillFailure}
	}
	all, p := d.Outcome.Violated(), d.policy
	if last := play.Linearizable; d.Outcome.Breaks(last) && !slices.Contains(all, last) &&
		(p.expects(last) || slices.Contains(p.only, last)) {
		all = append(all, last)
	}
	return slices.DeleteFunc(all, p.ignores)
}

// firstRule returns the first of the rules that applies to v, or nil.
func (d *Decision) firstRule(rules []Rule, v attribution.Violation) *Rule {
	if i := slices.IndexFunc(rules, func(r Rule) bool { return r.Uses&d.policy.Use != 0 && r.applies(d, v) }); i >= 0 {
		return &rules[i]
	}
	return nil
}

// apply adds the ruling of the first of the rules that applies to v, and reports whether there is one.
func (d *Decision) apply(rules []Rule, v attribution.Violation) bool {
	rule := d.firstRule(rules, v)
	if rule == nil {
		return false
	}
	if rule.Name == Edit { // It must not look like a known violation.
		v.Bucket, v.Bug, v.Symptom = d.Outcome.Explain(v.Property).Buckets[0], "", attribution.OnlyWithEdits
	}
	v.IsUnnamed = v.IsUnnamed && !rule.Counts
	if !slices.ContainsFunc(d.Rulings, func(r Ruling) bool { return r.Violation == v }) {
		d.Rulings = append(d.Rulings, Ruling{Violation: v, Rule: rule})
	}
	return true
}

// addOwn adds a failure that is no violation of a built-in property, unless there is no text about one.
func (d *Decision) addOwn(rule *Rule, b verdict.Bucket, text string) {
	if text != "" {
		b.Algorithm = d.Outcome.Algorithm.Name
		d.Rulings = append(d.Rulings, Ruling{Violation: attribution.Violation{Bucket: b}, Rule: rule, Text: text})
	}
}

// lengthen rules on a longer run, if more time may give a generated scenario a verdict that it lacks.
func (d *Decision) lengthen() {
	isTooEarly := func(o Open) bool { return o.Verdict != nil && (o.Excuse == "" || o.Excuse == Sample) }
	if !d.policy.IsGenerated || d.Outcome.Limit != nil || !slices.ContainsFunc(d.unknown(), isTooEarly) {
		return
	}
	if e, err := d.longer(); d.succeeded(err) {
		p := d.policy
		p.ignored = func(property string) bool { return slices.Contains(d.Outcome.Violated(), property) }
		d.Longer = p.ruleOn(e)
	}
}

// testExcuses rules on the run of each experiment that has refuted an excuse.
func (d *Decision) testExcuses() {
	last := d.Last()
	d.Experiments = last.experiments()
	for _, x := range d.Experiments {
		switch x.Outcome {
		case excuse.Unresolved:
			d.addOpen(Open{Why: x.Text, IsExperiment: true})
		case excuse.Refuted:
			p := d.policy
			p.ignored = func(property string) bool { return property != x.Property && last.Outcome.Breaks(property) }
			d.addReduced(p, last, x)
		case excuse.Stands:
		}
	}
}

func (d *Decision) addReduced(p Policy, from *Decision, x *excuse.Result) *Decision {
	e, err := from.ofExperiment(x.Without)
	if !d.succeeded(err) {
		return nil
	}
	reduced := p.ruleOn(e)
	reduced.Refutation, d.Reduced = x, append(d.Reduced, reduced)
	return reduced
}

// separateHarms looks behind each violation that no bug accounts for. A property has one verdict, which may tell of a
// known harm to another service. The new harm is then reported in a scenario without the known one.
func (d *Decision) separateHarms() {
	d.Rulings = slices.DeleteFunc(d.Rulings, func(r Ruling) bool {
		if r.Rule.Name != noExcuse || r.Bug != "" || d.control != nil {
			return false
		}
		x := excuse.Separate(d.Outcome, r.Property, d.c.Options, d.trials.RunAsGiven)
		if x == nil {
			return false
		}
		reduced := d.addReduced(d.policy.Only(r.Property), d, x)
		return reduced != nil && reduced.Counting() != nil
	})
}

// dropRepeats leaves one ruling for a spin that two properties have seen, unless the other one is undecided.
func (d *Decision) dropRepeats() {
	for _, run := range d.Runs() {
		v := run.Outcome.Report.Verdict(play.Linearizable)
		isRepeat := !v.Advisory && !run.Outcome.CountsAsFailure(&v) && d.policy.only == nil && !d.policy.expects(v.Property)
		if isRepeat && !slices.ContainsFunc(run.Rulings, Ruling.IsUndecided) {
			run.Rulings = slices.DeleteFunc(run.Rulings, func(r Ruling) bool { return r.Property == v.Property })
		}
	}
}

// unknown returns the limit that has ended the run, and its verdicts that are unknown.
func (d *Decision) unknown() (all []Open) {
	if d.Outcome.Limit != nil {
		all = append(all, d.excused(Open{Limit: d.Outcome.Limit}))
	}
	for i, v := range slices.Concat(d.Outcome.Report.Verdicts, d.Checks) {
		isTolerated := d.policy.Tolerates != nil && d.policy.Tolerates(v.Property)
		if v.Status == verdict.Unknown && d.Outcome.Fault == nil && !isTolerated {
			all = append(all, d.excused(Open{Verdict: &v, IsCheck: i >= len(d.Outcome.Report.Verdicts)}))
		}
	}
	return all
}

// addUnknown adds what the longest run leaves unknown, and the violations that depend on a gap of the model.
func (d *Decision) addUnknown() {
	d.Open = append(d.Open, d.Last().unknown()...)
	for _, run := range d.Runs() {
		for _, r := range run.Rulings {
			if r.Rule.Name == unresolved {
				why := "it is not known whether its violation of " + r.Property + " is new, since " + r.Rule.Why
				d.addOpen(Open{Why: why, Topic: doubt.Topic{Kind: "unresolved", Names: r.Property}})
			} else if r.IsUndecided() {
				d.addOpen(Open{Verdict: new(run.Outcome.Report.Verdict(r.Property))})
			}
		}
	}
}

// addDoubts adds why a pass may not be that of OpenZiti, or why a violation is undecided. They come first, since they
// say most.
func (d *Decision) addDoubts() {
	if d.Fails() || d.policy.only != nil {
		return
	}
	var doubts []doubt.Doubt
	for _, run := range d.Runs() {
		if !run.fails() || slices.ContainsFunc(run.Rulings, Ruling.IsUndecided) {
			doubts = slices.Concat(doubts, doubt.UnknownVersions(run.Outcome.Plan, ""),
				doubt.OfOutage(run.UnjudgedOutage()), run.Doubts())
		}
	}
	var open []Open
	for _, reason := range doubts {
		if o := (Open{Why: reason.Why, Topic: reason.Topic}); !slices.Contains(open, o) {
			open = append(open, o)
		}
	}
	d.Open = append(open, d.Open...)
}

// UnjudgedOutage is Outage, unless the run was too short to tell, and says so.
func (e *Evidence) UnjudgedOutage() []string {
	isTooShort := func(v verdict.Verdict) bool { return v.Status == verdict.Unknown && !v.Advisory }
	if slices.ContainsFunc(e.Outcome.Report.Verdicts, isTooShort) {
		return nil
	}
	return e.Outage()
}

func (d *Decision) addOpen(o Open) { d.Open = append(d.Open, d.excused(o)) }

// excused returns o with the first rule that applies to it.
func (d *Decision) excused(o Open) Open {
	for _, r := range openRules {
		if r.uses&d.policy.Use != 0 && r.applies(d, o) {
			o.Excuse = r.name
			break
		}
	}
	return o
}

// Runs returns d and the decisions about its further runs.
func (d *Decision) Runs() []*Decision {
	return slices.Concat(slices.Compact([]*Decision{d, d.Last()}), d.Reduced)
}

// Last returns the decision about the longest run of the scenario.
func (d *Decision) Last() *Decision { return cmp.Or(d.Longer, d) }

// Fails reports whether something counts in any run.
func (d *Decision) Fails() bool {
	return slices.ContainsFunc(d.Runs(), func(run *Decision) bool { return run.Counting() != nil })
}

// Owed returns the open questions for which the case has no verdict, unless it fails.
func (d *Decision) Owed() []Open {
	return slices.DeleteFunc(slices.Clone(d.Open), func(o Open) bool { return o.Excuse != "" })
}

// Violates reports whether any run violates a property or a check, whether or not that counts.
func (d *Decision) Violates(property string) bool {
	isViolated := func(v verdict.Verdict) bool { return v.Property == property && v.Status == verdict.Violated }
	return slices.ContainsFunc(d.Runs(), func(run *Decision) bool {
		return run.Outcome.Breaks(property) || slices.ContainsFunc(run.Checks, isViolated)
	})
}
