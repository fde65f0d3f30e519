package processlog

import (
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/longtest"
)

func scenarioOf(t *testing.T, recording string) string {
	t.Helper()
	text, err := os.ReadFile("../../../../scenarios/calibration/" + recording + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Up to revision 5, a controller that restarts announces the index that it had before.
func TestFindsTheIndexAfterARestartInRevision5(t *testing.T) {
	longtest.BeforeMerge(t, "a difference needs 200 runs")
	t.Parallel()
	scenario := strings.Replace(scenarioOf(t, "base"), "\nservices ", "\nmodel 5\nservices ", 1)
	r := validate(t, recordings+"base", scenario, "ziti-2.1.0")
	first := r.Text(false)
	for _, want := range []string{
		"ctrl2.log.gz:", ": router connected, syncing ctrl addresses\n", "06:37:04.903",
		"logged  a follower sends a router its list of controllers, with a higher index than before its restart\n",
		"model   a follower sends a router its list of controllers, with the same index as before its restart (",
	} {
		if !strings.Contains(first, want) {
			t.Errorf("the first difference lacks %q:\n%s", want, first)
		}
	}
}
