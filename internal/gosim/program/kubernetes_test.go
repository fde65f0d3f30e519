package program

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

// clusterSearch returns a search whose runs are not executed, and that has learned its sweep.
func clusterSearch(t *testing.T, rules string) *Search {
	p, err := programtest.ParseCluster(t, programtest.ClusterHead+rules+"10s apply a.yaml\n30s delete a.yaml\n")
	if err != nil {
		t.Fatal(err)
	}
	s := &Search{Base: p, First: 1, runPlan: func(*scenario.Plan) (*expect.Outcome, error) { return &expect.Outcome{}, nil }}
	if baseline := s.runBaseline(context.Background()); baseline.err != nil {
		t.Fatal(baseline.err)
	}
	return s
}

func TestClusterSearchSweepsFirstAndInjectsGeneralFaultsOnlyOnRequest(t *testing.T) {
	for rules, want := range map[string][]string{"": {"crash"}, "faults pause\n": {"pause"}, "faults none\n": nil} {
		s := clusterSearch(t, rules)
		var kinds []string
		for seed := sim.Seed(1); seed < 100; seed++ {
			p := s.generatePlan(seed)
			faults := len(p.Steps) - len(p.Workload())
			if seed <= sim.Seed(len(s.sweep)) && (faults > 1 || p.Seed != 1) {
				t.Errorf("%q: seed %s of the sweep is:\n%s", rules, seed, p.Timeline())
			}
			if _, err := scenario.ParseIn(p.Dir, "generated.txt", p.String()); err != nil {
				t.Fatal(err)
			}
			kinds = append(kinds, p.FaultKinds()...)
		}
		kinds = slices.Compact(slices.Sorted(slices.Values(kinds)))
		if !slices.Equal(kinds, want) {
			t.Errorf("%q: got the faults %q, want %q", rules, kinds, want)
		}
	}
}

func TestShrinkingAndNeighborsKeepTheWorkloadOfACluster(t *testing.T) {
	s := clusterSearch(t, "")
	p := s.Base.Clone()
	p.Steps = kube.Trial{Workload: p.Steps, Faults: []harness.Directive{
		{At: sim.Time(10 * sim.Second), Verb: "reject", Word: "pods", Count: 1, Times: 10},
		{At: sim.Time(30 * sim.Second), Verb: "conflict", Word: "pods"},
	}}.Steps()
	failure := &expect.Outcome{Violation: &expect.Violation{Property: kube.SameEndState}}
	s.runPlan = func(p *scenario.Plan) (*expect.Outcome, error) {
		if slices.ContainsFunc(p.Steps, func(d harness.Directive) bool { return d.Times >= 2 }) {
			return failure, nil
		}
		return &expect.Outcome{}, nil
	}
	f := &Finding{Outcome: failure, Plan: p}
	s.Reduce(context.Background(), f)
	if want := "reject pods times=2\n10s     apply a.yaml\n30s     delete a.yaml\n"; !strings.Contains(f.Plan.String(), want) {
		t.Errorf("shrunk to:\n%s", f.Plan.Timeline())
	}
	for i := range neighbors {
		if near := neighbor(p, i); !keepsClusterWorkload(p, near) || near.Seed == p.Seed {
			t.Errorf("neighbor %d is:\n%s", i, near.Timeline())
		}
	}
}

func TestFilesOfAHostCannotLeaveItsRoot(t *testing.T) {
	root, outside := t.TempDir(), t.TempDir()
	if err := os.Symlink(outside, filepath.Join(root, "link")); err != nil {
		t.Skip("this system has no symbolic links:", err)
	}
	w := &world{plan: &scenario.Plan{Date: scenario.DefaultDate}}
	if err := w.writeFiles(root, map[string][]byte{"/a/b": nil}); err != nil || !exists(filepath.Join(root, "a", "b")) {
		t.Errorf("a plain file was not written: %v", err)
	}
	if err := w.writeFiles(root, map[string][]byte{"/link/b": nil}); err == nil || exists(filepath.Join(outside, "b")) {
		t.Errorf("a file was written through a link; the error is %v", err)
	}
}
