package runreport

import (
	"iter"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"gyre/internal/parallel"
	"gyre/internal/ziti/campaign/fuzz"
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
		o.Record = true // for CrossCheck, which would otherwise repeat the run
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
			// Find the causes of the violations, and let a second checker (porcupine) verify any about linearizability.
			r.Outcome = r.Explain().CrossCheck()
		}
		return r
	})
}
