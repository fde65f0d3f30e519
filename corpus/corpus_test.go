// Package corpus_test replays the saved failures in this directory. See README.md.
package corpus_test

import (
	"flag"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/ziti/corpus"
	"gyre/internal/ziti/explanation"
	"gyre/internal/ziti/replay"
)

var update = flag.Bool("update", false, "accept the changes of recordings that still show their bugs")

// TestCorpus replays each file in a subtest with its name. A regression test must pass or be accepted, and a recording
// must show its bug as it did.
func TestCorpus(t *testing.T) {
	files, err := corpus.Find([]string{"."})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d files: %v", len(files), err)
	}
	for _, path := range files {
		t.Run(corpus.TestName(path), func(t *testing.T) {
			t.Parallel()
			check(t, path)
		})
	}
}

func check(t *testing.T, path string) {
	s, err := replay.All(t.Context(), []string{path}, replay.Options{Update: *update})
	if err != nil {
		t.Fatal(err)
	}
	r := s.Files[0]
	details := strings.Join(append([]string{r.Status}, r.Text...), "\n")
	switch failures := s.Failures(); {
	case len(failures) > 0:
		failures[0].Command = corpus.TestCommand(path)
		const goTestIndent = 12
		t.Error("\n" + strings.TrimSpace(explanation.Text(explanation.Group(failures), cli.PageWidth-goTestIndent, false, false)))
	case r.Status == replay.Drifted:
		t.Errorf("%s\nIf the model was meant to change, .ci/update accepts this and what else has changed.", details)
	case s.Verdict.Outcome() != cli.Holds, r.Status == replay.AsRecorded && len(r.Text) > 0:
		t.Error(details)
	case !r.Entry.IsTest() && !strings.HasPrefix(corpus.TestName(path), r.Algorithm+"-"+r.Property+"-"):
		t.Errorf("its name does not begin with its algorithm and its property, %s and %s", r.Algorithm, r.Property)
	default:
		t.Log(details)
	}
}
