package compare

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/drill"
)

// fresh returns n runs of the scenario of c, with seeds that no survey uses.
func (c Case) fresh(n int) []Case {
	const firstFreshSeed = 1_000_001
	c.Seed += firstFreshSeed
	return c.Seeds(n)
}

// retimed is like fresh, but also changes the times of the directives: by up to 5%, 25%, 1% and 0.2% in turn, since it
// is not known how wide the window of a race is.
func (c Case) retimed(n int) []Case {
	spreads, all := []uint64{50, 250, 10, 2}, c.fresh(n)
	for i := range all {
		all[i].Spread = spreads[i%len(spreads)]
	}
	return all
}

// canRetime reports whether the claim is checked in a retimed run.
func (c claim) canRetime() bool { return !slices.Contains(drill.LimitNames, c.measure) }

// candidates returns one pair of each scenario that supports the claim, the simplest first.
func (c claim) candidates(pairs []*Pair) (all []*Pair) {
	seen := map[string]bool{}
	for _, p := range c.supporters(pairs) {
		if !seen[p.Case.Name] {
			seen[p.Case.Name], all = true, append(all, p)
		}
	}
	slices.SortStableFunc(all, simplestFirst)
	return all
}

// testAcrossScenarios adds the row of a claim if it is true of the scenarios as a whole, and reports whether it is.
func (c *comparison) testAcrossScenarios(ctx context.Context, cl claim) (bool, error) {
	r := c.result
	candidates := cl.candidates(r.Pairs)
	if len(candidates) == 0 {
		return false, nil
	}
	row := cl.row(r.Pairs)
	if cl.measure == verdict.Fault && row.Old == 0 { // No schedule excuses a failed assertion.
		r.addTrend(cl, row)
		return true, nil
	}
	if row.Verdict == Broken && candidates[0].Case.Kind == Named || !cl.tallyByScenario(r.Pairs).isSignificant() {
		return false, nil
	}
	var cases []Case
	for _, p := range candidates[:batchSize] { // Fewer than these are never significant.
		if cl.canRetime() {
			cases = append(cases, p.Case.retimed(1)...)
		} else {
			cases = append(cases, p.Case.fresh(1)...)
		}
	}
	switch again, err := c.run(ctx, cases); {
	case errors.Is(err, errBudget):
		row.Note = "The budget has left no runs to repeat this with fresh seeds."
	case err != nil || !cl.tally(again).leans():
		return false, err
	case cl.cost == nil: // The best example is one that does not depend on its seed.
		row.setExample(candidates[slices.IndexFunc(again, func(p *Pair) bool { return cl.vote(p) > 0 })])
	}
	r.addTrend(cl, row)
	return true, nil
}

// addTrend adds the row of a claim that is true of the scenarios as a whole.
func (r *Result) addTrend(cl claim, row Row) {
	row.isTrend = true
	r.Rows = append(r.Rows, row)
	if row.Verdict == Broken {
		for _, p := range cl.candidates(r.Pairs) {
			r.addWorse(cl, slices.DeleteFunc(slices.Clone(r.Pairs), func(q *Pair) bool { return q.Case.Name != p.Case.Name }))
		}
	}
}

// A finding is the result of testing a claim in one scenario.
type finding int

const (
	unresolved finding = iota // the budget has ended the test
	chance                    // fresh seeds do not have the difference
	moved                     // they do, but the sides are alike if the times of the scenario vary
	confirmed
)

// isEssential reports whether a claim is tested in every scenario of a kind that supports it, whatever that takes.
func (c claim) isEssential(kind Kind) bool { return c.verdict() == Broken || kind == Named }

func workOf(pairs []*Pair) (events uint64) {
	for _, p := range pairs {
		events += p.work()
	}
	return events
}

// shortlist returns the scenarios in which a claim is tested: all if it is essential, and else the most promising.
func (c claim) shortlist(pairs []*Pair) []*Pair {
	const most = 6
	all := c.candidates(pairs)
	if c.cost != nil {
		promise := func(p *Pair) float64 { return math.Log(c.ratio(p)) / float64(p.work()+1) }
		slices.SortStableFunc(all, func(a, b *Pair) int { return cmp.Compare(promise(b), promise(a)) })
	}
	if len(all) <= most || c.isEssential(all[0].Case.Kind) {
		return all
	}
	return all[:most]
}

