package scenarios_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// These tests assert what the reports of gyre report say that users will see.

// runSuspect runs the scenario of a report with more steps, in the newest release or with the report's fix.
func runSuspect(t *testing.T, name string, isFixed bool, more ...string) *play.Outcome {
	t.Helper()
	return runAsReported(t, parseSuspect(t, name, more...), name, isFixed)
}

func parseSuspect(t *testing.T, name string, more ...string) *plan.Plan {
	t.Helper()
	text, err := os.ReadFile("suspects/" + name + ".txt")
	check.Must(t, err)
	steps, _, _ := strings.Cut(string(text), "\nsettle ")
	return plantest.Parse(t, steps+"\n"+strings.Join(more, "\n")+"\nsettle 30m\n")
}

func runAsReported(t *testing.T, p *plan.Plan, name string, isFixed bool) *play.Outcome {
	algorithm := "ziti-2.1.0"
	if id, _, _ := strings.Cut(name, "-"); isFixed {
		algorithm += "-" + id
	}
	return runQuickly(t, p, algorithm)
}

func TestReportedOutagesLastTwoToThreeMinutes(t *testing.T) {
	for _, name := range []string{
		"S01-dead-leader", "S09-hand-over", "S15-lost-on-the-way", "S33-allowed-too-late", "S34-unanswered-create",
	} {
		plantest.FindSeed(t, parseSuspect(t, name), func(p *plan.Plan) bool {
			outage := runAsReported(t, p, name, false).Report.Harm.Outage
			fixed := runAsReported(t, p, name, true).Report.Harm.Outage
			return 2*sim.Minute <= outage && outage <= 181*sim.Second && fixed <= sim.Minute
		})
	}
}

func TestRestartReplacesTerminatorsAndCostsTwoSeconds(t *testing.T) {
	for _, name := range []string{"S06-unsaved-ids", "S36-lost-ids"} {
		today, fixed := runSuspect(t, name, false).Report, runSuspect(t, name, true).Report
		check.Equal(t, name+": creates and deletes", [2]uint64{today.Creates, today.Deletes}, [2]uint64{2, 1})
		check.Equal(t, name+": those with the fix", [2]uint64{fixed.Creates, fixed.Deletes}, [2]uint64{1, 0})
		if extra := today.Harm.Outage - fixed.Harm.Outage; extra < 1900*sim.Millisecond || extra > 2100*sim.Millisecond {
			t.Errorf("%s: the outage is %v longer than with the fix", name, extra)
		}
	}
}

func TestDeletedTerminatorFailsDialsUntilAReconnectOrAnEdit(t *testing.T) {
	for step, failures := range map[string]int{"": 1, "5m transfer": 1, "5m break rtr1<->leader": 0, "5m touch web": 0} {
		o := runSuspect(t, "S03-deleted-for-ever", false, step, "10m call web at ctl1")
		check.Equal(t, "failed dials after "+step, len(o.FailedCalls), failures)
	}
}

func TestDialsDeleteStaleTerminatorsAndSucceed(t *testing.T) {
	var calls []string
	for n := range 30 {
		calls = append(calls, fmt.Sprintf("3m%ds call svc%d at ctl3", n+1, n%5+1))
	}
	o, idle := runSuspect(t, "S05-forgotten-validation", false, calls...), runSuspect(t, "S05-forgotten-validation", false)
	check.Equal(t, "failed dials", len(o.FailedCalls), 0)
	// Dials pick the stale terminator of a service if its id comes first, which it does for two of these five.
	check.Equal(t, "deleted terminators", o.Report.Deletes-idle.Report.Deletes, 2)
}

func TestRefusedRemovalsBecomeThousandsOfRequests(t *testing.T) {
	today, fixed := runSuspect(t, "S11-delete-storm", false).Report, runSuspect(t, "S11-delete-storm", true).Report
	if today.Requests < fixed.Requests+2000 {
		t.Errorf("%d requests, and %d with the fix", today.Requests, fixed.Requests)
	}
}

func TestTwinsReplaceTheirTerminatorsAboutOnceAMinute(t *testing.T) {
	o := runSuspect(t, "S24-twins", false)
	const terminators = 5
	period := o.Virtual * terminators / sim.Duration(max(1, o.Report.Deletes))
	if period < 45*sim.Second || period > 90*sim.Second {
		t.Errorf("a terminator is deleted every %v", period)
	}
}
