package kube

import (
	"fmt"
	"slices"
	"testing"

	"gyre/internal/gosim/kube/protocol"
	"gyre/internal/harness"
	"gyre/sim"
)

func TestSweepEndsWithTheFaultsOfEachKindOfPodAndJob(t *testing.T) {
	workload := []harness.Directive{{At: sim.Time(10 * sim.Second), Verb: Apply, Word: "a.yaml"}}
	s := newScript(t, nil)
	s.put("user", "pods/installed", `{}`)
	s.now = workload[0].At
	s.put("op1", "pods/a-bcdfg", `{'metadata': {'generateName': 'a-'}}`)
	s.put("op1", "pods/a-hjklm", `{'metadata': {'generateName': 'a-'}}`)
	s.put("op1", "jobs/custom", `{}`) // it is not of the group batch
	s.now = s.now.Add(25 * sim.Second)
	job := protocol.Object{Group: "batch", Resource: "jobs", Namespace: "shop", Name: "late"}
	if _, _, err := s.Store(s.now, &protocol.Stored{Object: job, Created: true, Content: []byte(`{}`)}); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, trial := range Sweep(workload, s.Summary()) {
		if len(trial.Faults) > 0 && (len(got) > 0 || IsPodFault(trial.Faults[0].Verb)) {
			got = append(got, fmt.Sprint(trial.Faults[0].At, " ", trial.Faults[0].Verb, " ", trial.Faults[0].Word))
		}
	}
	if want := []string{"10s fail-pod a-*", "10s evict-pod a-*", "35s fail-job shop/late"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFailedPodExcusesOnlyWhatACorrectOperatorMayDo(t *testing.T) {
	const pod = `{'metadata': {'generateName': 'a-'}}`
	reference := referenceOf(t, func(s *script, _ int) { s.put("op1", "pods/a-bcdfg", pod) })
	for _, c := range []struct {
		failure                    *protocol.PodFailure
		wantTooMany, wantDifferent bool
	}{
		{&protocol.PodFailure{}, false, true},
		{&protocol.PodFailure{IsTask: true}, false, false},
		{nil, true, true}, // the earlier runs have left the reference as it was
	} {
		s := newScript(t, reference)
		s.put("op1", "pods/a-bcdfg", pod)
		if c.failure != nil && (s.PodFailed(s.now, c.failure) == "") != c.wantDifferent {
			t.Errorf("%+v: a note must be given exactly if the end is not compared", c.failure)
		}
		s.put("op1", "pods/a-hjklm", pod)
		if end := s.CheckEndState(s.now); (len(s.violations) > 0) != c.wantTooMany || (end != nil) != c.wantDifferent {
			t.Errorf("%+v: got %v, and at the end %v", c.failure, s.violations, end)
		}
	}
}
