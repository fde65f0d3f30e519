package history

import (
	"strings"
	"testing"
)

func TestKnownCallHasAVerbOfAModelAndItsArguments(t *testing.T) {
	for line, want := range map[string]bool{
		"call get x": true, "call put x 1": true, "call put x 1 2": true, "call txn r x": true,
		"call": false, "call get": false, "call get x y": false, "call to n2 failed": false, "return get x": false,
	} {
		if IsKnownCall(line) != want {
			t.Errorf("%q is known: %t", line, !want)
		}
	}
}

func TestViolationListsItsLatestOperationsInOrderAndOnce(t *testing.T) {
	ops := parse(strings.Repeat("a delete x = | ", maxListed) + "b delete x =").Ops
	last := ops[maxListed]
	v := newViolation("", "", last, ops[1:]...)
	if len(v.Lines) != maxListed || v.Lines[0] != ops[1].String() || v.Lines[maxListed-1] != last.String() {
		t.Errorf("%d operations: %q", maxListed, v.Lines)
	}
	v = newViolation("", "", last, ops...)
	if len(v.Ops) != len(ops) || v.Lines[0] != "(1 earlier operations are not shown)" || v.Lines[1] != ops[1].String() {
		t.Errorf("one more: %q", v.Lines)
	}
}

func TestEarlierViolationIsTheOneThatReturnedFirst(t *testing.T) {
	ops := parse("a get x | b get x = 1 | a = 1").Ops
	slow, quick, alsoQuick := &Violation{Op: ops[0]}, &Violation{Op: ops[1]}, &Violation{Op: ops[1]}
	for i, c := range [][3]*Violation{
		{nil, nil, nil}, {nil, slow, slow}, {slow, nil, slow}, {slow, quick, quick}, {quick, slow, quick},
		{quick, alsoQuick, quick},
	} {
		if earlier(c[0], c[1]) != c[2] {
			t.Errorf("case %d: the wrong one", i)
		}
	}
}
