package runreport

import (
	"testing"

	"gyre/checker/linear"
	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/scenarios/play"
)

func TestIllegalLifeCycleAloneIsAnOscillation(t *testing.T) {
	run := craftedRun(t, "ziti-2.1.0", verdict.Verdict{Property: "converges", Status: verdict.Holds},
		verdict.Verdict{Property: play.Linearizable, Status: verdict.Violated, Problem: verdict.Oscillates})
	check.Equal(t, "result", Summarize(run.Outcome, "").Words, "oscillates")
}

func TestReportSaysWhyAStaleAnswerIsAdvisory(t *testing.T) {
	run := craftedRun(t, "ziti-2.1.0", verdict.Verdict{Property: play.Linearizable, Status: verdict.Violated, Advisory: true})
	run.Porcupine = linear.Illegal
	r := reportOf(run)
	wantPrinted(t, r, r.printSecondOpinions,
		"checked porcupine finds this run not linearizable",
		"note ziti-2.1.0: only an answer is not linearizable (-v shows it). That is",
		"advisory: controllers may answer from stale copies, and every delete",
		`has a cause. "expect linearizable" makes it count`)
}
