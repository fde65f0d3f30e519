package gotest

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/shard"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/endtoend"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/longtest"
)

// adder is a package whose function Add retries only under some schedules.
const adder = `package p

import (
	"sync"
	"sync/atomic"
)

var Dirty bool

func Add(n *atomic.Int32) {
	for old := n.Load(); !n.CompareAndSwap(old, old+1); old = n.Load() {
		// retry
	}
	// end
}

func Twice(f func()) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(f)
	wg.Wait()
}
`

const adderTests = `package p

import (
	"sync/atomic"
	"testing"
)

func TestAdd(t *testing.T) {
	var n atomic.Int32
	Twice(func() { Add(&n) })
}

func TestOther(t *testing.T) {
	var n atomic.Int32
	Twice(func() { n.Add(1) })
	if Dirty {
		t.Error("dirty")
	}
}
`

// enterAdder commits the package adder. It returns a function that makes replacements in that, and searches it.
func enterAdder(t *testing.T) func(change func(*Config), replacements ...string) *Result {
	longtest.BeforeMerge(t, "it builds several versions of a module")
	endtoend.Test(t)
	fakebin.EnterModule(t, "m", map[string]string{"a.go": adder, "a_test.go": adderTests})
	base := commitAsBase(t)
	return func(change func(*Config), replacements ...string) *Result {
		check.Must(t, rewrite("a.go", strings.NewReplacer(replacements...).Replace(adder)))
		r, _ := runSearch(t, func(c *Config) {
			c.Base, c.Count, c.Budget, c.Timing = base, 60, search.DefaultBudget, finding.TimingOff
			if change != nil {
				change(c)
			}
		})
		return r
	}
}

func seedsByTest(r *Result) map[string]uint64 {
	seeds := map[string]uint64{}
	for _, t := range r.Passed {
		seeds[t.Name] = t.Seeds
	}
	return seeds
}

func TestOnlyAffectedTestsGetSeedsAndThePassIsCachedForItsBase(t *testing.T) {
	run, cache := enterAdder(t), t.TempDir()
	cached := func(c *Config) { c.CacheDir = cache }
	edit := []string{"// end", "const unused = 1; _ = unused"}
	r := run(cached, edit...)
	check.Equal(t, "seeds", seedsByTest(r), map[string]uint64{"TestAdd": 60, "TestOther": 0})
	check.Equal(t, "affected and unaffected", []int{r.Affected, r.Unaffected(), r.Cached()}, []int{1, 1, 0})
	r = run(cached, edit...)
	check.Equal(t, "again", []int{r.Affected, r.Unaffected(), r.Cached()}, []int{1, 1, 2})

	check.Must(t, exec.Command("git", strings.Fields("-c user.name=a -c user.email=a@b commit --allow-empty -qm next")...).Run())
	next, err := gitbase.Find(t.Context(), "HEAD")
	check.Must(t, err)
	defer next.Close()
	check.Equal(t, "cached for another base", run(func(c *Config) { c.CacheDir, c.Base = cache, next }, edit...).Cached(), 0)
	r = run(func(c *Config) { c.CacheDir, c.Base = cache, nil }, edit...)
	check.Equal(t, "seeds without a base", seedsByTest(r), map[string]uint64{"TestAdd": 60, "TestOther": 60})
}

func TestUnaffectedTestStillMeetsWhatAnAffectedOneLeavesBehind(t *testing.T) {
	longtest.AtNight(t, "it searches a change and its base")
	r := enterAdder(t)(nil, "// retry", "Dirty = true") // Only some schedules do that.
	check.Equal(t, "outcome", r.Outcome(), cli.Violated)
	check.Equal(t, "victim", r.Details[0].Tests[0].Name, "TestOther")
	check.Equal(t, "the report of a search that fails", r.Reach, nil)
}

func TestWhoeverAsksForMoreThanTheDefaultSearchGetsItForEveryTest(t *testing.T) {
	for name, change := range map[string]func(*Config){
		"default": func(*Config) {}, "seeds": func(c *Config) { c.Budget = 0 }, "for": func(c *Config) { c.For = time.Minute },
		"shard": func(c *Config) { c.Whole.Shard = shard.Shard{Index: 1, Count: 2} }, "all": func(c *Config) { c.All = true },
		"accept": func(c *Config) { c.Accept = "reason" }, "types": func(c *Config) { c.Types = true },
	} {
		c := &Config{Budget: search.DefaultBudget}
		change(c)
		check.Equal(t, name, c.sparesUnaffected(), name == "default")
	}
}

func TestGreenSearchListsTheChangedStatementsThatNoScheduleReaches(t *testing.T) {
	run := enterAdder(t)
	edit := []string{"// retry", "_ = old", "// end", "if n == nil {\npanic(1)\n}"}
	named := func(c *Config) { c.Budget = 0 }
	r := run(named, edit...)
	check.Must(t, r.Reach.Err)
	check.Equal(t, "changed", r.Reach.Changed, 3)
	check.Equal(t, "unreached", len(r.Reach.Unreached) == 1 && r.Reach.Unreached[0].Code == "panic(1)", true)

	// The search itself is the one that it would be without a base.
	plain := run(func(c *Config) { c.Budget, c.Base = 0, nil }, edit...)
	same := func(t runner.Test) [2]uint64 { return [2]uint64{t.Seeds, uint64(t.Interleavings)} }
	check.Equal(t, "runs", r.Runs, plain.Runs)
	check.Equal(t, "seeds and interleavings", same(r.Passed[0]), same(plain.Passed[0]))
	status, err := exec.Command("git", "status", "--porcelain").Output()
	check.Must(t, err)
	check.Equal(t, "changes", string(status), " M a.go\n")
}

func TestStatementThatOnlyASavedScheduleReachesCountsAsReached(t *testing.T) {
	longtest.AtNight(t, "it builds several versions with counters of coverage")
	run := enterAdder(t)
	alone := func(c *Config) { c.Run, c.Budget = "TestAdd", 0 }
	check.Equal(t, "outcome with the bug", run(alone, "// retry", "panic(1)").Outcome(), cli.Violated)
	// This seed does not retry.
	oneSeed := func(c *Config) { c.Run, c.Budget, c.Count = "TestAdd", 0, 1 }
	check.Equal(t, "unreached", len(run(oneSeed, "// retry", "_ = old").Reach.Unreached), 0)
	check.Must(t, os.RemoveAll("testdata"))
	check.Equal(t, "unreached without the schedule", len(run(oneSeed, "// retry", "_ = old").Reach.Unreached), 1)
}
