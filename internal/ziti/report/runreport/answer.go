package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/sim"
)

// This file has what every form of a report says alike: the rates, and the seed that decides the exit code.

// A rate says with how many seeds some versions have a result.
type rate struct {
	Result   string `json:"result"`
	Count    int    `json:"seeds"`
	Versions string `json:"versions"`
	Text     string `json:"text"`
}

// listRates returns a rate for each result and each number of seeds with which some versions have it, the most harmful
// first. A clean pass is listed only for the versions that have it with every seed. A single seed has no rates.
func (r *Report) listRates() (list []rate) {
	if r.EveryVersion != nil {
		return r.EveryVersion.listRates()
	}
	if r.rates == nil {
		return nil
	}
	for _, g := range r.groupByOutcome() {
		countOf := func(run int) int { return r.rates.find(run, g.Words).count }
		var counts []int
		for _, run := range g.runs {
			counts = append(counts, countOf(run))
		}
		slices.Sort(counts)
		for _, count := range slices.Backward(slices.Compact(counts)) {
			row := *g
			row.runs = slices.DeleteFunc(slices.Clone(g.runs), func(run int) bool { return countOf(run) != count })
			if versions := r.describeVersions(&row); versions != "" && (!g.isClean() || count == r.rates.Count) {
				versions = strings.TrimPrefix(r.withPinned(versions), "with ")
				text := fmt.Sprintf("%s with %d of %s: %s", g.Words, count, cli.Plural(r.rates.Count, "seed"), versions)
				list = append(list, rate{g.Words, count, versions, text})
			}
		}
	}
	return list
}

// decidingSeed returns the seed whose result is the exit code, and a sentence that says so.
func (r *Report) decidingSeed() (sim.Seed, string) {
	if r.EveryVersion != nil {
		return r.EveryVersion.decidingSeed()
	}
	if r.rates == nil {
		return r.Runs[0].Seed, ""
	}
	if r.checksExpectations() {
		seed := slices.MaxFunc(r.Runs, func(a, b Run) int { return cmp.Compare(a.Seed, b.Seed) }).Seed
		return seed, "Some seed must have each expected violation, and no seed may violate anything else."
	}
	worst, name := r.rates.gravest(0), r.nameOf(0)
	for run := range r.planned {
		if t := r.rates.gravest(run); byGravity(t, worst) > 0 {
			worst, name = t, r.nameOf(run)
		}
	}
	if worst.outcome == cli.Holds {
		return worst.seed, "Every seed counts for the exit code, and all pass."
	}
	return worst.seed, fmt.Sprintf("Every seed counts for the exit code. Seed %s decides it, in %s.", worst.seed, name)
}

// rateSentences returns the rates and the deciding seed for CI, or nil for a single seed.
func (r *Report) rateSentences() (sentences []string) {
	if r.rates == nil {
		return nil
	}
	for _, x := range r.listRates() {
		sentences = append(sentences, x.Text+".")
	}
	return append(sentences, r.describeSeeds())
}

func (r *Report) describeSeeds() string {
	_, decision := r.decidingSeed()
	return "Gyre has run " + cmp.Or(r.EveryVersion, r).rates.describe() + ". " + decision
}
