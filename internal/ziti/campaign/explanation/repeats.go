package explanation

import (
	"maps"
	"slices"
)

// Repeats says which findings are reported as one, given the failures of each by its ID. It maps the ID of a finding to
// that of the one which stands for it. An experiment must have shown that all of its failures have that one's guilty
// hunks, or else its documented bug.
func Repeats(byFinding map[string][]*Failure) map[string]string {
	var all []*Failure
	ids, leads := map[*Failure]string{}, map[*Failure]*Failure{}
	for _, id := range slices.Sorted(maps.Keys(byFinding)) {
		for _, f := range byFinding[id] {
			all, ids[f] = append(all, f), id
		}
	}
	for _, c := range Group(all) {
		for _, f := range c {
			if (f.Blame.IsKnown() || f.Bug != "") && f.hasCauseOf(c[0]) {
				leads[f] = c[0]
			}
		}
	}
	sameAs := map[string]string{}
	for id, failures := range byFinding {
		lead := leads[failures[0]]
		differs := func(f *Failure) bool { return leads[f] != lead }
		if lead != nil && ids[lead] != id && !slices.ContainsFunc(failures, differs) {
			sameAs[id] = ids[lead]
		}
	}
	return sameAs
}
