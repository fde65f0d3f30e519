package kube

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/sim"
)

func exampleSweep(t *testing.T) (workload []harness.Directive, sweep []Trial) {
	workload = []harness.Directive{
		{At: sim.Time(10 * sim.Second), Verb: Apply, Word: "a.yaml"},
		{At: sim.Time(30 * sim.Second), Verb: Delete, Word: "a.yaml"},
	}
	s := newScript(t, nil)
	request := func(verb, resource string, code int) {
		s.Request(s.now, &protocol.Request{Object: protocol.Object{Resource: resource}, Verb: verb, Code: code})
	}
	s.Watched("pods")
	s.Watched("secrets")
	s.now = workload[0].At
	s.put("op1", "pods/a", `{}`)
	request("get", "pods", 404)
	request("create", "pods", 201)
	request("list", "pods", 400)
	request("list", "pods", 200)
	request("create", "pods", 409)
	request("update", "pods", 200)
	s.now = workload[1].At
	request("delete", "pods", 200)
	return workload, Sweep(workload, s.Summary())
}

func TestSweepStrikesEachSuccessfulRequestAndEndsWithItsStage(t *testing.T) {
	_, sweep := exampleSweep(t)
	var got []string
	for _, trial := range sweep {
		text := fmt.Sprint(len(trial.Workload), " steps")
		for _, d := range trial.Faults {
			text += fmt.Sprintf(", %s %s %s%s after=%d", d.At, d.Verb, d.Word, harness.Join(d.Nodes), d.Count)
		}
		got = append(got, text)
	}
	want := []string{
		"1 steps", "1 steps, 10s late-watch pods after=0",
		"1 steps, 10s crash-writer pods after=0", "1 steps, 10s crash-writer pods after=2",
		"2 steps, 30s crash-writer pods after=0", "1 steps, 10s conflict pods after=2",
		"1 steps, 10s reject pods after=0", "1 steps, 10s reject pods after=2", "2 steps, 30s reject pods after=0",
		"1 steps, 10s lose-reply pods after=0", "1 steps, 10s lose-reply pods after=2",
		"2 steps, 30s lose-reply pods after=0",
		"1 steps, 10s crash leader after=0", "1 steps, 10s10ms crash kube after=0",
		"2 steps, 30s crash leader after=0", "2 steps, 30s10ms crash kube after=0",
		"1 steps, 10s expire-watch pods after=0",
		"1 steps, 10s fail-pod a after=0", "1 steps, 10s evict-pod a after=0",
		"1 steps, 10s fail-read pods after=0", "1 steps, 10s fail-read pods after=2",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
	if steps := sweep[1].Steps(); steps[0].Verb != LateWatch {
		t.Errorf("the fault comes after the step that it should strike: %v", steps)
	}
}

func TestCombinationHasTheWorkloadThatItsFaultsStrike(t *testing.T) {
	workload, sweep := exampleSweep(t)
	lengths := map[int]bool{}
	for seed := range sim.Seed(200) {
		rng := seed.Stream("plan")
		trial := Combine(&rng, workload, sweep)
		lengths[len(trial.Workload)] = true
		late := slices.ContainsFunc(trial.Faults, func(d harness.Directive) bool { return d.At >= workload[1].At })
		if len(trial.Faults) < 2 || late && len(trial.Workload) < 2 {
			t.Fatalf("seed %s: %v", seed, trial)
		}
	}
	if !lengths[1] || !lengths[2] {
		t.Errorf("the workloads have only the lengths %v", lengths)
	}
}

func TestFaultOfALateWriteBeginsJustBeforeIt(t *testing.T) {
	at := func(ms sim.Duration) sim.Time { return sim.Time(ms * sim.Millisecond) }
	run := &Summary{}
	for _, ms := range []sim.Duration{10_005, 12_000, 60_000, 60_005, 60_010} {
		run.requests = append(run.requests, timedRequest{
			at(ms), &protocol.Request{Object: protocol.Object{Resource: "jobs"}, Verb: "create"},
		})
	}
	var got []string
	for _, trial := range Sweep([]harness.Directive{{At: at(10_000), Verb: Apply}}, run) {
		if d := trial.Faults[0]; d.Verb == string(protocol.Reject) {
			got = append(got, fmt.Sprintf("%s after=%d", d.At, d.Count))
		}
	}
	if want := "10s after=0, 10s after=1, 59s after=0, 1m after=1, 1m after=2"; strings.Join(got, ", ") != want {
		t.Errorf("got %q, want %s", got, want)
	}
}
