package program

import (
	"cmp"
	"fmt"
	"slices"

	"gyre/sim"
)

// contradiction returns the few operations on a key that no order explains by themselves, up to the answer that is
// wrong. What it leaves out makes no difference: an answer that others do not need, or a value that nobody has read.
func contradiction(all []operation, wrong *operation) []operation {
	const steps = 100_000 // that the judge may need; what it cannot decide stays
	left := slices.DeleteFunc(slices.Clone(all), func(o operation) bool {
		return o.key != wrong.key || o.call > wrong.end || !o.put && o.end > wrong.end
	})
	for size := len(left) / 2; size >= 1; size /= 2 {
		for to := len(left); to > 0; {
			from := max(0, to-size)
			fewer := slices.Concat(left[:from], left[to:])
			if legal, sure := linearizable(fewer, wrong.end, steps); complete(left, fewer) && !legal && sure {
				left = fewer
			}
			to = from
		}
	}
	slices.SortStableFunc(left, func(a, b operation) int {
		return cmp.Or(cmp.Compare(a.call, b.call), cmp.Compare(a.end, b.end))
	})
	return left
}

// complete reports whether whoever wrote a value that somebody has read is still among fewer operations.
func complete(all, fewer []operation) bool {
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

// lines writes operations for people.
func lines(all []operation) (text []string) {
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
