package openziti_test

import (
	"path/filepath"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/internal/testkit/longtest"
)

const threeConditions = `cluster controllers=3 routers=1
service web.ziti on rtr1
set latency=200ms
10m toggle web.ziti on rtr1 every=2s until=10m4s
13m restart rtr1
settle 45m`

func TestPassSaysThatNothingIsHosted(t *testing.T) {
	out, _, code := cmdtest.PipedRun(t, threeConditions, "run", "-", "-a", "1.3.2", "--seeds", "2")
	if code != 0 || !strings.Contains(out, "toggle leaves web.ziti removed") || !strings.Contains(out, "seeds 1 to 2") {
		t.Errorf("exit code %d:\n%s", code, out)
	}
}

func TestAnswerFitsOneScreen(t *testing.T) {
	longtest.BeforeMerge(t, "it runs scenarios in every version")
	for _, args := range []string{"run", "run -", "run - -a 1.2.2", "run - --seed 3", "run late-policy"} {
		out, notes, _ := cmdtest.PipedRun(t, strings.Replace(threeConditions, "10m4s", "10m6s", 1), strings.Fields(args)...)
		rows := 0
		for line := range strings.Lines(notes + out) {
			rows += 1 + (len(line)-2)/80
		}
		most := 24
		if strings.Contains(out, "  reproduce  ") { // It has the report of a failure.
			most = 40
		}
		if rows > most || !strings.Contains(out, "-v shows the rest") {
			t.Errorf("gyre %s takes %d rows:\n%s", args, rows, out)
		}
	}
}

func TestSearchOfAScenarioLeavesOutWhatCannotRunIt(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "found", "night") // Its parent does not exist either.
	if _, errs, code := cmdtest.Run(t, "fuzz", "sdk-restart", "--seeds", "1", "--no-shrink", "--corpus", dir); code > 1 {
		t.Errorf("exit code %d: %s", code, errs)
	}
}
