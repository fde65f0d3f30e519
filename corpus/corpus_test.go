// Package corpus_test replays the saved failures in this directory. See README.md.
package corpus_test

import (
	"flag"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/safefile"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/drift"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/replay"
	"gyre/scenarios/corpusfile"
)

var update = flag.Bool("update", false, "accept the changes of recordings that still show their bugs")

// TestCorpus replays each file in a subtest with its name. A regression test must pass or be accepted, and a recording
// must show its bug, unless a correction of its own fixes has removed that. Whether its run is still the same is for
// .ci/same-runs to say.
func TestCorpus(t *testing.T) {
	files, err := corpus.Find([]string{"."})
	if err != nil || len(files) == 0 {
		t.Fatalf("found %d files: %v", len(files), err)
	}
	for _, path := range files {
		t.Run(corpus.TestName(path), func(t *testing.T) {
			t.Parallel()
			switch e, err := corpus.Read(path); {
			case err != nil:
				t.Error(err)
			case e.IsTest() || corpus.HasOwnFixes(e):
				checkTest(t, path)
			default:
				checkRecording(t, path, e)
			}
		})
	}
}

func checkTest(t *testing.T, path string) {
	s, err := replay.All(t.Context(), []string{path}, replay.Options{})
	if err != nil {
		t.Fatal(err)
	}
	details := strings.Join(append([]string{s.Files[0].Status}, s.Files[0].Text...), "\n")
	switch failures := s.Failures(); {
	case len(failures) > 0:
		failures[0].Command = corpus.TestCommand(path)
		guilty.InTest(t, failures)
		const goTestIndent = 12
		layout := explanation.Options{Width: cli.PageWidth - goTestIndent, Verbose: testing.Verbose()}
		t.Error("\n" + strings.TrimSpace(explanation.Reports(explanation.Group(failures), layout)))
	case s.Verdict.Outcome() != cli.Holds:
		t.Error(details)
	default:
		t.Log(details)
	}
}

func checkRecording(t *testing.T, path string, e *corpusfile.Entry) {
	switch d, err := drift.Check(e); {
	case err != nil:
		t.Errorf("%v.\nA recording must go on showing its bug. To find out why it does not: gyre replay corpus/%s\n%s",
			err, path, drift.FixAdvice)
	case d != nil && *update:
		accepted, err := d.Accepted()
		if err == nil {
			err = safefile.Replace(path, accepted.String())
		}
		if err != nil {
			t.Error(err)
		}
	case d != nil:
		t.Log("its run has changed, and its verdict has not")
	}
}
