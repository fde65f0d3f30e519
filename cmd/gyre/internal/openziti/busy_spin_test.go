package openziti_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/check"
)

func TestBothCheckersFlagTheSpinInABusyCluster(t *testing.T) {
	picture := filepath.Join(t.TempDir(), "porcupine.html")
	stdout, _, code := cmdtest.Run(t, "run", "busy-spin", "-a", "1.2.2", "--seed", "2", "--linear-html", picture)
	check.Equal(t, "exit code", code, 1)
	wantPhrases(t, stdout, "web on rtr1: ", "Violates no-spin", "linearizable.", "this run not linearizable")
	if strings.Contains(stdout, "skipped") || !strings.Contains(stdout, "\nfailed ") || strings.Count(stdout, "\n") > 50 {
		t.Errorf("the failed calls are not summed up:\n%s", stdout)
	}
	text, err := os.ReadFile(picture)
	check.Must(t, err)
	wantPhrases(t, string(text), "create rtr1", "delete rtr1")

	stdout, _, code = cmdtest.Run(t, "run", "busy-spin", "-a", "reference", "--seed", "2")
	check.Equal(t, "exit code of the reference", code, 0)
	wantPhrases(t, stdout, "converges  reference", "this run linearizable")
}
