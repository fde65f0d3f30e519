package gotest

import (
	"testing"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestFailureOfAGroupIsIgnoredIfGyreMayBeToBlame(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	group := fakerun.GroupOf(f.Test.Package, "TestA", "TestB")
	const constant = "TestA then fails under every schedule, but not under go test"
	for name, c := range map[string]struct {
		failure, seeds, native fakebin.Result
		want                   string
	}{
		"a seed avoids it": {fakebin.FailsAt(4), fakebin.FailsAt(5), fakebin.Result{}, ""},
		"an artifact": {failure: fakebin.FailsWith(fakebin.RefusedSocket.Output + fakebin.FailsAt(4).Output),
			want: fakebin.WrongInFirst},
		"a definite bug":    {fakebin.MisusesSync, fakebin.MisusesSync, fakebin.Result{}, ""},
		"go test fails too": {fakebin.FailsAt(4), fakebin.FailsAt(4), fakebin.FailsAt(4), ""},
		"go test passes": {fakebin.FailsAt(4), fakebin.FailsWith(fakebin.FailsAt(5).Output + fakebin.FailsAt(4).Output),
			fakebin.Result{}, constant},
	} {
		f.Set(func(r fakebin.Run) fakebin.Result {
			switch {
			case r.Kind == "native":
				return c.native
			case r.Modes&runner.DelayModes != 0:
				return fakebin.Result{}
			}
			return c.seeds
		})
		s, state := &search{}, &testState{Test: group}
		r := &jobResult{seedFailures: []*runner.FailedRun{{Outcome: fakerun.OutcomeFor(c.failure, group)}}}
		s.vetFailures(f.Worker, state, r)
		var want []Separation
		if c.want != "" {
			want = []Separation{{group.Package, c.want}}
		}
		check.Equal(t, name, s.Separations, want)
		check.Equal(t, name+": dropped", len(r.seedFailures) == 0, want != nil)
		check.Equal(t, name+": closed", state.closed.Load(), want != nil)
	}

	f.Set(fakebin.Passes)
	s, hang := &search{}, &runner.FailedRun{Outcome: group.Target().Outcome("", runner.ErrIdle)}
	s.vetFailures(f.Worker, &testState{Test: group}, &jobResult{seedFailures: []*runner.FailedRun{hang, hang}})
	check.Equal(t, "two hangs", s.Separations, []Separation{{group.Package, runner.ErrIdle.Error()}})
}
