package trial

import (
	"errors"

	"gyre/model/router"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// The trials about one run may have baseEvents, and as many more as extraRuns runs of its size. Events, unlike time,
// are the same on every machine.
const (
	baseEvents = 100_000_000
	extraRuns  = 30
)

// ErrExhausted is the error of a trial that its budget has refused.
var ErrExhausted = errors.New("the reruns have used up their budget of events")

// A Budget makes the trials about one run. It has one cache for them, and limits their events together. A trial that
// has begun is finished. A Budget is not safe for concurrent use.
type Budget struct {
	Left     uint64       // events
	Registry router.Maker // the user's registry in that run, or nil

	cache   *Cache
	run     RunFunc
	refused bool
}

// NewBudget returns the budget for the trials about an outcome. They are made by run.
func NewBudget(about *play.Outcome, run RunFunc) *Budget {
	b := &Budget{Left: baseEvents + extraRuns*about.Events, run: run}
	b.cache = NewCache(b.spend)
	return b
}

// Run implements play.Runner. The trial gets the registry of the budget.
func (b *Budget) Run(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	options.Registry = b.Registry
	return b.cache.Run(p, options)
}

// RunAsGiven is Run for options that say whether the trial has that registry.
func (b *Budget) RunAsGiven(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	return b.cache.Run(p, options)
}

func (b *Budget) spend(p *plan.Plan, options play.Options) (*play.Outcome, error) {
	if b.Left == 0 {
		b.refused = true
		return nil, ErrExhausted
	}
	o, err := b.run(p, options)
	if err == nil {
		b.Left -= min(b.Left, o.Events+o.ComparedEvents)
	}
	return o, err
}

// Exhausted reports whether a trial was refused. The answer of its experiment is then unknown.
func (b *Budget) Exhausted() bool { return b.refused }
