package campaign

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"gyre/checker/verdict"
	"gyre/harness"
	"gyre/internal/parallel"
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
	Twice    uint64 // plays that were repeated to check determinism
	Unknown  uint64 // plays without a verdict for some property
	Skipped  uint64 // plays in which a directive could not be carried out
	Shared   uint64 // violations that were ignored because Config.Holds shares them
	Drawn    generate.Distribution
	Coverage []int // abstract transitions reached, by algorithm
	Curve    []int // transitions reached by all algorithms together, after each epoch

	Findings []*Finding // new ones, ordered by seed
	Known    map[verdict.Bucket]uint64
	Files    map[verdict.Bucket]string // a file for each known bucket
	Resumed  uint64                    // seeds that an earlier run of the campaign had finished

	Wall        time.Duration // of this run
	Interrupted bool
	Diverged    string // how a repeated play differed; empty if none did
}

// News returns the number of findings that the model still has.
func (r *Result) News() int {
	n := 0
	for _, f := range r.Findings {
		if !f.Gone {
			n++
		}
	}
	return n
}

// Finding is a violation whose bucket no corpus file had before.
type Finding struct {
	Bucket verdict.Bucket
	Seed   sim.Seed
	Plan   *plan.Plan // shrunk, if Shrunk is set
	Text   string     // what happened, when it was found
	Drawn  int        // directives before it was shrunk
	Shrunk bool       // no smaller plan was found, or the budget is used up
	File   string     // in the corpus; empty if there is none
	Count  uint64     // runs with this violation
	Gone   bool       // an earlier run found it, and the model does not violate it any more

	Diagram string            // of the dispute, in Mermaid; empty if there is none
	Entry   *corpusfile.Entry // as it was last saved; nil if it was not
}

// played is the run of a seed's plan with one algorithm.
type played struct {
	outcome  *play.Outcome
	buckets  []verdict.Bucket // violations
	seen     generate.Coverage
	shared   int // violations that were ignored, see Config.Holds
	again    bool
	diverged string
}

// work is a seed, its plan and the runs of the plan.
type work struct {
	seed  sim.Seed
	plan  *plan.Plan
	plays []*played
	err   error
}

// runner is a running campaign. Its fields belong to whoever takes a result or reports a finding: one at a time. See
// harness.Hunt. Only the configuration and the pools are shared with those who play.
type runner struct {
	config  *Config
	hunt    harness.Hunt[work]
	result  *Result
	known   map[verdict.Bucket]bool
	mine    map[verdict.Bucket]*Finding
	files   map[string]corpus.File   // in the corpus folder when the campaign was resumed, by name
	earlier map[verdict.Bucket]saved // what an earlier run has found
	seen    []generate.Coverage
	pool    pool
	corpus  *store
	start   time.Time
	closed  bool  // further results are ignored
	wrong   error // of shrinking

	mutex sync.Mutex
	pools map[uint64]pool // the pool that the seeds of an epoch see
}

// Run runs a campaign. It returns an error if something is wrong with the configuration or the corpus. Interruptions,
// findings and nondeterminism are in the result.
func Run(ctx context.Context, c Config) (*Result, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	r := &runner{
		config: &c, known: map[verdict.Bucket]bool{}, mine: map[verdict.Bucket]*Finding{},
		files: map[string]corpus.File{},
		seen:  make([]generate.Coverage, len(c.Algorithms)), pools: map[uint64]pool{},
		start: time.Now(),
		result: &Result{
			Known: map[verdict.Bucket]uint64{}, Files: map[verdict.Bucket]string{}, Coverage: make([]int, len(c.Algorithms)),
		},
	}
	if c.Count > 0 {
		r.result.Total = c.total()
	}
	if c.Corpus != "" {
		if err := r.open(); err != nil {
			return nil, err
		}
		defer r.corpus.close()
	}
	err := r.run(ctx)
	if r.corpus != nil && err == nil && !r.result.Interrupted {
		err = r.corpus.end()
	}
	r.result.Wall = time.Since(r.start)
	return r.result, err
}

