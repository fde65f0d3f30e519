package compare

import (
	"context"
	"slices"
	"strings"

	"gyre/checker/verdict"
)

// CanBeWaived reports whether a design may break a check on purpose. A run that crashes or has no verdict says nothing
// about the other checks, so a waiver for that would cover them too.
func CanBeWaived(check string) bool { return check != verdict.Fault && check != Undecided }

// Tolerating returns the case whose drill passes over the given checks too.
func (c Case) Tolerating(checks ...string) Case {
	c.Tolerate = strings.Join(append(strings.Fields(c.Tolerate), checks...), " ")
	return c
}

// Waiving returns the side in which a waived check hides no other. A drill reports only its first failure, so it is run
// again without that check. The observation then has the failures of both runs.
func (s Side) Waiving(waived []string) Side {
	return func(ctx context.Context, cases []Case) ([]Observation, error) {
		all, err := s(ctx, cases)
		if err != nil {
			return nil, err
		}
		var again []Case
		var firsts []*Observation
		for i, o := range all {
			if slices.Contains(waived, o.Drill) && !slices.Contains(strings.Fields(cases[i].Tolerate), o.Drill) {
				again, firsts = append(again, cases[i].Tolerating(o.Drill)), append(firsts, &all[i])
			}
		}
		if again == nil {
			return all, nil
		}
		seconds, err := s.Waiving(waived)(ctx, again)
		for i, second := range seconds {
			*firsts[i] = second.withFailureOf(firsts[i])
		}
		return all, err
	}
}

// withFailureOf returns o with the failure of the drill in first, which the run of o has passed over.
func (o Observation) withFailureOf(first *Observation) Observation {
	o.Work += first.Work
	o.Holds = slices.DeleteFunc(o.Holds, func(check string) bool { return check == first.Drill })
	if o.Failures == nil { // JSON omits an empty map.
		o.Failures = map[string]string{}
	}
	o.Failures[first.Drill] = first.Failures[first.Drill]
	return o
}
