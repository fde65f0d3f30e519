package play_test

import (
	"strings"
	"testing"

	"gyre/checker"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/play"
)

type wordless struct{}

func (wordless) Error() string { panic("no words") }

func TestErrorThatPanicsIsAPanicOfItsCheck(t *testing.T) {
	for _, check := range []func(*checker.History) error{
		func(*checker.History) error { return wordless{} },
		func(*checker.History) error { panic(wordless{}) },
	} {
		options := play.Options{Algorithm: model.Newest(), Checks: []checker.Check{{Name: "mine", Func: check}}}
		o, err := play.Run(plantest.Builtin(t, "quiet-start"), options)
		if err != nil || o.Fault == nil || !strings.HasPrefix(o.Fault.Text, "the check mine panics") {
			t.Errorf("have the fault %v and the error %v", o.Fault, err)
		}
	}
}