// run plays the seeds that are left.
func (r *runner) run(ctx context.Context) error {
	shrink := ctx // shrinking may continue a little longer than the campaign
	if r.config.For > 0 {
		timed, cancel := context.WithTimeoutCause(ctx, r.config.For, errEnough)
		defer cancel()
		ctx = timed
		timed, cancel = context.WithTimeoutCause(shrink, r.config.For+r.config.Grace(), errEnough)
		defer cancel()
		shrink = timed
	}
	var failed error
	r.hunt.Play = r.playSeed
	r.hunt.Take = func(n uint64, w work) (more bool) {
		failed = r.take(shrink, n, w)
		return failed == nil && !r.closed
	}
	r.hunt.Count = r.config.total()
	if r.hunt.Count == 0 { // there are more shards than seeds
		r.hunt.Stop()
	}
	r.catchUp(shrink)
	parallel.Run(ctx, &r.hunt, r.config.Workers)
	if ctx.Err() != nil && !errors.Is(context.Cause(ctx), errEnough) {
		r.result.Interrupted = true
	}
	return errors.Join(failed, r.wrong)
}

var errEnough = errors.New("the time is over")

// Grace returns how long a campaign may continue after For, to shrink its last findings.
func (c *Config) Grace() time.Duration { return min(c.For/5, 20*time.Second) }

// playSeed draws the plan of a seed and plays it with each algorithm.
func (r *runner) playSeed(n uint64) work {
	r.mutex.Lock()
	p := r.pools[n/harness.Epoch]
	r.mutex.Unlock()
	w := work{seed: r.config.seed(n)}
	w.plan = r.config.plan(w.seed, p)
	for _, a := range r.config.Algorithms {
		q, err := r.config.playOne(w.plan, a, w.seed)
		if err != nil {
			w.err = err
			return w
		}
		w.plays = append(w.plays, q)
	}
	return w
}

// playOne plays a plan with the short cuts of campaigns, and explains what it violates.
func (c *Config) playOne(p *plan.Plan, a model.Algorithm, seed sim.Seed) (*played, error) {
	lot := seed.Stream("twice/" + a.Name)
	q := &played{again: c.Twice && lot.Chance(1, sample)}
	o := play.Options{Algorithm: a, Events: c.Events, Lean: true, Hush: true, NoDigest: !q.again}
	o.LateDigest = c.Corpus != "" // what is stored needs a digest
	scout := generate.NewScout(p)
	watched := o
	watched.Observers = []sim.Observer[model.Msg]{scout}
	out, err := c.play(p, watched)
	if err != nil {
		return nil, err
	}
	if q.again {
		q.diverged = c.again(out, o)
		out.Digest = 0 // it is not that of the whole run
	}
	violated := out.Violated()
	own, err := c.dropShared(p, out, violated)
	if err != nil {
		return nil, err
	}
	q.outcome, q.seen, q.shared = out, scout.Seen, len(violated)-len(own)
	if len(own) > 0 {
		found := out.Explain(own...)
		q.outcome, q.buckets = found.Outcome, found.Buckets
	}
	return q, nil
}

// again plays a run another time, with etcd's raft. So the sample shows whether runs repeat, and whether the lean raft
// is right. If further plays are needed, the two take turns.
func (c *Config) again(first *play.Outcome, o play.Options) string {
	return Again(first, func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
		o.Lean, o.Observers = !o.Lean, nil
		if watch != nil {
			o.Observers = []sim.Observer[model.Msg]{watch}
		}
		return c.play(first.Plan, o)
	})
}

// dropShared returns the violated properties without those that the comparison algorithm, Config.Holds, also violates
// with the same plan, or for which it has no verdict. Faults stay.
func (c *Config) dropShared(p *plan.Plan, o *play.Outcome, violated []string) ([]string, error) {
	if c.Holds.Name == "" || o.Fault != nil || len(violated) == 0 {
		return violated, nil
	}
	base, err := c.play(p, play.Options{Algorithm: c.Holds, Events: c.Events, NoDigest: true, Lean: true, Hush: true})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(violated), func(property string) bool {
		status := base.Report.Verdict(property).Status
		return base.Fault != nil || status == verdict.Violated || status == verdict.Unknown
	}), nil
}
