package compare

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"gyre/internal/campaign/rate"
)

// A Pair is a case as both sides have run it.
type Pair struct {
	Case Case        `json:"case"`
	Old  Observation `json:"old"`
	New  Observation `json:"new"`
}

// RunPairs runs the cases on both sides.
func RunPairs(ctx context.Context, before, after Side, cases []Case) ([]*Pair, error) {
	olds, err := before(ctx, cases)
	if err != nil {
		return nil, err
	}
	news, err := after(ctx, cases)
	if err != nil {
		return nil, err
	}
	pairs := make([]*Pair, len(cases))
	for i, c := range cases {
		pairs[i] = &Pair{c, olds[i], news[i]}
	}
	return pairs, nil
}

// Skipped says why one of the sides cannot run the case. It is empty if both have run it.
func (p *Pair) Skipped() string { return cmp.Or(p.Old.Skipped, p.New.Skipped) }

// Differs reports whether the events, the failures or the costs of the two runs differ at all.
func (p *Pair) Differs() bool {
	isSame := maps.Equal(p.Old.Costs, p.New.Costs) && maps.Equal(p.Old.Failures, p.New.Failures)
	return !isSame || p.Old.Events != p.New.Events
}

func (p *Pair) work() uint64 { return p.Old.Work + p.New.Work }

// A claim is the hypothesis that the new side is worse, or better, in a check or a cost.
type claim struct {
	measure string
	cost    *Cost // nil for a check
	isWorse bool
	margin  uint64 // of a cost

	isWaived bool // the new side may break the check
}

// claimsAbout returns the claims that the pairs could support, the most important first.
func claimsAbout(pairs []*Pair) (all []claim) {
	for _, isWorse := range []bool{true, false} {
		for _, check := range failedChecks(pairs...) {
			all = append(all, claim{measure: check, isWorse: isWorse})
		}
	}
	for _, isWorse := range []bool{true, false} {
		for i := range costs {
			all = append(all, claim{measure: costs[i].Name, cost: &costs[i], isWorse: isWorse, margin: narrowMargin})
		}
	}
	return all
}

func failedChecks(pairs ...*Pair) []string {
	failed := map[string]string{}
	for _, p := range pairs {
		maps.Copy(failed, p.Old.Failures)
		maps.Copy(failed, p.New.Failures)
	}
	return slices.Sorted(maps.Keys(failed))
}

func (c claim) verdict() Verdict {
	switch {
	case c.isWaived && c.isWorse:
		return Waived
	case c.cost == nil && c.isWorse:
		return Broken
	case c.cost == nil:
		return Cured
	case c.isWorse:
		return Costs
	}
	return Saves
}

// sides returns the observation that the claim says is worse, and the other one.
func (c claim) sides(p *Pair) (worse, better *Observation) {
	if c.isWorse {
		return &p.New, &p.Old
	}
	return &p.Old, &p.New
}

// vote returns 1 if a pair supports the claim, -1 if it supports the opposite, and otherwise 0.
func (c claim) vote(p *Pair) int {
	isWorse := func(a, b *Observation) bool {
		if c.cost == nil {
			return a.Fails(c.measure) && b.Passes(c.measure)
		}
		return !b.Cut && c.cost.exceeds(a.Costs[c.measure], b.Costs[c.measure], c.margin)
	}
	switch worse, better := c.sides(p); {
	case p.Skipped() != "":
	case isWorse(worse, better):
		return 1
	case isWorse(better, worse):
		return -1
	}
	return 0
}

// ratio returns how many times as much the worse side of a pair costs.
func (c claim) ratio(p *Pair) float64 {
	worse, better := c.sides(p)
	return float64(worse.Costs[c.measure]+c.cost.Slack+1) / float64(better.Costs[c.measure]+c.cost.Slack+1)
}

func (c claim) supporters(pairs []*Pair) []*Pair {
	return slices.DeleteFunc(slices.Clone(pairs), func(p *Pair) bool { return c.vote(p) <= 0 })
}

// A tally counts the discordant pairs: those for a claim, and those against it.
type tally struct{ pro, contra int }

func (t *tally) add(vote int) {
	if vote > 0 {
		t.pro++
	} else if vote < 0 {
		t.contra++
	}
}

func (c claim) tally(pairs []*Pair) (t tally) {
	for _, p := range pairs {
		t.add(c.vote(p))
	}
	return t
}

// tallyByScenario gives each scenario one vote, since its seeds are no independent evidence about other scenarios.
func (c claim) tallyByScenario(pairs []*Pair) (t tally) {
	votes := map[string]int{}
	for _, p := range pairs {
		votes[p.Case.Name] += c.vote(p)
	}
	for _, vote := range votes {
		t.add(vote)
	}
	return t
}

// significance is the level of one test: 1%, divided among about a hundred claims. It takes 14 pairs against none.
const significance = 1e-4

// leans reports whether more than twice as many pairs are for the claim as against it.
func (t tally) leans() bool { return t.pro > 2*t.contra }

func (t tally) isSignificant() bool {
	return t.leans() && rate.SignTest(t.pro, t.contra) < significance
}

// row returns the row of a claim that at least one of the pairs supports.
func (c claim) row(pairs []*Pair) Row {
	t, supporters := c.tally(pairs), c.supporters(pairs)
	r := Row{Verdict: c.verdict(), Measure: c.measure, Runs: len(pairs), Better: t.pro, Worse: t.contra}
	r.isWorse = c.isWorse
	if c.isWorse {
		r.Better, r.Worse = r.Worse, r.Better
	}
	if c.cost != nil { // A sum would only tell of the few runs that storm.
		slices.SortStableFunc(supporters, func(a, b *Pair) int { return cmp.Compare(c.ratio(a), c.ratio(b)) })
		r.setExample(supporters[len(supporters)/2])
		r.Old, r.New = r.Example.Old.Costs[c.measure], r.Example.New.Costs[c.measure]
		return r
	}
	r.setExample(slices.MinFunc(supporters, simplestFirst))
	for _, p := range pairs {
		if p.Old.Fails(c.measure) {
			r.Old++
		}
		if p.New.Fails(c.measure) {
			r.New++
		}
	}
	return r
}

// simplestFirst orders pairs by their events. A fixed scenario explains itself, and so counts as a quarter as long.
func simplestFirst(a, b *Pair) int {
	weight := func(p *Pair) uint64 {
		if p.Case.Kind == Fixed {
			return p.work() / 4
		}
		return p.work()
	}
	return cmp.Compare(weight(a), weight(b))
}

// Trends returns a row for each difference that is significant across the scenarios of the pairs. It makes no further
// runs, and so misses a difference that only a few scenarios have.
func Trends(pairs []*Pair) (rows []Row) {
	for _, c := range claimsAbout(pairs) {
		if c.tallyByScenario(pairs).isSignificant() {
			rows = append(rows, c.row(pairs))
		}
	}
	return rows
}

// Count returns the number of pairs in which only the old side fails a check, and in which only the new side does.
func Count(pairs []*Pair, check string) (better, worse int) {
	t := claim{measure: check}.tally(pairs)
	return t.pro, t.contra
}
