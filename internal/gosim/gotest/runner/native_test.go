package runner

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
)

func TestGoTestConfirmsAFailureOfTheSameTestOrACrash(t *testing.T) {
	f := newFake(t, fakebin.Passes)
	for name, c := range map[string]struct {
		result fakebin.Result
		want   bool
	}{
		"the test fails":       {fakebin.FailsAt(4), true},
		"a crash":              {fakebin.MisusesSync, true},
		"another test fails":   {fakebin.FailsIn("TestB", 10), false},
		"it is refused":        {fakebin.FailsWith(fakebin.RefusedSocket.Output + fakebin.FailsAt(4).Output), false},
		"it only prints panic": {fakebin.Result{Output: fakebin.MisusesSync.Output}, false},
	} {
		f.Set(fakebin.Always(c.result))
		group := f.test
		group.Together = []string{"TestA", "TestB"}
		verdict, _ := f.RunTogetherUnderGoTest(group, time.Minute)
		check.Equal(t, name, verdict == NativeFails, c.want)
		check.Equal(t, name+": all tests run", strings.Contains(f.Asked()[0].Args, "^(TestA|TestB)$"), true)
	}
}

func TestEarlierTestsAreAddedOnlyIfThatIsPossible(t *testing.T) {
	f := newFake(t, fakebin.Passes)
	for _, test := range []Test{{Name: "TestA"}, {Name: "TestB", Sub: "x"}, {Name: "TestB", After: "TestA"}} {
		f.Set(fakebin.InTurn(fakebin.FailsAt(4)))
		test.Package = f.test.Package
		verdict, _ := f.RunUnderGoTest(test, time.Minute)
		check.Equal(t, test.RunPattern(), verdict, NativeFails)
	}
}
