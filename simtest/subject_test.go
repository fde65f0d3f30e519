package simtest

import (
	"testing"

	"gyre/internal/finding"
)

func TestPassingPlanProvesAFixOnlyIfItsCheckRanAndItsFaultsHit(t *testing.T) {
	checks, other := []string{"no  loss", "order"}, []*violation{{property: "order", rung: "witness", message: "N"}}
	for _, c := range []struct {
		outcome     outcome
		cause, want string
	}{
		{outcome{checks: checks}, "no loss: N (needs: crash)", ""},
		{outcome{checks: checks, violations: other}, "no loss: N", ""},
		{outcome{checks: checks, violations: other}, "order: reversed", "the same check fails in another way"},
		{outcome{checks: checks, violations: other, stopped: true}, "no loss: N", "the run ended early: order: N"},
		{outcome{checks: checks}, "orderly: N", "the test no longer has the check that failed"},
		{outcome{}, "", ""},
		{outcome{}, Panic + " in kv.Step: oops", ""},
		{outcome{}, Determinism, ""},
		{outcome{missed: []string{"1s crash a"}}, "", "a directive had no effect: 1s crash a"},
	} {
		record, _, _ := finding.Split("cause: " + c.cause)
		if got := c.outcome.doubt(record.Cause); got != c.want {
			t.Errorf("%q: have %q, want %q", c.cause, got, c.want)
		}
	}
}
