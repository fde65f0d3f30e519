package explanation

import "slices"

// cycleLength is the largest number of events that can repeat as a whole.
const cycleLength = 8

// fold replaces each series of events that directly repeats itself by its first round, whose events get a count and the
// time of their last repetition. So no event moves past another one that is not part of the series.
//
// The event that violates is one of the anchors, or else one of the last instant. These are never folded. fold returns
// the new indexes of the anchors.
func fold(events []event, anchors []int) (folded []event, moved []int) {
	isFoldable := func(i int) bool {
		return i < len(events) && events[i].exact < events[len(events)-1].exact && !slices.Contains(anchors, i)
	}
	for i := 0; i < len(events); {
		length, rounds := 1, 1
		for n := 1; n <= cycleLength && isFoldable(i+n-1); n++ {
			end := i + n
			for isFoldable(end) && events[end].Text == events[end-n].Text && events[end].Actor == events[end-n].Actor {
				end++
			}
			if r := (end - i) / n; r > 1 && r*n > rounds*length {
				length, rounds = n, r
			}
		}
		if slices.Contains(anchors, i) {
			moved = append(moved, len(folded))
		}
		for k, e := range events[i : i+length] {
			e.repeats, e.last = rounds-1, events[i+k+(rounds-1)*length].At
			folded = append(folded, e)
		}
		i += rounds * length
	}
	return folded, moved
}
