package matrix

import (
	"testing"

	"gyre/internal/cli"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/play"
)

func TestEachRunCountsForItsOwnVariant(t *testing.T) {
	p := plantest.Parse(t, "# two\ncluster controllers=1 routers=1\nservice web on rtr1 terminators=2\nsettle 1m\n")
	reference := play.Options{Algorithm: plantest.Algorithm(t, "reference")}
	a := &ablation{}
	if err := a.runVariants(p, []play.Options{reference, reference}, 0); err != nil {
		t.Fatal(err)
	}
	if want := [numVariants]uint64{2, 2}; a.rowsChanged != want {
		t.Errorf("rows changed: %v, want %v", a.rowsChanged, want)
	}
	reference.Events = 1
	if outcome, _ := cli.OutcomeOf(a.runVariants(p, []play.Options{reference}, 0)); outcome != cli.Inconclusive {
		t.Errorf("a run that hits a limit gives %s", outcome)
	}
}
