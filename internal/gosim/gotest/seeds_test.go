package gotest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

// describeJob lists what a job has learned about its test.
func describeJob(r *jobResult) string {
	words := []string{fmt.Sprint(r.seeds, " seeds")}
	add := func(word string, present bool) {
		if present {
			words = append(words, word)
		}
	}
	add("shared", r.shared)
	add("preview", r.kind == previewSeeds)
	add("became one", r.becamePreview)
	add("isolated", r.state.isolated.Load())
	add("first differs", r.state.firstRunDiffers.Load())
	add("nondeterministic", r.nondeterministic)
	for _, failure := range r.seedFailures {
		add(fmt.Sprintf("seed %d fails", failure.Schedule.Seed), true)
	}
	if r.rest != nil {
		add(fmt.Sprintf("%d left from %d", r.rest.n, r.rest.from), true)
	}
	return strings.Join(words, ", ")
}

func hashIs(hash func(fakebin.Run) uint64) fakebin.Behavior {
	return func(r fakebin.Run) fakebin.Result { return fakebin.Result{Record: overlay.Record{Hash: hash(r)}} }
}

func TestSeedsShareAProcessUnlessThatChangesThem(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	bySeed := hashIs(func(r fakebin.Run) uint64 { return r.Seed })
	firstDiffers := hashIs(func(r fakebin.Run) uint64 { return min(r.Earlier, 1) })
	allDiffer := hashIs(func(r fakebin.Run) uint64 { return r.Earlier })
	wearsOut := fakebin.FailsIf(func(r fakebin.Run) bool { return r.Earlier > 0 })
	failsAlone := fakebin.FailsIf(func(r fakebin.Run) bool { return r.Seed == 4 && r.Earlier == 0 })
	fresh, shared, preview := seedJob{kind: freshSeeds, n: 4}, seedJob{n: 4}, seedJob{kind: previewSeeds, n: 6}
	convertible := seedJob{n: 4, mayBecomePreview: true}
	for name, c := range map[string]struct {
		job             seedJob
		behavior        fakebin.Behavior
		processes, want string
	}{
		"fresh":             {fresh, fakebin.Passes, "1 2 3 4", "4 seeds"},
		"too few to share":  {seedJob{n: 3}, fakebin.Passes, "1 2 3", "3 seeds"},
		"shared":            {shared, bySeed, "1-4 4", "4 seeds, shared"},
		"preview":           {preview, allDiffer, "1-6", "6 seeds, shared, preview"},
		"first run differs": {shared, firstDiffers, "1-4 4 3-4", "4 seeds, shared, first differs"},
		"all runs differ":   {shared, allDiffer, "1-4 4 3-4 1 2 3 4", "4 seeds, isolated"},
		"fails when alone":  {shared, failsAlone, "1-4 4 3-4", "4 seeds, shared, first differs"},
		"fresh seed fails":  {fresh, fakebin.FailsWithSeeds(2), "1 2", "2 seeds, seed 2 fails, 2 left from 3"},
		"last seed fails":   {fresh, fakebin.FailsWithSeeds(4), "1 2 3 4", "4 seeds, seed 4 fails"},
		"shared seed fails": {shared, fakebin.FailsWithSeeds(3), "1-3 3", "3 seeds, shared, seed 3 fails, 1 left from 4"},
		"unconfirmed":       {shared, wearsOut, "1-2 2 1 2 3 4", "4 seeds, isolated"},
		"becomes a preview": {convertible, wearsOut, "1-2 2", "2 seeds, shared, preview, became one"},
		"becomes isolated":  {convertible, allDiffer, "1-4 4 3-4 1 2 3 4", "4 seeds, isolated"},
		"often unconfirmed": {preview, wearsOut, "1-2 2 3-4 4 5-6 6", "0 seeds, preview, isolated"},
	} {
		f.Set(c.behavior)
		runsBefore := f.Pool.Runs.Load()
		c.job.test, c.job.from = &testState{Test: f.Test, quick: true}, 1
		r := runJob(f.Worker, t.Context(), c.job)
		check.Equal(t, name, describeJob(r), c.want)
		check.Equal(t, name+": processes", f.History(), c.processes)
		check.Equal(t, name+": runs", f.Pool.Runs.Load()-runsBefore, uint64(len(f.Asked())))
		if len(r.seedFailures) == 0 && !strings.Contains(c.processes, "2 2") { // A confirmation is not charged.
			processes := len(strings.Fields(c.processes))
			check.Equal(t, name+": steps", r.steps, uint64(processes*runner.StepsPerProcess+len(f.Asked())*runner.StepsPerRun))
		}
		for _, run := range f.Asked() {
			check.Equal(t, name+": start time", run.StandaloneStart, runner.StartTime(f.Test.SeededSchedule(run.Seed)))
		}
	}
}

