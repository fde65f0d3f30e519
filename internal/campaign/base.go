package campaign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"gyre/internal/campaign/rate"
	"gyre/internal/campaign/rerun"
)

// A Base is a subject as it is at the base of a change. Its methods are called on the workers, several at a time.
type Base[C any] interface {
	// Open returns the two versions on which a failure is compared. Their seeds are those of the search, and the change
	// is only sampled. An error says why the base cannot be checked, as a clause such as "it has no test TestA".
	Open(ctx context.Context, f *Failure[C]) (change, base rerun.Version, err error)
}

// ErrUnshrunk is the error of a Base that must know what a failure needs, if time has run out before that was clear.
var ErrUnshrunk = errors.New("the failure has not been shrunk yet, which the next run continues")

// The parameters of the test of whether a rate has risen. See README.md.
const (
	enoughHits   = 30 // with so many failures on the base, more seeds would not change the answer
	minSeeds     = 25 // the first look, which is always owed
	samplingWork = 30 * time.Second
	// maxSamplingTime is for runs that take far longer than their work suggests, as when they compute between two steps.
	maxSamplingTime = 10 * samplingWork
)

// looks are the numbers of seeds after which the rates are compared.
var looks = []int{minSeeds, 100, 400, 1600}

// compareWithBase reports whether f is pre-existing: the base fails in the same way, and the change does not fail
// clearly more often. evidence says why, or why not.
func compareWithBase[C any](ctx context.Context, b Base[C], f *Failure[C]) (evidence string, preexisting bool) {
	cannot := func(err error) (string, bool) { return "it was not compared with the base: " + err.Error(), false }
	change, base, err := b.Open(ctx, f)
	if err != nil {
		return cannot(err)
	}
	outcome, err := base.Replay(ctx)
	if err == nil && outcome != rerun.Fail {
		outcome, err = base.Around(ctx)
	}
	if err != nil {
		return cannot(err)
	}
	reproduced := outcome == rerun.Fail
	r, err := sampleRates(ctx, change, base, reproduced)
	if err != nil {
		return cannot(err)
	}
	counts := fmt.Sprintf("%d of %d seeds fail on the base, and %d here", r.base, r.seeds, r.change)
	switch {
	case !reproduced && r.unresolved == r.seeds:
		return cannot(errors.New("each of its runs fails in another way, or has no verdict"))
	case !reproduced && r.base+r.change == 0:
		return fmt.Sprintf("the base does not fail in this way, and %d other seeds show it on neither side", r.seeds), false
	case !reproduced && r.base == 0:
		return "the base does not fail in this way: " + counts, false
	case r.base == r.seeds && r.ofBase().PValue(r.ofChange()) < rate.Significance:
		return cannot(rerun.ErrAlwaysFails)
	case r.haveRisen():
		return "the base has it too, but clearly less often: " + counts, false
	}
	return "the base has it too: " + counts, true
}

// rates counts the seeds that fail with one cause.
type rates struct {
	seeds, change, base int
	unresolved          int // on the base
}

// sampleRates runs the same seeds on the change and on the base until the answer is clear, or the budget is spent.
func sampleRates(ctx context.Context, change, base rerun.Version, reproduced bool) (r rates, err error) {
	began, workBefore := time.Now(), base.Work()
	for _, look := range looks {
		for ; r.seeds < look; r.seeds++ {
			isSpent := change.Work()+base.Work()-workBefore > samplingWork || time.Since(began) > maxSamplingTime
			if r.seeds >= minSeeds && isSpent {
				return r, nil
			}
			here, changeErr := change.Sample(ctx, r.seeds, r.seeds+1)
			there, baseErr := base.Sample(ctx, r.seeds, r.seeds+1)
			if err := cmp.Or(changeErr, baseErr, ctx.Err()); err != nil {
				return r, err
			}
			r.change += here[rerun.Fail]
			r.base += there[rerun.Fail]
			r.unresolved += there[rerun.Unresolved]
		}
		if r.isSettled(reproduced) {
			break
		}
	}
	return r, nil
}

// isSettled reports whether more seeds could hardly change the answer. reproduced says whether the base is known to
// have the failure.
func (r rates) isSettled(reproduced bool) bool {
	switch {
	case r.base >= enoughHits:
		return true
	case r.haveRisen(): // A ratio near the limit is measured again, with more seeds.
		return r.oddsExceed(2 * rate.MinOddsRatio)
	case !reproduced && r.base == 0:
		return false
	}
	// The ratio is far from the limit, and rests on some failures or on many seeds.
	return !r.oddsExceed(rate.MinOddsRatio/2) && (r.base >= enoughHits/3 || r.seeds >= looks[len(looks)-2])
}

func (r rates) ofChange() rate.Count { return rate.Count{Hits: r.change, Runs: r.seeds} }
func (r rates) ofBase() rate.Count   { return rate.Count{Hits: r.base, Runs: r.seeds} }

// oddsExceed reports whether the odds of a failure of the change are more than so many times those of the base.
func (r rates) oddsExceed(ratio int) bool { return r.ofChange().OddsExceed(r.ofBase(), ratio) }

// haveRisen reports whether the change fails clearly more often than the base.
func (r rates) haveRisen() bool { return r.ofChange().ClearlyExceeds(r.ofBase(), len(looks)) }
