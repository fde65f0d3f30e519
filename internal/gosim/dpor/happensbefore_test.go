package dpor

import (
	"fmt"
	"maps"
	"testing"
)

func TestRacesAreTheConflictsThatNothingOrders(t *testing.T) {
	const signal = 16
	on := func(op Op) Access { return Access{Op: op, Object: 8} }
	to := func(op Op, goroutine uint64, n int32) Access { return Access{Op: op, Object: goroutine, N: n} }
	w, pendingLock, pendingWrite := on(Writes), on(Locks), on(Writes)
	pendingLock.Pending, pendingWrite.Pending = true, true
	unscheduled := to(Wakes, 2, 0)
	unscheduled.Unscheduled = true
	receive, blockingReceive := classed(Writes, signal, Receive), classed(Writes, signal, BlockingReceive)
	for name, c := range map[string]struct {
		run  *Run
		want string // the indices of the steps of each race
	}{
		"writes":               {runOf(stepOf(1, w), stepOf(2, w), stepOf(3, w)), "0-1 1-2 "},
		"reads":                {runOf(stepOf(1, on(Reads)), stepOf(2, on(Reads)), stepOf(3, w)), "1-2 0-2 "},
		"started":              {runOf(stepOf(1, w, to(Starts, 2, 0)), stepOf(2, w)), ""},
		"woken":                {runOf(stepOf(1, w, to(Wakes, 2, 0)), stepOf(2, w)), ""},
		"resumed":              {runOf(stepOf(1, w, to(Resumes, 2, 0)), stepOf(2, w)), ""},
		"woken by a timer":     {runOf(stepOf(1, w), stepOf(3, to(Wakes, 2, ByTimer)), stepOf(2, w)), ""},
		"woken by another":     {runOf(stepOf(1, w), stepOf(3, to(Wakes, 2, 0)), stepOf(2, w)), "0-2 "},
		"unscheduled":          {runOf(stepOf(1, w, unscheduled), stepOf(2, w)), "0-1 "},
		"awaited":              {runOf(stepOf(1, w), stepOf(2, on(Awaits)), stepOf(2, w)), ""},
		"lock":                 {runOf(stepOf(1, on(Locks)), stepOf(1, on(Unlocks)), stepOf(2, on(Locks))), "0-2 "},
		"blocked at the end":   {runOf(stepOf(1, on(Locks)), stepOf(2, pendingLock), stepOf(3, pendingLock)), "0-3 0-3 "},
		"preempted at the end": {runOf(stepOf(1, w), stepOf(2, pendingWrite)), ""},
		"receivers of a signal": {
			runOf(stepOf(1, receive), stepOf(2, receive), stepOf(3, blockingReceive), stepOf(4, classed(Writes, signal, 0))),
			"1-3 0-3 ",
		},
	} {
		got := ""
		for _, r := range analyze(c.run, map[uint64]bool{signal: true}).races {
			got += fmt.Sprintf("%d-%d ", r.earlier.index, r.later.index)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestDataRaceNeedsOverlapAWriteAndAPlainAccess(t *testing.T) {
	atomic, resume := classed(Writes, 8, Atomic), Access{Op: Resumes, Object: 2}
	for name, c := range map[string]struct {
		first, second []Access
		want          *DataRace
	}{
		"write and read":   {[]Access{write(8, 2)}, []Access{read(9, 1), read(8, 1)}, &DataRace{write(8, 2), read(9, 1)}},
		"read and write":   {[]Access{read(8, 1)}, []Access{write(8, 1)}, &DataRace{read(8, 1), write(8, 1)}},
		"atomic and plain": {[]Access{atomic}, []Access{read(8, 1)}, &DataRace{atomic, read(8, 1)}},
		"plain and atomic": {[]Access{read(8, 1)}, []Access{atomic}, &DataRace{read(8, 1), atomic}},
		"write, then read": {[]Access{write(8, 1), read(8, 1)}, []Access{read(8, 1)}, &DataRace{write(8, 1), read(8, 1)}},
		"another byte":     {[]Access{write(8, 1), write(9, 1)}, []Access{read(8, 1)}, &DataRace{write(8, 1), read(8, 1)}},
		"two reads":        {[]Access{read(8, 1)}, []Access{read(8, 1)}, nil},
		"neighbors":        {[]Access{write(8, 1)}, []Access{write(9, 1)}, nil},
		"no address":       {[]Access{write(0, 1)}, []Access{write(0, 1)}, nil},
		"two atomics":      {[]Access{atomic}, []Access{atomic}, nil},
		"before a start":   {[]Access{write(8, 1), {Op: Starts, Object: 2}}, []Access{read(8, 1)}, nil},
		"in a coroutine":   {[]Access{resume, write(8, 1)}, []Access{read(8, 1)}, nil},
	} {
		got := analyze(runOf(stepOf(1, c.first...), stepOf(2, c.second...)), nil).DataRace
		if fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestGapOfOneRunIsAGapOfTheSearch(t *testing.T) {
	file := classed(Writes, 8, File)
	for want, r := range map[Gaps]*Run{
		{Sockets: true}:         runOf(stepOf(1, classed(Writes, 8, Socket), read(16, 1))),
		{Parallel: true}:        runOf(stepOf(1, classed(Reads, 8, ParallelTest), read(16, 1))),
		{Files: true}:           runOf(stepOf(1, file), stepOf(2, file), stepOf(3, classed(Writes, 8, 0))),
		{WaitGroupReused: true}: runOf(stepOf(1, Access{Op: Dones, Object: 8, N: 1})),
		{}:                      runOf(stepOf(1, file), stepOf(2, classed(Writes, 8, 0)), stepOf(3, file)),
	} {
		s := &searcher{outOfTime: never, classes: map[uint64]bool{}}
		for _, run := range []*Run{r, runOf(stepOf(1))} {
			s.run = func([]Switch) (*Run, error) { return run, nil }
			s.analyze(nil)
		}
		if s.Gaps != want || s.Runs != 2 {
			t.Errorf("got %+v, want %+v", s.Result, want)
		}
	}
}

func TestChannelIsASignalUntilOneFromItsLineIsSentOn(t *testing.T) {
	makes := stepOf(1, Access{Op: MakesChannel, Object: 8, PC: 1}, Access{Op: MakesChannel, Object: 16, PC: 1},
		Access{Op: MakesChannel, Object: 24, PC: 2})
	var sites signalSites
	for i, c := range []struct {
		access            Access
		isSignal, refutes bool
	}{
		{classed(Writes, 8, Receive), true, false},
		{classed(Writes, 32, Send), true, false}, // a buffered channel
		{classed(Writes, 8, Send), false, true},
		{classed(Writes, 16, Send), false, false},
	} {
		signals, refuted := sites.learn(runOf(makes, stepOf(1, c.access)))
		if refuted != c.refutes || !maps.Equal(signals, map[uint64]bool{8: c.isSignal, 16: c.isSignal, 24: true}) {
			t.Errorf("run %d: got %v, %v", i, signals, refuted)
		}
	}
}

func TestRunThatIgnoresItsScheduleIsNondeterministic(t *testing.T) {
	r := raceOn(8, 0)
	r.Steps[0].Enabled = []uint32{1, 2}
	same := func([]Switch) (*happensBefore, error) { return analyze(r, nil), nil }
	for _, s := range []strategy{&optimalSearch{}, newBoundedSearch(1)} {
		if _, err := collectClasses(s, same, 1); err != ErrTooMany {
			t.Errorf("%T: the first run gives %v", s, err)
		}
		if _, err := s.runNext(same); err != ErrNondeterministic {
			t.Errorf("%T: the second run gives %v", s, err)
		}
	}
}

func TestRunFollowsAPlanWithTheSameStepsAndCases(t *testing.T) {
	hb := analyze(runOf(stepOf(1), Step{Goroutine: 2, Case: 1}), nil)
	other := analyze(runOf(stepOf(3)), nil).steps
	origin := hb.steps[1].origin
	for name, c := range map[string]struct {
		prefix  []*step
		planned event
		want    bool
	}{
		"same case":       {hb.steps[:1], event{origin: origin, selectCase: 1}, true},
		"any case":        {hb.steps[:1], event{origin: origin}, true},
		"other case":      {hb.steps[:1], event{origin: origin, selectCase: 2}, false},
		"other operation": {hb.steps[:1], event{}, false},
		"other prefix":    {other, event{origin: origin}, false},
		"too short":       {hb.steps, event{origin: origin}, false},
	} {
		if got := hb.follows(c.prefix, []*event{&c.planned}); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestEveryReadyCaseOfASelectIsTriedOnce(t *testing.T) {
	for _, s := range []strategy{&optimalSearch{}, newBoundedSearch(1)} {
		var taken []uint32
		_, err := collectClasses(s, func(schedule []Switch) (*happensBefore, error) {
			step := Step{Goroutine: 1, Case: 1, Cases: []uint32{1, 2, 3}}
			for _, w := range schedule {
				if w.Case {
					step.Case = w.Next
				}
			}
			taken = append(taken, step.Case)
			return analyze(runOf(step), nil), nil
		}, 9)
		if err != nil || fmt.Sprint(taken) != "[1 2 3]" || !s.complete() {
			t.Errorf("%T takes %v, %v", s, taken, err)
		}
	}
}

func TestReversalIsUnfairIfAGoroutineYieldsMoreOftenThanOthersRun(t *testing.T) {
	w, yield := classed(Writes, 8, 0), Access{Op: Yields}
	for _, c := range []struct {
		yields     []Access
		fair, want bool
	}{{[]Access{yield}, true, false}, {[]Access{yield, yield}, true, true}, {[]Access{yield, yield}, false, false}} {
		r := runOf(stepOf(1), stepOf(2, c.yields...), stepOf(1, w), stepOf(2, w))
		r.Fair = c.fair
		hb := analyze(r, nil)
		if v := hb.reverse(hb.races[0], nil); v.isUnfair() != c.want {
			t.Errorf("%+v: got %v", c, !c.want)
		}
	}
}

func TestPredictedAccessCoversWhatItMayDoInAnotherState(t *testing.T) {
	for recorded, want := range map[Access][2]Op{
		classed(Reads, 8, 0):              {Reads, Reads},
		classed(Reads, 8, FailedTryLock):  {Reads, Writes},
		classed(Reads, 8, Receive):        {Reads, Writes},
		classed(Writes, 8, Send):          {Reads, Writes},
		classed(Writes, 8, AbandonedCase): {noAccess, Writes},
		{Op: TryLocks, Object: 8}:         {Reads, TryLocks},
	} {
		hb := analyze(runOf(stepOf(1, classed(Writes, 8, 0)), stepOf(2, recorded)), nil)
		if a := hb.races[0].reversedStep().accesses[0]; [2]Op{a.atLeast, a.op} != want {
			t.Errorf("%+v: got %d to %d, want %d", recorded, a.atLeast, a.op, want)
		}
	}
}

func TestRarestKindOfRaceIsReversedFirst(t *testing.T) {
	at := func(object, pc uint64) Access { return Access{Op: Writes, Object: object, PC: pc} }
	hb := analyze(runOf(stepOf(1, at(8, 1)), stepOf(2, at(8, 1)), stepOf(1, at(16, 1)), stepOf(2, at(16, 1)),
		stepOf(1, at(24, 2)), stepOf(2, at(24, 2))), nil)
	pool := &racePool{byLines: map[[2]uint64]*raceKind{}, planned: map[uint64]bool{}}
	for range maxWaiting {
		pool.add(hb)
	}
	if n := len(pool.kinds[0].waiting); n != maxWaiting {
		t.Errorf("%d races of one kind wait", n)
	}
	var steps []int
	for schedule, ok := pool.next(); ok; schedule, ok = pool.next() {
		steps = append(steps, schedule[0].Step)
	}
	if fmt.Sprint(steps) != "[0 4 2]" {
		t.Errorf("the reversals begin at the steps %d", steps)
	}
}
