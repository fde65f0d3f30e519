// Package corpus_test replays the saved failures in this directory. See README.md.
package corpus_test

import (
	"strings"
	"testing"

	"gyre/internal/campaign"
	"gyre/internal/cli"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/campaign/explanation"
	"gyre/internal/ziti/campaign/guilty"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/campaign/replay"
	"gyre/scenarios/play"
)

// TestCorpus replays each file in a subtest with its name. A regression test must pass or be accepted, and a recording
// must show its bug with its seed or a nearby one.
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
			// The full replay of a recording is slower, and adds only the report.
			case e.IsTest() || corpus.HasOwnFixes(e) || judge.Reproduce(t.Context(), e, play.Run) == nil:
				checkReplay(t, path)
			}
		})
	}
}

func checkReplay(t *testing.T, path string) {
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
		t.Errorf("%s\n%s", details, campaign.Summary(s.Verdict.Problems, cli.PageWidth))
	default:
		t.Log(details)
	}
}
