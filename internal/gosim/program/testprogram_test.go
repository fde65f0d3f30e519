package program

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/kube"
	"gyre/internal/gosim/program/expect"
	"gyre/internal/testkit/programtest"
)

// The toy's judge declares one operation, with the line "op put 3". The search draws its steps from these.
func TestOutcomeListsTheOperationsThatATestDeclares(t *testing.T) {
	o, _ := runScenario(t, toy(t), "host n1 runs ./toy serve\ntest t runs ./toy judge crash n1 for=2s\nsettle 10s")
	if want := []expect.Op{{Host: "t", Name: "put", Below: 3}}; !slices.Equal(o.Ops, want) {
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
