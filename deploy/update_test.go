package deploy_test

import (
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/need"
)

// Someone who records the model's runs with go test -update alone leaves the expectations of other scenarios stale. Only
// nightly tests compare those, so .ci/run has to notice it from the stamp.
func TestStampOfUpdateIsRejectedAfterRunsAreRecordedAgain(t *testing.T) {
	need.Programs(t, "git")
	s := newShell(t, "")
	if err := os.CopyFS(s.dir+"/.ci", os.DirFS("../.ci")); err != nil {
		t.Fatal(err)
	}
	const library = "source .ci/lib.sh; "
	s.run(`rm .ci/update.stamp; mkdir -p scenarios/testdata; cd scenarios/testdata; touch frozen.txt runs.sum generated.txt`, 0)
	s.run(library+"check_update_stamp", 1) // There is no stamp yet.

	for _, file := range []string{"frozen.txt", "runs.sum", "generated.txt"} {
		s.run(library+"recorded_runs >.ci/update.stamp; check_update_stamp", 0)
		s.run("echo another run >>scenarios/testdata/"+file, 0)
		if out := s.run(library+"check_update_stamp", 1); !strings.Contains(out, "since .ci/update last finished") {
			t.Errorf("after a change of %s, the error does not name the script to run:\n%s", file, out)
		}
	}
}
