package openziti_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/need"
)

func TestGreenCampaignNamesTheReleaseThatExecutesWhatItHasNotReached(t *testing.T) {
	longtest.AtNight(t, "it builds Gyre with counters of coverage")
	need.Programs(t, "git", "sh")
	root, err := filepath.Abs("../../../..")
	check.Must(t, err)
	t.Chdir(root)
	// The working tree is this source, in a repository of its own. Its base lacks a statement of the newest release, and
	// one of the releases that had sessions.
	t.Setenv("GIT_DIR", t.TempDir())
	t.Setenv("GIT_WORK_TREE", root)
	const script = `git init -q; git add -A
		drop() { git update-index --cacheinfo "100644,$(grep -vF "$2" "$1" | git hash-object -w --stdin),$1"; }
		drop model/hosting/loop/run.go 'r.evaluateEstablish()'
		drop model/hosting/sessions/establish.go 'f.firstAttemptAt = r.env.Now()'
		git -c user.name=a -c user.email=a@a -c maintenance.auto=false commit -qm base`
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	stdout, stderr, code := cmdtest.PipedRun(t, "", "fuzz", "--seeds", "1..20", "--base", "HEAD", "--corpus", t.TempDir())
	check.Equal(t, "exit code", code, 0)
	for _, want := range []string{
		"No run has reached 1 of ",
		"f.firstAttemptAt = r.env.Now()\nziti-1.1.8 executes that code. To search it:\n  gyre fuzz -a ziti-1.1.8 --base HEAD ",
	} {
		if !strings.Contains(stdout, want) {
			t.Errorf("want %q in:\n%s%s", want, stdout, stderr)
		}
	}
}
