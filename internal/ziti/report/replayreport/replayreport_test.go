package replayreport

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/finding"
	"gyre/internal/report/ci"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
	"gyre/internal/ziti/report/fuzzreport"
)

func TestCaseFollowsTheComparisonWithTheRecording(t *testing.T) {
	for status, want := range map[string]ci.Status{
		replay.AsRecorded: ci.Recorded, replay.Updated: ci.Recorded, replay.Drifted: ci.Changed, replay.Stale: ci.Changed,
		replay.Faulty: ci.Bad, replay.Unreadable: ci.Bad, replay.Unwritten: ci.Bad, replay.Unknown: ci.Bad,
	} {
		r := replay.File{Status: status, Property: "no-spin", Seed: "7", Text: []string{"one", "two"}}
		c := fuzzreport.ReplayCase(&r)
		if c.Status != want || c.Detail != status || c.Text != "one two" || c.Seed != "7" || c.Finding != nil ||
			c.Bucket != (verdict.Bucket{Property: "no-spin"}) {
			t.Errorf("%s: got %+v", status, c)
		}
	}
	r := replay.File{Status: replay.Stale, State: finding.Stale, Finding: finding.Finding{State: finding.Stale}}
	if c := fuzzreport.ReplayCase(&r); c.Detail != "" || c.Finding == nil {
		t.Errorf("the finding must say that it is stale, and nothing else: %+v", c)
	}
}

func TestFindingThatNoFileStandsForGetsOneCase(t *testing.T) {
	longtest.BeforeMerge(t, "it searches the nearby seeds of a file")
	text, err := corpus.Text("../../../../corpus/ziti-1.0.0-no-spin-reconnect.trace")
	if err != nil {
		t.Fatal(err)
	}
	text = strings.NewReplacer("violates   no-spin", "violates   own-delete", "digest     ",
		"digest     0123456789abcdef\n# was ").Replace(text)
	paths := []string{filepath.Join(t.TempDir(), "a.trace"), filepath.Join(t.TempDir(), "b.trace")}
	for _, path := range paths {
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	s, err := replay.All(t.Context(), paths, replay.Options{Known: []string{t.TempDir()}})
	if err != nil {
		t.Fatal(err)
	}
	report, spins := &ci.Report{}, 0
	AddTo(report, s)
	for _, c := range report.Cases {
		if c.Finding != nil && c.Finding.ID == finding.ID("ziti-1.0.0 no-spin closure learned>dropped>deleted") {
			spins++
		}
	}
	if spins != 1 {
		t.Errorf("the spin has %d cases in %+v", spins, report.Cases)
	}
}
