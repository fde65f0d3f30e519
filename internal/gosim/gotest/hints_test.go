package gotest

import (
	"testing"

	"gyre/internal/gosim/gotest/build"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestKnownScheduleGivesHintsToItsOwnPackage(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	saveSchedule(t, "TestA", accepting(fakerun.CheckAt(4), "later", "TestA"), fakebin.RacingSchedule)
	s, _ := subjectOn(f, Config{}, "TestA")
	s.replayOnly(t)
	check.Equal(t, "hints", s.search.HintsOf(f.Test.Package), hintsAt(t, "send", 5))
	check.Equal(t, "hints for another package", s.search.HintsOf(&build.Package{}), nil)
}
