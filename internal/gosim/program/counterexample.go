package program

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/sim"
)

// minimalCounterexample shrinks a non-linearizable history to a few operations on one key that are still not
// linearizable, ending with the operation bad. It removes chunks of decreasing size, as delta debugging does, but
// never the write of a value that a remaining read returned. The result is sorted by call time.
func minimalCounterexample(all []operation, bad *operation) []operation {
	const steps = 100_000 // checker budget per attempt; an undecided removal is not made
	// Other keys, later calls and reads that return later cannot have caused the violation.
	kept := slices.DeleteFunc(slices.Clone(all), func(o operation) bool {
		return o.key != bad.key || o.call > bad.end || !o.put && o.end > bad.end
	})
	for size := len(kept) / 2; size >= 1; size /= 2 {
		for to := len(kept); to > 0; {
			from := max(0, to-size)
			fewer := slices.Concat(kept[:from], kept[to:])
			if legal, sure := linearizable(fewer, bad.end, steps); keepsObservedWrites(kept, fewer) && !legal && sure {
				kept = fewer
			}
			to = from
		}
	}
	slices.SortStableFunc(kept, func(a, b operation) int {
		return cmp.Or(cmp.Compare(a.call, b.call), cmp.Compare(a.end, b.end))
	})
	return kept
}

// keepsObservedWrites reports whether a reduced history (fewer) still has every write that the full history (all) has
// for the values that the remaining reads returned. Without its write, a read would be wrong for a trivial reason.
func keepsObservedWrites(all, fewer []operation) bool {
	writes := func(of []operation, value string) (n int) {
		for _, o := range of {
			if o.put && o.value == value {
				n++
			}
		}
		return n
	}
	return !slices.ContainsFunc(fewer, func(o operation) bool {
		return !o.put && writes(all, o.value) != writes(fewer, o.value)
	})
}

// formatOperations renders operations for a failure report, one per line. An operation that never returned ends
// with "?".
func formatOperations(all []operation) (text []string) {
	for _, o := range all {
		end := o.end.String()
		if o.end == sim.Never {
			end = "?"
		}
		what := fmt.Sprintf("get %s returned %q", o.key, o.value)
		if o.put {
			what = fmt.Sprintf("put %s %q", o.key, o.value)
		}
		text = append(text, fmt.Sprintf("%s to %s  %s  %s", o.call, end, o.host, what))
	}
	return text
}
