package compare

import (
	"context"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/drill"
	"gyre/internal/ziti/trial"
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
	Named     Kind = "named" // the user has asked for it, so it gets more seeds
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
	StopAt    string `json:"stop_at,omitempty"`   // a property whose violation is all that has to be observed
	Attribute bool   `json:"attribute,omitempty"` // Observation.Bugs is wanted
	Explain   string `json:"explain,omitempty"`   // the property for which Observation.Causes is wanted
	Bare      bool   `json:"bare,omitempty"`      // no further run is made, and the failures are those of FailuresOf
}

// String returns the text of the scenario, with the seed of the case.
func (c Case) String() string {
	if p, err := c.Plan(); err == nil {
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

// FailuresOf returns the failures that a baseline counts in a run.
func FailuresOf(o *play.Outcome) []string {
	// The stored counts of linearizable are those of wrong answers. Those of no-spin stand for oscillations.
	failures := slices.DeleteFunc(o.Violated(), func(property string) bool {
		return o.Report.Verdict(property).Problem == verdict.Oscillates && o.Report.Answers.Status != verdict.Violated
	})
	if len(failures) == 0 && trial.WhyUndecided(o) != "" {
		return []string{Undecided}
	}
	return failures
}

// An Observation is what a comparison needs to know of a run. A check is a property, a limit of a drill,
// verdict.Fault or Undecided. The run says nothing about a check that is neither in Failures nor in Holds.
type Observation struct {
	Skipped  string            `json:"skipped,omitempty"`  // why the algorithm cannot run the scenario
	Failures map[string]string `json:"failures,omitempty"` // what has happened, by check
	Holds    []string          `json:"holds,omitempty"`
	Costs    map[string]uint64 `json:"costs,omitempty"`
	Cut      bool              `json:"cut,omitempty"` // it has ended early, so its costs are lower bounds
	Events   uint64            `json:"events"`
	Work     uint64            `json:"work"`             // the events of all runs that this observation has taken
	Bugs     []string          `json:"bugs,omitempty"`   // the bugs to which its violations belong
	Causes   []string          `json:"causes,omitempty"` // as findings have them
	Drill    string            `json:"drill,omitempty"`  // the failure of a drill, unless that is excused
	Digest   uint64            `json:"-"`                // the hash of the run, or 0 if it has none

	// Consulted has the switches that any of its runs has asked about. It is empty if that is not known.
	Consulted model.Switches `json:"-"`
}

// DependsOn reports whether the observation may be another if these switches are changed.
func (o *Observation) DependsOn(s model.Switches) bool {
	return o.Consulted.Empty() || !o.Consulted.Intersect(s).Empty()
}

// Fails reports whether the run has failed a check.
func (o *Observation) Fails(check string) bool {
	_, fails := o.Failures[check]
	return fails
}

// Passes reports whether the run has passed a check.
func (o *Observation) Passes(check string) bool { return slices.Contains(o.Holds, check) }

// Status returns what the run shows about a check.
func (o *Observation) Status(check string) trial.Status {
	switch {
	case o.Fails(check):
		return trial.Violated
	case o.Passes(check):
		return trial.Holds
	}
	return trial.Undecided
}

// A Side is one of the two things that are compared. It returns an observation for each case.
type Side func(ctx context.Context, cases []Case) ([]Observation, error)

// Failing returns a side that cannot be run.
func Failing(err error) Side {
	return func(context.Context, []Case) ([]Observation, error) { return nil, err }
}

// Plan returns the scenario of the case, with its seed and its times.
func (c Case) Plan() (*plan.Plan, error) {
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
