package baseline

import (
	"fmt"
	"maps"
	"slices"

	"gyre/internal/ziti/campaign/compare"
)

// ChangesSince compares b with an older recording, in the groups of runs that both have.
func (b *Baseline) ChangesSince(old *Baseline) []compare.Row {
	var groups []compare.Group
	add := func(g Group, before, now compare.Summary) {
		if before.Runs > 0 && now.Runs > 0 {
			groups = append(groups, compare.Group{Name: g.String(), Old: before, New: now})
		}
	}
	for _, kind := range slices.Sorted(maps.Keys(b.Generated)) {
		add(Group{Kind: kind}, old.Generated[kind].summary(nil), b.Generated[kind].summary(nil))
	}
	for _, e := range b.Entries {
		if before := old.Entry(e.Hash); before != nil {
			add(Group{Scenario: e.Name}, before.Seeds.summary(before.Usual), e.Seeds.summary(e.Usual))
			add(Group{Scenario: e.Name, Varied: true}, before.Variations.summary(nil), e.Variations.summary(nil))
		}
	}
	return compare.Recorded(groups)
}

// summary leaves out the signs of costs, since each recording has its own idea of what is usual.
func (t Tally) summary(usual map[string]int) compare.Summary {
	failures := maps.Clone(t.Hits)
	maps.DeleteFunc(failures, func(sign string, _ int) bool { return CostOf(sign) != nil })
	return compare.Summary{Runs: t.Runs, Failures: failures, Costs: usual}
}

// DroppedSince names each group of runs that an older recording has and b lacks, with the reason.
func (b *Baseline) DroppedSince(old *Baseline) (all []string) {
	const tooLong = "%s: a run now takes more than %d events, so campaigns no longer check it"
	for _, e := range old.Entries {
		switch i := slices.IndexFunc(b.Entries, func(now Entry) bool { return now.Name == e.Name || now.Hash == e.Hash }); {
		case i < 0:
			all = append(all, e.Name+": it is not among the fixed scenarios")
		case e.Seeds.Runs > 0 && b.Entries[i].Seeds.Runs == 0:
			all = append(all, fmt.Sprintf(tooLong, e.Name, largeEvents))
		case e.Variations.Runs > 0 && b.Entries[i].Variations.Runs == 0:
			all = append(all, fmt.Sprintf(tooLong, Group{Scenario: e.Name, Varied: true}, variedEvents))
		}
	}
	return all
}
