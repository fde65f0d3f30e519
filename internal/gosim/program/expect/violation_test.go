package expect

import (
	"strings"
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestCampaignRunCollectsEachSymptomButNoConsequence(t *testing.T) {
	const never = "expect never bad"
	for _, c := range []struct{ name, lines, script, want string }{
		{"same symptom", "", "1s a | bad 1; 2s b | bad 2", never},
		{"two symptoms", "", "1s a | bad key; 2s a | bad value", never + "; " + never},
		{"exit with the error", "", "1s a | bad; 1s a exit status 1", never},
		{"later exit", "", "1s a | bad; 2s a exit status 1", never + "; " + scenario.Failed},
		{"exit of another host", "", "1s a | bad; 1s b exit status 1", never + "; " + scenario.Failed},
		{"test gives up", "test t runs ./t", "1s t | bad; 2s t exit status 1", never},
		{"test fails by itself", "test t runs ./t", "1s a | bad; 2s t exit status 1", never + "; " + scenario.TestPasses},
		{"test after a dead server", "test t runs ./t", "1s a exit status 1", scenario.Failed},
		{"liveness after a dead server", "expect says up", "1s a exit status 1", scenario.Failed},
		{"safety after a dead server", "expect says up", "1s a exit status 1; 2s b | bad", scenario.Failed + "; " + never},
		{"liveness after a bad line", "expect says up", "1s a | bad", never + "; expect says up"},
	} {
		w := newStubWorld(t, programtest.TwoServers+never+"\n"+c.lines)
		w.plan.CollectAll = true
		w.play(c.script)
		var properties []string
		for _, v := range w.Outcome.Violations {
			properties = append(properties, v.Property)
		}
		programtest.WantList(t, c.name, properties, c.want)
	}
}

func TestRunOfASavedFindingStopsAtItsSymptom(t *testing.T) {
	const script = "1s a | bad key; 2s a | bad value; 3s a | bad luck"
	for symptom, want := range map[string]struct{ end, verdict string }{
		"":                            {"1s", "bad key"},
		"expect never bad: bad value": {"2s", "bad value"},
		"expect never bad: bad news":  {"15s", "bad key"},
	} {
		w := newStubWorld(t, programtest.TwoServers+"expect never bad")
		w.plan.Target.Kind = symptom
		w.play(script)
		w.Outcome.chooseViolation(w.plan.Target)
		if got := w.Outcome.Violation.Text; got != want.verdict || w.Now() != programtest.TimeOf(want.end) {
			t.Errorf("%q: the run ends at %s with %q, want %v", symptom, w.Now(), got, want)
		}
	}
}

func TestRunStopsAtTheLimitOfSymptoms(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	w.plan.CollectAll = true
	for i := range maxViolations + 1 {
		w.violate("p", "a", strings.Repeat("x", i+1))
	}
	if n := len(w.Outcome.Violations); n != maxViolations || w.Running() {
		t.Errorf("%d violations, want %d; running: %t", n, maxViolations, w.Running())
	}
}

func TestEventsAreCountedFromTheFirstViolation(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers+"expect never bad")
	w.plan.CollectAll = true
	w.script("1s a | bad key; 2s a | bad value")
	w.advance("1s")
	first := w.Events()
	if w.advance("2s"); w.firstViolationEvent != first {
		t.Errorf("counted from event %d, want %d", w.firstViolationEvent, first)
	}
}

func TestViolationEscapesItsLinesAndNamesTheLatestPowerLosses(t *testing.T) {
	w := newStubWorld(t, programtest.TwoServers)
	for _, name := range strings.Fields("1 2 3 4 5 6") {
		w.powerLosses = append(w.powerLosses, powerLoss{Moment{Host: name}, "loss " + name})
	}
	lines := []string{"\x1b[2J"}
	w.violate("p", "a", "text", lines...)
	v := w.Outcome.Violation
	programtest.WantList(t, "because", v.Because, `\x1b[2J; loss 2; loss 3; loss 4; loss 5; loss 6`)
	programtest.WantList(t, "the caller's lines", lines, "\x1b[2J")
	if len(v.Involved) != 5 || v.Involved[0].Host != "2" {
		t.Errorf("involved: %v", v.Involved)
	}
}

func TestStuckProgramIsIdentifiedByItsOutermostFunction(t *testing.T) {
	for _, c := range []struct {
		violation Violation
		want      string
	}{
		{Violation{Text: "text", Exit: &ExitReason{Status: "killed", OuterFunc: "run"}}, "killed, in run"},
		{Violation{Text: "text", Exit: &ExitReason{Status: "killed", OuterFunc: "run", Panic: "oh"}}, "text"},
		{Violation{Text: "text", Exit: &ExitReason{Status: "killed"}}, "text"},
		{Violation{Text: "text", Class: "class"}, "class"},
	} {
		if got := identifyingMessage(new(scenario.Plan), &c.violation); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.violation, got, c.want)
		}
	}
}
