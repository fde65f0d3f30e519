package runreport

import (
	"iter"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"time"

	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/doubt"
	"gyre/internal/ziti/campaign/fuzz"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/study/advice"
	"gyre/internal/zitibase/steering"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// runMemory is what one run may take before the collector works more often.
const runMemory = 800 << 20

// PlayAll runs a scenario with each of the options in parallel, and yields the explained results in order. If
// checkDeterminism is set, each run is repeated and compared. Unless GOMEMLIMIT is set, PlayAll also sets the
// process's soft memory limit. Options may have both Hush and Reconfirm: see runAndReconfirm.
func PlayAll(plan *plan.Plan, options []play.Options, checkDeterminism bool) iter.Seq[Run] {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(runMemory * int64(min(len(options), runtime.GOMAXPROCS(0))))
	}
	return parallel.Each(len(options), func(i int) (r Run) {
		o, start := options[i], time.Now()
		r.Outcome, r.Err = runAndReconfirm(plan, o)
		if r.Err == nil && checkDeterminism {
			r.Diverged = fuzz.CheckDeterminism(r.Outcome, func(watch sim.Observer[model.Msg]) (*play.Outcome, error) {
				second := o
				second.Forks, second.Record = 0, true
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

// runAndReconfirm makes a run that porcupine and the doubts need not repeat. A run that is to be continued after a
// missed deadline cannot skip its idle end. Few miss one, so with Hush the run is first made without a continuation.
func runAndReconfirm(p *plan.Plan, o play.Options) (*play.Outcome, error) {
	watched := func(o play.Options) (*play.Outcome, error) {
		o.Record, o.Observers = true, slices.Concat(o.Observers, doubt.Observers(p))
		return play.Run(p, o)
	}
	if o.Hush && o.Reconfirm {
		short := o
		short.Reconfirm = false
		outcome, err := watched(short)
		if err != nil || !outcome.Report.Reconfirms() {
			return outcome, err
		}
		o.Lean = true
	}
	return watched(o)
}

// takeShortcuts gives the planned runs the options that save time and change no verdict, as far as nothing shows the
// digest or the events of a run. The requested runs keep etcd's raft.
func (r *Report) takeShortcuts(requested int) {
	for i := range r.planned {
		o := &r.planned[i]
		isShown := i < requested && (r.Verbose || r.JSON)
		isWatched := o.Observers != nil || o.Measure || o.Forks > 0 || steering.Of(o).Order != nil
		if !isShown && !isWatched && !r.Twice && o.Events == 0 {
			o.NoDigest, o.Hush, o.Lean = true, true, i >= requested
		}
	}
}

// Execute makes the runs of the report. The first of them, as many as were requested, become r.Runs, and the others
// r.Others. If the report counts several seeds, each run has the seed of its gravest result in the end, so that every
// seed has a say in the exit code and the files. watch is called before runs are made, and its result after that.
func (r *Report) Execute(all []play.Options, requested int, watch func([]play.Options) (stop func())) error {
	r.planned, r.examples = all, map[runKey]*Report{}
	r.trials = judge.NewTrials()
	r.prepareAdvice()
	r.takeShortcuts(requested)
	defer r.limitAdvice()
	defer r.Live.Clear()
	runs := make([]Run, len(all))
	r.Runs, r.Others = runs[:requested:requested], runs[requested:]
	var err error
	switch {
	case r.Seeds.Count > 0:
		r.rates = &rates{Seeds: Seeds{First: r.Seeds.First}, byRun: make([][]tally, len(all))}
		err = r.countSeeds(r.Seeds.Count, r.Seeds.Count)
	case r.Sample: // The first seed is usually the one to show. Observers must wait until that is certain.
		first := slices.Clone(all)
		for run := range first {
			first[run].Observers = nil
		}
		if err = r.makeRuns(runs, first, watch); err == nil {
			err = r.sample()
		}
	}
	if err != nil {
		return err
	}
	r.Live.Clear()
	for run := 0; run < len(all) && r.rates != nil; run++ {
		all[run].Seed = new(r.seedToShow(run))
	}
	for run := range all {
		if runs[run].Outcome != nil && (runs[run].Seed != *all[run].Seed || all[run].Observers != nil) {
			runs[run] = Run{}
		}
	}
	if err := r.makeRuns(runs, all, watch); err != nil {
		return err
	}
	return r.compareWithExpectations()
}

// makeRuns fills the empty elements of runs, each with the options of the same index.
func (r *Report) makeRuns(runs []Run, all []play.Options, watch func([]play.Options) (stop func())) error {
	var missing []int
	var options []play.Options
	for i := range runs {
		if runs[i].Outcome == nil {
			missing, options = append(missing, i), append(options, all[i])
		}
	}
	if missing == nil {
		return nil
	}
	stop := watch(options)
	var made []Run
	for run := range PlayAll(r.Plan, options, r.Twice) {
		made = append(made, run)
		r.isInterrupted() // There is now a result to lose. The other runs go on, because the report compares them all.
	}
	stop()
	for n, run := range made {
		if run.Err != nil {
			return run.Err
		}
		run.Trials = r.trials
		runs[missing[n]] = run
	}
	made = slices.Collect(parallel.Each(len(made), func(n int) Run { return r.evaluate(missing[n], runs[missing[n]]) }))
	for n, i := range missing {
		runs[i] = made[n]
		r.notePass(i, runs[i])
		r.adviser.Learn(runs[i].decision(), all[i].Set)
	}
	return nil
}

// limitAdvice keeps the work for advice in proportion to that for the verdict, unless the report is verbose.
func (r *Report) limitAdvice() {
	if r.Verbose {
		return
	}
	var events uint64
	for _, o := range r.all() {
		if o.Outcome != nil {
			events += o.Events
		}
	}
	if r.rates != nil {
		events = max(events, r.rates.events)
	}
	r.adviser.Budget = advice.QuickBudget(r.Plan, events)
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
