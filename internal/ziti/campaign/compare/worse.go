package compare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/ziti/campaign/attribution"
)

// A Worse is a scenario that the new side makes worse, in one measure or in several.
type Worse struct {
	Scenario string   `json:"scenario"`
	Seed     string   `json:"seed"` // of the example
	Measures []string `json:"measures"`
	Evidence string   `json:"evidence"`
	Cause    string   `json:"cause"`
	Command  string   `json:"command"` // shows the example; the caller sets it

	example *Pair
	measure string // that the example shows
	rank    int    // of that measure
}

// FirstBroken returns the shortest run that fails a check only on the new side, among the scenarios that got worse.
func (r *Result) FirstBroken() (c Case, check string, ok bool) {
	broken := slices.DeleteFunc(slices.Clone(r.Worse), func(w Worse) bool { return CostNamed(w.measure) != nil })
	if len(broken) == 0 {
		return c, "", false
	}
	w := slices.MinFunc(broken, func(a, b Worse) int { return cmp.Compare(a.example.New.Work, b.example.New.Work) })
	return w.example.Case, w.measure, true
}

// mostShown is the number of worse scenarios that a terminal shows, and whose failures are attributed.
const mostShown = 10

// addWorse notes that a claim is true of a scenario, as the given pairs of it show. The most telling measure of a
// scenario supplies its example.
func (r *Result) addWorse(cl claim, pairs []*Pair) {
	row := cl.row(pairs)
	w := Worse{
		Scenario: row.Scenario, Seed: row.Seed, Cause: row.Example.New.Failures[cl.measure],
		Evidence: fmt.Sprintf("worse with %d of %d seeds", row.Worse, row.Runs),
		example:  row.Example, measure: cl.measure, rank: verdict.About(cl.measure).Rank,
	}
	if row.Runs == 1 {
		w.Evidence = "worse with its one seed"
	}
	if cl.cost != nil {
		w.Cause = fmt.Sprintf("%s: %s, was %s", cl.cost.Title, cl.cost.Format(row.New), cl.cost.Format(row.Old))
		w.rank++
	}
	i := slices.IndexFunc(r.Worse, func(old Worse) bool { return old.Scenario == w.Scenario })
	if i < 0 {
		i, r.Worse = len(r.Worse), append(r.Worse, w)
	}
	measures := append(r.Worse[i].Measures, cl.measure)
	if w.rank < r.Worse[i].rank {
		r.Worse[i] = w
	}
	r.Worse[i].Measures = measures
}

// A postponed is a scenario that may break a check which is known to be broken in another.
type postponed struct {
	claim
	Case
}

// completeWorse tests the postponed scenarios, and names the bugs behind the first failures. That changes no verdict,
// so it comes last and has a budget of its own.
func (c *comparison) completeWorse(ctx context.Context) error {
	r := c.result
	c.Budget = max(c.Budget, r.Events) + c.Budget/4
	for _, p := range c.postponed {
		c.Progress("trying fresh seeds for " + p.Name)
		switch f, fresh, err := c.testScenario(ctx, p.claim, p.Case); {
		case errors.Is(err, errBudget):
			r.MoreMayBeWorse = true
		case err != nil:
			return err
		case f == confirmed:
			r.addWorse(p.claim, fresh)
		}
	}
	c.Budget = r.Events + c.Budget/10
	for i := range min(len(r.Worse), mostShown) {
		w := &r.Worse[i]
		if !c.NameBugs || len(w.example.New.Failures) == 0 {
			continue
		}
		counts, err := c.countBugs(ctx, c.New, []Case{w.example.Case.attributed()})
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			w.Cause += fmt.Sprintf("; the fix of %s removes that (%s)", name, attribution.Named(name).Title)
		}
	}
	return nil
}
