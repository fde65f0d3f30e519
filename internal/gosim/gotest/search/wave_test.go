package search

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/shard"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// Many workers on a busy machine may finish the jobs of a round in any order.
func TestRangeOfSeedsGivesTheSameSearchInAnyOrderOfItsJobs(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	search := func(order func([]int)) (failed []uint64, processes []string) {
		f.Set(fakebin.FailsWithSeeds(8, 21, 44))
		s := searchOn(f, Config{First: 1, Count: 50}, "TestA")
		for r := range s.Rounds(t.Context(), func() time.Time { return time.Time{} }) {
			steps, numbers := make([]Step, r.Count), make([]int, r.Count)
			for n := range numbers {
				numbers[n] = n
			}
			order(numbers)
			for _, n := range numbers {
				steps[n] = r.Run(uint64(n))
			}
			for _, failure := range runRound(Round{Count: r.Count, Run: func(n uint64) Step { return steps[n] }}) {
				failed = append(failed, failure.Run.Schedule.Seed)
			}
		}
		check.Equal(t, "completed seeds", s.tests[0].completed, 50)
		return failed, slices.Sorted(strings.FieldsSeq(f.History()))
	}
	failed, processes := search(func([]int) {})
	failedReversed, processesReversed := search(slices.Reverse)
	check.Equal(t, "the first failure", failed[0], 8)
	check.Equal(t, "failures", failedReversed, failed)
	check.Equal(t, "processes", processesReversed, processes)
}

func TestShardsTogetherRunTheSeedsOfTheWhole(t *testing.T) {
	p := fakerun.Package(t)
	for _, test := range []runner.Test{{Package: p}, fakerun.GroupOf(p, "TestA", "TestB"), {Package: p, Options: runner.Options{Obstructed: true}}} {
		seeds := func(c Config) (all []uint64) {
			s := New(c)
			s.tests = []*State{{Test: test, usage: usage{ready: true}}}
			for job, ok := s.nextJob(); ok; job, ok = s.nextJob() {
				for i := range job.n {
					all = append(all, job.from+i)
				}
			}
			return all
		}
		var divided []uint64
		for i := range 7 {
			c := Config{Whole: Whole{First: 5, Count: 1000, Shard: shard.Shard{Index: i + 1, Count: 7}}}
			c.First, c.Count = c.Whole.Shard.Range(5, 1000)
			divided = append(divided, seeds(c)...)
		}
		check.Equal(t, fmt.Sprint("the seeds of ", test.Name), divided, seeds(Config{First: 5, Count: 1000}))
	}
}

func TestTimeLimitIsNotSpentOnADeterministicTest(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.Result{Deterministic: true}))
	for limit, want := range map[time.Duration]uint64{0: 5, time.Hour: 0} {
		s := searchOn(f, Config{First: 1, Count: 5, For: limit}, "TestA")
		runAll(s, t)
		check.Equal(t, fmt.Sprint("seeds and no time within ", limit), []any{s.tests[0].completed, s.HadNoTime()},
			[]any{want, false})
	}
}
