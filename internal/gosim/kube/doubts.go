package kube

import (
	"fmt"
	"slices"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube/protocol"
)

// Doubts returns a note for each owner whose highest number of children differs among the runs without faults. The
// check for extra children allows the highest of these, so it cannot see duplicates that need no fault. Likewise
// it returns one for the objects that end ready in only some of them, since their readiness is then not compared,
// and one for the fields whose values are left to chance.
func (r *Reference) Doubts() (notes []string) {
	for group, most := range r.peaks {
		if fewest := r.lowestPeaks[group]; fewest < most {
			notes = append(notes, fmt.Sprintf("without faults, the number of %s of %s reaches %d in one run and %d in "+
				"another; if it should not vary, the operator creates duplicates", group.resource, group.parent, fewest, most))
		}
	}
	slices.Sort(notes)
	unsteady := slices.DeleteFunc(unionOfKeys(r.readyRuns, nil), func(name string) bool {
		return r.readyRuns[name] == len(r.ends)
	})
	if len(unsteady) > 0 {
		notes = append(notes, "only some runs without faults end with "+cli.Few(unsteady)+" ready, so the operator has "+
			"a race that needs no fault")
	}
	if fields := r.varyingFields(); len(fields) > 0 {
		notes = append(notes, "these values differ among runs without faults, so only a check of your own (expect "+
			"succeeds) can tell whether they are right: "+cli.Few(fields))
	}
	return notes
}

// varyingFields returns the fields that all runs have at their end, with different values. It skips those of the
// cluster's own controllers.
func (r *Reference) varyingFields() (fields []string) {
	if len(r.ends) == 0 {
		return nil
	}
	ends := poolRandomNames(r.ends, nil)[:len(r.ends)]
	for _, name := range unionOfKeys(ends[0], nil) {
		if _, isSameSize := agreed(ends, func(s snapshot) int { return len(s[name]) }); !isSameSize {
			continue
		}
		var runs []map[string]string
		for _, end := range ends {
			runs = append(runs, end[name].values())
		}
		for _, path := range unionOfKeys(runs[0], nil) {
			_, isSame := agreed(runs, func(run map[string]string) string { return run[path] })
			isAbsent := func(run map[string]string) bool { return run[path] == "" }
			if !isSame && !slices.ContainsFunc(runs, isAbsent) && ends[0][name].writeOf(path).Writer.Role != protocol.Cluster {
				fields = append(fields, name+" "+path)
			}
		}
	}
	return fields
}
