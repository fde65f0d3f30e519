package blame

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"gyre/internal/gitbase"
)

// LimitVariable is the environment variable that gives an experiment a time limit in the place of its budget of work.
// With the value 0 there is no experiment.
const LimitVariable = "GYRE_BLAME_TIME"

// Work is counted in the unit of rerun.Version.Work.
const (
	defaultWork     = 5 * time.Minute // for all findings together
	buildWork       = 3 * time.Second
	failedBuildWork = buildWork / 6 // The compiler stops early, and nothing is linked.

	// maxTime is for builds and runs that take far longer than their work suggests.
	maxTime = 4 * defaultWork
)

// A budget decides when an experiment ends.
type budget struct {
	limit      time.Duration // by the clock
	countsWork bool          // the user has set no limit
	spent      atomic.Int64  // the work so far
	built      map[*gitbase.Subset]bool
	end        context.CancelCauseFunc
}

// newBudget returns the budget that the environment asks for. After an error, its limit is 0.
func newBudget() (*budget, error) {
	b := &budget{built: map[*gitbase.Subset]bool{}}
	text := os.Getenv(LimitVariable)
	if text == "" {
		b.limit, b.countsWork = maxTime, true
		return b, nil
	}
	limit, err := time.ParseDuration(text)
	if err != nil || limit < 0 {
		return b, fmt.Errorf("%s is %q, and not a duration such as 10m, or 0 for no experiment", LimitVariable, text)
	}
	b.limit = limit
	return b, nil
}

// start returns the context of the experiment, which ends with the budget.
func (b *budget) start(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, b.end = context.WithCancelCause(ctx)
	outOfTime := fmt.Errorf("the experiment has reached its limit of %v (%s sets another)", b.limit, LimitVariable)
	ctx, cancel := context.WithTimeoutCause(ctx, b.limit, outOfTime)
	return ctx, func() {
		cancel()
		b.end(nil)
	}
}

func (b *budget) spend(work time.Duration) { b.spent.Add(int64(work)) }

// spendOnBuild counts the build of a subset, which has ended with err. Each subset is compiled only once.
func (b *budget) spendOnBuild(s *gitbase.Subset, err error) {
	switch {
	case b.built[s]:
	case err != nil:
		b.spend(failedBuildWork)
	default:
		b.spend(buildWork)
	}
	b.built[s] = true
}

// endIfSpent ends the experiment if it has done its work. It is called only before a build or a batch of runs, so that
// none is cut short and wasted.
func (b *budget) endIfSpent() {
	if b.countsWork && b.spent.Load() >= int64(defaultWork) {
		b.end(fmt.Errorf("the experiment has used up its budget (%s sets a time instead)", LimitVariable))
	}
}

// describe says how much of the budget is gone after the given time.
func (b *budget) describe(elapsed time.Duration) string {
	elapsed = elapsed.Round(time.Second)
	if b.countsWork {
		return fmt.Sprintf("%v, %d%% of the budget", elapsed, min(100*b.spent.Load()/int64(defaultWork), 100))
	}
	return fmt.Sprintf("%v of at most %v", elapsed, b.limit)
}
