package openziti_test

import (
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

func TestGreenCampaignNamesTheReleaseThatExecutesWhatItHasNotReached(t *testing.T) {
	longtest.AtNight(t, "it builds Gyre with counters of coverage")
	// The base lacks a statement of the newest release, and one of the releases that had sessions.
	enterCopy(t, `inHEAD model/hosting/loop/run.go grep -vF 'r.evaluateEstablish()'
		inHEAD model/hosting/sessions/establish.go grep -vF 'f.firstAttemptAt = r.env.Now()'`)
	stdout, stderr, code := cmdtest.PipedRun(t, "", "fuzz", "--seeds", "1..20", "--base", "HEAD", "--corpus", t.TempDir(),
		"--baseline", "none")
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

func TestGreenNightListsWhatItHasNotReachedSinceTheLastOne(t *testing.T) {
	longtest.AtNight(t, "it builds Gyre with counters of coverage")
	enterCopy(t, `inHEAD model/hosting/loop/run.go grep -vF 'r.evaluateEstablish()'
		inHEAD model/hosting/sessions/establish.go grep -vF 'f.firstAttemptAt = r.env.Now()'`)
	t.Setenv("GYRE_BASE", "none")
	shards, first, second := t.TempDir(), t.TempDir(), t.TempDir()
	for _, shard := range []string{"1", "2"} {
		expectOutput(t, []string{"fuzz", "-a", "reference,ziti-fixed", "--seeds", "1..6", "--shard", shard + "/2",
			"--baseline", "none", "--corpus", shards + "/" + shard + "/found"}, 0)
	}
	expectOutput(t, []string{"corpus", "merge", "--out", first, shards}, 0, "Result: passed", "is not known")
	expectOutput(t, []string{"corpus", "merge", "--out", second, "--earlier", first, shards}, 0, "Result: passed",
		"No run has reached 1 of ", "f.firstAttemptAt = r.env.Now()")
	expectFileHas(t, second+"/summary.md", "f.firstAttemptAt = r.env.Now()")
}
