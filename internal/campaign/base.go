package campaign

import (
	"context"
	"errors"
	"fmt"
	"time"

	"gyre/internal/campaign/rate"
)

// A Base is a subject as it is at the base of a change. Its methods are called on the workers, several at a time.
type Base[C any] interface {
	// Open prepares the comparison of a failure that has been shrunk. An error says why the base cannot be checked, as a
	// clause such as "it has no test TestA".
	Open(ctx context.Context, f *Failure[C]) (Comparison, error)
}

// A Comparison runs the cases of one failure on the base and on the change. A run counts as failing only if it has the
// cause of that failure.
type Comparison interface {
	// Reproduce replays the failure on the base and, if that passes, searches around it. It reports whether a run failed.
	Reproduce(ctx context.Context) (bool, error)
	// Sample runs the case that the search generates for its n-th seed, counting from 0, on the change and on the base.
	Sample(ctx context.Context, n int) (changeFails, baseFails bool, err error)
	// Close releases what the comparison holds.
	Close()
}

// ErrBaseAlwaysFails says that the failures of the base are no evidence of one that needs certain schedules or faults.
// They have another cause, and make the same check fail.
var ErrBaseAlwaysFails = errors.New("it fails in every run, unlike the change, perhaps for lack of an ignored file")

// The parameters of the test of whether a rate has risen. See README.md.
const (
	enoughHits   = 30 // with so many failures on the base, more seeds would not change the answer
	minSeeds     = 25 // the first look, which is always owed
	samplingTime = 30 * time.Second
)

// looks are the numbers of seeds after which the rates are compared.
var looks = []int{minSeeds, 100, 400, 1600}

// compareWithBase reports whether f is pre-existing: the base fails in the same way, and the change does not fail
// clearly more often. evidence says why, or why not.
func compareWithBase[C any](ctx context.Context, base Base[C], f *Failure[C]) (evidence string, preexisting bool) {
	cannot := func(err error) (string, bool) { return "it was not compared with the base: " + err.Error(), false }
	comparison, err := base.Open(ctx, f)
	if err != nil {
		return cannot(err)
	}
	defer comparison.Close()
	reproduced, err := comparison.Reproduce(ctx)
	if err != nil {
		return cannot(err)
	}
	r, err := sampleRates(ctx, comparison, reproduced)
	if err != nil {
		return cannot(err)
	}
	counts := fmt.Sprintf("%d of %d seeds fail on the base, and %d here", r.base, r.seeds, r.change)
	switch {
	case !reproduced && r.base == 0:
		return "the base does not fail in this way: " + counts, false
	case r.base == r.seeds && r.ofBase().PValue(r.ofChange()) < rate.Significance:
		return cannot(ErrBaseAlwaysFails)
	case r.haveRisen():
		return "the base has it too, but clearly less often: " + counts, false
	}
	return "the base has it too: " + counts, true
}

// rates counts the seeds that fail with one cause.
type rates struct{ seeds, change, base int }

// sampleRates runs the same seeds on the change and on the base until the answer is clear, or time is up.
func sampleRates(ctx context.Context, c Comparison, reproduced bool) (r rates, err error) {
	began := time.Now()
	for _, look := range looks {
		for ; r.seeds < look; r.seeds++ {
			if r.seeds >= minSeeds && time.Since(began) > samplingTime {
				return r, nil
			}
			change, base, err := c.Sample(ctx, r.seeds)
			if err == nil {
				err = ctx.Err()
			}
			if err != nil {
				return r, err
			}
			r.change, r.base = r.change+count(change), r.base+count(base)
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
