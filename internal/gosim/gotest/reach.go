package gotest

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"gyre/internal/campaign/reach"
	"gyre/internal/gitbase"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/gosim/overlay"
)

// A repetition repeats the runs of a search with counters of coverage. It is the reach.Subject of Go tests.
//
// It repeats every first run and every saved schedule. Then it repeats seeds, for a fifth of the CPU time that the
// search has taken, but for at least two seconds and at most a minute. Seeds in real time cannot be repeated.
type repetition struct {
	subject *subject

	tests    []*search.State
	covered  map[*build.Package]*build.Package // the build with counters of each package
	seeds    uint64                            // those that the tests have had
	repeated atomic.Uint64
	cost     runner.Account // that of the repeated seeds
}

// measureReach finds out which statements of the change the search has executed.
func (s *subject) measureReach(ctx context.Context, change *gitbase.Change) *reach.Report {
	defer s.reporter.StartActivity("checking which changed statements the tests have reached")()
	return reach.Measure(ctx, change, &repetition{subject: s, covered: map[*build.Package]*build.Package{}})
}

// Go implements reach.Subject.
func (r *repetition) Go(ctx context.Context, verb string, args ...string) ([]byte, error) {
	tool := build.Tool{Cgo: slices.ContainsFunc(r.subject.listed, func(p *build.Package) bool { return p.Tool.Cgo })}
	return tool.Go(ctx, []string{verb}, r.subject.Build, args)
}

// Select returns the packages that the user has named, and those that their tests import.
func (r *repetition) Select(_ context.Context, paths []string) ([]string, error) {
	linked := map[string]bool{}
	for _, p := range r.subject.listed {
		for _, path := range p.Linked() {
			linked[path] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return !linked[path] }), nil
}

// Repeat implements reach.Subject.
func (r *repetition) Repeat(ctx context.Context, changed []reach.Statement) iter.Seq2[reach.Coverage, error] {
	s, files := r.subject, reach.Instrument(changed, overlay.ProbeRecord)
	return func(yield func(reach.Coverage, error) bool) {
		for _, p := range r.packagesThatLink(reach.PackagesOf(changed)) {
			covered, err := build.WithProbes(ctx, *s.forBuild(), p, files, s.tempDir)
			if err != nil {
				yield(reach.Coverage{}, err)
				return
			}
			r.covered[p] = covered
			tests := s.search.Repeatable(p)
			// The first few tests often reach everything.
			for some := range slices.Chunk(tests, 4*s.Workers) {
				r.forEach(some, r.repeatOwedRuns)
				if !yield(r.coverage(covered), nil) {
					return
				}
			}
			for _, t := range tests {
				r.tests, r.seeds = append(r.tests, t), r.seeds+t.SeedsRun()
			}
		}
		r.repeatSeeds(ctx, yield)
	}
}

// packagesThatLink returns the packages whose tests are built from one of the paths. Those among the paths come first.
func (r *repetition) packagesThatLink(paths []string) []*build.Package {
	var changed, importers []*build.Package
	isChanged := func(path string) bool { return slices.Contains(paths, path) }
	for _, p := range r.subject.search.Packages() {
		if isChanged(p.Path) {
			changed = append(changed, p)
		} else if slices.ContainsFunc(p.Linked(), isChanged) {
			importers = append(importers, p)
		}
	}
	return append(changed, importers...)
}

// repeatOwedRuns repeats the first run of a test, and the replays of its saved schedules.
func (r *repetition) repeatOwedRuns(w *runner.Worker, t *search.State) {
	s, covered := r.subject, r.covered[t.Package]
	s.search.RepeatFirstRun(w, t, covered)
	for _, saved := range s.of(t.Package).decoded {
		if saved.state == t {
			schedule.ReplayFile(w, t.In(covered), saved.file, s.search.RunsApart(t.Package))
		}
	}
}

// repeatSeeds repeats the seeds of all tests in rounds of growing size, and yields the coverage after each.
func (r *repetition) repeatSeeds(ctx context.Context, yield func(reach.Coverage, error) bool) {
	const firstRound, growth, maxRound = 4, 3, 4096
	s := r.subject
	limit := min(max(s.search.CPU()/5, 2*time.Second), time.Minute)
	isOverBudget := func(running time.Duration) bool { return time.Duration(r.cost.CPU.Load())+running > limit }
	tests := slices.DeleteFunc(slices.Clone(r.tests), func(t *search.State) bool { return t.Current().RealTime })
	for from, to := uint64(0), uint64(firstRound); ; from, to = to, min(to*growth, to+maxRound) {
		tests = slices.DeleteFunc(tests, func(t *search.State) bool { return t.SeedsRun() <= from })
		r.forEach(tests, func(w *runner.Worker, t *search.State) {
			w.Account, w.OverBudget = &r.cost, isOverBudget
			r.repeated.Add(s.search.RepeatSeeds(w, t, r.covered[t.Package], from, min(to, t.SeedsRun())))
		})
		all := r.coverage(slices.Collect(maps.Values(r.covered))...)
		if !yield(all, nil) || len(tests) == 0 || isOverBudget(0) || ctx.Err() != nil {
			return
		}
	}
}

// forEach calls run for each of the tests, on all workers.
func (r *repetition) forEach(tests []*search.State, run func(*runner.Worker, *search.State)) {
	var running sync.WaitGroup
	for _, t := range tests {
		w, release := r.subject.search.AcquireOutsideBudget(t)
		running.Go(func() {
			defer release()
			run(w, t)
		})
	}
	running.Wait()
}

// coverage returns what the runs of some builds have covered so far.
func (r *repetition) coverage(builds ...*build.Package) reach.Coverage {
	var profile strings.Builder
	for _, p := range builds {
		profile.WriteString(p.Coverage.String())
	}
	return reach.Coverage{Profile: profile.String(), Repeated: r.repeated.Load(), Seeds: r.seeds}
}
