package exhaustive

import (
	"fmt"
	"os"
	"testing"

	"gyre/internal/gosim/dpor"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestExhaustiveResultSaysHowFarTheSearchGot(t *testing.T) {
	polls := runner.NoteError{Note: diagnose.Note{Kind: diagnose.NotePolling, Text: "it waits in a loop", At: "a.go:1"}}
	for want, e := range map[string]Result{
		"the only interleaving passes":                           {Result: dpor.Result{Complete: true, Distinct: 1}},
		"all 2 interleavings pass":                               {Result: dpor.Result{Complete: true, Distinct: 2}},
		"no time was left for the search":                        {Result: dpor.Result{Bound: -1}},
		"the search stopped at a failure":                        {Result: dpor.Result{Failed: true}},
		"the schedule with 0 preemptions passes (9 runs)":        {Result: dpor.Result{Runs: 9}},
		"all schedules with at most 2 preemptions pass (9 runs)": {Result: dpor.Result{Runs: 9, Bound: 2}},
		"all 2 interleavings pass; not checked in all of them: leaks besides the tolerated ones": {
			Result: dpor.Result{Complete: true, Distinct: 2}, leaksUnchecked: true,
		},
		"it uses X": {Result: dpor.Result{Complete: true}, Obstacle: runner.NoteError{Note: diagnose.Note{Text: "it uses X"}}},
		"all schedules with at most 1 preemption pass, and 60% of those with 2 (9 runs)": {
			Result: dpor.Result{Runs: 9, Bound: 1, NextPercent: 60},
		},
		"the schedule with 0 preemptions passes (9 runs, one process each, because state survives between runs)": {
			Result: dpor.Result{Runs: 9}, Isolated: true,
		},
		"it polls in a loop at a.go:1; if every yield lets another goroutine run, the only interleaving passes": {
			Obstacle: polls, fairInterleavings: 1,
		},
	} {
		check.Equal(t, "description", e.String(), want)
		check.Equal(t, want+": proven", e.Proven(), e.Distinct > 0 && !e.leaksUnchecked)
	}
}

func TestParallelTestIsAnObstacleOnlyIfItHasPartners(t *testing.T) {
	two := &build.Package{Tree: source.Tree{TestNames: []string{"TestA", "TestB"}}}
	found := dpor.Result{Complete: true, Distinct: 2, Gaps: dpor.Gaps{Parallel: true}}
	check.Equal(t, "two tests", fmt.Sprint(obstacle(two, &found)), errParallel.Error()+"; alone, all 2 interleavings pass")
	check.Equal(t, "one test", obstacle(&build.Package{Tree: source.Tree{TestNames: []string{"TestA"}}}, &found), nil)
	found.Complete = false
	check.Equal(t, "incomplete", obstacle(two, &found), nil)
}

func TestErrorOfTheFullBuildIsAnObstacle(t *testing.T) {
	for _, err := range []error{nil, os.ErrInvalid} {
		check.Equal(t, "obstacle", obstacle(&build.Package{FullBuildErr: err}, &dpor.Result{}), err)
	}
}

func TestAssignedVariablesOfALineAreNamed(t *testing.T) {
	fakebin.EnterModule(t, "m", map[string]string{"a.go": `package m
func f() {
	c.n++
	m[k], _ = g(v)
	x := y
	z = lib.Get()
}`})
	for line, want := range map[int]string{3: "[c.n] [c n]", 4: "[m] [m k _ g v]", 5: "[] [x y]", 6: "[] [z lib Get]"} {
		check.Equal(t, fmt.Sprint("line ", line), fmt.Sprint(namesOnLine("a.go", line)), want)
	}
	for a, want := range map[dpor.Access]bool{
		{Op: dpor.Reads}: true, {Op: dpor.Writes}: true, {Op: dpor.ReadsPlain}: false,
		{Op: dpor.WritesPlain, LibraryAtomic: true}: true,
	} {
		check.Equal(t, fmt.Sprintf("%+v is atomic", a), isAtomic(a), want)
	}
}
