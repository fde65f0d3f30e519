package campaign

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"gyre/checker/verdict"
	"gyre/internal/safefile"
	"gyre/sim"
)

// History says how a campaign went, as its journals tell. A campaign with several shards has a journal for each.
type History struct {
	Reached    []int // transitions that were known after each seed
	Found      []First
	Strategies []Share // in the order of Strategies
}

// First is the first finding of a bucket.
type First struct {
	Bucket verdict.Bucket
	Seed   int // number of seeds until then, this one included
	Runs   int // that violated it in the whole campaign
}

// Share is what the plans of one strategy gave.
type Share struct {
	Name    string
	Seeds   int
	Reached int // transitions that no seed before had reached
	Found   int // buckets
}

// ReadHistory reads the journals in a corpus folder. It returns nothing if there are none.
func ReadHistory(dir string) (*History, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "campaign*.journal"))
	if err != nil || len(paths) == 0 {
		return nil, err
	}
	var all []entry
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
		strategy = j.head.Strategy
		all = append(all, j.seeds...)
	}
	slices.SortStableFunc(all, func(a, b entry) int { return cmp.Compare(a.Seed, b.Seed) })
	if len(all) == 0 {
		return nil, nil
	}
	return history(strategy, all), nil
}

func history(strategy string, seeds []entry) *History {
	h := &History{}
	for _, s := range Strategies()[1:] {
		h.Strategies = append(h.Strategies, Share{Name: s[0]})
	}
	reached, found := map[int]bool{}, map[verdict.Bucket]int{}
	for n, e := range seeds {
		name, _ := strategyOf(strategy, e.Seed)
		i := slices.IndexFunc(h.Strategies, func(s Share) bool { return s.Name == name })
		if i < 0 { // of a strategy that there is no more
			h.Strategies, i = append(h.Strategies, Share{Name: name}), len(h.Strategies)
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
				h.Found = append(h.Found, First{Bucket: b, Seed: n + 1})
				s.Found++
			}
			h.Found[at].Runs++
		}
	}
	h.Strategies = slices.DeleteFunc(h.Strategies, func(s Share) bool { return s.Seeds == 0 })
	return h
}

// strategyOf returns the strategy that draws the plan of a seed, and the stream that goes on drawing.
func strategyOf(strategy string, seed sim.Seed) (string, sim.Stream) {
	s := seed.Stream("strategy")
	if strategy == "portfolio" {
		strategy = portfolio[s.Below(uint64(len(portfolio)))]
	}
	return strategy, s
}
