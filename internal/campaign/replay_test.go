package campaign

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

func TestLifeOfAFinding(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3, 9), needs: "crash"})
	s.expect(cli.Violated, "a[crash]: new")
	s.seeds = 0
	s.expect(cli.Violated, "a[crash]: still failing")
	s.expectFiles("a[crash] 3 true")
	s.expect(cli.Holds, "a[crash]: known", accept)
	s.expect(cli.Holds, "a[crash]: known")
	if len(s.found) > 0 {
		t.Errorf("the known finding is shown: %v", s.found)
	}
	s.bugs = nil
	s.expect(cli.Holds, "a[crash]: fixed")
	s.expectFiles("a[crash] 3 true!")
}

func TestSearchAroundAFileFindsABugThatHasMoved(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	s.run()
	s.seeds, s.bugs[0].seeds = 0, on(5)
	s.expect(cli.Violated, "a: still failing", refresh)
	s.expectFiles("a 5 true")
	s.run(accept)
	s.bugs[0].seeds = on(7)
	s.expect(cli.Holds, "a: known", refresh)
	s.expectFiles("a 7 true!")
}

func TestFindingIsFixedOnlyWithEvidence(t *testing.T) {
	for name, c := range map[string]struct {
		replay  Result[trial]
		outcome cli.Outcome
		want    string
	}{
		"passes":         {Result[trial]{}, cli.Holds, "a: fixed"},
		"diverges":       {Result[trial]{Doubt: "it does not fit"}, cli.Holds, "a: stale"},
		"is not run":     {Result[trial]{NotRun: true}, cli.Holds, ""},
		"has no verdict": {Result[trial]{Problems: []Problem{{Outcome: cli.Inconclusive}}}, cli.Inconclusive, "a: stale"},
		"fails otherwise": {Result[trial]{Failures: []*Failure[trial]{
			{Occurrence: finding.Occurrence{Cause: finding.Cause{Kind: "b"}, Known: "documented"}},
		}}, cli.Holds, "b: known, a: stale"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFake(t, bug{name: "a", seeds: on(3)})
			s.run()
			s.bugs, s.onReplay = nil, func(r *Result[trial]) { *r = c.replay }
			s.expect(c.outcome, c.want)
		})
	}
}

func TestInterruptedReplayLeavesAFindingWithoutAState(t *testing.T) {
	for name, replay := range map[string]Result[trial]{"in the replay": {Doubt: "it was canceled"}, "after it": {}} {
		s := newFake(t, bug{name: "a", seeds: on(3)})
		s.run()
		ctx, cancel := context.WithCancel(t.Context())
		s.onReplay = func(r *Result[trial]) { *r = replay; cancel() }
		r, err := s.campaign().Run(ctx)
		if err != nil || len(r.Findings) > 0 || len(r.Problems) != 1 || r.Problems[0].Name != s.paths()[0] {
			t.Errorf("%s: %v, the findings are %v and the problems %v", name, err, r.Findings, r.Problems)
		}
		cancel()
	}
}

func TestFileThatStaysTheSameIsNotCalledRefreshed(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	s.run()
	var replayed *Failure[trial]
	s.seeds, s.onReplay = 0, func(r *Result[trial]) { replayed, r.Failures[0].Outdated = r.Failures[0], true }
	s.expect(cli.Violated, "a: still failing", refresh)
	if replayed.Saving != Replayed {
		t.Errorf("its state is %v, want %v", replayed.Saving, Replayed)
	}
}

func TestAcceptanceIsNotInherited(t *testing.T) {
	for _, renamed := range []bool{false, true} {
		s := newFake(t, bug{name: "a", seeds: on(3)})
		s.run(accept)
		s.seeds, s.bugs[0].name = 0, "b"
		s.onReplay = func(r *Result[trial]) { r.Failures[0].Renamed = renamed }
		s.expect(cli.Violated, "b: new, a: stale", refresh)
		s.expectFiles("a 3 true!, b 3 true")
	}
}

func TestKnownDirectoryIsNotInherited(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	s.run()
	s.bugs[0].name, s.onReplay = "b", func(r *Result[trial]) { r.Failures[0].Renamed = true }
	s.expect(cli.Violated, "b: new, a: stale", func(c *Campaign[trial]) { c.Files[0].Known = "in --known" })
}

// Run this with -race: the files are rewritten while other workers ask the ledger about them.
func TestRenamedFindingsOnSeveralWorkers(t *testing.T) {
	for _, accepted := range []bool{false, true} {
		s := newFake(t)
		for i := range uint64(8) {
			s.bugs = append(s.bugs, bug{name: fmt.Sprint("old", i), seeds: on(i, i+8), test: fmt.Sprint("Test", i)})
		}
		options := []option{workers(8), refresh}
		if accepted {
			options = append(options, accept)
		}
		s.run(options...)
		for i := range s.bugs {
			s.bugs[i].name = fmt.Sprint("new", i)
		}
		s.onReplay = func(r *Result[trial]) { r.Failures[0].Renamed = true }
		r, files := s.run(options...), s.files()
		if len(r.Findings) != 8 || (r.Outcome() == cli.Holds) != accepted || strings.Count(files, "new") != 8 ||
			strings.Contains(files, "old") || strings.Contains(files, "!") != accepted {
			t.Errorf("got %s, and the files %s", states(r), files)
		}
	}
}

func TestKnownFailureDoesNotTakeOverTheFileOfAnother(t *testing.T) {
	s := newFake(t, bug{name: "known", seeds: on(10)})
	s.run(accept)
	s.bugs = append(s.bugs, bug{name: "a", seeds: on(3)})
	s.run()
	s.seeds, s.bugs[0].seeds, s.bugs[1].seeds = 0, on(3, 10), on(4)
	s.onReplay = func(r *Result[trial]) { r.Failures[0].Renamed = r.Failures[0].Case.seed == 3 }
	s.expect(cli.Violated, "a: still failing, known: known")
}

