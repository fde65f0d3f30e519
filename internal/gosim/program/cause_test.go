package program

import (
	"testing"

	"gyre/internal/gosim/program/expect"
	"gyre/internal/testkit/programtest"
)

func TestCauseHasTheKindsOfFaultsOnceShrunk(t *testing.T) {
	const shrunk = "p: lost [faults: crash, cut, stay-down]"
	for _, c := range []struct {
		stopped bool
		want    string
	}{{false, shrunk}, {true, "p: lost [not shrunk]"}} {
		f := &Finding{
			Outcome: &expect.Outcome{Violation: &expect.Violation{Property: "p", Text: "lost"}},
			Plan:    programtest.PlanWithVerbs("cut heal crash tell start cut"), Stopped: c.stopped,
		}
		if got := f.Cause(); got.String() != c.want {
			t.Errorf("%+v: got %#v", c, got)
		}
	}
}
