package replay

import (
	"os"
	"path/filepath"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/corpusfile"
)

// An earlier release has saved the test data. The file wrong-fix has failed with a fix that it had.
func TestSavedRunHasThePresentFormOfItsFixes(t *testing.T) {
	asRecording := func(e *corpusfile.Entry) { e.Version = 1 }
	otherRun := func(e *corpusfile.Entry) { e.Digest++ }
	for name, c := range map[string]struct {
		file    string
		edit    func(*corpusfile.Entry)
		status  string
		outcome cli.Outcome
	}{
		"a test of the wrong fix":      {"wrong-fix", func(*corpusfile.Entry) {}, Fixed, cli.Holds},
		"a recording of the wrong fix": {"wrong-fix", asRecording, Unknown, cli.Inconclusive},
		"a documented bug":             {"documented-beside-fix", otherRun, AsRecorded, cli.Holds},
		"a bug that is switched on":    {"added-bug-beside-fix", otherRun, AsRecorded, cli.Holds},
		"an accepted test that still fails": {"added-bug-beside-fix", func(e *corpusfile.Entry) {
			e.Version, e.Digest, e.Property = corpusfile.TestVersion, 1, "no-orphan"
			e.Notes = []string{"cause: " + e.Algorithm + " B24", "accepted: harmless"}
		}, Known, cli.Holds},
		"another violation": {"documented-beside-fix", func(e *corpusfile.Entry) {
			e.Digest, e.Class = 1, "another"
		}, Drifted, cli.Inconclusive},
	} {
		e, err := corpus.Read("testdata/" + c.file + corpus.Extension)
		check.Must(t, err)
		c.edit(e)
		path := filepath.Join(t.TempDir(), "a"+corpus.Extension)
		check.Must(t, os.WriteFile(path, []byte(e.String()), 0o666))
		s, err := All(t.Context(), []string{path}, Options{})
		check.Must(t, err)
		r := s.Files[0]
		if r.Status != c.status || s.Verdict.Outcome() != c.outcome {
			t.Fatalf("%s: %s, %s: %q, %+v", name, r.Status, s.Verdict.Outcome(), r.Text, s.Verdict.Findings)
		}
		if accepted := corpus.Record(e).Accepted; accepted != "" && r.Status == Known {
			check.Equal(t, name+": the reason", r.Reason, accepted)
		}
		text, err := os.ReadFile(path)
		check.Must(t, err)
		check.Equal(t, name+": the file", string(text), e.String())
	}
}
