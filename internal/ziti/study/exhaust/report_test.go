package exhaust

import (
	"fmt"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/zitibase/steering"
	"gyre/scenarios/play"
)

func TestResultWithoutFailureSaysHowMuchPassed(t *testing.T) {
	const counts = " (0 states, 0 runs)"
	for _, c := range []struct {
		result     Result
		mark, text string
	}{
		{Result{Exhaustive: true, States: 1, Runs: 2}, "ok", "all interleavings pass (1 state, 2 runs)"},
		{Result{Diverged: true}, "-", "unknown: two states with equal hashes behaved differently, so none can be skipped"},
		{Result{UnknownReason: "why"}, "-", "unknown: why"},
		{Result{CompleteLevel: -1}, "-", "unknown: no schedule ran to its end"},
		{Result{}, "ok?", "incomplete: the default schedule passes" + counts},
		{Result{CompleteLevel: 1, NextLevelPercent: 40}, "ok?",
			"incomplete: all schedules with at most 1 switch pass, and 40% of those with 2 switches" + counts},
	} {
		wantWord, wantCode := "unknown", cli.Inconclusive
		if c.result.Exhaustive {
			wantWord, wantCode = "holds", cli.Holds
		}
		mark, word, code := c.result.status()
		if text := c.result.String(); mark != c.mark || word != wantWord || code != wantCode || text != c.text {
			t.Errorf("got %s %s %s %q, want %s %q", mark, word, code, text, c.mark, c.text)
		}
	}
}

func TestReplayCommandIsPrintedOnlyIfAScheduleEndedTheSearch(t *testing.T) {
	search := config(t, "reference", hosting, 0)
	for i, c := range []struct {
		result Result
		replay string
	}{
		{Result{Exhaustive: true}, ""},
		{Result{UnknownReason: "why"}, "gyre again"},
		{Result{Diverged: true, Order: &steering.Order{}}, fmt.Sprint("gyre again --order ", &steering.Order{})},
	} {
		var out strings.Builder
		command := Command{Plan: search.Plan, Out: &out, CommandLine: func(play.Options) string { return "gyre again" }}
		err := command.printResult(search.Options, &c.result)
		want := " reference: " + c.result.String() + " " + c.replay
		_, got, _ := strings.Cut(out.String(), " ")
		if err != nil || strings.Join(strings.Fields(got), " ") != strings.TrimSpace(want) {
			t.Errorf("%d: got %q (%v), want %q", i, got, err, want)
		}
	}
}

func TestScheduleIsDescribedByItsCrashAndSwitches(t *testing.T) {
	move, crash := steering.Switch{Kind: steering.OtherMove}, steering.Switch{Kind: steering.CrashHost}
	for want, order := range map[string]*steering.Order{
		"the seed's own delays": nil,
		"no switch":             {},
		"2 switches":            {Switches: []steering.Switch{move, move}},
		"a crash":               {Switches: []steering.Switch{crash}},
		"a crash and 1 switch":  {Switches: []steering.Switch{move, crash}},
	} {
		if got := describeSchedule(order); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
