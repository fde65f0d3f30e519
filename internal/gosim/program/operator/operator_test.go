package operator

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/kube/workload"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/gosim/program/generate"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/harness"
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
		if notes := strings.Join(cli.NoteTexts(s.Notes(0, true)), "\n"); strings.Contains(notes, "write: vary all") != want {
			t.Errorf("%q: got the notes\n%s", rule, notes)
		}
	}
}

func TestSweepMixesFaultsInFromTheStartAndSaysWhatItHasCovered(t *testing.T) {
	fault, edit := kube.Trial{Faults: make([]harness.Directive, 1)}, workload.Variation{Kind: "spec", Phases: make([][]harness.Directive, 2)}
	s := Subject{trials: []kube.Trial{{}, fault, fault}, whyUnready: "it lacks a Secret", variations: &workload.Generator{
		Variations: []workload.Variation{edit, {Kind: "neighbors"}, {Kind: "deletion"}}, Tours: []workload.Tour{{edit}, {edit, edit}},
	}}
	s.sweep = s.arrange()
	var got []topic
	for _, e := range s.sweep {
		got = append(got, e.topic)
	}
	if want := []topic{faults, edits, fights, loops, faults, deletions, edits}; !slices.Equal(got, want) {
		t.Errorf("got the order %v, want %v", got, want)
	}
	s.sweep[0].took, s.sweep[1].took, s.sweep[1].undecided = 50*time.Second, 100*time.Second, 1
	notes := strings.Join(cli.NoteTexts(s.Notes(2, true)), "\n")
	for _, want := range []string{
		"loops: 0 of 1", "panics: 2 of 6 edits, 1 without a verdict", "crash safety: 1 of 2 faults", "--seeds 3..7",
		"about 7 minutes", "stale children is off", "it lacks a Secret", "a role",
	} {
		if !strings.Contains(notes, want) {
			t.Errorf("the notes lack %q:\n%s", want, notes)
		}
	}
}

func TestASuspectThatPassesStandsOnlyForThoseWithItsSymptoms(t *testing.T) {
	var tr tour
	for _, s := range [][3]string{
		{"passes", "x", "a"}, {"same", "x", "a"}, {"fails", "y", "a"}, {"alike", "z", "a"}, {"other", "w", "b"}, {"1"}, {"2"},
	} {
		tr.suspect(kube.Suspicion{Symptoms: s[1], Classes: s[2]}, []harness.Directive{{Word: s[0]}})
	}
	got := ""
	alike := tr.confirm(func(steps []harness.Directive) *expect.Outcome {
		got += steps[0].Word + " "
		if v := (&expect.Violation{Property: kube.EndsAsIfFresh}); steps[0].Word == "fails" {
			return &expect.Outcome{Violation: v, Violations: []*expect.Violation{v}}
		}
		return &expect.Outcome{}
	})
	if got != "passes fails other 1 2 " || alike != 2 {
		t.Errorf("it has run %q, and left out %d", got, alike)
	}
}

func TestShrinkingSkipsRunsThatCannotHelp(t *testing.T) {
	const apply, edit, fault = "10s apply a.yaml\n", "20s kubectl delete pods/a\n", "10s reject pods after=2\n"
	parse := func(text string) *scenario.Plan {
		p, err := programtest.ParseCluster(t, programtest.ClusterHead+text)
		if err != nil {
			t.Fatal(err)
		}
		p.IsOfSweep, p.SkipsProbe = true, !p.HasFaults()
		return p
	}
	for c, want := range map[[2]string]bool{
		{apply + edit, apply}: false, {apply + edit + edit, apply + edit}: true, {fault + apply, apply}: true,
		{fault + apply, "seed 2\n" + apply}: false, {fault + apply, "10s reject pods\n" + apply}: false,
	} {
		if got := new(Subject).MayShrink(parse(c[0]), parse(c[1])); got != want {
			t.Errorf("%q: got %t", c, got)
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
