package campaign

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/report/ci"
	"gyre/internal/safefile"
	"gyre/sim"
)

// ReadHistory merges the journals of all shards in a corpus directory into one history, in seed order. It returns
// nil if no seed has finished.
func ReadHistory(dir string) (*ci.History, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "campaign*.journal"))
	if err != nil || len(paths) == 0 {
		return nil, err
	}
	var all []seedRecord
	strategy := ""
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, safefile.Reason(err))
		}
		j, err := parseJournal(path, text)
		if err != nil {
			return nil, err
		}
		strategy = j.header.Strategy
		all = append(all, j.seeds...)
	}
	slices.SortStableFunc(all, func(a, b seedRecord) int { return cmp.Compare(a.Seed, b.Seed) })
	if len(all) == 0 {
		return nil, nil
	}
	return buildHistory(strategy, all), nil
}

// buildHistory computes, from journal records in seed order, the coverage curve, the first seed of each bucket,
// and each strategy's share of seeds, new transitions and findings.
func buildHistory(strategy string, seeds []seedRecord) *ci.History {
	h := &ci.History{}
	for _, s := range Strategies()[1:] {
		h.Strategies = append(h.Strategies, ci.Share{Name: s[0]})
	}
	reached, found := map[int]bool{}, map[verdict.Bucket]int{}
	for n, e := range seeds {
		name, _ := strategyOf(strategy, e.Seed)
		i := slices.IndexFunc(h.Strategies, func(s ci.Share) bool { return s.Name == name })
		if i < 0 { // of a strategy that there is no more
			h.Strategies, i = append(h.Strategies, ci.Share{Name: name}), len(h.Strategies)
		}
		s := &h.Strategies[i]
		s.Seeds++
		for _, t := range e.New {
			if !reached[t] {
				reached[t] = true
				s.Reached++
			}
		}
		h.Reached = append(h.Reached, len(reached))
		for _, b := range e.Buckets {
			at, known := found[b]
			if !known {
				at = len(h.Found)
				found[b] = at
				h.Found = append(h.Found, ci.First{Bucket: b, Seed: n + 1})
				s.Found++
			}
			h.Found[at].Runs++
		}
	}
	h.Strategies = slices.DeleteFunc(h.Strategies, func(s ci.Share) bool { return s.Seeds == 0 })
	return h
}

// strategyOf returns the strategy that generates the scenario of a seed, and the random stream for that strategy's
// further choices.
func strategyOf(strategy string, seed sim.Seed) (string, sim.Stream) {
	s := seed.Stream("strategy")
	if strategy == "portfolio" {
		strategy = portfolio[s.Below(uint64(len(portfolio)))]
	}
	return strategy, s
}
