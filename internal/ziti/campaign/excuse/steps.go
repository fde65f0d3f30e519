package excuse

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/scenarios/plan"
	"gyre/sim"
)

// A group has the steps that are left out together: those that differ only in their times.
type group []plan.Directive

func (g group) String() string {
	text := sim.Duration(g[0].At).String() + " " + plan.Text(&g[0])
	if len(g) > 1 {
		text += fmt.Sprintf(" (%d times)", len(g))
	}
	return text
}

// groupsOf returns the steps of a scenario that first occur by some time, beginning with those that are most likely to
// excuse harm at that time: the most frequent, and then the latest.
func groupsOf(p *plan.Plan, by sim.Time) (all []group) {
	index := map[string]int{}
	for _, d := range p.Steps {
		text := plan.Text(&d)
		if _, ok := index[text]; !ok {
			index[text], all = len(all), append(all, nil)
		}
		all[index[text]] = append(all[index[text]], d)
	}
	all = slices.DeleteFunc(all, func(g group) bool { return g[0].At > by })
	slices.SortStableFunc(all, func(a, b group) int {
		return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(b[0].At, a[0].At))
	})
	return all
}

// without returns a scenario that lacks some steps, and lasts as long as p. p may have been shortened.
func without(p *plan.Plan, groups []group) *plan.Plan {
	type key struct {
		at   sim.Time
		text string
	}
	keyOf := func(d plan.Directive) key {
		d.For, d.Until = 0, 0
		return key{d.At, plan.Text(&d)}
	}
	leftOut := map[key]bool{}
	for _, d := range slices.Concat(groups...) {
		leftOut[keyOf(d)] = true
	}
	q := p.Clone()
	q.SettleAt = settleStart(p)
	q.Steps = slices.DeleteFunc(q.Steps, func(d plan.Directive) bool { return leftOut[keyOf(d)] })
	return q
}

// settleStart returns when the last step of a scenario has ended.
func settleStart(p *plan.Plan) sim.Time {
	start := p.SettleAt
	for _, d := range p.Steps {
		start = max(start, d.At.Add(d.For), d.Until)
	}
	return start
}
