package compare

import (
	"context"
	"strconv"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/sim"
)

// searchSizes searches scenarios whose text is a size up to 20, which each variation raises or lowers by one.
func searchSizes(t *testing.T, before, after func(size uint64, seed sim.Seed) Observation) *Worst {
	side := func(observe func(uint64, sim.Seed) Observation) Side {
		return func(_ context.Context, cases []Case) (all []Observation, _ error) {
			for _, c := range cases {
				size, _ := strconv.Atoi(c.Scenario)
				all = append(all, observe(uint64(size), c.Seed))
			}
			return all, nil
		}
	}
	worst, err := CostSearch{
		Old: side(before), New: side(after), Start: Case{Scenario: "2"}, Budget: 1_000_000,
		Vary: func(parent Case, seed sim.Seed) Case {
			size, _ := strconv.Atoi(parent.Scenario)
			return Case{Scenario: strconv.Itoa(min(max(size+int(seed%3)-1, 1), 20)), Seed: seed}
		},
	}.Run(t.Context())
	check.Must(t, err)
	return worst
}

func costing(refusals, writes, missing uint64) Observation {
	return Observation{Costs: map[string]uint64{"refusals": refusals, "writes": writes, "missing-ms": missing}}
}

func flatCosts(uint64, sim.Seed) Observation { return costing(1, 1, 1000) }

func TestCostSearchClimbsToTheWorstCountAndTime(t *testing.T) {
	worst := searchSizes(t, flatCosts, func(size uint64, _ sim.Seed) Observation { return costing(1<<size, 5, 4000) })
	var have [][3]any
	for _, r := range worst.Rises {
		have = append(have, [3]any{r.Measure, int(r.Old), int(r.New)})
	}
	check.Equal(t, "the rises", have, [][3]any{{"refusals", 1, 1 << 20}, {"missing-ms", 1000, 4000}})
}

func TestCostSearchReportsNoRiseThatIsDueToChance(t *testing.T) {
	withSeeds := func(remainder sim.Seed) func(uint64, sim.Seed) Observation {
		return func(_ uint64, seed sim.Seed) Observation {
			if seed%2 == remainder {
				return costing(1000, 1, 1000)
			}
			return costing(1, 1, 1000)
		}
	}
	worst := searchSizes(t, withSeeds(0), withSeeds(1))
	check.Equal(t, "the rises", len(worst.Rises), 0)
	check.Equal(t, "it has run scenarios", worst.Scenarios > 100, true)
}

func TestCostSearchCountsNoScenarioWhoseOldRunWasCut(t *testing.T) {
	cut := func(uint64, sim.Seed) Observation { return Observation{Cut: true} }
	worst := searchSizes(t, cut, flatCosts)
	check.Equal(t, "scenarios and rises", []int{worst.Scenarios, len(worst.Rises)}, []int{0, 0})
}
