package dpor

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"gyre/internal/testkit/longtest"
)

var (
	seed  = flag.Uint64("gyre.seed", 1, "first seed of the random programs")
	count = flag.Int("gyre.seeds", 0, "number of random programs (default 20, or 60 before a merge)")
)

// explore runs a strategy on the program to its end. It returns a schedule for each outcome, the equivalence
// classes, and the number of runs. The maps are nil if maxRuns runs were not enough.
func (t toy) explore(s strategy, maxRuns int) (seen map[string][]Switch, classes map[uint64]bool, runs int, err error) {
	seen, classes = map[string][]Switch{}, map[uint64]bool{}
	var last *toyState
	run := func(switches []Switch) (*happensBefore, error) {
		last = t.run(switches)
		return analyze(&last.run, nil), nil
	}
	for ; ; runs++ {
		if runs == maxRuns {
			return nil, nil, runs, nil
		}
		hb, err := s.runNext(run)
		if hb == nil || err != nil {
			return seen, classes, runs, err
		}
		if o := last.outcome(); seen[o] == nil {
			seen[o] = append([]Switch{}, hb.run.switchesBefore(len(hb.steps))...)
		}
		classes[hb.class] = true
	}
}

// runner returns the Runner of the program.
func (t toy) runner() Runner { return func(s []Switch) (*Run, error) { return &t.run(s).run, nil } }

func never() bool { return false }

// TestReductionsReachEveryOutcome checks on random programs that DPOR and the pruned bounded search reach the same
// outcomes and equivalence classes as an enumeration of all schedules.
func TestReductionsReachEveryOutcome(t *testing.T) {
	const maxRuns = 6_000
	compared, schedules, prunedRuns, dporRuns, interleavings := 0, 0, 0, 0, 0
	for n := range uint64(programCount()) {
		toy := randomToy(rand.New(rand.NewPCG(*seed+n, 0)))
		unpruned := newBoundedSearch(maxRuns)
		unpruned.noPruning = true
		want, classes, runs, _ := toy.explore(unpruned, maxRuns)
		if want == nil {
			continue
		}
		compared++
		schedules += runs
		interleavings += len(classes)
		for name, s := range map[string]strategy{"bounded": newBoundedSearch(maxRuns), "DPOR": &optimalSearch{}} {
			got, seen, runs, err := toy.explore(s, maxRuns)
			if err != nil {
				t.Fatalf("seed %d, %s: %v", *seed+n, name, err)
			}
			if name == "DPOR" {
				dporRuns += runs
			} else {
				prunedRuns += runs
			}
			for _, o := range slices.Sorted(maps.Keys(want)) {
				if got[o] == nil {
					t.Fatalf("seed %d: %s has %d of %d outcomes after %d runs, without\n%s\nschedule %v of\n%s",
						*seed+n, name, len(got), len(want), runs, o, want[o], toy)
				}
			}
			if !maps.Equal(seen, classes) {
				t.Errorf("seed %d: %s has %d classes of %d", *seed+n, name, len(seen), len(classes))
			}
		}
	}
	t.Logf("%d programs, %d schedules, %d interleavings; %d runs with pruning, %d with DPOR",
		compared, schedules, interleavings, prunedRuns, dporRuns)
	if dporRuns > interleavings+interleavings/100 {
		t.Errorf("DPOR is not optimal: %d runs for %d interleavings", dporRuns, interleavings)
	}
	if compared < programCount()/2 {
		t.Errorf("only %d of %d programs were small enough", compared, programCount())
	}
}

func (t toy) String() (s string) {
	for i, body := range t.bodies {
		s += fmt.Sprintf("%d: %v\n", i, body)
	}
	return s
}

