package gotest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"gyre/internal/gosim/overlay"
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
		add(fmt.Sprintf("seed %d fails", failure.schedule.Seed), true)
	}
	if r.rest != nil {
		add(fmt.Sprintf("%d left from %d", r.rest.n, r.rest.from), true)
	}
	return strings.Join(words, ", ")
}

func hashIs(hash func(fakeRun) uint64) behavior {
	return func(r fakeRun) fakeResult { return fakeResult{Record: overlay.Record{Hash: hash(r)}} }
}

func TestSeedsShareAProcessUnlessThatChangesThem(t *testing.T) {
	f := newFake(t, passes)
	bySeed := hashIs(func(r fakeRun) uint64 { return r.Seed })
	firstDiffers := hashIs(func(r fakeRun) uint64 { return min(r.earlier, 1) })
	allDiffer := hashIs(func(r fakeRun) uint64 { return r.earlier })
	wearsOut := failsIf(func(r fakeRun) bool { return r.earlier > 0 })
	failsAlone := failsIf(func(r fakeRun) bool { return r.Seed == 4 && r.earlier == 0 })
	fresh, shared, preview := seedJob{kind: freshSeeds, n: 4}, seedJob{n: 4}, seedJob{kind: previewSeeds, n: 6}
	convertible := seedJob{n: 4, mayBecomePreview: true}
	for name, c := range map[string]struct {
		job             seedJob
		behavior        behavior
		processes, want string
	}{
		"fresh":             {fresh, passes, "1 2 3 4", "4 seeds"},
		"too few to share":  {seedJob{n: 3}, passes, "1 2 3", "3 seeds"},
		"shared":            {shared, bySeed, "1-4 4", "4 seeds, shared"},
		"preview":           {preview, allDiffer, "1-6", "6 seeds, shared, preview"},
		"first run differs": {shared, firstDiffers, "1-4 4 3-4", "4 seeds, shared, first differs"},
		"all runs differ":   {shared, allDiffer, "1-4 4 3-4 1 2 3 4", "4 seeds, isolated"},
		"fails when alone":  {shared, failsAlone, "1-4 4 3-4", "4 seeds, shared, first differs"},
		"fresh seed fails":  {fresh, failsWithSeeds(2), "1 2", "2 seeds, seed 2 fails, 2 left from 3"},
		"last seed fails":   {fresh, failsWithSeeds(4), "1 2 3 4", "4 seeds, seed 4 fails"},
		"shared seed fails": {shared, failsWithSeeds(3), "1-3 3", "3 seeds, shared, seed 3 fails, 1 left from 4"},
		"unconfirmed":       {shared, wearsOut, "1-2 2 1 2 3 4", "4 seeds, isolated"},
		"becomes a preview": {convertible, wearsOut, "1-2 2", "2 seeds, shared, preview, became one"},
		"becomes isolated":  {convertible, allDiffer, "1-4 4 3-4 1 2 3 4", "4 seeds, isolated"},
		"often unconfirmed": {preview, wearsOut, "1-2 2 3-4 4 5-6 6", "0 seeds, preview, isolated"},
	} {
		f.set(c.behavior)
		runsBefore := f.runs.Load()
		c.job.test, c.job.from = &testState{Test: f.test, quick: true}, 1
		r := f.runJob(t.Context(), c.job)
		expect(t, name, describeJob(r), c.want)
		expect(t, name+": processes", f.history(), c.processes)
		expect(t, name+": runs", f.runs.Load()-runsBefore, uint64(len(f.asked())))
		if len(r.seedFailures) == 0 && !strings.Contains(c.processes, "2 2") { // A confirmation is not charged.
			processes := len(strings.Fields(c.processes))
			expect(t, name+": steps", r.steps, uint64(processes*processSteps+len(f.asked())*runSteps))
		}
		for _, run := range f.asked() {
			expect(t, name+": start time", run.StandaloneStart, startTime(f.test.seededSchedule(run.Seed)))
		}
	}
}

func TestKnownFailureDoesNotEndAJob(t *testing.T) {
	f := newFake(t, failsWithSeeds(1, 2))
	test := &testState{Test: f.test, quick: true}
	run := func(kind jobKind, n uint64) string {
		return describeJob(f.runJob(t.Context(), seedJob{test: test, kind: kind, from: 1, n: n}))
	}
	expect(t, "the first job", run(freshSeeds, 3), "1 seeds, seed 1 fails, 2 left from 2")
	expect(t, "the second job", run(freshSeeds, 3), "3 seeds")
	f.set(failsWithSeeds(1))
	expect(t, "a batch", run(sharedSeeds, 300), "300 seeds, shared")
	expect(t, "its processes", f.history(), "1-1 2-201 202-300 300")
	test.quick = false
	expect(t, "a slow test", run(sharedSeeds, 4), "4 seeds")
	f.set(failsWithSeeds(3))
	expect(t, "the same symptom with delays", run(freshSeeds, 3), "3 seeds, seed 3 fails")
}

func TestRepeatedSeedMustGiveTheSameInterleaving(t *testing.T) {
	f := newFake(t, hashIs(func(r fakeRun) uint64 { return r.Seed }))
	f.repeat = 2
	job := seedJob{test: &testState{Test: f.test}, kind: freshSeeds, from: 1, n: 2}
	expect(t, "equal runs", describeJob(f.runJob(t.Context(), job)), "2 seeds")
	expect(t, "processes", f.history(), "1 1 2 2")
	f.set(hashIs(func(r fakeRun) uint64 { return uint64(r.number) }))
	expect(t, "different runs", describeJob(f.runJob(t.Context(), job)), "2 seeds, nondeterministic")
}

func TestJobRunsNoSeedsOnceItIsCanceledOrOutOfTime(t *testing.T) {
	f := newFake(t, passes)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	job := seedJob{test: &testState{Test: f.test, quick: true}, from: 1, n: 4}
	for _, job.kind = range []jobKind{freshSeeds, sharedSeeds} {
		f.runJob(canceled, job)
	}
	f.deadline = legacyEpoch.AddDate(-50, 0, 0)
	f.runJob(t.Context(), job)
	expect(t, "processes", f.history(), "")
}

func TestHangEndsAJobForGood(t *testing.T) {
	f := newFake(t, passes)
	f.test.Package.binary += ".missing" // Like a hang, this gives the outcome a reason why the process did not exit.
	job := seedJob{test: &testState{Test: f.test}, kind: freshSeeds, from: 1, n: 3}
	for _, want := range []string{"1 seeds, seed 1 fails", "1 seeds"} {
		r := f.runJob(t.Context(), job)
		expect(t, "job", describeJob(r), want)
		expect(t, "hangs", r.hangs, true)
	}
}

func TestNewFailureOfASeedIsConfirmedAlone(t *testing.T) {
	f := newFake(t, passes)
	p := f.test.Package
	f.set(failsIf(func(r fakeRun) bool { // Another test enters the directory during the first run.
		p.dirEntered.Add(oneIf(r.number == 0))
		return r.number == 0
	}))
	r := f.runJob(t.Context(), seedJob{test: &testState{Test: f.test}, kind: freshSeeds, from: 1, n: 1})
	expect(t, "job", describeJob(r), "1 seeds")
	expect(t, "processes", f.history(), "1 1")
}
