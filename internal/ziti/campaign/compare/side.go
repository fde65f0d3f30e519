package compare

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/drill"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// A Kind says where a scenario comes from.
type Kind string

// The kinds of scenarios.
const (
	Drill     Kind = "drill"
	Fixed     Kind = "fixed"
	Generated Kind = "generated"
	Named     Kind = "named" // the user has asked for it, so it gets more seeds, and rows of its own
)

// A Case describes one run. It has only plain values, so that it can be sent to another build of the model.
type Case struct {
	Name     string   `json:"name"` // of the scenario, as the command line has it
	Kind     Kind     `json:"kind"`
	Scenario string   `json:"scenario"` // its text
	Seed     sim.Seed `json:"seed"`
	Limits   string   `json:"limits,omitempty"`   // of a drill
	Events   uint64   `json:"events"`             // the limit of the run
	Tolerate string   `json:"tolerate,omitempty"` // the checks that do not count, separated by spaces

	// Spread changes each gap between two directives by up to so many thousandths, as the seed decides.
	Spread    uint64 `json:"spread,omitempty"`
	Fix       string `json:"fix,omitempty"`       // a documented fix that is switched on
	Attribute bool   `json:"attribute,omitempty"` // Observation.Bugs is wanted
}

// String returns the text of the scenario, with the seed of the case.
func (c Case) String() string {
	if p, err := c.plan(); err == nil {
		return p.String()
	}
	return c.Scenario
}

// NewCase returns the run of a scenario with its own seed.
func NewCase(name string, kind Kind, p *plan.Plan) Case {
	c := Case{Name: name, Kind: kind, Scenario: p.WithoutExpectations(), Seed: p.Seed, Events: drill.MaxEvents}
	if kind == Named {
		c.Events *= 10
	}
	return c
}

// Seeds returns n runs of the scenario, beginning with c.
func (c Case) Seeds(n int) (all []Case) {
	for i := range n {
		all = append(all, c)
		all[i].Seed += sim.Seed(i)
	}
	return all
}

// Undecided is the failure of a run that violates nothing, but has reached a limit or lacks a verdict.
const Undecided = "undecided"

// An Observation is what a comparison needs to know of a run. A check is a property, a limit of a drill,
// verdict.Fault or Undecided. The run says nothing about a check that is neither in Failures nor in Holds.
type Observation struct {
	Skipped  string            `json:"skipped,omitempty"`  // why the algorithm cannot run the scenario
	Failures map[string]string `json:"failures,omitempty"` // what has happened, by check
	Holds    []string          `json:"holds,omitempty"`
	Costs    map[string]uint64 `json:"costs,omitempty"`
	Cut      bool              `json:"cut,omitempty"` // it has ended early, so its costs are lower bounds
	Events   uint64            `json:"events"`
	Work     uint64            `json:"work"`           // the events of all runs that this observation has taken
	Bugs     []string          `json:"bugs,omitempty"` // the documented bugs to which its violations belong
	Digest   uint64            `json:"-"`              // the hash of the run, or 0 if it has none
}

// Fails reports whether the run has failed a check.
func (o *Observation) Fails(check string) bool {
	_, fails := o.Failures[check]
	return fails
}

// Passes reports whether the run has passed a check.
func (o *Observation) Passes(check string) bool { return slices.Contains(o.Holds, check) }

// A Side is one of the two things that are compared. It returns an observation for each case.
type Side func(ctx context.Context, cases []Case) ([]Observation, error)

// InProcess returns the side of an algorithm in this program's model. It calls run concurrently.
func InProcess(a model.Algorithm, run attribution.RunFunc) Side {
	return func(ctx context.Context, cases []Case) (all []Observation, err error) {
		for o := range parallel.Each(len(cases), func(i int) Observation { return cases[i].observe(a, run) }) {
			if ctx.Err() != nil {
				break
			}
			all = append(all, o)
		}
		return all, ctx.Err()
	}
}

func (c Case) observe(a model.Algorithm, run attribution.RunFunc) Observation {
	r := runner{Case: c, next: run}
	o, err := r.observe(a)
	if err != nil {
		o = Observation{Skipped: err.Error()}
	}
	o.Work = r.work
	for check := range strings.FieldsSeq(c.Tolerate) {
		delete(o.Failures, check)
	}
	return o
}

// A runner makes the runs of one observation. It measures the first, and counts the events of all.
type runner struct {
	Case
	next   attribution.RunFunc
	first  *play.Outcome
	audits auditCounter
	work   uint64
}

