// Package compare runs two algorithms on the same scenarios and seeds, and says in what one is better or worse.
//
// Any edit shifts schedules, so one pair of runs that differs proves nothing. But a shift makes about as many pairs
// better as worse. A comparison therefore counts the pairs that differ in each direction, for each check and each cost,
// and applies the sign test (McNemar's exact test). A difference is real in two cases:
//
//   - It is significant across the scenarios, and recurs in them with fresh seeds and slightly different times.
//   - It is significant across fresh seeds of one scenario, and different times do not even it out. This finds a rare
//     bug, and the harm that an edit does to a property which it cures elsewhere.
//
// Either way, a measure gets one row, with the counts of all pairs. The scenarios that got worse are listed apart.
//
// Budgets count events, so a result is the same on every machine.
package compare

import (
	"context"
	"errors"
	"slices"

	"gyre/internal/cli"
)

// DefaultBudget is the number of events that take 35 to 50 CPU seconds.
const DefaultBudget = 38_000_000

// Config describes a comparison.
type Config struct {
	Old, New Side
	// Cases are run in order. Any prefix should be a fair sample, since they get only 70% of the budget.
	Cases []Case
	// Budget limits the events of both sides together. If it is 0, all cases are run, and confirming their differences
	// may take as many events again, or DefaultBudget if that is more.
	Budget uint64
	// Waived has the checks that the new side may break. They are still counted.
	Waived []string
	// NameBugs asks for Result.Bugs.
	NameBugs bool
	// Progress, which may be nil, is told from time to time what the comparison does.
	Progress func(text string)
	// Surveyed, which may be nil, receives the pair of each case, before any difference is confirmed.
	Surveyed func(*Pair)
}

// A comparison is the state of Run.
type comparison struct {
	Config
	result *Result
	done   map[Case]*Pair

	postponed []postponed
}

func newComparison(config Config) *comparison {
	if config.Progress == nil {
		config.Progress = func(string) {}
	}
	config.Old, config.New = config.Old.Waiving(config.Waived), config.New.Waiving(config.Waived)
	return &comparison{Config: config, result: &Result{Rows: []Row{}}, done: map[Case]*Pair{}}
}

// batchSize is the number of pairs after which the budget is checked.
const batchSize = 8

var errBudget = errors.New("the budget is used up")

// Run makes a comparison. An error is that of a side.
func Run(ctx context.Context, config Config) (*Result, error) {
	c := newComparison(config)
	if err := c.survey(ctx); err != nil {
		return nil, err
	}
	r := c.result
	if c.Budget == 0 {
		c.Budget = r.Events + max(r.Events, DefaultBudget)
	}
	// Trends are the cheapest to confirm, so they come first.
	var open []claim
	for _, cl := range claimsAbout(r.Pairs) {
		if cl.measure == Undecided && !cl.isWorse {
			continue
		}
		cl.isWaived = slices.Contains(c.Waived, cl.measure)
		if isSettled, err := c.testAcrossScenarios(ctx, cl); err != nil {
			return nil, err
		} else if !isSettled {
			open = append(open, cl)
		}
	}
	for _, cl := range open {
		c.Progress("trying fresh seeds for " + title(cl.measure))
		if err := c.testEachScenario(ctx, cl); err != nil {
			return nil, err
		}
	}
	for _, step := range []func(context.Context) error{c.nameBugs, c.completeWorse} {
		if err := step(ctx); err != nil && !errors.Is(err, errBudget) {
			return nil, err
		}
	}
	r.mergeRows()
	return r, nil
}

// IsClearlyBroken reports whether fresh seeds of a scenario confirm that the new side breaks a check. It is an error if
// they cannot tell within a few seconds.
func IsClearlyBroken(ctx context.Context, before, after Side, k Case, check string) (bool, error) {
	c := newComparison(Config{Old: before, New: after, Budget: DefaultBudget / 4})
	f, _, err := c.testScenario(ctx, claim{measure: check, isWorse: true}, k)
	if errors.Is(err, errBudget) {
		err = errors.New("its runs are too long for fresh seeds to confirm that only the edited model violates " + check)
	}
	return f == confirmed, err
}

// survey runs each case once.
func (c *comparison) survey(ctx context.Context) error {
	r := c.result
	r.NotRun = len(c.Cases)
	for batch := range slices.Chunk(c.Cases, batchSize) {
		if c.Budget > 0 && r.Events > c.Budget*7/10 {
			break
		}
		pairs, err := c.run(ctx, batch)
		if err != nil {
			return err
		}
		for _, p := range pairs {
			r.add(p)
			if c.Surveyed != nil {
				c.Surveyed(p)
			}
		}
		r.NotRun -= len(batch)
		c.Progress(cli.Bar(1-float64(r.NotRun)/float64(len(c.Cases))) + "  " + cli.Plural(len(r.Pairs), "pair"))
	}
	return nil
}

// run returns the pairs of the cases. Claims share their runs.
func (c *comparison) run(ctx context.Context, cases []Case) (all []*Pair, err error) {
	todo := slices.DeleteFunc(slices.Clone(cases), func(k Case) bool { return c.done[k] != nil })
	for batch := range slices.Chunk(todo, batchSize) {
		if c.Budget > 0 && c.result.Events > c.Budget {
			return nil, errBudget
		}
		pairs, err := RunPairs(ctx, c.Old, c.New, batch)
		if err != nil {
			return nil, err
		}
		for _, p := range pairs {
			c.done[p.Case] = p
			c.result.Events += p.work()
		}
	}
	for _, k := range cases {
		all = append(all, c.done[k])
	}
	return all, nil
}
