package campaign

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"gyre/checker/verdict"
	"gyre/harness"
	finding "gyre/internal/finding/byline"
	"gyre/internal/parallel"
	"gyre/internal/ziti/attribution"
	"gyre/internal/ziti/corpus"
	"gyre/model"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// Result is the outcome of a campaign so far.
type Result struct {
	Seeds    uint64 // finished
	Total    uint64 // of this shard; 0 if there is no end
	Plays    uint64
	Events   uint64
	Virtual  sim.Duration
	Twice    uint64 // runs that were repeated to check determinism
	Unknown  uint64 // runs without a verdict for some property
	Skipped  uint64 // runs in which a directive could not be carried out
	Shared   uint64 // violations that were ignored because Config.Holds shares them
	Drawn    generate.Distribution
	Coverage []int // abstract transitions reached, by algorithm
	Curve    []int // transitions reached by all algorithms together, after each epoch

	Findings []*Finding      // new ones, ordered by seed
	Known    []*KnownFinding // ordered by cause
	Ledger   finding.Ledger  // has the states of both, once the campaign has ended
	Resumed  uint64          // seeds that an earlier run of the campaign had finished

	Wall        time.Duration // of this run
	Interrupted bool
	Diverged    string // how a repeated run differed; empty if none did

	violated map[[2]string]bool // by algorithm and property
}

// News returns the number of findings that fail the campaign.
func (r *Result) News() int {
	n := 0
	for _, f := range r.Ledger.Findings() {
		if f.Fails {
			n++
		}
	}
	return n
}

// Finding is a cause that was not known before the campaign.
type Finding struct {
	attribution.Violation // the first one that had this cause

	Seed   sim.Seed
	Plan   *plan.Plan // shrunk, if Shrunk is set
	Text   string     // what happened, when it was found
	Drawn  int        // directives before it was shrunk
	Shrunk bool       // no smaller scenario was found, or the budget is used up
	File   string     // in the corpus; empty if there is none
	Count  uint64     // runs in which it occurred
	Gone   bool       // an earlier run found it, and the model does not violate it any more

	Diagram string            // of the dispute, in Mermaid; empty if there is none
	Entry   *corpusfile.Entry // as it was last saved; nil if it was not
	// Accepted is why a finding of an earlier run of the campaign has become known since, or empty.
	Accepted string

	replay finding.Replay // says whether a finding that is gone is fixed
	story  []string       // the description with which its scenario was generated
}

// An algorithmRun is the run of one seed's scenario with one algorithm.
type algorithmRun struct {
	outcome    *play.Outcome
	violations []attribution.Violation
	coverage   generate.Coverage
	shared     int // violations that were ignored, see Config.Holds
	repeated   bool
	diverged   string
}

// A seedResult holds the scenario of a seed and its run with each algorithm.
type seedResult struct {
	seed sim.Seed
	plan *plan.Plan
	runs []*algorithmRun
	err  error
}

// A runner is the state of a running campaign. harness.Hunt serializes the callbacks that collect results and
// report findings, and only they access the fields. Workers share just config, which is read-only, and pools,
// which mutex guards.
type runner struct {
	config    *Config
	hunt      harness.Hunt[seedResult]
	result    *Result
	known     corpus.Known
	findings  map[string]*Finding      // by cause
	files     map[string]corpus.File   // the corpus files when the campaign was resumed, by name
	journaled map[string]findingRecord // the findings restored from the journal, by cause
	coverage  []generate.Coverage
	pool      pool
	corpus    *store
	start     time.Time
	closed    bool  // further results are ignored
	shrinkErr error // errors from shrinking and saving findings

	mutex sync.Mutex
	pools map[uint64]pool // the pool that the seeds of an epoch see
}

// Run runs a fuzzing campaign: it generates a scenario from each seed, runs it, and saves and shrinks the failures. It
// returns an error if something is wrong with the configuration or the corpus. Interruptions, findings and
// nondeterminism are in the result.
func Run(ctx context.Context, c Config) (*Result, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	r := newRunner(&c)
	if c.Count > 0 {
		r.result.Total = c.seedsInShard()
	}
	if c.Corpus != "" {
		if err := r.openCorpus(); err != nil {
			return nil, err
		}
		defer r.corpus.close()
	}
	err := r.run(ctx)
	if r.corpus != nil && err == nil && !r.result.Interrupted {
		err = r.corpus.markEnded()
	}
	r.result.Wall = time.Since(r.start)
	// Even after an error, mark each finding so far as new, known or fixed.
	err = errors.Join(err, r.settleStates())
	return r.result, err
}

func newRunner(c *Config) *runner {
	return &runner{
		config: c, findings: map[string]*Finding{}, files: map[string]corpus.File{}, pools: map[uint64]pool{},
		coverage: make([]generate.Coverage, len(c.Algorithms)), start: time.Now(),
		result: &Result{Coverage: make([]int, len(c.Algorithms)), violated: map[[2]string]bool{}},
	}
}

