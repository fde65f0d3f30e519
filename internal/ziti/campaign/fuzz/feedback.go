package fuzz

import (
	"slices"
	"sync"

	"gyre/internal/harness"
	"gyre/internal/zitibase/survey"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// feedback is what later seeds learn from earlier ones: the state transitions that have been reached, and the scenarios
// that reached them first. Workers call only poolFor.
type feedback struct {
	coverage []survey.Coverage // by algorithm
	pool     pool
	// skipsTwins keeps the scenarios with twins out of the pool. The generator lets a twin run only while nothing else
	// happens. A mutation may let it run at the start, when no controller can tell which process is the router.
	skipsTwins bool

	mutex sync.Mutex
	pools map[uint64]pool // the pool that the seeds of an epoch see
	// keepBefore is the first epoch whose pool is dropped when it is over. The seeds before it may have to run again.
	keepBefore uint64
}

// poolFor returns the scenarios that the n-th seed of the shard may mutate.
func (f *feedback) poolFor(n uint64) pool {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.pools[n/harness.Epoch]
}

// cover adds the transitions that the runs of a seed have reached, and returns the new ones. As in the journal, one
// number encodes both the algorithm and the transition.
func (f *feedback) cover(runs []*algorithmRun) (added []int) {
	for _, run := range runs {
		run.coverage.Each(func(transition int) {
			if f.coverage[run.algorithm].Add(transition) {
				added = append(added, run.algorithm*survey.Transitions+transition)
			}
		})
	}
	return added
}

// restoreCoverage adds transitions that cover has returned in an earlier run of the campaign.
func (f *feedback) restoreCoverage(added []int) {
	for _, covered := range added {
		if algorithm := covered / survey.Transitions; covered >= 0 && algorithm < len(f.coverage) {
			f.coverage[algorithm].Add(covered % survey.Transitions)
		}
	}
}

// learn offers p, the scenario of the n-th seed, to the pool.
//
// After the last seed of an epoch it gives the workers a copy of the newest scenarios in the pool. Workers may have
// begun the next epoch already, so the copy is for the one after that. What a seed mutates thus does not depend on how
// far ahead the workers are.
func (f *feedback) learn(n uint64, record *seedRecord, p *plan.Plan) {
	if record.isWorthMutating() && (p.Twins == nil || !f.skipsTwins) {
		f.pool = append(f.pool, p)
	}
	if !endsEpoch(n) {
		return
	}
	f.pool = f.pool[max(0, len(f.pool)-poolMax):]
	f.mutex.Lock()
	defer f.mutex.Unlock()
	epoch := n / harness.Epoch
	f.pools[epoch+2] = slices.Clone(f.pool)
	if epoch >= f.keepBefore {
		delete(f.pools, epoch)
	}
}

func endsEpoch(n uint64) bool { return n%harness.Epoch == harness.Epoch-1 }

// isDerived reports whether the scenario of a seed may depend on earlier seeds. The first two epochs have no pool.
func (c *Config) isDerived(seed sim.Seed) bool {
	strategy, _ := c.strategyOf(seed)
	return strategy == "coverage" && uint64(seed-c.First)/uint64(max(c.Shards, 1)) >= 2*harness.Epoch
}