func TestKnownFailureDoesNotEndAJob(t *testing.T) {
	f := fakerun.New(t, fakebin.FailsWithSeeds(1, 2))
	test := &testState{Test: f.Test, quick: true}
	run := func(kind jobKind, n uint64) string {
		return describeJob(runJob(f.Worker, t.Context(), seedJob{test: test, kind: kind, from: 1, n: n}))
	}
	check.Equal(t, "the first job", run(freshSeeds, 3), "1 seeds, seed 1 fails, 2 left from 2")
	check.Equal(t, "the second job", run(freshSeeds, 3), "3 seeds")
	f.Set(fakebin.FailsWithSeeds(1))
	check.Equal(t, "a batch", run(sharedSeeds, 300), "300 seeds, shared")
	check.Equal(t, "its processes", f.History(), "1-1 2-201 202-300 300")
	test.quick = false
	check.Equal(t, "a slow test", run(sharedSeeds, 4), "4 seeds")
	f.Set(fakebin.FailsWithSeeds(3))
	check.Equal(t, "the same symptom with delays", run(freshSeeds, 3), "3 seeds, seed 3 fails")
}

func TestRepeatedSeedMustGiveTheSameInterleaving(t *testing.T) {
	f := fakerun.New(t, hashIs(func(r fakebin.Run) uint64 { return r.Seed }))
	f.Repeat = 2
	job := seedJob{test: &testState{Test: f.Test}, kind: freshSeeds, from: 1, n: 2}
	check.Equal(t, "equal runs", describeJob(runJob(f.Worker, t.Context(), job)), "2 seeds")
	check.Equal(t, "processes", f.History(), "1 1 2 2")
	f.Set(hashIs(func(r fakebin.Run) uint64 { return uint64(r.Number) }))
	check.Equal(t, "different runs", describeJob(runJob(f.Worker, t.Context(), job)), "2 seeds, nondeterministic")
}

func TestJobRunsNoSeedsOnceItIsCanceledOrOutOfTime(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	job := seedJob{test: &testState{Test: f.Test, quick: true}, from: 1, n: 4}
	for _, job.kind = range []jobKind{freshSeeds, sharedSeeds} {
		runJob(f.Worker, canceled, job)
	}
	f.Deadline = time.Unix(1, 0)
	runJob(f.Worker, t.Context(), job)
	check.Equal(t, "processes", f.History(), "")
}

func TestHangEndsAJobForGood(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Test.Package.Binary += ".missing" // Like a hang, this gives the outcome a reason why the process did not exit.
	job := seedJob{test: &testState{Test: f.Test}, kind: freshSeeds, from: 1, n: 3}
	for _, want := range []string{"1 seeds, seed 1 fails", "1 seeds"} {
		r := runJob(f.Worker, t.Context(), job)
		check.Equal(t, "job", describeJob(r), want)
		check.Equal(t, "hangs", r.hangs, true)
	}
}

func TestNewFailureOfASeedIsConfirmedAlone(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	p := f.Test.Package
	f.Set(fakebin.FailsIf(func(r fakebin.Run) bool { // Another test enters the directory during the first run.
		if r.Number == 0 {
			_, unlock := f.Pool.LockDir(p, false)
			unlock()
		}
		return r.Number == 0
	}))
	r := runJob(f.Worker, t.Context(), seedJob{test: &testState{Test: f.Test}, kind: freshSeeds, from: 1, n: 1})
	check.Equal(t, "job", describeJob(r), "1 seeds")
	check.Equal(t, "processes", f.History(), "1 1")
}
