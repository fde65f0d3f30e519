package scenarios_test

import (
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/internal/zitibase/facts"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

// TestReportedBugsFailUntilFixed: each report fails in a version that has its cause, and not in the one that fixes it.
// If something else makes it fail there, the table names that, and it holds where both are fixed.
func TestReportedBugsFailUntilFixed(t *testing.T) {
	named := map[string]bool{}
	for i, r := range scenarios.Reports() {
		if r.Name == "" {
			// A report that the model cannot reproduce may name a scenario that comes close.
			_, command, _ := strings.Cut(r.Left, "`gyre run ")
			nearest, _, _ := strings.Cut(command, "`")
			named[nearest] = true
			continue
		}
		named[r.Name] = true
		f, ok := scenarios.Load(r.Name)
		if !ok {
			t.Errorf("%s: no scenario", r.Name)
			continue
		}
		if r.Client() && !strings.Contains(f.Text, r.In) {
			t.Errorf("%s does not name %s", r.Name, r.In)
		}
		if !longtest.On() && i%6 != 0 {
			continue
		}
		var shift sim.Seed
		fails := func(version string) string {
			text, in := f.Text, version
			if r.Client() {
				text, in = strings.ReplaceAll(text, r.In, version), r.Played
			}
			a, found := model.LookupAlgorithm(in)
			if !found {
				a, _, _ = model.ForVersion(in)
			}
			p := plantest.Parse(t, text)
			p.Seed += shift
			o, err := play.Run(p, play.Options{Algorithm: a, Set: model.SettingsOf(a.Version)})
			if err != nil || len(o.Skipped) > 0 || o.Fault != nil {
				t.Fatalf("%s: %v, skipped %v", r.Name, err, o.Skipped)
			}
			return play.Summary(o, r.Property)
		}
		for ; !strings.HasPrefix(fails(r.In), "violated"); shift++ {
			if shift == 64 {
				t.Fatalf("%s, %s: no nearby seed violates %s", r.Name, r.In, r.Property)
			}
		}
		if r.Mended == "" {
			continue
		}
		want := "holds"
		if r.Also != "" {
			want = "violated"
			also := facts.Of(r.Also)
			if both := also.MendedFor("ziti", r.Mended); !strings.HasPrefix(fails(both), "holds") {
				t.Errorf("%s, %s: %s is %s, and %s is fixed, too", r.Name, both, r.Property, fails(both), r.Also)
			}
		}
		if got := fails(r.Mended); !strings.HasPrefix(got, want) {
			t.Errorf("%s, %s: %s is %s, want %s", r.Name, r.Mended, r.Property, got, want)
		}
	}
	files, err := os.ReadDir("reports")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if !named[strings.TrimSuffix(f.Name(), ".txt")] {
			t.Errorf("reports/%s belongs to no report", f.Name())
		}
	}
}
