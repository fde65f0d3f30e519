package compare

import (
	"cmp"
	"slices"
	"strings"

	"gyre/internal/cli"
)

// A Verdict says how the new side differs from the old one in a check or a cost.
type Verdict string

// The verdicts.
const (
	Cured   Verdict = "cured" // a check fails less often
	Saves   Verdict = "saves"
	Unclear Verdict = "unclear" // some runs differ, and it is not known whether the algorithms do
	Costs   Verdict = "costs"
	Waived  Verdict = "waived" // a check fails more often, and may
	Broken  Verdict = "broken" // a check fails more often
)

// A Row is the difference in one measure.
type Row struct {
	Verdict Verdict `json:"verdict"`
	Measure string  `json:"measure"` // a check or a cost
	// For a check, Old and New count the runs that fail it. For a cost they are the amounts in the example, which is
	// the median of the pairs that differ in the row's direction.
	Old uint64 `json:"old"`
	New uint64 `json:"new"`
	// Better and Worse count the pairs that differ, out of Runs.
	Better int    `json:"better"`
	Worse  int    `json:"worse"`
	Runs   int    `json:"runs"`
	Note   string `json:"note,omitempty"`
	// OneScenario means that the verdict rests on fresh seeds of a single scenario, and not on a trend across all.
	OneScenario bool `json:"one_scenario,omitempty"`

	Example  *Pair  `json:"-"`
	Scenario string `json:"scenario"` // of the example
	Seed     string `json:"seed"`
	Command  string `json:"command"` // shows the example; the caller sets it

	isWorse bool // its claim was that the new side is worse
	isTrend bool // the difference is significant across the scenarios
}

func (r *Row) setExample(p *Pair) {
	r.Example, r.Scenario, r.Seed = p, p.Case.Name, p.Case.Seed.String()
}

// SortRows puts what has got worse first.
func SortRows(rows []Row) {
	order := []Verdict{Broken, Waived, Costs, Unclear, Cured, Saves}
	slices.SortStableFunc(rows, func(a, b Row) int {
		return slices.Index(order, a.Verdict) - slices.Index(order, b.Verdict)
	})
}

// A Result is what a comparison has found.
type Result struct {
	Rows []Row `json:"rows"`
	Bugs []Bug `json:"bugs,omitempty"`
	// Worse has each scenario that got worse once. MoreMayBeWorse means that the budget has left others untested.
	Worse          []Worse `json:"worse,omitempty"`
	MoreMayBeWorse bool    `json:"more_may_be_worse,omitempty"`

	Pairs   []*Pair      `json:"-"`               // of the cases that both sides have run
	Kinds   map[Kind]int `json:"pairs,omitempty"` // their number
	Differ  int          `json:"differ"`          // those whose events, failures or costs differ at all
	Cut     int          `json:"cut"`             // those in which a run has ended early
	Skipped int          `json:"skipped"`         // the cases that a side cannot run
	Why     string       `json:"why,omitempty"`   // the reason for the first of these
	NotRun  int          `json:"not_run"`         // the cases for which the budget has not sufficed
	Events  uint64       `json:"events"`

	// Unresolved means that an unclear row may well be a broken check.
	Unresolved bool `json:"unresolved"`
	// Untested has the costs and the cures that the budget has not allowed to test in some single scenario.
	Untested []string `json:"untested,omitempty"`
}

func (r *Result) add(p *Pair) {
	if p.Skipped() != "" {
		r.Skipped, r.Why = r.Skipped+1, cmp.Or(r.Why, p.Skipped())
		return
	}
	if r.Kinds == nil {
		r.Kinds = map[Kind]int{}
	}
	r.Pairs = append(r.Pairs, p)
	r.Kinds[p.Case.Kind]++
	if p.Differs() {
		r.Differ++
	}
	if p.Old.Cut || p.New.Cut {
		r.Cut++
	}
}

// mergeRows leaves one row for each measure, and sorts the rows. A broken check outweighs a cure elsewhere, and a trend
// a single scenario. A run without a verdict is no evidence of harm, so more of those only leave the result open.
func (r *Result) mergeRows() {
	order := []Verdict{Broken, Waived, Costs, Cured, Saves, Unclear}
	weight := func(row Row) int {
		if row.isTrend && row.Verdict != Broken && row.Verdict != Waived {
			return 2*slices.Index(order, Waived) + 1
		}
		return 2 * slices.Index(order, row.Verdict)
	}
	slices.SortStableFunc(r.Rows, func(a, b Row) int { return weight(a) - weight(b) })
	merged := []Row{}
	for _, row := range r.Rows {
		switch i := slices.IndexFunc(merged, func(kept Row) bool { return kept.Measure == row.Measure }); {
		case i < 0 && row.Measure == Undecided && row.Verdict == Broken:
			row.Verdict, row.Note, r.Unresolved = Unclear, "The new side leaves more runs without a verdict.", true
			fallthrough
		case i < 0:
			merged = append(merged, row)
		case row.Verdict == Cured:
			merged[i].Note = "It is cured in other scenarios, such as " + row.Scenario + "."
		case row.Verdict == Unclear && row.isWorse && merged[i].Verdict != Broken:
			merged[i].Note = strings.TrimSpace(merged[i].Note + " It may be worse in " + row.Scenario + ". " + row.Note)
		}
	}
	r.Rows = merged
	SortRows(r.Rows)
}

// With returns the rows that have a verdict.
func (r *Result) With(v Verdict) []Row {
	return slices.DeleteFunc(slices.Clone(r.Rows), func(row Row) bool { return row.Verdict != v })
}

// Outcome is cli.Violated if something is broken, and cli.Inconclusive if that is not known. Costs do not count.
func (r *Result) Outcome() cli.Outcome {
	isDecided := func(p *Pair) bool { return !p.New.Cut && !p.New.Fails(Undecided) }
	switch {
	case len(r.With(Broken)) > 0:
		return cli.Violated
	case r.Unresolved || !slices.ContainsFunc(r.Pairs, isDecided):
		return cli.Inconclusive
	}
	return cli.Holds
}
