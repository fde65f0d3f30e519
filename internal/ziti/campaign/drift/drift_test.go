package drift

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/ziti/campaign/corpus"
	"gyre/scenarios/corpusfile"
	"gyre/scenarios/plan"
	"gyre/sim"
)

// check edits a recording that shows its bug with only some seeds, in place of the model, and checks it.
func check(t *testing.T, edit func(e *corpusfile.Entry)) (*Drift, error) {
	t.Helper()
	e, err := corpus.Read("../../../../corpus/ziti-1.8.0-converges-dropped-delete.trace")
	if err != nil {
		t.Fatal(err)
	}
	edit(e)
	return Check(e)
}

func TestDriftCanBeAcceptedAlsoIfTheBugHasMoved(t *testing.T) {
	moved := 0
	for n := range sim.Seed(6) {
		d, err := check(t, func(e *corpusfile.Entry) { e.Plan.Seed += 1 + n })
		if d == nil {
			t.Fatalf("another run is no drift: %v", err)
		}
		if d.HasMoved() {
			moved++
		}
		e, err := d.Accepted()
		if err == nil {
			e, err = corpus.Parse("accepted", e.String())
		}
		if err == nil {
			d, err = Check(e)
		}
		if d != nil || err != nil {
			t.Errorf("it has drifted again (%v):\n%s", err, e)
		}
	}
	if moved == 0 {
		t.Error("every seed has the bug, so this test needs another recording")
	}
}

func TestLostVerdictIsNoDrift(t *testing.T) {
	isLag := func(d plan.Directive) bool { return d.Verb == "lag" }
	for want, edit := range map[string]func(e *corpusfile.Entry){
		"and now it is not":          func(e *corpusfile.Entry) { e.Plan.Steps = slices.DeleteFunc(e.Plan.Steps, isLag) },
		"is violated in another way": func(e *corpusfile.Entry) { e.Class, e.Digest = "another", 1 },
		"so the checker has changed": func(e *corpusfile.Entry) { e.Class = "another" },
	} {
		if d, err := check(t, edit); d != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
