package compare

import (
	"context"
	"maps"
	"slices"

	"gyre/internal/ziti/campaign/attribution"
	"gyre/model"
)

// A Bug is a documented bug behind failures that are cured.
type Bug struct {
	Name  string `json:"name"`
	Title string `json:"title"`
	// Runs has the number of failing runs that are attributed to it on the old and on the new side. It is nil if the
	// budget has not sufficed to count them.
	Runs []int `json:"runs,omitempty"`
}

// nameBugs attributes the simplest of the cured failures, and then counts the runs of the bugs that it has found.
func (c *comparison) nameBugs(ctx context.Context) error {
	if !c.NameBugs {
		return nil
	}
	c.Progress("attributing the cured failures")
	r := c.result
	var cases []Case
	var cured []string
	for _, row := range r.With(Cured) {
		examples := []*Pair{row.Example}
		if row.isTrend {
			examples = claim{measure: row.Measure}.candidates(r.Pairs)
			examples = examples[:min(len(examples), batchSize)]
		}
		for _, p := range examples {
			if k := p.Case.attributed(); !slices.Contains(cases, k) {
				cases = append(cases, k)
			}
		}
		cured = append(cured, row.Measure)
	}
	c.Budget += c.Budget / 10 // The tests may have used up the rest.
	counts, err := c.countBugs(ctx, c.Old, cases)
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		r.Bugs = append(r.Bugs, Bug{Name: name, Title: attribution.Named(name).Title})
	}
	slices.SortStableFunc(r.Bugs, func(a, b Bug) int { return counts[b.Name] - counts[a.Name] })
	for i := 0; i < len(r.Bugs) && err == nil; i++ {
		r.Bugs[i].Runs, err = c.runsOf(ctx, r.Bugs[i].Name, cured)
	}
	return err
}

func (c Case) attributed() Case {
	c.Limits, c.Attribute = "", true
	return c
}

// runsOf counts the runs of each side that fail one of the checks because of a bug. Attribution takes many runs, so it
// is tried only where the fix of that bug changes the run.
func (c *comparison) runsOf(ctx context.Context, bug string, checks []string) (runs []int, err error) {
	if _, err := model.ParseSwitches(bug, model.SuspectFix); err != nil {
		return nil, nil // It is a bug of a client, or a limit of the design.
	}
	for i, side := range []Side{c.Old, c.New} {
		var fixed, suspects []Case
		var failed []Observation
		for _, p := range c.result.Pairs {
			if k, o := p.Case, []Observation{p.Old, p.New}[i]; slices.ContainsFunc(checks, o.Fails) {
				k.Limits, k.Fix = "", bug
				fixed, failed = append(fixed, k), append(failed, o)
			}
		}
		withFix, err := c.observe(ctx, side, fixed)
		if err != nil {
			return nil, err
		}
		for n, k := range fixed {
			if withFix[n].Events != failed[n].Events {
				k.Fix = ""
				suspects = append(suspects, k.attributed())
			}
		}
		counts, err := c.countBugs(ctx, side, suspects)
		if err != nil {
			return nil, err
		}
		runs = append(runs, counts[bug])
	}
	return runs, nil
}

func (c *comparison) countBugs(ctx context.Context, side Side, cases []Case) (map[string]int, error) {
	counts := map[string]int{}
	all, err := c.observe(ctx, side, cases)
	for _, o := range all {
		for _, bug := range o.Bugs {
			counts[bug]++
		}
	}
	return counts, err
}

// observe runs cases on one side, as far as the budget goes.
func (c *comparison) observe(ctx context.Context, side Side, cases []Case) (all []Observation, err error) {
	for batch := range slices.Chunk(cases, batchSize/2) {
		if c.result.Events > c.Budget {
			return all, errBudget
		}
		more, err := side(ctx, batch)
		if err != nil {
			return nil, err
		}
		for _, o := range more {
			c.result.Events += o.Work
		}
		all = append(all, more...)
	}
	return all, nil
}
