package gotest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"gyre/internal/gosim/overlay"
)

func groupOf(p *Package, members ...string) Test {
	return Test{Package: p, Name: "(together)", WholeProcess: true, Together: members}
}

func TestFailureOfAGroupIsIgnoredIfGyreMayBeToBlame(t *testing.T) {
	f := newFake(t, passes)
	group := groupOf(f.test.Package, "TestA", "TestB")
	const constant = "TestA then fails under every schedule, but not under go test"
	for name, c := range map[string]struct {
		failure, seeds, native fakeResult
		want                   string
	}{
		"a seed avoids it":  {failsAt(4), failsAt(5), fakeResult{}, ""},
		"an artifact":       {failure: failsWith(refusedSocket.output + failsAt(4).output), want: wrongInFirst},
		"a definite bug":    {misusesSync, misusesSync, fakeResult{}, ""},
		"go test fails too": {failsAt(4), failsAt(4), failsAt(4), ""},
		"go test passes":    {failsAt(4), failsWith(failsAt(5).output + failsAt(4).output), fakeResult{}, constant},
	} {
		f.set(func(r fakeRun) fakeResult {
			switch {
			case r.kind == "native":
				return c.native
			case r.Modes&delayModes != 0:
				return fakeResult{}
			}
			return c.seeds
		})
		s, state := &search{}, &testState{Test: group}
		r := &jobResult{seedFailures: []*failedRun{{outcome: c.failure.outcomeOf(group)}}}
		s.vetFailures(f.worker, state, r)
		var want []Separation
		if c.want != "" {
			want = []Separation{{group.Package, c.want}}
		}
		expect(t, name, s.Separations, want)
		expect(t, name+": dropped", len(r.seedFailures) == 0, want != nil)
		expect(t, name+": closed", state.closed.Load(), want != nil)
	}

	f.set(passes)
	s, hang := &search{}, &failedRun{outcome: group.newOutcome("", errIdle)}
	s.vetFailures(f.worker, &testState{Test: group}, &jobResult{seedFailures: []*failedRun{hang, hang}})
	expect(t, "two hangs", s.Separations, []Separation{{group.Package, errIdle.Error()}})
}

func TestGoTestConfirmsAFailureOfTheSameTestOrACrash(t *testing.T) {
	f := newFake(t, passes)
	for name, c := range map[string]struct {
		result fakeResult
		want   bool
	}{
		"the test fails":       {failsAt(4), true},
		"a crash":              {misusesSync, true},
		"another test fails":   {failsIn("TestB", 10), false},
		"it is refused":        {failsWith(refusedSocket.output + failsAt(4).output), false},
		"it only prints panic": {fakeResult{output: misusesSync.output}, false},
	} {
		f.set(always(c.result))
		group := f.test
		group.Together = []string{"TestA", "TestB"}
		verdict, _ := f.runTogetherUnderGoTest(group, time.Minute)
		expect(t, name, verdict == nativeFails, c.want)
		expect(t, name+": all tests run", strings.Contains(f.asked()[0].args, "^(TestA|TestB)$"), true)
	}
}

func TestGroupIsShrunkToTheMembersThatTheFailureNeeds(t *testing.T) {
	f := newFake(t, passes)
	group := groupOf(f.test.Package, "TestB", "TestA", "TestC")
	for _, companions := range [][]string{nil, {"TestC"}} {
		f.set(failsIf(func(r fakeRun) bool {
			lacks := func(name string) bool { return !strings.Contains(r.args, name) }
			if !r.Replay { // A failing batch ends at once, and no other seed shows the symptom by itself.
				return strings.Contains(r.args, "-test.count")
			}
			return !lacks("TestA") && !slices.ContainsFunc(companions, lacks)
		}))
		first := &failedRun{schedule: overlay.RunConfig{Replay: true}, outcome: failsAt(4).outcomeOf(group)}
		victim, run := f.shrinkGroup(group, first, never)
		expect(t, "victim", victim.Name, "TestA")
		expect(t, "companions", victim.Companions(), companions)
		expect(t, "is a group", victim.isGroup(), companions != nil)
		expect(t, "the run is that of the smaller group", run != first, true)
	}
}

func TestSmallerGroupIsTriedWithTheFollowingSeeds(t *testing.T) {
	f := newFake(t, func(r fakeRun) fakeResult { return map[uint64]fakeResult{2: failsAt(5), 4: failsAt(4)}[r.Seed] })
	group := groupOf(f.test.Package, "TestA", "TestB")
	first := &failedRun{schedule: overlay.Seeded(0), outcome: failsAt(4).outcomeOf(group)}
	expect(t, "delays", f.findSameFailure(group, first, never).schedule.Modes&delayModes, 0)
	expect(t, "processes", f.history(), "0 1-2 2 3-4 4")
	first.schedule.Modes = delayModes
	expect(t, "delays if it had some", f.findSameFailure(group, first, never).schedule, group.seededSchedule(4))
	f.set(passes)
	f.findSameFailure(group, first, already)
	f.findSameFailure(groupOf(group.Package), first, never)
	f.findSameFailure(group, first, never)
	expect(t, "processes", f.history(), "0 0 1-50 51-100 101-150 151-200 201-250 251-300 301-350 351-400")
}
