package compare

import (
	"cmp"
	"maps"
	"slices"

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
	Broken  Verdict = "broken" // a check fails more often
)

// A Row is one difference.
type Row struct {
	Verdict Verdict `json:"verdict"`
	Measure string  `json:"measure"` // a check or a cost
	// For a check, Old and New count the runs that fail it. For a cost they are the amounts in the example, which is
	// the median of the pairs that differ in the row's direction.
	Old uint64 `json:"old"`
	New uint64 `json:"new"`
	// Better and Worse count the pairs that differ, out of Runs.
	Better int `json:"better"`
	Worse  int `json:"worse"`
	Runs   int `json:"runs"`
	// OneScenario means that the runs are fresh seeds of the example's scenario.
	OneScenario bool   `json:"one_scenario,omitempty"`
	Note        string `json:"note,omitempty"`

	Example  *Pair  `json:"-"`
	Scenario string `json:"scenario"` // of the example
	Seed     string `json:"seed"`
	Command  string `json:"command"` // shows the example; the caller sets it
}

func (r *Row) setExample(p *Pair) {
	r.Example, r.Scenario, r.Seed = p, p.Case.Name, p.Case.Seed.String()
}

// SortRows puts what has got worse last, where a terminal keeps it in view.
func SortRows(rows []Row) {
	order := []Verdict{Cured, Saves, Unclear, Costs, Broken}
	slices.SortStableFunc(rows, func(a, b Row) int {
		return slices.Index(order, a.Verdict) - slices.Index(order, b.Verdict)
	})
}

// A Result is what a comparison has found.
type Result struct {
	Rows []Row `json:"rows"`
	Bugs []Bug `json:"bugs,omitempty"`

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
	isSame := maps.Equal(p.Old.Costs, p.New.Costs) && maps.Equal(p.Old.Failures, p.New.Failures)
	if !isSame || p.Old.Events != p.New.Events {
		r.Differ++
	}
	if p.Old.Cut || p.New.Cut {
		r.Cut++
	}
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
