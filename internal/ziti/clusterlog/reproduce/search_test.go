package reproduce

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/clusterlog/oscillation"
)

func TestTriggersBreakEachConnectionAndThenRestartTheRouter(t *testing.T) {
	l := collect(t, spinAt("r1", 0), "1 c1 create web r0\n2 c2 create web r1")
	got, want := (&draft{log: l}).triggers(), []string{"", "break rtr2<->ctl1", "break rtr2<->ctl2", "restart rtr2"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDeleteOfATerminatorThatTheScenarioLacksIsSkipped(t *testing.T) {
	l := collect(t, spinAt("r1", 0), `
		0   c1 leads
		1   c1 create web r1
		400 c1 delete mail r1
		401 c1 delete web r9
		402 c1 delete web r1`)
	text := (&draft{log: l}).text()
	if strings.Count(text, " delete ") != 1 || !strings.Contains(text, " delete s1 on rtr1\n") {
		t.Errorf("want only the delete of web at r1 in:\n%s", text)
	}
}

// No trigger can make the only router delete another router's terminator.
func TestSearchWithoutSuccessReturnsTheLogAloneWithThreeControllers(t *testing.T) {
	f := spinAt("r1", 0)
	f.Verdict.Property = oscillation.OwnDelete
	r, err := collect(t, f, "1 c1 create web r1").Scenario()
	if err != nil {
		t.Fatal(err)
	}
	if r.Violated() || !strings.Contains(r.Text, "cluster controllers=3 ") || strings.Contains(r.Text, "trigger") {
		t.Errorf("want three controllers, no trigger and no violation, got:\n%s", r.Text)
	}
}
