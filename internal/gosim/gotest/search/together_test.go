package search

import (
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestPlainRunHasTheTestsThatMayPassInTime(t *testing.T) {
	s := readyTests(Config{}, 8)
	s.tests[0].waits, s.tests[1].waits, s.tests[2].waits = 4*time.Second, 2*time.Second, time.Second
	s.tests[2].firstCPU, s.tests[3].ready, s.tests[6].uses = time.Millisecond, false, overlay.UsedPort
	s.tests[4].closed.Store(true)
	s.tests[5].unfitForPlainRun.Store(true)
	for _, c := range []struct {
		offline bool
		repeat  int
		members string
		took    time.Duration
	}{
		{false, 0, "Test1 Test2 Test6 Test7", 3001 * time.Millisecond},
		{true, 1, "Test1 Test2 Test7", 3001 * time.Millisecond},
		{false, 9, "Test2 Test6 Test7", 2002 * time.Millisecond},
	} {
		fakebin.SetOffline(t, c.offline)
		s.Repeat = c.repeat
		group, took := s.plainRunOf(s.listed[0])
		check.Equal(t, "members, time, count", []any{strings.Join(group.Together, " "), took, group.Count},
			[]any{c.members, c.took, min(max(c.repeat, 1), 2)})
	}
	s = readyTests(Config{}, 0)
	group, _ := s.plainRunOf(s.listed[0])
	check.Equal(t, "without tests", group.Name, MainTest)
}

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
		s, state := &Search{}, &State{Test: group}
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
	s, hang := &Search{}, &runner.FailedRun{Outcome: group.Target().Outcome("", runner.ErrIdle)}
	s.vetFailures(f.Worker, &State{Test: group}, &jobResult{seedFailures: []*runner.FailedRun{hang, hang}})
	check.Equal(t, "two hangs", s.Separations, []Separation{{group.Package, runner.ErrIdle.Error()}})
}
