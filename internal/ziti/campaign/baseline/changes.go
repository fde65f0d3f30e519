package baseline

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// ChangesSince returns a line for each group of runs whose verdicts or costs differ from those in an older recording.
// Changed verdicts come first.
func (b *Baseline) ChangesSince(old *Baseline) []string {
	var verdicts, costs []string
	add := func(list *[]string, g Group, changes []string) {
		if len(changes) > 0 {
			*list = append(*list, g.String()+": "+strings.Join(changes, "; "))
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(b.Generated)) {
		if before, ok := old.Generated[kind]; ok {
			add(&verdicts, Group{Kind: kind}, b.Generated[kind].changesSince(before))
		}
	}
	for _, e := range b.Entries {
		if before := old.Entry(e.Hash); before != nil {
			add(&verdicts, Group{Scenario: e.Name}, e.Seeds.changesSince(before.Seeds))
			add(&verdicts, Group{Scenario: e.Name, Varied: true}, e.Variations.changesSince(before.Variations))
			add(&costs, Group{Scenario: e.Name}, e.costsSince(before))
		}
	}
	return append(verdicts, costs...)
}

// changesSince leaves out the signs of costs, since each recording has its own idea of what is usual.
func (t Tally) changesSince(before Tally) (changes []string) {
	signs := slices.AppendSeq(slices.Collect(maps.Keys(t.Hits)), maps.Keys(before.Hits))
	slices.Sort(signs)
	for _, sign := range slices.Compact(signs) {
		if CostOf(sign) == nil && t.count(sign) != before.count(sign) {
			changes = append(changes, fmt.Sprintf("%s in %s runs, was %s", sign, t.count(sign), before.count(sign)))
		}
	}
	return changes
}

func (e *Entry) costsSince(before *Entry) (changes []string) {
	for _, name := range slices.Sorted(maps.Keys(e.Usual)) {
		if e.Usual[name] != before.Usual[name] {
			changes = append(changes, fmt.Sprintf("usual %s %d, was %d", name, e.Usual[name], before.Usual[name]))
		}
	}
	return changes
}
