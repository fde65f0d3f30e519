package program

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/scenario"
	"gyre/internal/testkit/programtest"
)

// The toy's judge declares one operation, with the line "op put 3". The search draws its steps from these.
func TestOutcomeListsTheOperationsThatATestDeclares(t *testing.T) {
	o, _ := runScenario(t, toy(t), "host n1 runs ./toy serve\ntest t runs ./toy judge crash n1 for=2s\nsettle 10s")
	if want := []Op{{Host: "t", Name: "put", Below: 3}}; !slices.Equal(o.Ops, want) {
		t.Errorf("operations %v, want %v", o.Ops, want)
	}
}

// An operation without a positive bound fails the test. Other lines that begin with "op" are ordinary output.
func TestOperationNeedsAPositiveBound(t *testing.T) {
	for line, refused := range map[string]bool{"op put 0": true, "op put many": true, "op took 3 tries": false} {
		o, _ := runScenario(t, toy(t), "test t runs ./toy says '"+line+"'\nsettle 1s")
		reported := o.Violation != nil && strings.HasPrefix(o.Violation.Text, line+": ")
		if len(o.Ops) > 0 || reported != refused {
			t.Errorf("%s: operations %v, violation %+v", line, o.Ops, o.Violation)
		}
	}
}

func TestLinesOfATestProgram(t *testing.T) {
	const logged = "1s t |     kv_test.go:7: no server;"
	for _, c := range []struct{ script, want, trace string }{
		{`1s t | violated "no loss" witness: key 7: gone`, "no loss  witness: 1s t: key 7: gone", ""},
		{`1s a | violated "no loss" witness: gone`, "", ""},
		{"1s t | violated nothing; 1s t | op without a number", "", ""},
		{"1s t | op put 1", "", ""},
		{"1s t | op put many", scenario.TestPasses + ": 1s t: op put many: write op NAME N, where N is a number from 1", ""},
		{logged + "1s t | --- SKIP: TestKV", scenario.TestPasses + ": 1s t: the test was skipped: kv_test.go:7: no server", ""},
		{logged + "1s t exit status 1", scenario.TestPasses + ": 1s t: kv_test.go:7: no server", ""},
		{"1s t | fault crash a for=2s", "", "1s a crash; 3s a start"},
		{"1s t | fault", scenario.TestPasses + ": 1s t: fault: no directive (write crash n1)", ""},
	} {
		w := newStubWorld(t, "host a runs ./kv\ntest t runs ./t\nsettle 10s")
		if got := w.play(c.script + "; 9s t exit status 0"); got != c.want {
			t.Errorf("%s:\nhave %s\nwant %s", c.script, got, c.want)
		}
		programtest.WantList(t, c.script, w.trace, c.trace)
	}
}

func TestFaultOfATestPostponesTheEndOfFaults(t *testing.T) {
	w := newStubWorld(t, "host a runs ./kv\ntest t runs ./t\nsettle 10s")
	w.play("1s t | fault pause a for=5s; 2s t | fault skew a by=1s for=1s; 9s t exit status 0")
	if w.faultsEnd != programtest.TimeOf("6s") {
		t.Errorf("the faults end at %s, want 6s", w.faultsEnd)
	}
}

func TestPlanMayUseItsOwnDirectivesOrAnyWithATest(t *testing.T) {
	p := programtest.MustParse(t, "host a,b runs ./kv\n1s tell a go 1\nsettle 1s")
	for use, want := range map[[2]string]bool{
		{"tell", "a"}: true, {"tell", ""}: true, {"tell", "b"}: false, {"unplug", ""}: false, {"tell", kube.Host}: false,
	} {
		if mayUse(p, use[0], use[1]) != want {
			t.Errorf("mayUse%q is %t", use, !want)
		}
	}
	if !mayUse(programtest.MustParse(t, "test t runs ./t\nsettle 1s"), "unplug", "") {
		t.Error("a test may not inject a power loss")
	}
}
