package gotest

import (
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestMistypedFlagIsReportedBeforeTheSearch(t *testing.T) {
	f := fakerun.New(t, fakebin.InTurn(fakebin.Result{}, fakebin.FailsWith("flag provided but not defined: -x\n")))
	s, _ := searchOn(f, Config{}, "TestA")
	check.Equal(t, "accepted", s.checkArgs(), nil)
	check.Equal(t, "refused", s.checkArgs(), error(&UndefinedFlagError{"m", "x"}))
}
