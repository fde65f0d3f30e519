package runreport

import (
	"iter"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/advice"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// runMemory is what one run may take before the collector works more often.
const runMemory = 800 << 20

// PlayAll runs a scenario with each of the options in parallel, and yields the explained results in order. If
// checkDeterminism is set, each run is repeated and compared. Unless GOMEMLIMIT is set, PlayAll also sets the
// process's soft memory limit.
func PlayAll(plan *plan.Plan, options []play.Options, checkDeterminism bool) iter.Seq[Run] {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(runMemory * int64(min(len(options), runtime.GOMAXPROCS(0))))
	}
	return parallel.Each(len(options), func(i int) (r Run) {
		o, start := options[i], time.Now()
		o.Record = true // for porcupine, which would otherwise repeat the run
		r.Outcome, r.Err = play.Run(plan, o)
		if r.Err == nil && checkDeterminism {
			r.Diverged = fuzz.CheckDeterminism(r.Outcome, func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
				second := o
				second.Forks = 0
				second.Observers = nil // The caller's observers must see only the first run.
				if watch != nil {
					second.Observers = []sim.Observer[model.Msg]{watch}
				}
				return play.Run(plan, second)
			})
		}
		r.Wall = time.Since(start)
		if r.Err == nil {
			r.Outcome = judge.Confirmed(r.Outcome)
		}
		return r
	})
}

// Execute makes the runs of the report. The first of them, as many as were requested, become r.Runs, and the others
// r.Others. With r.Seeds, it first counts the results of all those seeds, and then makes each run with the seed of its
// gravest result, so that every seed has a say in the exit code and the files. watch is called before the runs are
// made, and its result after that.
func (r *Report) Execute(all []play.Options, requested int, watch func([]play.Options) (stop func())) error {
	r.planned, r.examples = all, map[runKey]*Report{}
	r.trials = judge.NewTrials()
	r.prepareAdvice()
	defer r.Live.Clear()
	if r.Seeds.Count > 0 {
		r.rates = &rates{Seeds: Seeds{First: r.Seeds.First}, byRun: make([][]tally, len(all))}
		if err := r.countSeeds(r.Seeds.Count, r.Seeds.Count); err != nil {
			return err
		}
		r.Live.Clear()
		for run := range all {
			all[run].Seed = new(r.rates.gravest(run).seed)
		}
	}
	stop := watch(all)
	runs := slices.Collect(PlayAll(r.Plan, all, r.Twice))
	stop()
	for _, run := range runs {
		if run.Err != nil {
			return run.Err
		}
		run.Trials = r.trials
		r.Add(run)
	}
	runs = r.Runs
	r.Runs, r.Others = runs[:requested:requested], runs[requested:]
	if !r.checksExpectations() && !r.Update { // Expectations record what the checks say.
		copy(runs, slices.Collect(parallel.Each(len(runs), func(i int) Run { return r.evaluate(i, runs[i]) })))
	}
	for i, run := range runs {
		r.notePass(i, run)
		r.adviser.Learn(run.Outcome, all[i].Set)
	}
	if r.Sample {
		return r.sample()
	}
	return nil
}

// prepareAdvice creates the adviser, and makes the verdicts of the planned runs describe what happens from the first
// step on. Expectations and saved failures have recorded the verdicts on the whole run, and keep those.
func (r *Report) prepareAdvice() {
	r.adviser = &advice.Adviser{Plan: r.Plan, FirstSeed: r.Plan.Seed, Events: r.planned[0].Events, Trials: r.trials}
	r.advised = map[*play.Outcome]advice.Advice{}
	if r.Seeds.Count > 0 {
		r.adviser.FirstSeed = r.Seeds.First
	}
	if r.mainProperty() == "" {
		r.adviser.Focus = firstStep(r.Plan)
	}
	for i := range r.planned {
		r.planned[i].Focus = r.adviser.Focus
	}
}
