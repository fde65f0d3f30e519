package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/campaign/rate"
	"gyre/internal/cli"
)

// A Summary is all that is left of the runs of one scenario, or one kind of them, once they have been recorded.
type Summary struct {
	Runs     int
	Failures map[string]int // the number of runs, by check
	Costs    map[string]int // the usual amounts
}

// A Group is the same runs in two recordings.
type Group struct {
	Name     string
	Old, New Summary
}

// Recorded compares two recordings. It cannot make fresh runs, so what has got worse without being significant is
// unclear. A row has the figures of one group, which is its Scenario, and its note names all the groups that differ.
// Better, Worse and Runs count groups.
func Recorded(groups []Group) (rows []Row) {
	var pairs []*Pair
	for _, g := range groups {
		pairs = append(pairs, &Pair{Case{Name: g.Name}, g.Old.against(g.New), g.New.against(g.Old)})
	}
	for _, c := range claimsAbout(pairs) {
		var decisive, others []Group
		for i, g := range groups {
			if c.vote(pairs[i]) > 0 && c.isClearIn(g, pairs[i]) {
				decisive = append(decisive, g)
			} else if c.vote(pairs[i]) > 0 {
				others = append(others, g)
			}
		}
		isClear := decisive != nil || c.tally(pairs).isSignificant()
		if !isClear && (others == nil || !c.isWorse) {
			continue
		}
		row, all := c.row(pairs), append(decisive, others...)
		row.Example, row.Scenario, row.Note = nil, all[0].Name, c.describe(all)
		row.Old, row.New = c.amountIn(all[0].Old), c.amountIn(all[0].New)
		if !isClear {
			row.Verdict = Unclear
		}
		rows = append(rows, row)
	}
	SortRows(rows)
	return rows
}

func (s Summary) count(check string) rate.Count {
	return rate.Count{Hits: s.Failures[check], Runs: s.Runs}
}

// against returns s as an observation that fails the checks which s fails more often than other does.
func (s Summary) against(other Summary) Observation {
	o := Observation{Failures: map[string]string{}, Costs: map[string]uint64{}}
	for _, check := range slices.AppendSeq(slices.Collect(maps.Keys(s.Failures)), maps.Keys(other.Failures)) {
		if s.count(check).OddsExceed(other.count(check), 1) {
			o.Failures[check] = ""
		} else {
			o.Holds = append(o.Holds, check)
		}
	}
	for name, amount := range s.Costs {
		o.Costs[name] = uint64(amount)
	}
	return o
}

// isClearIn reports whether one group is enough evidence for the claim. Its counts do not say which runs belong
// together, so they get Fisher's test.
func (c claim) isClearIn(g Group, p *Pair) bool {
	if c.cost != nil {
		c.margin = wideMargin
		return c.vote(p) > 0
	}
	before, after := g.Old.count(c.measure), g.New.count(c.measure)
	return min(before.PValue(after), after.PValue(before)) < significance
}

func (c claim) amountIn(s Summary) uint64 {
	if c.cost != nil {
		return uint64(s.Costs[c.measure])
	}
	return uint64(s.Failures[c.measure])
}

// describe names the groups that support the claim: all that are worse, or a few that are better.
func (c claim) describe(groups []Group) string {
	var parts []string
	for _, g := range groups {
		before, after := g.Old.count(c.measure).String(), g.New.count(c.measure).String()
		if c.cost != nil {
			before, after = c.cost.Format(c.amountIn(g.Old)), c.cost.Format(c.amountIn(g.New))
		}
		parts = append(parts, fmt.Sprintf("%s (%s, was %s)", g.Name, after, before))
	}
	if !c.isWorse {
		return cli.Few(parts)
	}
	return strings.Join(parts, ", ")
}
