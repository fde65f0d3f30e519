package testreport

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/gosim/gotest"
	"gyre/internal/gosim/overlay"
)

// Eight switches are listed. Of more, the last eight are, unless -v asks for all.
func TestLongFailureIsCut(t *testing.T) {
	for _, c := range []struct {
		switches, shown int
		verbose         bool
	}{{1, 1, false}, {8, 8, false}, {9, 8, false}, {9, 9, true}} {
		x := &gotest.Failure{Exact: true, Failing: 1, Orders: 50}
		x.Package, x.Switches = &gotest.Package{}, make([]overlay.Switch, c.switches)
		x.Describe = slices.Grow(x.Describe, c.switches)[:c.switches]
		lines := whyTest(x, c.verbose)
		if len(lines) != 1+c.shown || strings.Contains(lines[0], "-v shows") != (c.shown < c.switches) {
			t.Errorf("%+v: %q", c, lines)
		}
	}
}

// No word of a step is cut off.
func TestLongStep(t *testing.T) {
	var b strings.Builder
	printBeside(&b, 12, [2]string{"the timer at a.go:7 fires", "8 ends"})
	if want := "the timer     8 ends\n  at a.go:7\n  fires\n"; b.String() != want {
		t.Errorf("%q, want %q", &b, want)
	}
}

// "No order fails" comes with what it leaves out.
func TestAllSaysItsCondition(t *testing.T) {
	var b strings.Builder
	printEvery(&b, &gotest.Result{Passed: []gotest.Test{{Name: "TestA", Every: &gotest.Every{}}}})
	if !strings.Contains(b.String(), "never late") {
		t.Error(&b)
	}
}
