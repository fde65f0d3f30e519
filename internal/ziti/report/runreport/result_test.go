package runreport

import (
	"testing"

	"gyre/checker/verdict"
)

func holds(property string) verdict.Verdict {
	return verdict.Verdict{Property: property, Status: verdict.Holds, Text: "fine"}
}

func violated(property string) verdict.Verdict {
	return verdict.Verdict{Property: property, Status: verdict.Violated, Text: "wrong"}
}

func advisory(v verdict.Verdict) verdict.Verdict {
	v.Advisory = true
	return v
}

func TestSummarizeChoosesTheViolationThatDescribesTheRun(t *testing.T) {
	type verdicts = []verdict.Verdict
	tooLate, lateRequest := violated("converges"), violated("no-storm")
	tooLate.Problem, lateRequest.Rung = "late", verdict.Deadline
	lateSpin := violated("no-spin")
	lateSpin.Rung = verdict.Deadline
	for _, c := range []struct {
		verdicts    verdicts
		about, want string
		also        int
	}{
		{verdicts{violated("converges"), lateSpin}, "", "spins", 1},
		{verdicts{violated("no-spin"), violated("converges")}, "converges", "never converges", 1},
		{verdicts{violated("converges"), violated("no-storm")}, "", "keeps repeating requests", 1},
		{verdicts{lateRequest, tooLate}, "", "converges too late", 1},
		{verdicts{advisory(violated("linearizable")), holds("converges")}, "", "converges", 0},
		{verdicts{advisory(violated("linearizable"))}, "linearizable", "gives wrong answers", 0},
		{verdicts{{Property: "converges", Status: verdict.NotJudged}}, "", "has nothing to check", 0},
		{verdicts{{Property: "converges", Status: verdict.Unknown}}, "", "shows no failure", 0},
	} {
		got := Summarize(craftedRun(t, "reference", c.verdicts...).Outcome, c.about)
		if got.Words != c.want || len(got.Also) != c.also {
			t.Errorf("got %q and %d more, want %q and %d", got.Words, len(got.Also), c.want, c.also)
		}
	}
}
