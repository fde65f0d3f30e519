// Package suite has the scenarios on which algorithms are compared by default: drills, the fixed scenarios of the
// baseline, and generated ones. Each has a name from which it can be made again, so an example needs no file.
package suite

import (
	"strconv"
	"strings"
	"sync"

	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/drill"
	"gyre/scenarios/generate"
	"gyre/sim"
)

// DefaultSize is the number of generated scenarios with which the suite takes 60% of compare.DefaultBudget.
const DefaultSize = 450

const drillPrefix, generatedPrefix = "drill-", "generated-"

// Drill returns the n-th drill, counting from 1.
func Drill(n sim.Seed) compare.Case {
	d := drill.FromSeed(n)
	c := compare.NewCase(drillPrefix+n.String(), compare.Drill, d.Plan)
	c.Limits = d.Limits()
	return c
}

// Generated returns the n-th generated scenario, counting from 1.
func Generated(n sim.Seed) compare.Case {
	return compare.NewCase(generatedPrefix+n.String(), compare.Generated, generate.Plan(n, generate.Config{SDKs: true}))
}

var fixed = sync.OnceValue(func() (all []compare.Case) {
	list, err := baseline.Scenarios(nil)
	sim.Assert(err == nil, "built-in scenarios: %v", err)
	for _, s := range list {
		if !s.IsDrills() {
			all = append(all, compare.NewCase(s.Name, compare.Fixed, s.Plan))
		}
	}
	return all
})

// Cases returns size generated scenarios, two thirds as many drills, and all fixed scenarios. The kinds take turns.
func Cases(size int) (all []compare.Case) {
	rest := fixed()
	for n := range max(size, len(rest)) {
		if n < len(rest) {
			all = append(all, rest[n])
		}
		if n < size*2/3 {
			all = append(all, Drill(sim.Seed(n+1)))
		}
		if n < size {
			all = append(all, Generated(sim.Seed(n+1)))
		}
	}
	return all
}

// Lookup returns the scenario with a name.
func Lookup(name string) (c compare.Case, ok bool) {
	for prefix, nth := range map[string]func(sim.Seed) compare.Case{drillPrefix: Drill, generatedPrefix: Generated} {
		digits, hasPrefix := strings.CutPrefix(name, prefix)
		if n, err := strconv.ParseUint(digits, 10, 32); hasPrefix && err == nil && n > 0 {
			return nth(sim.Seed(n)), true
		}
	}
	for _, c := range fixed() {
		if c.Name == name {
			return c, true
		}
	}
	return c, false
}