func TestAcceptedRowDoesNotEndTheSearchForAnother(t *testing.T) {
	for _, acceptedSeeds := range [][]uint64{on(10), on(3, 10), on(4, 10)} {
		s := newFake(t, bug{name: "a", seeds: on(10), test: "TestA/1"})
		s.run(accept)
		s.bugs = append(s.bugs, bug{name: "a", seeds: on(3), test: "TestA/2"})
		s.expect(cli.Violated, "a: new")
		s.seeds, s.bugs[0].seeds, s.bugs[1].seeds = 0, acceptedSeeds, on(5)
		s.expect(cli.Violated, "a: still failing")
	}
}

func TestEachTestHasAFileOfItsOwn(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3), test: "TestA"}, bug{name: "a", seeds: on(12), test: "TestB"})
	s.expect(cli.Violated, "a: new")
	if len(s.found) != 1 {
		t.Errorf("the finding is shown %d times", len(s.found))
	}
	s.seeds, s.bugs = 0, s.bugs[1:]
	s.expect(cli.Violated, "a: still failing")
}

func TestSecondFailureOfAReplayCounts(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	s.run(accept)
	s.bugs = append(s.bugs, bug{name: "b", seeds: on(3)})
	s.expect(cli.Violated, "b: new, a: known", replayOnly)
	s.expectFiles("a 3 true!")
	s.expect(cli.Holds, "a: known, b: known", replayOnly, accept)
	s.expect(cli.Holds, "a: known, b: known", replayOnly)
}

func TestFirstRunsWaitForTheReplays(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(0, 3), needs: "crash"})
	s.first = 1
	s.write("old.txt", finding.Record{Cause: s.bugs[0].cause()}.Insert("3 true\n"))
	s.expect(cli.Violated, "a[crash]: still failing")
	s.expectFiles("a[crash] 3 true")
}

func TestFailureThatWaitsIsNotLostIfTheCampaignHalts(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3), needs: "crash"})
	s.run(accept)
	s.write("waivers", "TestA environment: no database\n")
	s.first, s.bugs = 1, append(s.bugs, bug{name: "a", seeds: on(0), needs: "cut"})
	s.onReplay = func(r *Result[trial]) { r.Halt, r.Problems = true, []Problem{s.waivable("TestA", "environment")} }
	s.expect(cli.Inconclusive, "a[crash]: known")
}

func TestFileWithoutACauseGetsOne(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3), needs: "crash"})
	s.write("by-hand.txt", "3 false\n")
	s.expect(cli.Violated, "a[crash]: still failing")
	s.expectFiles("a[crash] 3 true")
}

func TestReadOnlyFileIsNeverWritten(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	path := s.write("f.txt", "3 false\n")
	s.onReplay = func(r *Result[trial]) { r.Failures[0].Outdated = true }
	s.expect(cli.Holds, "a: known", accept, refresh, func(c *Campaign[trial]) {
		c.Files[0].ReadOnly, c.Files[0].Known = true, "in --known"
	})
	if text, _ := os.ReadFile(path); string(text) != "3 false\n" {
		t.Errorf("the file has become %q", text)
	}
}

func TestDamagedFileIsAProblemAndHidesNothing(t *testing.T) {
	for _, text := range []string{"", "nonsense\n", "<<<<<<< HEAD\n3 true\n=======\n>>>>>>> x\n"} {
		s := newFake(t)
		s.write("0.txt", text)
		s.expect(cli.BadUsage, "")
		s.expect(cli.BadUsage, "", accept)
		s.bugs = []bug{{name: "a", seeds: on(3)}}
		s.expect(cli.Violated, "a: new")
	}
	newFake(t).expect(cli.BadUsage, "", func(c *Campaign[trial]) {
		c.Files = []finding.Source{{Path: filepath.Join(t.TempDir(), "missing")}}
	})
}

func TestAcceptanceCountsWithoutAReplayUnlessItIsForeign(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	record := finding.Record{Cause: s.bugs[0].cause(), Accepted: "later"}
	s.write("f.txt", record.Insert("3 true\n# not selected\n"))
	s.expect(cli.Holds, "a: known")
	s.write("f.txt", record.Insert("3 true\n# foreign\n"))
	s.expect(cli.Violated, "a: new")
}

func TestFileThatIsNotSelectedGetsNoTwin(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	s.write("f.txt", finding.Record{Cause: s.bugs[0].cause()}.Insert("9 true\n# not selected\n"))
	if s.expect(cli.Violated, "a: still failing"); len(s.paths()) != 1 {
		t.Errorf("the files are %s", s.files())
	}
}

func TestCauseThatAReplayNamesDropsTheAcceptanceOfAnother(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(3)})
	s.run(accept)
	s.bugs[0].name, s.onReplay = "b", func(r *Result[trial]) { r.Cause = r.Failures[0].Cause }
	s.expect(cli.Violated, "b: still failing")
	s.expectFiles("a 3 true!")
}

func TestFailureOfEveryCampaignIsSavedOnlyToBeAccepted(t *testing.T) {
	s := newFake(t, bug{name: "a", seeds: on(0)})
	s.onRun = func(_ uint64, r *Result[trial]) {
		for _, f := range r.Failures {
			f.NeedsNoFile = true
		}
	}
	s.expect(cli.Violated, "a: new")
	s.expectFiles("")
	s.expect(cli.Holds, "a: known", accept)
	s.expectFiles("a 0 true!")
}
