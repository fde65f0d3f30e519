package investigate

import (
	"testing"

	"gyre/internal/gosim/gotest/diagnose"
	"gyre/internal/gosim/gotest/runner"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestBlockedGoroutinesAreFollowedToTheEndOfTheirChain(t *testing.T) {
	test := runner.Test{Package: fakerun.Package(t), Name: "TestA"}
	const lock = "sync.Mutex.Lock"
	forLock := diagnose.Wait{At: []string{fakebin.LineAt(5)}, Reason: diagnose.WaitLock,
		Holders: []diagnose.LockRequest{{At: fakebin.LineAt(4), Goroutine: "9"}}}
	waits := map[string]diagnose.Wait{
		"7": forLock, "8": forLock, "9": {At: []string{fakebin.LineAt(9)}, Reason: diagnose.WaitGroup},
		"10": {At: []string{fakebin.LineAt(10)}, Reason: diagnose.WaitReceive},
	}
	row := func(who string, line int, note string) source.Row {
		return source.Row{Who: who, Location: fakerun.ShownAt(line), Note: note}
	}
	holder, end := row("", 4, "held by g9"), row("g9", 9, "waits for a WaitGroup")
	both := row("g7", 5, "waits for a lock, like 1 more")
	for _, c := range []struct {
		output   string
		timedOut bool
		want     []source.Row
	}{
		{fakebin.FailsAt(4).Output, false, []source.Row{both, holder, end}},
		{fakebin.FailsAt(4).Output, true, []source.Row{both, holder, end, row("g10", 10, "waits to receive")}},
		{fakebin.LeaksIn(lock).Output + fakebin.BlockedIn(8, "runnable"), false,
			[]source.Row{row("g7", 6, "waits for a lock"), holder, end}},
		{fakebin.LeaksIn(lock).Output + fakebin.BlockedIn(8, lock), false,
			[]source.Row{row("g7", 6, "waits for a lock, like 1 more"), holder, end}},
		{fakebin.Fatal("deadlock") + fakebin.BlockedIn(11, "select"), false, []source.Row{row("g11", 6, "waits in select")}},
	} {
		f := &Failure{Test: test, Outcome: fakerun.OutcomeFor(fakebin.FailsWith(c.output), test), waits: waits, timedOut: c.timedOut}
		check.Equal(t, c.output, f.Blocked(), c.want)
	}
}
