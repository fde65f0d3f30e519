package cli

import "testing"

func TestOmissionRulesOutSuccess(t *testing.T) {
	ctx, correct := WatchOmissions(t.Context())
	if got := correct(Holds); got != Holds {
		t.Errorf("without an omission: %s, want %s", got, Holds)
	}
	if got, want := Omit(ctx, "line %d", 3).String(), "not checked: line 3"; got != want {
		t.Errorf("note %q, want %q", got, want)
	}
	for outcome, want := range map[Outcome]Outcome{Holds: Inconclusive, Violated: Violated, BadUsage: BadUsage} {
		if got := correct(outcome); got != want {
			t.Errorf("%s after an omission: %s, want %s", outcome, got, want)
		}
	}
}
