package compare

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"gyre/sim"
)

// A CostSearch looks for the scenarios in which the new side costs most, relative to the old one. Like PerfFuzz
// (Lemieux and others, 2018), it keeps the worst scenario for each cost, and varies those.
type CostSearch struct {
	Old, New Side
	Start    Case
	Vary     func(parent Case, seed sim.Seed) Case
	Budget   uint64 // limits the events of both sides together
}

// A Rise is a cost that fresh seeds of one scenario have confirmed.
type Rise struct {
	Cost *Cost
	// Row counts the fresh seeds. Its example is the median of those with which the cost rises.
	Row
}

// Worst is the result of a CostSearch.
type Worst struct {
	Scenarios int // that were compared
	// Rises has the count that rises by the largest factor, and then the time that does. Either may be missing.
	Rises []Rise
}

// One pair may differ by chance. So a scenario is rated by the median of trialSeeds, and reported only if
// confirmingSeeds, which had no part in its choice, agree.
const trialSeeds, confirmingSeeds = 3, 8

// A record is the worst scenario so far for one cost.
type record struct {
	claim
	worst Case
	ratio float64 // 0 until the cost has risen
}

// Run makes the search. An error is that of a side.
func (s CostSearch) Run(ctx context.Context) (*Worst, error) {
	c := newComparison(Config{Old: s.Old, New: s.New, Budget: s.Budget*3/4 + 1})
	var records []*record
	for i := range costs {
		rises := claim{measure: costs[i].Name, cost: &costs[i], isWorse: true, margin: narrowMargin}
		records = append(records, &record{claim: rises})
	}
	w := &Worst{}
	if err := s.climb(ctx, c, records, w); !errors.Is(err, errBudget) {
		return nil, err
	}
	// Whatever the search has spent, what it has found gets its seeds.
	c.Budget = 0
	slices.SortStableFunc(records, func(a, b *record) int { return cmp.Compare(b.ratio, a.ratio) })
	for _, isTime := range []bool{false, true} {
		for _, r := range records {
			if r.ratio == 0 || (r.cost.Span != nil) != isTime {
				continue
			}
			pairs, err := c.run(ctx, r.worst.Seeds(trialSeeds + confirmingSeeds)[trialSeeds:])
			if err != nil {
				return nil, err
			}
			if t := r.tally(pairs); t.leans() && t.pro >= trialSeeds {
				w.Rises = append(w.Rises, Rise{r.cost, r.row(pairs)})
				break
			}
		}
	}
	return w, nil
}

// climb varies the scenarios of the records until it fails, at the latest with errBudget.
func (s CostSearch) climb(ctx context.Context, c *comparison, records []*record, w *Worst) error {
	rng := s.Start.Seed.Stream("worst")
	const runsInBudget = 50 // at least
	for next := s.Start; ; {
		next.Events = max(s.Budget/runsInBudget, minEvents)
		c.result.Events += costOfStart
		pairs, err := c.run(ctx, []Case{next})
		if err != nil {
			return err
		}
		if pairs[0].Skipped() == "" && !pairs[0].Old.Cut {
			w.Scenarios++
		}
		for _, r := range records {
			if err := r.challenge(ctx, c, pairs[0]); err != nil {
				return err
			}
		}
		next = s.Vary(s.parent(records, &rng), sim.Seed(rng.Below(1<<20)))
	}
}

const (
	minEvents   = 20_000 // the lowest limit of a run
	costOfStart = 1000   // making and parsing a scenario takes as long as so many events
)

// parent returns the worse of two random records. A record that is still empty stands for the first scenario.
func (s CostSearch) parent(records []*record, rng *sim.Stream) Case {
	a, b := records[rng.Below(uint64(len(records)))], records[rng.Below(uint64(len(records)))]
	if b.ratio > a.ratio {
		a = b
	}
	return cmp.Or(a.worst, s.Start)
}

// challenge replaces the record if the scenario of p is worse with most of its seeds.
func (r *record) challenge(ctx context.Context, c *comparison, p *Pair) error {
	beats := func(p *Pair) bool { return r.vote(p) > 0 && r.claim.ratio(p) > r.ratio*(100+narrowMargin)/100 }
	if !beats(p) {
		return nil
	}
	pairs, err := c.run(ctx, p.Case.Seeds(trialSeeds))
	var ratios []float64
	for _, p := range pairs {
		if beats(p) {
			ratios = append(ratios, r.claim.ratio(p))
		}
	}
	slices.Sort(ratios)
	if len(ratios) > trialSeeds/2 {
		r.worst, r.ratio = p.Case, ratios[len(ratios)-1-trialSeeds/2]
	}
	return err
}
