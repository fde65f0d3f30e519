package corpus_test

import (
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/baseline"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/replay"
)

// TestReleasedCorpora replays the files as releases have saved them. Only the recording of B36 has lost its violation,
// which needs a loss that only the model had.
func TestReleasedCorpora(t *testing.T) {
	longtest.BeforeMerge(t, "it takes two corpora from git, and replays them")
	today, err := corpus.ReadAll([]string{"."})
	check.Must(t, err)
	for _, revision := range []string{"35a06d94", "40176e63"} {
		t.Run(revision, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			archive := filepath.Join(dir, "corpus.tar")
			if out, err := exec.CommandContext(t.Context(), "git", "archive", "-o", archive, revision).CombinedOutput(); err != nil {
				t.Skipf("it needs git and the history: %v: %s", err, out)
			}
			check.Must(t, exec.CommandContext(t.Context(), "tar", "-xf", archive, "-C", dir).Run())
			_, err := baseline.Read(filepath.Join(dir, baseline.FileName))
			check.Must(t, err)
			files, err := corpus.ReadAll([]string{dir})
			check.Must(t, err)
			var paths []string
			for _, f := range files {
				isSameTest := func(other corpus.File) bool {
					return other.Entry.IsTest() && other.Entry.Algorithm == f.Entry.Algorithm &&
						baseline.Hash(other.Entry.Plan) == baseline.Hash(f.Entry.Plan)
				}
				if !slices.ContainsFunc(today, isSameTest) { // TestCorpus runs those, each with all its variants.
					paths = append(paths, f.Path)
				}
			}
			s, err := replay.All(t.Context(), paths, replay.Options{})
			check.Must(t, err)
			check.Equal(t, "the outcome", s.Verdict.Outcome(), cli.Inconclusive)
			for _, r := range s.Files {
				status, state := replay.AsRecorded, finding.Known
				if r.Entry.IsTest() {
					status, state = replay.Fixed, finding.Fixed
				} else if r.Algorithm == "ziti-2.1.0+B36" {
					status, state = replay.Unknown, finding.Stale
				}
				if r.Status != status || r.State != state {
					t.Errorf("%s: %s and %s, want %s and %s: %q", filepath.Base(r.File), r.Status, r.State, status, state, r.Text)
				}
			}
		})
	}
}
