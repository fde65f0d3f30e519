package expect

import (
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/sim"
)

// The messages are those that released revisions have saved. Do not change them.
func TestCauseOutlivesTheWordingOfItsViolation(t *testing.T) {
	for want, symptom := range map[string]string{
		"did not exit within N":                   hangSymptom(sim.Minute),
		"the test was skipped: no disk":           skipSymptom("no disk"),
		"assertion failed at kv.go:N: {\"lost\"}": assertionSymptom("Always", "kv.go:7", `{"lost"}`),
		"unreachable code was reached":            assertionSymptom("Unreachable", "", "null"),
		"panic: oh, in kv.put":                    (&ExitReason{Panic: "panic: oh", InnerFunc: "kv.put"}).symptom(),
		"exit status N; last output: full":        (&ExitReason{Status: "exit status 1", LastOutput: "full"}).symptom(),
	} {
		if got := CauseOf(new(scenario.Plan), &Violation{Text: "a new wording", Symptom: symptom}).Message; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
