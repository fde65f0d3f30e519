package campaign

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/checker"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Config says what a campaign does.
type Config struct {
	Algorithms []model.Algorithm
	Holds      model.Algorithm // if it has a name: violations that it shares in the same plan are ignored
	First      sim.Seed
	Count      uint64        // seeds, of all shards together; 0 is no limit
	For        time.Duration // wall time; 0 is no limit
	Shard      int           // from 1 to Shards; 0 is all
	Shards     int
	Workers    int
	Strategy   string
	Scenario   *plan.Plan // if set, plans are mutations of this scenario
	Generate   generate.Config
	Set        []string // settings of every plan, as name=value
	Corpus     string   // folder for findings; if empty, nothing is saved
	Known      []string // more files and folders with known findings; they are not written to
	Resume     bool
	Flags      []string // flags of the command, which the journal keeps for Resume
	StopFirst  bool     // stop at the first new finding
	Shrink     int      // most plays to shrink a finding; 0 is the shrinker's own limit, negative does not shrink
	Events     uint64
	Twice      bool // play one run in twenty another time, and end the campaign if they differ

	// Found is called for each new finding, Progress after each seed, and Note with what is wrong but ends nothing. Each
	// may be nil.
	Found    func(f *Finding)
	Progress func(r *Result)
	Note     func(text string)

	sites    []generate.Site // of Scenario, for a sweep
	stories  []*plan.Plan    // scenarios to mutate
	excluded string          // name of a built-in scenario that is not used

	play func(p *plan.Plan, o play.Options) (*play.Outcome, error) // play.Run, except in tests
}

// Strategies returns the names of the strategies, with a description of each.
func Strategies() [][2]string {
	return [][2]string{
		{"portfolio", "all of the others, by lot"},
		{"uniform", "every plan is drawn afresh"},
		{"coverage", "plans that reached new states are changed a little"},
		{"priority", "every link direction has its own latency, and some change on the way (PCT)"},
		{"stories", "the built-in scenarios, and those of known bugs, are changed a little"},
		{"sweep", "a crash before and after each effect, a stale answer to each request, each message lost; " +
			"of the scenario each in turn, else of generated plans one each"},
	}
}

// sample is how many runs there are for one that is played twice.
const sample = 20

// check validates the configuration and fills in defaults.
func (c *Config) check() error {
	if len(c.Algorithms) == 0 {
		return fmt.Errorf("a campaign needs an algorithm")
	}
	names := []string{}
	for _, s := range Strategies() {
		names = append(names, s[0])
	}
	if c.Strategy == "" {
		c.Strategy = names[0]
	}
	if !slices.Contains(names, c.Strategy) {
		return fmt.Errorf("unknown strategy %q (have %s)", c.Strategy, strings.Join(names, ", "))
	}
	if c.Shards == 0 {
		c.Shard, c.Shards = 1, 1
	}
	if c.Shard < 1 || c.Shard > c.Shards {
		return fmt.Errorf("shard %d/%d: the first number goes from 1 to the second", c.Shard, c.Shards)
	}
	itself := func(a model.Algorithm) bool { return a.Name == c.Holds.Name }
	if c.Holds.Name != "" && slices.ContainsFunc(c.Algorithms, itself) {
		return fmt.Errorf("%s cannot hold where it fails: compare it with another algorithm", c.Holds.Name)
	}
	if c.play == nil {
		c.play = reusing(new(sync.Pool))
	}
	if c.Scenario != nil {
		c.Scenario = c.with(c.Scenario)
	}
	if err := c.prepare(); err != nil {
		return err
	}
	c.Workers = max(1, c.Workers)
	return nil
}

// reusing returns play.Run with the memory of runs that have ended.
func reusing(pool *sync.Pool) func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	pool.New = func() any { return new(checker.Memory) }
	return func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		o.Memory = pool.Get().(*checker.Memory)
		defer pool.Put(o.Memory)
		return play.Run(p, o)
	}
}

// prepare loads what the strategy starts from.
func (c *Config) prepare() error {
	switch {
	case c.Strategy == "stories" || c.Strategy == "portfolio":
		return c.loadStories()
	case c.Strategy == "sweep" && c.Scenario != nil:
		if err := c.survey(); err != nil {
			return err
		}
		if c.Count == 0 && c.For == 0 {
			c.Count = uint64(len(c.sites))
		}
	}
	return nil
}

// total returns the number of seeds in this shard.
func (c *Config) total() uint64 {
	if c.Count == 0 {
		return math.MaxUint64
	}
	mine := uint64(c.Shard - 1)
	if c.Count <= mine {
		return 0
	}
	return (c.Count-mine-1)/uint64(c.Shards) + 1
}

// seed returns the n-th seed of this shard.
func (c *Config) seed(n uint64) sim.Seed {
	return c.First + sim.Seed(n*uint64(c.Shards)+uint64(c.Shard-1))
}