// TestSearchReportsHowFarItGot checks the Result for programs that are small, that fail, and that are too large.
func TestSearchReportsHowFarItGot(t *testing.T) {
	work := []op{{"lock", 0, 0}, {"append", 0, 1}, {"unlock", 0, 0}}
	many := slices.Repeat(work, 8)
	for _, c := range []struct {
		name string
		toy  toy
		runs int // after which it is over
		want string
	}{
		{"one worker", toy{[][]op{{{"go", 1, 0}}, work}}, 100, "all 1, differ 1, switches 0, part 0, failed false"},
		{"two workers", toy{[][]op{{{"go", 1, 0}, {"go", 2, 0}}, work, work}}, 100,
			"all 2, differ 2, switches 0, part 0, failed false"},
		{"fails late", toy{[][]op{{{"go", 1, 0}, {"check", 0, 1}}, work}}, 100,
			"not all 2, differ 1, switches 0, part 0, failed true"},
		{"fails always", toy{[][]op{{{"check", 0, 0}}}}, 100, "not all 1, differ 0, switches -1, part 0, failed true"},
		{"too large", toy{[][]op{{{"go", 1, 0}, {"go", 2, 0}}, many, many}}, 1200,
			"not all 1200, differ 1103, switches 2, part 0, failed false"},
		{"no time", toy{[][]op{{{"go", 1, 0}, {"go", 2, 0}}, work, work}}, 0, "not all 0, differ 0, switches -1, part 0, failed false"},
	} {
		t.Run(c.name, func(t *testing.T) {
			runs := 0
			r, err := Search(func(s []Switch) (*Run, error) { runs++; return &c.toy.run(s).run, nil },
				func() bool { return runs >= c.runs })
			if err != nil {
				t.Fatal(err)
			}
			all := map[bool]string{true: "all", false: "not all"}[r.Complete]
			if got := fmt.Sprintf("%s %d, differ %d, switches %d, part %d, failed %v", all, r.Runs, r.Distinct, r.Bound, r.NextPercent,
				r.Failed); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

// TestSearchDetectsDataRaces checks that unsynchronized accesses are reported, and that accesses ordered by
// happens-before are not.
func TestSearchDetectsDataRaces(t *testing.T) {
	x := op{"plain", 0, 0}
	inside := []op{{"lock", 0, 0}, x, {"unlock", 0, 0}}
	behind := []op{{"lock", 0, 0}, {"unlock", 0, 0}, x}
	for name, c := range map[string]struct {
		toy  toy
		want bool
	}{
		"before go":    {toy{[][]op{{x, {"go", 1, 0}}, {x}}}, false},
		"after go":     {toy{[][]op{{{"go", 1, 0}, x}, {x}}}, true},
		"locked":       {toy{[][]op{{{"go", 1, 0}, {"go", 2, 0}}, inside, inside}}, false},
		"after unlock": {toy{[][]op{{{"go", 1, 0}, {"go", 2, 0}}, behind, behind}}, true},
		"waits":        {toy{[][]op{{{"add", 0, 1}, {"go", 1, 0}, {"wait", 0, 0}, x}, {x, {"done", 0, 0}}}}, false},
		"sent":         {toy{[][]op{{{"go", 1, 0}, {"take", 0, 0}, x}, {x, {"send", 0, 1}}}}, false},
		"sleeps":       {toy{[][]op{{{"go", 1, 0}, {"sleep", 0, 1}, x}, {x}}}, false},
	} {
		r, err := Search(c.toy.runner(), never)
		if err != nil || (r.DataRace != nil) != c.want {
			t.Errorf("%s: %v, %v", name, r.DataRace, err)
		}
	}
}

// TestSearchReversesLockAndTryLock checks an outcome that needs five switches: two goroutines miss a TryLock each,
// because of locks that the other one holds.
func TestSearchReversesLockAndTryLock(t *testing.T) {
	const a, b = 0, 1
	program := toy{[][]op{
		{{"go", 1, 0}, {"go", 2, 0}, {"go", 3, 0}},
		{
			{"try", a, 2}, {"append", 0, 1}, {"unlock", a, 0},
			{"try", a, 4}, {"append", 0, 1}, {"lock", b, 0}, {"unlock", b, 0}, {"unlock", a, 0},
		},
		{{"lock", a, 0}, {"append", 0, 2}, {"unlock", a, 0}, {"try", b, 1}, {"unlock", b, 0}},
		{{"lock", a, 0}, {"append", 0, 3}, {"try", b, 1}, {"unlock", b, 0}, {"unlock", a, 0}},
	}}
	want, classes, _, _ := program.explore(newBoundedSearch(100), 100_000)
	got, _, runs, err := program.explore(&optimalSearch{}, 100_000)
	if err != nil || len(want) == 0 || len(got) != len(want) || runs != len(classes) {
		t.Errorf("%d of %d outcomes, in %d runs for %d interleavings: %v", len(got), len(want), runs, len(classes), err)
	}
}

// TestSearchChecksWaitGroups checks which uses of a WaitGroup make a search incomplete.
func TestSearchChecksWaitGroups(t *testing.T) {
	add, done, wait := op{"add", 0, 1}, op{"done", 0, 0}, op{"wait", 0, 0}
	start := func(body int) op { return op{"go", body, 0} }
	for name, c := range map[string]struct {
		toy  toy
		want bool
	}{
		"two rounds": {toy{[][]op{{add, start(1), wait, add, start(1), wait}, {done}}}, false},
		"workers add workers": {
			toy{[][]op{{add, start(1), add, start(1), wait}, {add, start(2), done}, {done}}}, false,
		},
		"add after done":    {toy{[][]op{{add, start(1), wait}, {done, add, done}}}, true},
		"add in the worker": {toy{[][]op{{start(1), wait}, {add, done}}}, true},
		"two adds hide each other": {toy{[][]op{
			{start(1), start(2), start(3)}, {add, {"send", 0, 1}, done}, {add, {"take", 0, 0}, done}, {wait},
		}}, true},
		"done may come first": {toy{[][]op{{start(1), add}, {done}}}, true},
	} {
		r, err := Search(c.toy.runner(), never)
		if err != nil || r.WaitGroupReused != c.want {
			t.Errorf("%s: %+v, %v", name, r, err)
		}
	}
}

// TestSampleSkipsIrrelevantSteps checks that a bug which needs three orders is found in a few runs, although hundreds of
// steps lie between them.
func TestSampleSkipsIrrelevantSteps(t *testing.T) {
	noise := slices.Repeat([]op{{"read", 1, 0}}, 100)
	write := func(digit int) []op { return slices.Concat(noise, []op{{"append", 0, digit}}) }
	program := toy{[][]op{
		{{"go", 1, 0}, {"go", 2, 0}},
		slices.Concat(write(1), write(2), write(3)),
		slices.Concat(write(4), write(5), []op{{"sleep", 0, 1}, {"check", 0, 14253}}),
	}}
	r, err := Sample(program.runner(), never)
	if err != nil || !r.Failed || r.Runs > 20 {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestEnumerationEndsAtItsLimitOrTheFirstFailure(t *testing.T) {
	body := slices.Repeat([]op{{"lock", 0, 0}, {"unlock", 0, 0}}, 8)
	large := toy{[][]op{{{"go", 1, 0}, {"go", 2, 0}, {"go", 3, 0}}, body, body, body}}
	for name, c := range map[string]struct {
		toy              toy
		failAt, wantRuns int
		wantErr          error
	}{
		"one schedule": {toy: toy{[][]op{body}}, wantRuns: 1},
		"limit":        {toy: large, wantRuns: unprunedRuns},
		"failure":      {toy: large, failAt: 3, wantRuns: 3, wantErr: errStop},
	} {
		s := &searcher{outOfTime: never, classes: map[uint64]bool{}}
		s.run = func(schedule []Switch) (*Run, error) {
			run := &c.toy.run(schedule).run
			run.Failed = s.Runs+1 == c.failAt
			return run, nil
		}
		if err := s.enumerate(); !errors.Is(err, c.wantErr) || s.Runs != c.wantRuns {
			t.Errorf("%s: got %d runs, %v, want %d, %v", name, s.Runs, err, c.wantRuns, c.wantErr)
		}
	}
}

func programCount() int { return cmp.Or(*count, longtest.Or(20, 60)) }
