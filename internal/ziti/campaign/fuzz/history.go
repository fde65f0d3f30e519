package fuzz

import (
	"cmp"
	"path/filepath"
	"slices"

	"gyre/internal/campaign"
	"gyre/internal/ziti/campaign/attribution"
	"gyre/internal/ziti/campaign/corpus"
)

// ReadHistory merges the journals (progress logs) of all shards of the campaign in a corpus directory into one history,
// in seed order. It returns nil if no seed has finished.
func ReadHistory(dir string) (*campaign.History, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "campaign*.journal"))
	if err != nil || len(paths) == 0 {
		return nil, err
	}
	var all []seedRecord
	var h header
	for _, path := range paths {
		j, err := ReadJournal(path)
		if err != nil {
			return nil, err
		}
		h = j.header
		j.dropCompanions()
		all = append(all, j.seeds...)
	}
	slices.SortStableFunc(all, func(a, b seedRecord) int { return cmp.Compare(a.Seed, b.Seed) })
	if len(all) == 0 {
		return nil, nil
	}
	return buildHistory(&h, all), nil
}

// dropCompanions removes the violations for which the recording of another finding stands.
func (j *Journal) dropCompanions() {
	var causes []string
	for _, f := range j.findings {
		if e, err := corpus.Read(filepath.Join(filepath.Dir(j.Path), f.File)); err == nil { // It may have been moved.
			causes = append(causes, corpus.Companions(e)...)
		}
	}
	isCompanion := func(v attribution.Violation) bool { return slices.Contains(causes, v.Cause()) }
	for i := range j.seeds {
		j.seeds[i].Violations = slices.DeleteFunc(j.seeds[i].Violations, isCompanion)
	}
}

// buildHistory summarizes a campaign's journal records, given in seed order, for its report: how coverage (the
// number of state transitions reached) grew, which seed first hit each cause, and how many
// seeds, new transitions and findings each generation strategy contributed.
func buildHistory(head *header, seeds []seedRecord) *campaign.History {
	h := &campaign.History{}
	for _, nameAndText := range Strategies()[1:] { // the first, portfolio, only delegates to the others
		h.Strategies = append(h.Strategies, campaign.StrategyShare{Name: nameAndText[0]})
	}
	reached, indexByCause := map[int]bool{}, map[string]int{}
	for n, record := range seeds {
		name, _ := strategyOf(head.Strategy, head.Busy, head.Hosts, record.Seed)
		share := shareOfStrategy(h, name)
		share.Seeds++
		// A transition was new to its own shard of the campaign, but another shard may have reached it earlier.
		for _, transition := range record.New {
			if !reached[transition] {
				reached[transition] = true
				share.Reached++
			}
		}
		h.Reached = append(h.Reached, len(reached))

		// h.Found has an entry for each cause, with the number of seeds that it took to find it.
		counted := map[string]bool{} // a cause counts once for a run, however many properties it breaks
		for _, v := range record.Violations {
			if counted[v.Cause()] {
				continue
			}
			counted[v.Cause()] = true
			at, known := indexByCause[v.Cause()]
			if !known {
				at = len(h.Found)
				indexByCause[v.Cause()] = at
				h.Found = append(h.Found, campaign.FirstFinding{Bucket: v.Labelled(), Seed: n + 1})
				share.Found++
			}
			h.Found[at].Runs++
		}
	}
	h.Strategies = slices.DeleteFunc(h.Strategies, func(share campaign.StrategyShare) bool { return share.Seeds == 0 })
	return h
}

// shareOfStrategy returns the entry of h.Strategies with the given name. It adds one if the journal names a strategy
// that this release does not have.
func shareOfStrategy(h *campaign.History, name string) *campaign.StrategyShare {
	i := slices.IndexFunc(h.Strategies, func(share campaign.StrategyShare) bool { return share.Name == name })
	if i < 0 {
		i = len(h.Strategies)
		h.Strategies = append(h.Strategies, campaign.StrategyShare{Name: name})
	}
	return &h.Strategies[i]
}