// run runs the remaining seeds on the workers until they are done, the time limit passes or ctx is canceled.
// Shrinking may outlast the time limit by Config.Grace.
func (r *runner) run(ctx context.Context) error {
	shrinkCtx := ctx
	if r.config.For > 0 {
		var cancelSearch, cancelShrinking context.CancelFunc
		ctx, cancelSearch = context.WithTimeoutCause(ctx, r.config.For, errTimeLimit)
		defer cancelSearch()
		shrinkCtx, cancelShrinking = context.WithTimeoutCause(shrinkCtx, r.config.For+r.config.Grace(), errTimeLimit)
		defer cancelShrinking()
	}
	var collectErr error
	// hunt is the parallel search: it calls Play on the workers, and Take with each result in seed order.
	r.hunt.Play = r.runSeed
	r.hunt.Take = func(n uint64, result seedResult) (more bool) {
		collectErr = r.collect(shrinkCtx, n, result)
		return collectErr == nil && !r.closed // collect closes a campaign that is to stop early
	}
	r.hunt.Count = r.config.seedsInShard()
	if r.hunt.Count == 0 { // there are more shards than seeds
		r.hunt.Stop()
	}
	r.recheckFindings(shrinkCtx) // A resumed campaign first checks and shrinks its earlier findings.
	parallel.Run(ctx, &r.hunt, r.config.Workers)
	if ctx.Err() != nil && !errors.Is(context.Cause(ctx), errTimeLimit) {
		r.result.Interrupted = true
	}
	return errors.Join(collectErr, r.shrinkErr)
}

var errTimeLimit = errors.New("time limit reached")

// Grace returns how long a campaign may continue after For, to shrink its last findings.
func (c *Config) Grace() time.Duration { return min(c.For/5, 20*time.Second) }

// runSeed generates the scenario of the shard's n-th seed and runs it with each algorithm. Workers call it
// concurrently.
func (r *runner) runSeed(n uint64) seedResult {
	r.mutex.Lock()
	// Each epoch (fixed-size group of seeds) has its own pool of scenarios to mutate.
	mutationPool := r.pools[n/harness.Epoch]
	r.mutex.Unlock()
	result := seedResult{seed: r.config.seed(n)}
	result.plan = r.config.planFor(result.seed, mutationPool)
	for _, a := range r.config.Algorithms {
		run, err := r.config.runAlgorithm(result.plan, a, result.seed)
		if err != nil {
			result.err = err
			return result
		}
		result.runs = append(result.runs, run)
	}
	return result
}

// runAlgorithm runs scenario p with one algorithm (a modeled release), and returns the coverage that the run reached
// and its violations with their causes. With Config.Twice, a sample of the runs is repeated to check determinism.
func (c *Config) runAlgorithm(p *plan.Plan, a model.Algorithm, seed sim.Seed) (*algorithmRun, error) {
	rng := seed.Stream("twice/" + a.Name)
	run := &algorithmRun{repeated: c.Twice && rng.Chance(1, recheckEvery)}
	options := play.Options{
		Algorithm: a, Events: c.Events,
		// For speed, use the lightweight raft and skip idle heartbeats.
		Lean: true, Hush: true,
		// Hashing all events into a digest is slow. Do it at once only to compare the run with its repetition, and later
		// only for a failure that is saved.
		NoDigest: !run.repeated, LateDigest: c.Corpus != "",
	}
	coverageObserver := generate.NewScout(p)
	watched := options
	watched.Observers = []sim.Observer[model.Msg]{coverageObserver}
	out, err := c.runPlan(p, watched)
	if err != nil {
		return nil, err
	}
	if run.repeated {
		run.diverged = c.repeatRun(out, options)
		out.Digest = 0 // A run without the shortcuts has another digest, so this one must not be saved.
	}

	// Drop the violations that the baseline algorithm has too, and find the bug behind each of the others.
	violated := out.Violated()
	notInBaseline, err := c.dropShared(p, out, violated)
	if err != nil {
		return nil, err
	}
	run.outcome, run.coverage, run.shared = out, coverageObserver.Seen, len(violated)-len(notInBaseline)
	if len(notInBaseline) > 0 {
		run.outcome, run.violations = attribution.Violations(out, notInBaseline, c.runTrial)
	}
	return run, nil
}

// runTrial runs a trial of an attribution within the campaign's limit of events.
func (c *Config) runTrial(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	o.Events = c.Events
	return c.runPlan(p, o)
}

// repeatRun repeats a run with etcd's raft in place of the lean one, which checks both determinism and that the
// two implementations agree. If more runs are needed to locate a difference, they alternate. It returns "" if the
// runs match.
func (c *Config) repeatRun(first *play.Outcome, o play.Options) string {
	return CheckDeterminism(first, func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
		o.Lean, o.Observers = !o.Lean, nil
		if watch != nil {
			o.Observers = []sim.Observer[model.Msg]{watch}
		}
		return c.runPlan(first.Plan, o)
	})
}

// dropShared removes from violated, the properties that run o of scenario p has violated, those that do not tell its
// algorithm from the baseline algorithm (Config.Holds). It runs the baseline in the same scenario, and removes each
// property that this violates too or leaves undecided. Nothing is removed if there is no baseline, or if o ended in an
// internal fault.
func (c *Config) dropShared(p *plan.Plan, o *play.Outcome, violated []string) ([]string, error) {
	if c.Holds.Name == "" || o.Fault != nil || len(violated) == 0 {
		return violated, nil
	}
	baseline, err := c.runPlan(p, play.Options{
		Algorithm: c.Holds, Events: c.Events,
		NoDigest: true, Lean: true, Hush: true, // shortcuts that make the run faster
	})
	if err != nil {
		return nil, err
	}
	mayBeShared := func(property string) bool {
		status := baseline.Report.Verdict(property).Status
		return baseline.Fault != nil || status == verdict.Violated || status == verdict.Unknown
	}
	return slices.DeleteFunc(slices.Clone(violated), mayBeShared), nil
}