func (r *runner) run(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.Events, o.Set = r.Events, model.SettingsOf(o.Algorithm.Version)
	if r.first == nil {
		o.Measure, o.Observers = true, append(o.Observers, &r.audits)
	}
	out, err := r.next(p, o)
	if err == nil {
		r.first, r.work = cmp.Or(r.first, out), r.work+out.Events
	}
	return out, err
}

func (r *runner) observe(a model.Algorithm) (o Observation, err error) {
	p, err := r.plan()
	if err == nil && r.Fix != "" {
		fix, _ := model.ParseSwitches(r.Fix, model.SuspectFix) // A bug of a client has no such fix.
		a, err = a.WithSwitches(a.Switches().Union(fix))
	}
	if err != nil {
		return o, err
	}
	// The limits of a drill are those of the newest release, and fit only the drill's own times.
	if r.Limits != "" && r.Spread == 0 && a.Release == model.Ziti210 && a.Version == "" {
		o, err = r.observeDrill(p, a)
	} else if _, err = r.run(p, play.Options{Algorithm: a, NoDigest: true, Lean: true, Hush: true}); err == nil {
		o = ObservationOf(r.first)
	}
	if err != nil {
		return o, err
	}
	o.Costs[audits] = uint64(r.audits)
	if o.Events > r.Events/2 { // It would say little if the other side reached the limit.
		o.Holds = slices.DeleteFunc(o.Holds, func(check string) bool { return check == Undecided })
	}
	if r.Attribute {
		o.Bugs = attribution.Documented(r.first, r.run)
	}
	return o, nil
}

func (r *runner) observeDrill(p *plan.Plan, a model.Algorithm) (o Observation, err error) {
	d, err := drill.Parse(p, r.Limits)
	if err != nil {
		return o, err
	}
	d.Tolerate = strings.Fields(r.Tolerate)
	failure, err := d.Check(a, r.run)
	if err != nil {
		return o, err
	}
	o = ObservationOf(r.first)
	if failure == nil {
		o.Holds = append(o.Holds, drill.LimitNames...)
	} else if slices.Contains(drill.LimitNames, failure.Name) {
		o.Failures[failure.Name] = failure.Text
	}
	return o, nil
}

// ObservationOf returns the verdicts of a run and, if it was measured, its costs.
func ObservationOf(out *play.Outcome) Observation {
	o := Observation{
		Failures: map[string]string{}, Costs: map[string]uint64{}, Events: out.Events, Digest: out.Digest,
		Cut: out.Limit != nil || out.Fault != nil,
	}
	if out.Fault != nil {
		o.Failures[verdict.Fault] = out.Fault.Text
		return o
	}
	o.Holds = []string{verdict.Fault}
	undecided := ""
	if out.Limit != nil {
		undecided = out.Limit.Error()
	}
	for _, v := range out.Report.Verdicts {
		switch {
		case v.Status == verdict.Violated:
			o.Failures[v.Property] = v.Sentence().Brief()
		case v.Status == verdict.Unknown:
			undecided = cmp.Or(undecided, v.Property+" is not known: "+v.Sentence().Brief())
		case attribution.Holds(out, v.Property):
			o.Holds = append(o.Holds, v.Property)
		}
	}
	if undecided == "" {
		o.Holds = append(o.Holds, Undecided)
	} else if len(o.Failures) == 0 {
		o.Failures[Undecided] = undecided
	}
	if out.Reading != nil {
		for _, c := range costs {
			o.Costs[c.Name] = c.Of(out.Reading)
		}
		o.Costs[churn] = out.Report.Creates + out.Report.Deletes
	}
	return o
}

func (c Case) plan() (*plan.Plan, error) {
	p, err := plan.Parse(c.Name, c.Scenario)
	if err != nil {
		return nil, err
	}
	p.Seed = c.Seed
	if c.Spread > 0 {
		rng := c.Seed.Stream("retime")
		Retime(p, func(int) uint64 { return 1000 - c.Spread + rng.Below(2*c.Spread+1) })
	}
	return p, nil
}

// Retime multiplies the gap before the i-th directive of p by factor(i) thousandths.
func Retime(p *plan.Plan, factor func(i int) uint64) {
	var before, after sim.Time
	for i := range p.Steps {
		d := &p.Steps[i]
		before, after = d.At, after+(d.At-before)*sim.Time(factor(i))/1000
		d.At = after
		if d.Until > 0 {
			d.Until += after - before
		}
	}
	if p.SettleAt > 0 {
		p.SettleAt = max(p.SettleAt+after-before, after)
	}
}
