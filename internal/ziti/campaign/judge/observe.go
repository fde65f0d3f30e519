package judge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/trial"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// InProcess returns the side of an algorithm in this program's model. It calls run concurrently.
func InProcess(a model.Algorithm, run trial.RunFunc) compare.Side {
	return func(ctx context.Context, cases []compare.Case) (all []compare.Observation, err error) {
		for o := range parallel.Each(len(cases), func(i int) compare.Observation { return observe(cases[i], a, run) }) {
			if ctx.Err() != nil {
				break
			}
			all = append(all, o)
		}
		return all, ctx.Err()
	}
}

func observe(c compare.Case, a model.Algorithm, run trial.RunFunc) compare.Observation {
	r := runner{Case: c, next: run}
	o, err := r.observe(a)
	if err != nil {
		o = compare.Observation{Skipped: err.Error()}
	}
	o.Work, o.Consulted = r.work, r.asked
	for check := range strings.FieldsSeq(c.Tolerate) {
		delete(o.Failures, check)
	}
	return o
}

// A runner makes the runs of one observation. It measures the first, and counts the events of all.
type runner struct {
	compare.Case
	next  trial.RunFunc
	first *play.Outcome
	work  uint64
	asked model.Switches
}

func (r *runner) run(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.Events, o.Set = r.Events, p.SettingsFor(o.Algorithm.Version)
	if r.first == nil {
		o.Measure = r.StopAt == ""
		steering.Of(&o).NoComparison = r.Bare || r.StopAt != "" && !steering.IsCompared(r.StopAt)
	}
	out, err := r.next(p, o)
	if err == nil {
		r.first, r.work = cmp.Or(r.first, out), r.work+out.Events
		r.asked = r.asked.Union(out.Consulted)
	}
	return out, err
}

func (r *runner) observe(a model.Algorithm) (o compare.Observation, err error) {
	p, err := r.Plan()
	if err == nil && r.Fix != "" {
		fix, _ := model.ParseSwitches(r.Fix, model.SuspectFix) // A bug of a client has no such fix.
		a, err = a.WithSwitches(a.Switches().Union(fix))
	}
	if err != nil {
		return o, err
	}
	// The limits of a drill are those of the newest release, and fit only the drill's own times.
	if r.Limits != "" && r.Spread == 0 && a.Release.HasFixSwitches() && a.Version == "" {
		o, err = r.observeDrill(p, a)
	} else if _, err = r.run(p, quickly(a)); err == nil {
		o = r.observation()
	}
	if err != nil {
		return o, err
	}
	if r.Bare {
		counted := compare.FailuresOf(r.first)
		maps.DeleteFunc(o.Failures, func(check, _ string) bool { return !slices.Contains(counted, check) })
	}
	if r.Bare || o.Fails(r.StopAt) {
		return o, nil
	}
	r.addFurtherRuns(&o, a)
	if r.Attribute {
		o.Bugs = attribution.Bugs(r.first, r.run)
	}
	if slices.Contains(r.first.Violated(), r.Explain) {
		for _, v := range Causes(r.first, r.run, r.Explain) {
			o.Causes = append(o.Causes, v.Cause())
		}
	}
	return o, nil
}

func quickly(a model.Algorithm) play.Options {
	return play.Options{Algorithm: a, NoDigest: true, Lean: true, Hush: true}
}

// addFurtherRuns judges the first run. If an excuse is refuted, the observation fails, and unless it has failed anyway,
// the run without the steps is the one to be attributed. If it passes with more time, it has only ended while something
// harmless was under way.
func (r *runner) addFurtherRuns(o *compare.Observation, a model.Algorithm) {
	passes := r.first.Violated() == nil
	e := About(context.Background(), Case{Options: quickly(a), Run: r.run}, r.first)
	d := Policy{Use: Compare, IsGenerated: passes, ScenarioOnly: r.Limits != ""}.Decide(e)
	for _, reduced := range d.Reduced {
		x := reduced.Refutation
		o.Failures[x.Property] = cmp.Or(o.Failures[x.Property], x.Text)
		o.Holds = slices.DeleteFunc(o.Holds, func(check string) bool { return check == x.Property })
	}
	if passes && d.Reduced != nil {
		r.first = d.Reduced[0].Outcome
	}
	isUnknown := func(open Open) bool { return !open.IsExperiment }
	if d.Reduced != nil || d.Longer != nil && !d.Fails() && !slices.ContainsFunc(d.Open, isUnknown) {
		delete(o.Failures, compare.Undecided)
	}
}

func (r *runner) observeDrill(p *plan.Plan, a model.Algorithm) (o compare.Observation, err error) {
	d, err := drill.Parse(p, r.Limits)
	if err != nil {
		return o, err
	}
	d.Tolerate = strings.Fields(r.Tolerate)
	failure, _, err := Drill(d, a, r.run)
	if err != nil {
		return o, err
	}
	o = r.observation()
	if failure == nil {
		o.Holds = append(o.Holds, drill.LimitNames...)
		return o, nil
	}
	o.Drill = failure.Name
	if slices.Contains(drill.LimitNames, failure.Name) {
		o.Failures[failure.Name] = failure.Text
	}
	return o, nil
}

// observation returns the verdicts and the costs of the first run.
func (r *runner) observation() compare.Observation {
	out := r.first
	o := compare.Observation{
		Failures: map[string]string{}, Costs: compare.CostsOf(out), Events: out.Events,
		Cut: out.Limit != nil || out.Fault != nil,
	}
	if out.Fault != nil {
		o.Failures[verdict.Fault] = out.Fault.Text
		return o
	}
	o.Holds = []string{verdict.Fault}
	for _, v := range out.Report.Verdicts {
		switch trial.StatusOf(out, v.Property) {
		case trial.Violated:
			o.Failures[v.Property] = v.Sentence().Brief()
		case trial.Holds:
			o.Holds = append(o.Holds, v.Property)
		default:
		}
	}
	switch why := trial.WhyUndecided(out); {
	case why != "" && len(o.Failures) == 0:
		o.Failures[compare.Undecided] = why
	case why == "" && (r.Events == 0 || o.Events <= r.Events/2): // Otherwise the other side may reach the limit by chance.
		o.Holds = append(o.Holds, compare.Undecided)
	}
	return o
}
