package dpor

import (
	"errors"
	"slices"
	"testing"
)

// stepOf returns a step of a goroutine that makes the accesses.
func stepOf(goroutine uint32, accesses ...Access) Step {
	return Step{Goroutine: goroutine, Accesses: accesses}
}

func runOf(steps ...Step) *Run { return &Run{Steps: steps} }

func read(address uint64, n int32) Access  { return Access{Op: ReadsPlain, Object: address, N: n} }
func write(address uint64, n int32) Access { return Access{Op: WritesPlain, Object: address, N: n} }

// classed returns a synchronizing access of a class, such as Atomic.
func classed(op Op, object uint64, class int32) Access {
	return Access{Op: op, Object: object, N: class}
}

// raceOn returns a run in which two goroutines race for an object, and the second then makes more accesses.
func raceOn(object uint64, class int32, more ...Access) *Run {
	a := classed(Writes, object, class)
	return runOf(stepOf(1, a), stepOf(2, append([]Access{a}, more...)...))
}

func TestRunDependsOnWhatItReadsOfEarlierWrites(t *testing.T) {
	pending, library := classed(Reads, 8, Atomic), write(8, 1)
	pending.Pending, library.LibraryAtomic = true, true
	for name, c := range map[string]struct {
		earlier Access
		later   []Access
		want    bool
	}{
		"same byte":          {write(8, 1), []Access{read(8, 1)}, true},
		"next byte":          {write(8, 1), []Access{read(9, 1)}, false},
		"previous byte":      {write(9, 1), []Access{read(8, 1)}, false},
		"across words":       {write(15, 2), []Access{read(16, 8)}, true},
		"only read":          {read(8, 1), []Access{read(8, 1)}, false},
		"overwritten":        {write(8, 2), []Access{write(8, 2), read(8, 2)}, false},
		"partly overwritten": {write(8, 2), []Access{write(8, 1), read(8, 2)}, true},
		"atomic read":        {write(8, 1), []Access{classed(Reads, 8, Atomic)}, true},
		"atomic write":       {classed(Writes, 8, Atomic), []Access{classed(Writes, 8, Atomic)}, true},
		"library write":      {write(8, 1), []Access{library}, true},
		"pending":            {write(8, 1), []Access{pending}, false},
		"sync.Map":           {classed(Reads, 8, MapUpdate), []Access{classed(Reads, 8, 0)}, true},
		"lock":               {write(8, 1), []Access{{Op: Locks, Object: 8}}, false},
		"no address":         {write(0, 1), []Access{read(0, 1)}, false},
		"file":               {write(8, 1), []Access{classed(Reads, 8, File)}, false},
		"socket":             {write(8, 1), []Access{classed(Reads, 8, Socket)}, false},
		"part":               {write(8, 1), []Access{classed(Reads, 8, Part)}, false},
	} {
		written := WrittenMemory{}
		written.Add(runOf(stepOf(1, c.earlier)))
		if got := written.Add(runOf(stepOf(1, c.later...))); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestSharedStateCountsOnlyIfItCouldHideARace(t *testing.T) {
	uses := func(a Access) *Run { return runOf(stepOf(1, a)) }
	quiet, dataRace := uses(classed(Writes, 8, 0)), runOf(stepOf(1, write(64, 1)), stepOf(2, write(64, 1)))
	sends := raceOn(8, 0, classed(Writes, 32, Send))
	for name, c := range map[string]struct {
		runs []*Run
		want bool
	}{
		"contested earlier":    {[]*Run{raceOn(8, 0), quiet}, true},
		"contested later":      {[]*Run{quiet, raceOn(8, 0)}, true},
		"never contested":      {[]*Run{quiet, quiet}, false},
		"different objects":    {[]*Run{raceOn(8, 0), raceOn(16, 0)}, false},
		"sockets":              {[]*Run{raceOn(8, Socket), raceOn(8, Socket)}, false},
		"variable and race":    {[]*Run{raceOn(8, 0, write(32, 1)), uses(read(32, 1))}, true},
		"variable, data race":  {[]*Run{dataRace, uses(read(64, 1))}, true},
		"variable, no race":    {[]*Run{uses(write(32, 1)), uses(read(32, 1))}, false},
		"receive":              {[]*Run{sends, uses(classed(Writes, 32, Receive))}, true},
		"blocking receive":     {[]*Run{sends, uses(classed(Writes, 32, BlockingReceive))}, true},
		"a cache of a library": {[]*Run{raceOn(8, 0, classed(Writes, 32, 0)), uses(classed(Reads, 32, 0))}, false},
	} {
		probe := &stateProbe{written: WrittenMemory{}, used: map[uint64]bool{}, contested: map[uint64]bool{}}
		if first, second := probe.add(c.runs[0]), probe.add(c.runs[1]); first || second != c.want {
			t.Errorf("%s: got %v, %v", name, first, second)
		}
	}
}

func TestProbeRunsReversalsAndThenRepeatsThem(t *testing.T) {
	errBroken := errors.New("broken")
	for name, c := range map[string]struct {
		reversals, failsAt, breaksAt, runs int // runs count from 1
		mayLeave                           bool
		err                                error
	}{
		"clean":                     {reversals: 1, runs: 5},
		"no reversal":               {reversals: 0, runs: 2},
		"the default fails":         {reversals: 1, failsAt: 1, runs: 1, err: ErrNondeterministic},
		"the default fails later":   {reversals: 1, failsAt: 2, runs: 2, err: ErrNondeterministic},
		"a reversal fails":          {reversals: 2, failsAt: 4, runs: 4},
		"a repetition fails":        {reversals: 1, failsAt: 5, runs: 5, mayLeave: true},
		"the first run is an error": {reversals: 1, breaksAt: 1, runs: 1, err: errBroken},
		"a reversal is an error":    {reversals: 1, breaksAt: 3, runs: 3, err: errBroken},
		"a repetition is an error":  {reversals: 1, breaksAt: 4, runs: 4, err: errBroken},
	} {
		runs := 0
		mayLeave, err := MayLeaveState(func([]Switch) (*Run, error) {
			runs++
			if runs == c.breaksAt {
				return nil, errBroken
			}
			r := raceOn(8*uint64(runs), 0) // Each run has a new object.
			r.Steps = append(r.Steps, stepOf(3, r.Steps[0].Accesses...))
			r.Failed = runs == c.failsAt
			return r, nil
		}, c.reversals)
		if mayLeave != c.mayLeave || err != c.err || runs != c.runs {
			t.Errorf("%s: got %v, %v after %d runs", name, mayLeave, err, runs)
		}
	}
	for wantRuns, r := range map[int]*Run{1: runOf(stepOf(1)), 2: raceOn(8, 0)} {
		runs := 0
		mayLeave, err := MayLeaveState(func([]Switch) (*Run, error) { runs++; return r, nil }, 9)
		if mayLeave != (wantRuns == 2) || err != nil || runs != wantRuns {
			t.Errorf("%+v: got %v, %v after %d runs", r, mayLeave, err, runs)
		}
	}
}

func TestRunThatIsTooLargeIsNotAnalyzed(t *testing.T) {
	r := &Run{Steps: make([]Step, 1<<12)}
	r.Steps[0].Accesses = slices.Repeat([]Access{{Op: Starts}}, 1<<11)
	large := func([]Switch) (*Run, error) { return r, nil }
	_, probeErr := MayLeaveState(large, 1)
	_, searchErr := Search(large, never)
	_, sampleErr := Sample(large, never)
	if r.Cost() != maxCost+1<<12 || probeErr != ErrTooLarge || searchErr != ErrTooLarge || sampleErr != ErrTooLarge {
		t.Errorf("the cost %d gives %v, %v, %v", r.Cost(), probeErr, searchErr, sampleErr)
	}
}
