package scenarios_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/checker/linear"
	"gyre/internal/testkit/longtest"
	"gyre/internal/zitibase/steering"
	"gyre/internal/zitibase/survey"
	"gyre/model"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/scenarios/shrink"
	"gyre/sim"
)

var (
	runsOut  = flag.String("gyre.runs", "", "the file to which TestOneSeedGivesOneRun writes its runs, for .ci/same-runs")
	runsStep = flag.Int("gyre.runs.step", 1, "-gyre.runs writes one in so many runs")
)

// A second process makes the same runs with another runtime and environment. This one makes them in reverse, so that
// no run can depend on an earlier one. .ci/weekly compares them with those of other architectures, and .ci/same-runs
// with those of another revision.
func TestOneSeedGivesOneRun(t *testing.T) {
	if *runsOut != "" {
		var text strings.Builder
		for _, run := range sampleOfRuns(t, *runsStep) {
			fmt.Fprintln(&text, run())
		}
		if err := os.WriteFile(*runsOut, []byte(text.String()), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	step, file := longtest.Or(101, 47), filepath.Join(t.TempDir(), "runs")
	other := exec.CommandContext(t.Context(), os.Args[0],
		"-test.run=^"+t.Name()+"$", "-gyre.runs="+file, fmt.Sprint("-gyre.runs.step=", step))
	other.Env = append(os.Environ(), "GOMAXPROCS=7", "GOGC=150", "GODEBUG=cpu.all=off", "TZ=Asia/Kathmandu", "LC_ALL=tr_TR")
	if out, err := other.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	theirs, runs := strings.Split(strings.TrimSpace(string(text)), "\n"), sampleOfRuns(t, step)
	if len(theirs) != len(runs) {
		t.Fatalf("the other process has made %d runs, want %d", len(theirs), len(runs))
	}
	for i, run := range slices.Backward(runs) {
		if ours := run(); ours != theirs[i] {
			t.Errorf("two processes differ:\n%s\n%s", ours, theirs[i])
		}
	}
}

// sampleOfRuns returns one in so many of a list of runs: each scenario file of this directory with two algorithms, and
// generated scenarios with random switches. Each function makes its run, and describes it in a line.
func sampleOfRuns(t *testing.T, step int) (runs []func() string) {
	files, _ := filepath.Glob("[^t]*/*.txt") // The patterns are valid. testdata itself has no scenarios.
	nested, _ := filepath.Glob("*/*/*.txt")
	files = slices.Concat(files, nested)
	const generated = 1000
	for i := 0; i < 2*len(files); i += step {
		runs = append(runs, func() string { return describeFile(t, filepath.ToSlash(files[i/2]), i%2 == 0) })
	}
	for seed := 1; seed <= generated; seed += step {
		runs = append(runs, func() string { return describeGenerated(t, sim.Seed(seed)) })
	}
	return runs
}

func describeFile(t *testing.T, path string, isNewest bool) string {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	p, err := plan.Parse(path, string(text))
	if err != nil {
		t.Fatal(err)
	}
	rng := sim.Seed(sim.HashString(path)).Stream("runs")
	a := oneOf(&rng, p.Algorithms())
	if isNewest && p.Plays(model.Newest()) == nil {
		a = model.Newest()
	}
	return "scenarios/" + path + " " + describeRun(t, p, a, &rng)
}

func describeGenerated(t *testing.T, seed sim.Seed) string {
	rng := seed.Stream("runs")
	p := generate.Plan(seed, oneOf(&rng, []generate.Config{
		{Controllers: 3, Routers: 2, Services: 3},
		{Controllers: 3, Routers: 2, Services: 2, SDKs: true, OneRelease: true},
		{Controllers: 1, Routers: 3, Services: 4, SDKs: true, OneRelease: true},
		{Controllers: 5, Routers: 3, Services: 30, Cards: 8, OneRelease: true},
		{Controllers: 3, Routers: 2, Services: 2, Depth: 3},
		{Controllers: 3, Routers: 2, Services: 3, FaultFree: true},
		{Controllers: 3, Routers: 3, Services: 2, SDKs: true, Shared: true, Busy: seed%4 == 0},
	}))
	if rng.Below(4) == 0 {
		p = generate.Mutate(p, generate.Plan(seed+1, generate.Config{SDKs: true}), seed, p.Name)
	}
	a := oneOf(&rng, p.Algorithms())
	if rng.Below(2) == 0 && p.Plays(model.Newest()) == nil {
		a = model.Newest()
	}
	if a.Release == model.ZitiGossip {
		p = generate.Choose(p, seed)
	}
	for range oneOf(&rng, []int{0, 10, 40}) {
		if b, err := a.Variant(model.SwitchesOf(oneOf(&rng, model.SwitchTable()).Switch)); err == nil && p.Plays(b) == nil {
			a = b
		}
	}
	return fmt.Sprintf("%s scenario:%s %s", p.Name, hashOf(t, p.String()), describeRun(t, p, a, &rng))
}

func oneOf[T any](rng *sim.Stream, list []T) T { return list[rng.Below(uint64(len(list)))] }

// describeRun returns the digest of a run's events, hashes of its states and of all that the checker has found, and
// what it violates. It leaves out the sentences of the report, so that rewording one changes nothing.
func describeRun(t *testing.T, p *plan.Plan, a model.Algorithm, rng *sim.Stream) string {
	options := play.Options{Algorithm: a, Events: 100_000}
	var states []uint64
	scout, sites := survey.NewScout(p), survey.NewSurvey(p)
	watched := options
	if rng.Below(2) == 0 { // No heartbeat is skipped if anybody watches every event.
		watched.Lean, watched.Hush, watched.Observers = true, true, []sim.Observer[model.Msg]{scout}
	} else {
		watched.Measure, watched.Record, watched.Observers = true, true, []sim.Observer[model.Msg]{scout, sites}
		next := uint64(0)
		steering.Of(&watched).After = func(w steering.World) {
			if n := w.Events(); n >= next {
				states, next = append(states, w.State()), n+8+n/64
			}
		}
	}
	o, err := play.Run(p, watched)
	if err != nil {
		t.Fatal(err)
	}
	var transitions []int
	scout.Seen.Each(func(transition int) { transitions = append(transitions, transition) })
	line := fmt.Sprintf("%s %016x events:%d states:%s counts:%s", a.FullName(), o.Digest, o.Events,
		hashOf(t, states, transitions, sites.Sites()), hashOf(t, countsOf(o)...))
	switch {
	case o.Fault != nil:
		return fmt.Sprintf("%s fault:%q", line, o.Fault.Text)
	case o.Limit != nil:
		return line + " limit"
	}
	e := o.Explain()
	var evidence []any
	for _, v := range e.Report.Verdicts {
		evidence = append(evidence, v.Status, v.Rung, v.At, v.Subject, v.Period, v.Creates, v.Deletes, len(v.Chain))
	}
	line += " causes:" + hashOf(t, e.Buckets, e.Digest, evidence)
	if len(e.Buckets) > 0 && o.Events < 10_000 && rng.Below(8) == 0 {
		small, stats, err := shrink.Plan(p, shrink.Options{Options: options, Bucket: e.Buckets[0], Budget: 30})
		if err != nil {
			t.Fatal(err)
		}
		line += " shrunk:" + hashOf(t, stats, small.String())
	}
	return line + " " + cmp.Or(strings.Join(e.Violated(), " "), "holds")
}

// countsOf returns the numbers of a run's report, and its recorded histories.
func countsOf(o *play.Outcome) []any {
	r := &o.Report
	took, rested := r.Took()
	counts := []any{
		r.Creates, r.Deletes, r.NoOps, r.Needed, r.Causes, r.Requests, r.Churn, r.Waste, r.Worst, r.WorstOps, r.Dropped,
		r.Dark, r.Exempt, r.Quiet, r.Reaction.Length, r.Bound.Length, took, rested, o.Reading, o.Virtual, len(o.Skipped),
		len(o.Idle),
	}
	if o.Recorder != nil {
		illegal, undecided := o.Recorder.Check(linear.Ordered, 2000)
		counts = append(counts, o.Recorder.Histories(), o.Recorder.Marks(), illegal, undecided)
	}
	return counts
}
