// Package rerun defines how a failure is run on another version of the code: on the base of a change, or on the base
// with a subset of the change's hunks.
package rerun

import (
	"context"
	"errors"
	"time"
)

// An Outcome is the result of running the case of a failure on some version.
type Outcome int

// The outcomes are those of delta debugging.
const (
	Unresolved Outcome = iota // The run has no verdict, or has another failure, which may hide this one.
	Pass
	Fail // The run has the same failure.
)

// A Version runs one failure on one version of the code. An error is a clause that says why no run of that version is
// evidence for or against the failure.
type Version interface {
	// Replay runs the failure's own case.
	Replay(ctx context.Context) (Outcome, error)
	// Around runs similar cases until one fails. It passes if none does, although some may be unresolved.
	Around(ctx context.Context) (Outcome, error)
	// Sample runs the seeds with the numbers from up to, but not including, to. A number means the same seed in all
	// versions that are compared.
	Sample(ctx context.Context, from, to int) (Tally, error)
	// Work returns the work of its runs so far, as the CPU time that they usually take. It is derived from counts, such
	// as of runs and steps, so that a budget goes as far on a busy machine as on an idle one.
	Work() time.Duration
}

// ErrAlwaysFails says that the failures of a version are no evidence of one that needs certain schedules or faults.
// They have another cause, and make the same check fail.
var ErrAlwaysFails = errors.New("it fails in every run, unlike the change, perhaps for lack of an ignored file")

// A Tally counts runs by their outcome.
type Tally [Fail + 1]int

// Plus returns the sum of two tallies.
func (t Tally) Plus(other Tally) Tally {
	for o, n := range other {
		t[o] += n
	}
	return t
}

// Outcome returns Fail if some run has failed, or else Pass if some run has passed.
func (t Tally) Outcome() Outcome {
	switch {
	case t[Fail] > 0:
		return Fail
	case t[Pass] > 0:
		return Pass
	}
	return Unresolved
}

// Each implements Version.Sample with a function that runs one seed.
func Each(ctx context.Context, from, to int, run func(n int) (Outcome, error)) (t Tally, err error) {
	for n := from; n < to && ctx.Err() == nil; n++ {
		o, err := run(n)
		if err != nil {
			return t, err
		}
		t[o]++
	}
	return t, ctx.Err()
}

// UntilFailure implements Version.Around with a function that runs one of count cases.
func UntilFailure(count int, run func(n int) (Outcome, error)) (Outcome, error) {
	var t Tally
	for n := 0; n < count && t[Fail] == 0; n++ {
		o, err := run(n)
		if err != nil {
			return Unresolved, err
		}
		t[o]++
	}
	return t.Outcome(), nil
}
