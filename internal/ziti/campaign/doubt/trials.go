package doubt

import (
	"slices"

	"gyre/internal/ziti/trial"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Trials makes the runs of a scenario for many versions and seeds, and the reruns for the doubts about them. Versions
// that a run cannot tell apart share it. It is safe for concurrent use. A nil *Trials shares nothing.
type Trials struct{ cache *trial.Cache }

// NewTrials returns Trials that have made no run yet.
func NewTrials() *Trials { return NewCheckedTrials(func(o *play.Outcome) *play.Outcome { return o }) }

// NewCheckedTrials is NewTrials, but passes each run that has Options.Record through check, which sees its history.
func NewCheckedTrials(check func(*play.Outcome) *play.Outcome) *Trials {
	return &Trials{trial.NewCache(func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
		return runAndWatch(p, options, check)
	})}
}

// Run implements play.Runner. Options.Record marks a run whose verdicts will be reported: it is checked, and
// watched for what doubts would otherwise need a replay to see.
func (t *Trials) Run(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	if t == nil {
		t = NewTrials()
	}
	o, err := t.cache.Run(p, options)
	if err == nil {
		o.Trials = t
	}
	return o, err
}

func runAndWatch(p *plan.Plan, options play.Options, check func(*play.Outcome) *play.Outcome) (*play.Outcome, error) {
	if !options.Record {
		return play.Run(p, options)
	}
	options.Observers = slices.Concat(options.Observers, Observers(p))
	o, err := play.Run(p, options)
	if err != nil {
		return nil, err
	}
	o = check(o)
	o.Recorder = nil // It is too large for a cache.
	return o, nil
}

// observerOf returns the observer of type T that has watched run o. Other outcomes may share it.
func observerOf[T sim.Observer[model.Msg]](o *play.Outcome) (found T, ok bool) {
	for _, observer := range o.Observers() {
		if found, ok := observer.(T); ok {
			return found, true
		}
	}
	return found, false
}

// withinBudget calls find with a copy of o whose reruns share a budget: its own, if it has one. If that is exhausted,
// no property is known to hold, and violations stand. A rerun counts even if the cache has it, so that the answer does
// not depend on which other versions were run before.
func withinBudget(o *play.Outcome, find func(*play.Outcome) []Doubt) []Doubt {
	budget, ok := o.Trials.(*trial.Budget)
	if !ok {
		o = new(*o)
		if o.Trials == nil {
			o.Trials = NewTrials()
		}
		budget = trial.NewBudget(o, o.Trials.Run)
		o.Trials = budget
	}
	doubts := find(o)
	if budget.Exhausted() {
		doubts = append(doubts, Doubt{Topic: Topic{Kind: "budget"}, RunAs: "in the model",
			Why: "it is unknown whether a gap of the model matters, because " + trial.ErrExhausted.Error()})
	}
	return doubts
}

// Observers returns the observers that spare the doubts about a run of p a replay.
func Observers(p *plan.Plan) []sim.Observer[model.Msg] {
	if len(p.SDKs) > 0 {
		return []sim.Observer[model.Msg]{newHistory(p), newLoginWatch()}
	}
	return []sim.Observer[model.Msg]{newHistory(p)}
}
