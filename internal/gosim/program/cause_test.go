package program

import (
	"testing"

	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

func TestCauseHasTheKindsOfFaultsOnceShrunk(t *testing.T) {
	const shrunk = "p: lost [faults: crash, cut, stay-down]"
	for _, c := range []struct {
		stopped bool
		want    string
	}{{false, shrunk}, {true, "p: lost [not shrunk]"}} {
		f := &Finding{
			Outcome: &Outcome{Violation: &Violation{Property: "p", Text: "lost"}},
			Plan:    programtest.PlanWithVerbs("cut heal crash tell start cut"), Stopped: c.stopped,
		}
		if got := f.Cause(); got.String() != c.want {
			t.Errorf("%+v: got %#v", c, got)
		}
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
