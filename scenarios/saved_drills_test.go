package scenarios_test

import (
	"path/filepath"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/testkit/check"
	"gyre/internal/ziti/campaign/replay"
)

// These drills fail if a router's subscriptions can overtake each other. They are not in the corpus, because there they
// would catch the bug that the tutorial plants, before the search that it shows.
func TestSavedDrillsKeepTheirLimits(t *testing.T) {
	paths, err := filepath.Glob("testdata/drills/*.trace")
	check.Must(t, err)
	s, err := replay.All(t.Context(), paths, replay.Options{})
	check.Must(t, err)
	if len(s.Files) == 0 || len(s.Failures()) > 0 || s.Verdict.Outcome() != cli.Holds {
		t.Errorf("not all of %q pass; gyre replay says why", paths)
	}
}
