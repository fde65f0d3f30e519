package fuzzreport

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/model"
)

// printBugs sums up the search of a version of OpenZiti: how many findings each bug has, and whether anything spins.
func (p *Printer) printBugs(r *fuzz.Result) {
	if !slices.ContainsFunc(p.Config.Algorithms, func(a model.Algorithm) bool { return a.Version != "" }) {
		return
	}
	if text := Bugs(r); text != "" {
		p.printField("bugs", "%s", text)
	}
	p.printField("spins", "%s", Spins(r))
}

// Bugs counts the failing findings of a campaign by their bugs, the most frequent first.
func Bugs(r *fuzz.Result) string {
	counts := map[string]int{}
	for _, f := range r.Findings {
		if state := r.Lookup(f.Cause()); state.Fails && state.SameAs == "" {
			counts[bugsOf(f)]++
		}
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(counts[b]-counts[a], strings.Compare(a, b))
	})
	for i, name := range names {
		names[i] = name + ": " + cli.Plural(counts[name], "finding")
	}
	return strings.Join(names, "; ")
}

func bugsOf(f *fuzz.Finding) string {
	var names []string
	for _, bug := range f.Advice.Bugs {
		names = append(names, bug.Name)
	}
	switch {
	case names == nil:
		return cmp.Or(f.Bug, "not named")
	case f.Advice.Bugs[0].Inferred != "":
		return "cause not confirmed (may be bug " + strings.Join(names, " or ") + ")"
	}
	return strings.Join(names, " and ")
}

// Spins says how many seeds of a campaign have a spin.
func Spins(r *fuzz.Result) string {
	seeds := cli.Plural(int(r.Seeds), "seed")
	if r.Spins == 0 {
		return "no spin in " + seeds
	}
	return fmt.Sprintf("a terminator spins in %d of %s", r.Spins, seeds)
}
