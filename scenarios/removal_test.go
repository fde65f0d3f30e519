package scenarios_test

import (
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios"
	"gyre/scenarios/play"
	"gyre/sim"
)

// These tests show how OpenZiti's fixes of creates and removals differ where no property does.

// runCounting runs a scenario of the manual with more lines, and counts the effects from the first minute on that meet
// a condition.
func runCounting(t *testing.T, name, more, algorithm string, meets func(*sim.Effect[model.Msg]) bool) (*play.Outcome, int) {
	t.Helper()
	text, _ := scenarios.AtPath("scenarios/" + name + ".txt")
	count := &effectCount{meets: meets}
	o := runQuickly(t, plantest.Parse(t, strings.Replace(text, "\nseed 1\n", "\nseed 1\n"+more+"\n", 1)), algorithm, count)
	return o, count.n
}

func sendsRemoval(e *sim.Effect[model.Msg]) bool {
	return e.Kind == sim.Send && e.Msg.Kind == model.RemoveRequest
}

func TestTimeoutsLowerTheLimitOnlyWithTheFixForS27(t *testing.T) {
	resizes := func(e *sim.Effect[model.Msg]) bool { return e.Msg.Kind == model.NoteWindow }
	for algorithm, want := range map[string]bool{
		"ziti-2.1.0": false, "2.0.6": false, "ziti-2.1.0-S27": true, "2.0.7": true, "ziti-2.1.0-pre4": true,
	} {
		_, n := runCounting(t, "suspects/S27-unnoticed-congestion", "", algorithm, resizes)
		check.Equal(t, algorithm, n > 0, want)
	}
}

func TestNewLeaderSkipsNoRemovalBeforeItsBarrier(t *testing.T) {
	deletes := func(e *sim.Effect[model.Msg]) bool {
		entry, ok := e.Msg.Body.(*model.Entry)
		return ok && e.Msg.Kind == model.NoteApplied && entry.Verb == model.DeleteTerms && entry.Origin == model.ByRouter
	}
	for algorithm, skips := range map[string]bool{
		"ziti-next": true, "ziti-2.1.0-S66": false, "2.0.7": false, "ziti-2.1.0-pre4": false,
	} {
		o, n := runCounting(t, "next-release/hasty-leader", "", algorithm, deletes)
		check.Equal(t, algorithm+" skips the delete", n == 0, skips)
		check.Equal(t, algorithm+" is not linearizable", o.Breaks("linearizable"), skips)
	}
}

func TestLeaderSkipsTheRemovalOfWhatIsGoneAfterItsBarrier(t *testing.T) {
	applies := func(e *sim.Effect[model.Msg]) bool { return e.Msg.Kind == model.NoteApplied }
	const lines = "sdk web via rtr1\n50s delete web on rtr1\n1m unlisten sdk1"
	for algorithm, want := range map[string]int{"ziti-2.1.0": 3, "ziti-2.1.0-S66": 0, "ziti-2.1.0-pre4": 0} {
		check.Equal(t, algorithm, countEffects(t, algorithm, lines, applies), want)
	}
}

func TestRemovalAtAnOlderControllerKeepsItsTimeout(t *testing.T) {
	for lines, repeats := range map[string]bool{"": false, "version ctl1 ziti-2.1.0": true} {
		_, n := runCounting(t, "suspects/S66-late-answer-to-program", lines, "ziti-2.1.0-pre4", sendsRemoval)
		check.Equal(t, "with "+lines, n > 1, repeats)
	}
}
