package advice

import (
	"cmp"

	"gyre/internal/ziti/trial"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// This file limits the work of an Adviser. It counts events, so that a busy machine gives the same advice.

const (
	// totalEvents is the default budget.
	totalEvents = 10_000_000
	// quickEvents take about a CPU second.
	quickEvents = 500_000
	// mostQuickEvents bounds QuickBudget.
	mostQuickEvents = 3_000_000
)

// weightOf returns how many times an event of a scenario is charged. In a large cluster, one event can be about many
// terminators.
func weightOf(p *plan.Plan) uint64 {
	const terminatorsPerUnit, most = 1000, 5
	return min(most, 1+uint64(terminatorsIn(p))/terminatorsPerUnit)
}

// QuickBudget returns a Budget that keeps advice in proportion to a verdict whose runs of p have had so many events. It
// covers the trials of a small scenario, and two of the whole one.
func QuickBudget(p *plan.Plan, verdictEvents uint64) uint64 {
	return min(mostQuickEvents, quickEvents+2*verdictEvents*weightOf(p))
}

// payer returns the adviser whose budget covers the trials of a.
func (a *Adviser) payer() *Adviser { return cmp.Or(a.parent, a) }

func (a *Adviser) budget() uint64 { return cmp.Or(a.payer().Budget, totalEvents) }

// left returns the events that a may still spend.
func (a *Adviser) left() uint64 { return a.budget() - min(a.budget(), a.payer().spent+a.reserved) }

// setupEvents returns the events within which a setup gets a third and further seeds.
func (a *Adviser) setupEvents() uint64 { return a.budget() / 5 }

// hasSpentMuch reports whether the trials have cost too much to look for better advice than there is.
func (a *Adviser) hasSpentMuch() bool {
	return a.payer().spent > totalEvents/5 || a.left() < a.budget()/3
}

// metered returns a function that charges each run to the budget, and refuses a run that does not end within it. So
// many of its events count as one.
func (a *Adviser) metered(run trial.RunFunc, asOne uint64) trial.RunFunc {
	return func(p *plan.Plan, options play.Options) (*play.Outcome, error) {
		weight, asked := weightOf(p), cmp.Or(options.Events, plan.EventsMax)
		options.Events = min(asked, a.left()*asOne/weight)
		if options.Events > 0 {
			o, err := run(p, options)
			if err != nil {
				return nil, err
			}
			a.payer().spent += o.Events * weight / asOne
			if o.Limit == nil || o.Events < options.Events || options.Events == asked {
				return o, nil
			}
		}
		a.refusals++
		return nil, trial.ErrExhausted
	}
}

// runner returns what makes the trials, and the reruns that their verdicts and doubts need.
func (a *Adviser) runner() *trial.Cache {
	if a.cache == nil {
		a.cache = trial.NewCache(a.metered(a.Trials.Run, 1))
	}
	return a.cache
}