// testEachScenario adds the row of a claim if it is true of some scenario. It stops at the first, unless the user has
// named the scenarios. If there is none, it may add a row that says why the claim is not ruled out.
func (c *comparison) testEachScenario(ctx context.Context, cl claim) error {
	r, strict := c.result, cl
	isNamed := len(r.Pairs) > 0 && r.Pairs[0].Case.Kind == Named
	if !isNamed {
		strict.margin = wideMargin
	}
	found := map[finding]*Pair{}
	var names []string
	for _, p := range strict.shortlist(r.Pairs) {
		if names != nil && !isNamed {
			if cl.verdict() == Broken {
				c.postponed = append(c.postponed, postponed{cl, p.Case})
			}
			continue
		}
		f, fresh, err := c.testScenario(ctx, strict, p.Case)
		if err != nil && !errors.Is(err, errBudget) {
			return err
		}
		found[f] = cmp.Or(found[f], p)
		if f == confirmed {
			names = append(names, p.Case.Name)
		}
		if f == confirmed && cl.isWorse && !cl.isWaived {
			r.addWorse(strict, fresh)
		}
	}
	if names != nil {
		row := cl.row(r.Pairs)
		row.OneScenario = true
		if cl.cost == nil {
			row.setExample(found[confirmed])
		}
		if slices.ContainsFunc(r.Pairs, func(p *Pair) bool { return p.Case.Name != names[0] }) && !cl.isWorse {
			row.Note = "Fresh seeds confirm that in " + cli.Few(names) + "."
		}
		r.Rows = append(r.Rows, row)
	}
	c.addDoubt(cl, found, isNamed)
	return nil
}

// addDoubt adds an unclear row for a claim, if it would mislead to say nothing. found has an example of each result
// of its tests.
func (c *comparison) addDoubt(cl claim, found map[finding]*Pair, isNamed bool) {
	r := c.result
	if cl.tally(r.Pairs).pro == 0 {
		return
	}
	row := cl.row(r.Pairs)
	switch {
	case found[unresolved] != nil && cl.isEssential(found[unresolved].Case.Kind):
		row.setExample(found[unresolved])
		row.Note = "The budget has ended before fresh seeds could decide this."
		r.Unresolved = r.Unresolved || row.Verdict == Broken
	case found[confirmed] != nil:
		return
	case cl.tallyByScenario(r.Pairs).isSignificant():
		row.Note = "That is significant, but has not recurred with fresh seeds."
		r.Unresolved = r.Unresolved || row.Verdict == Broken
	case found[unresolved] != nil:
		r.Untested = slices.Compact(slices.Sorted(slices.Values(append(r.Untested, cl.measure))))
		return
	case found[moved] != nil && (cl.cost == nil || isNamed):
		row.setExample(found[moved])
		row.Note = "The difference fades when the times of this scenario vary."
	case row.Verdict == Broken && row.Old == 0:
		row.Note = "Only the new side fails, but too rarely to rule out chance."
	default:
		return
	}
	row.Verdict = Unclear
	r.Rows = append(r.Rows, row)
}

// sampleSizes returns the least and the greatest number of fresh seeds with which a claim is tested in a scenario.
func (c claim) sampleSizes(kind Kind) (least, most int) {
	switch {
	case c.cost != nil && kind == Named:
		return 16, 128
	case c.cost != nil:
		return 2, 32
	case kind == Named:
		return 64, 1024
	case kind == Fixed: // It was written to provoke a bug, which may be a rare race.
		return 16, 256
	}
	return 4, 64
}

// testScenario doubles a sample of fresh seeds until it is significant, or is unlikely to become so. It returns that
// sample too.
func (c *comparison) testScenario(ctx context.Context, cl claim, k Case) (finding, []*Pair, error) {
	const enough = 16 // supporting pairs
	least, most := cl.sampleSizes(k.Kind)
	for n := min(least, enough); n <= most; n *= 2 {
		fresh, err := c.run(ctx, k.fresh(n))
		switch t := cl.tally(fresh); {
		case err != nil:
			return unresolved, nil, err
		case t.isSignificant():
			f, err := c.testOtherTimes(ctx, cl, k, fresh)
			return f, fresh, err
		case n >= least && (!t.leans() || t.pro*most < enough*n):
			return chance, nil, nil
		case !cl.isEssential(k.Kind) && workOf(fresh) > c.Budget/16: // One long scenario must not starve other claims.
			return unresolved, nil, nil
		}
	}
	return chance, nil, nil
}

// testOtherTimes tells a difference from a race whose window has moved. A timer that is a millisecond longer can make
// a scenario fail with every seed, but the other side then fails about as often at nearby times.
// fresh is the sample in which the claim is significant.
func (c *comparison) testOtherTimes(ctx context.Context, cl claim, k Case, fresh []*Pair) (finding, error) {
	const mostVariants = 64 // A rare race needs more than one that every seed has.
	if !cl.canRetime() {
		return confirmed, nil
	}
	pairs, err := c.run(ctx, k.retimed(min(len(fresh), mostVariants)))
	if err != nil {
		return unresolved, err
	}
	// If the difference is real, a cost differs as often as in the sample, and a check whenever a side fails it.
	expected := 0
	if cl.cost != nil {
		expected = cl.tally(fresh).pro * len(pairs) / len(fresh)
	}
	for _, p := range pairs {
		if p.Old.Fails(cl.measure) || p.New.Fails(cl.measure) {
			expected++
		}
	}
	if t := cl.tally(pairs); expected > 0 && 2*(t.pro-t.contra) <= expected {
		return moved, nil
	}
	return confirmed, nil
}
