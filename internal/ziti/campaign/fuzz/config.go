package fuzz

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"gyre/checker"
	"gyre/internal/cli"
	"gyre/internal/shard"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/zitibase/steering"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Config configures a campaign.
type Config struct {
	Algorithms []model.Algorithm
	// Holds, if it has a name, is an algorithm to compare with. A violation that it also shows in the same scenario is
	// ignored.
	Holds    model.Algorithm
	First    sim.Seed
	Count    uint64        // Count is the number of seeds over all shards; 0 means no limit.
	For      time.Duration // wall time; 0 is no limit
	Shard    int           // from 1 to Shards; 0 is all
	Shards   int
	Workers  int
	Strategy string
	Scenario *plan.Plan // if set, all runs mutate this scenario
	Generate generate.Config
	Set      []string // settings of every scenario, as name=value
	// Corpus is the directory for findings. If it is empty, nothing is saved.
	Corpus string
	// Known lists more files and directories with known findings. They are only read.
	Known []string
	// Accept, unless it is empty, is the reason with which the findings in Corpus are accepted at the end.
	Accept    string
	Resume    bool
	NoJournal bool     // Corpus gets only the findings, so the campaign cannot be resumed
	Flags     []string // flags of the command, which the journal keeps for Resume
	StopFirst bool     // stop at the first new finding
	// Shrink limits the runs spent on shrinking one finding. 0 means the shrinker's default; negative disables
	// shrinking.
	Shrink int
	Events uint64
	// Twice repeats one run in twenty and ends the campaign if the two differ.
	Twice bool
	// Baseline, if set, says how often the newest release used to fail. What fails clearly more often is a new finding.
	Baseline *baseline.Baseline
	Depth    baseline.Depth // of the check of its fixed scenarios
	// Base is the earlier model. It is nil if the present one equals it or git lacks it, unless AgainstBase is set.
	Base judge.Base
	// AgainstBase excuses the new findings that Base has too.
	AgainstBase bool

	// Found is called for each new finding, Progress after each seed, and Note with each note. All may be nil.
	Found    func(f *Finding)
	Progress func(r *Result)
	Note     func(cli.Note)

	onlyRates     bool          // the runs are only counted for a baseline, so their evaluations need no further runs
	sites         []survey.Site // of Scenario, for a sweep
	extras        bool          // it was limited by time when it began: see hasExtras
	baseScenarios []*plan.Plan  // the built-in scenarios that the strategy "stories" mutates
	build         string        // identifies the running build of Gyre

	runPlan func(p *plan.Plan, o play.Options) (*play.Outcome, error) // play.Run, except in tests
}

// Strategies returns the names of the strategies, with a description of each.
func Strategies() [][2]string {
	return [][2]string{
		{"portfolio", "a random mix of the other strategies"},
		{"uniform", "generate every scenario from scratch"},
		{"coverage", "mutate scenarios that reached new states"},
		{"busy", "generate scenarios with repeated faults and steady calls and edits"},
		{"hosts", "generate scenarios in which several hosts share a service"},
		{"priority", "a random latency per link direction, changed at a few points (PCT)"},
		{"small", "every scenario of up to three steps on small clusters, the shortest first, and longer ones beside them"},
		{"stories", "mutate the built-in scenarios and those of known bugs"},
		{"sweep", "a crash before and after each effect, a stale answer to each request, each message lost; " +
			"each in turn for a given scenario, else one per generated scenario"},
	}
}

// One run in recheckEvery is repeated to check determinism.
const recheckEvery = 20

// validate checks the configuration, fills in defaults and loads the strategy's inputs.
func (c *Config) validate() error {
	if len(c.Algorithms) == 0 {
		return fmt.Errorf("a campaign needs an algorithm")
	}
	names := []string{}
	// Each strategy is a pair of name and description. The first one is the default.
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
		return fmt.Errorf("shard %d/%d: the first number must be between 1 and the second", c.Shard, c.Shards)
	}
	// Holds is the baseline that the algorithms are compared with, so it must not be one of them.
	itself := func(a model.Algorithm) bool { return a.Name == c.Holds.Name }
	if c.Holds.Name != "" && slices.ContainsFunc(c.Algorithms, itself) {
		return fmt.Errorf("%s cannot hold where it fails: compare it with another algorithm", c.Holds.Name)
	}
	if c.runPlan == nil {
		c.runPlan = pooledRun(new(sync.Pool))
	}
	if c.build == "" && c.Corpus != "" && !c.NoJournal {
		c.build = ownBuild()
	}
	if c.Scenario != nil {
		c.Scenario = c.applySettings(c.Scenario)
	}
	if err := c.prepareStrategy(); err != nil {
		return err
	}
	c.Workers, c.extras = max(1, c.Workers), c.For > 0
	return nil
}

// pooledRun returns a version of play.Run that recycles the checker's memory between runs.
func pooledRun(pool *sync.Pool) func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	pool.New = func() any { return new(checker.Memory) }
	return func(p *plan.Plan, o play.Options) (*play.Outcome, error) {
		memory := pool.Get().(*checker.Memory)
		defer pool.Put(memory)
		steering.Of(&o).Memory = memory
		return play.Run(p, o)
	}
}

// prepareStrategy loads the inputs of the strategy: the built-in scenarios to mutate, or the fault injection sites
// to sweep. Unless the user set a limit, a sweep gets one seed per site.
func (c *Config) prepareStrategy() error {
	switch {
	case c.Strategy == "stories" || c.Strategy == "portfolio": // Both mutate built-in scenarios.
		return c.loadBaseScenarios()
	case c.Strategy == "small" && (c.Scenario != nil || c.Generate.FaultFree || c.Generate.Without != nil):
		return fmt.Errorf("the strategy small tries every step: it takes no scenario, and leaves out no directive")
	case c.Strategy == "sweep" && c.Scenario != nil:
		if err := c.collectSites(); err != nil {
			return err
		}
		if c.Count == 0 && c.For == 0 {
			c.Count = uint64(len(c.sites))
		}
	}
	return nil
}

// Grace returns how long a campaign may continue after For, to shrink its last findings.
func (c *Config) Grace() time.Duration { return min(c.For/5, 20*time.Second) }

// remark passes a note on to the user.
func (c *Config) remark(kind cli.NoteKind, format string, args ...any) {
	if c.Note != nil {
		c.Note(cli.Remark(kind, format, args...))
	}
}

// algorithm returns the algorithm of the campaign that has the given name.
func (c *Config) algorithm(name string) (a model.Algorithm, ok bool) {
	i := slices.IndexFunc(c.Algorithms, func(a model.Algorithm) bool { return a.Name == name })
	if i < 0 {
		return a, false
	}
	return c.Algorithms[i], true
}

// runsVersionOf reports whether the campaign runs what a file was saved for. Several versions share an algorithm.
func (c *Config) runsVersionOf(e *corpusfile.Entry) bool {
	return slices.ContainsFunc(c.Algorithms, func(a model.Algorithm) bool { return a.FullName() == e.Label() })
}

func (c *Config) shard() shard.Shard { return shard.Shard{Index: c.Shard, Count: c.Shards} }

// seedsInShard returns the number of seeds in this shard, or MaxUint64 if there is no limit.
func (c *Config) seedsInShard() uint64 { return c.shard().Size(c.Count) }

// seed returns the n-th seed of this shard.
func (c *Config) seed(n uint64) sim.Seed { return c.shard().Seed(c.First, n) }

// Labels returns the names of the campaign's models or versions, as the user has written them.
func (c *Config) Labels() (names []string) {
	for _, a := range c.Algorithms {
		names = append(names, a.FullName())
	}
	return names
}
