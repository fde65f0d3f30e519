package operator

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"gyre/harness"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
	"gyre/sim"
)

func TestFilesOfAHostCannotLeaveItsRoot(t *testing.T) {
	root, outside := t.TempDir(), t.TempDir()
	if err := os.Symlink(outside, filepath.Join(root, "link")); err != nil {
		t.Skip("this system has no symbolic links:", err)
	}
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	if err := writeFiles(root, map[string][]byte{"/a/b": nil}, scenario.DefaultDate); err != nil || !exists(filepath.Join(root, "a", "b")) {
		t.Errorf("a plain file was not written: %v", err)
	}
	if err := writeFiles(root, map[string][]byte{"/link/b": nil}, scenario.DefaultDate); err == nil || exists(filepath.Join(outside, "b")) {
		t.Errorf("a file was written through a link; the error is %v", err)
	}
}

func TestASearchThatCannotStartDoesNotAskForAVaryLineThatIsThere(t *testing.T) {
	for rule, want := range map[string]bool{"": true, "vary all\n": false} {
		base, err := programtest.ParseCluster(t, programtest.ClusterHead+rule+"10s apply a.yaml\n")
		if err != nil {
			t.Fatal(err)
		}
		var s Subject
		if err := s.Learn(t.Context(), &generate.Generator{Base: base}, base, nil, os.ErrInvalid); err == nil {
			t.Fatal("the error of the baseline is lost")
		}
		if notes := strings.Join(s.Notes(0, true), "\n"); strings.Contains(notes, "write: vary all") != want {
			t.Errorf("%q: got the notes\n%s", rule, notes)
		}
	}
}

func TestVariationsPrecedeTheRunsThatIdleLongAndThenTakeTurnsWithFaults(t *testing.T) {
	for staysUnready, rest := range map[bool]string{false: "0v1v2", true: "vv012"} {
		s := Subject{
			trials: []kube.Trial{{}, {Faults: make([]harness.Directive, 1)}, {Faults: make([]harness.Directive, 2)}},
			variations: &workload.Generator{
				Variations: make([]workload.Variation, earlyVariations+2), Tours: make([]workload.Variation, 2),
			},
			staysUnready: staysUnready,
		}
		s.addVariations()
		got := ""
		for _, trial := range s.trials {
			switch {
			case trial.IsTour:
				got += "t"
			case trial.IsGenerated:
				got += "v"
			default:
				got += strconv.Itoa(len(trial.Faults))
			}
		}
		if want := "tvt" + strings.Repeat("v", earlyVariations-1) + rest; got != want {
			t.Errorf("got the order %s, want %s", got, want)
		}
	}
}

func TestClusterSearchSweepsFirstAndInjectsGeneralFaultsOnlyOnRequest(t *testing.T) {
	for rules, want := range map[string][]string{"": {"crash"}, "faults pause\n": {"pause"}, "faults none\n": nil} {
		base, err := programtest.ParseCluster(t, programtest.ClusterHead+rules+"10s apply a.yaml\n30s delete a.yaml\n")
		if err != nil {
			t.Fatal(err)
		}
		var s Subject
		if err := s.Learn(t.Context(), &generate.Generator{Base: base}, base, &expect.Outcome{}, nil); err != nil {
			t.Fatal(err)
		}
		var kinds []string
		for seed := sim.Seed(1); seed < 100; seed++ {
			p := s.Plan(&generate.Generator{Base: base, First: 1}, seed)
			faults := len(p.Steps) - len(p.Workload())
			if seed <= sim.Seed(len(s.trials)) && (faults > 1 || p.Seed != 1) {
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
