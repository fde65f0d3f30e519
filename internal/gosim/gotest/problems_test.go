package gotest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"gyre/internal/cli"
	"gyre/internal/gosim/gotest/build"
	"gyre/internal/gosim/gotest/source"
	"gyre/internal/gosim/gotest/triage"
	"gyre/internal/gosim/overlay"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
	"gyre/internal/testkit/longtest"
)

// listProblems describes each problem of a search by its name, its kind of waiver and its detail.
func listProblems(s *fakeSubject) (list []string) {
	for _, p := range s.Problems {
		list = append(list, fmt.Sprintf("%s %s: %s", p.Name, p.Waiver.Kind, p.Detail))
	}
	return list
}

// searchBriefly runs all stages of a search of TestA, with one seed.
func searchBriefly(t *testing.T, f *fakerun.Binary, c Config) *fakeSubject {
	t.Helper()
	c.First, c.Count = 1, 1
	s, _ := subjectOn(f, c, "TestA")
	s.drive(t, nil)
	return s
}

// only returns a behavior that has the given result if TestA is selected and the run is of one of the kinds.
func only(result fakebin.Result, kinds string) fakebin.Behavior {
	return func(r fakebin.Run) fakebin.Result {
		return map[bool]fakebin.Result{true: result}[strings.Contains(r.Args, "TestA") && strings.Contains(kinds, r.Kind)]
	}
}

// needsHost is the behavior of a test that addresses another host.
var needsHost = only(fakebin.Result{
	Failed: true, Output: fakebin.FailsAt(4).Output, Record: overlay.Record{Unsupported: []string{"the host h"}},
}, "simulated real native")

func TestTestWithoutAVerdictIsNotGreen(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	waitsAnHour := fakebin.Result{Output: fmt.Sprintf("\x00gyre: result\tTestA\tpass\t%d\n", time.Hour)}
	for name, c := range map[string]struct {
		behavior fakebin.Behavior
		config   Config
		offline  bool
		want     []string
	}{
		"skips itself":     {behavior: fakebin.Always(fakebin.Result{Output: fakebin.ReportResult("TestA", "skip")})},
		"needs a host":     {behavior: needsHost, want: []string{"TestA environment: it needs the host h"}},
		"the same offline": {behavior: needsHost, offline: true, want: []string{"TestA environment: it needs the host h"}},
		"fails only here": {behavior: only(fakebin.FailsAt(4), "simulated real"),
			want: []string{"TestA simulation: " + fakebin.WrongInFirst}},
		"waits long": {behavior: fakebin.Always(waitsAnHour), config: Config{Timeout: time.Minute}},
		"waits too long": {
			behavior: fakebin.Always(waitsAnHour), config: Config{Timeout: time.Minute, TimeoutGiven: true},
			want: []string{"TestA unfinished: it takes 1h0m0s"},
		},
	} {
		f.Set(c.behavior)
		fakebin.SetOffline(t, c.offline)
		s := searchBriefly(t, f, c.config)
		check.Equal(t, name, listProblems(s), c.want)
		check.Equal(t, name+": outcome", s.Outcome(), map[bool]cli.Outcome{true: cli.Holds, false: cli.Inconclusive}[c.want == nil])
		_, tests := s.ProblemsOf(f.Test.Package)
		others, _ := s.ProblemsOf(&build.Package{Tree: source.Tree{Dir: "other"}})
		check.Equal(t, name+": in its package and in another", []int{len(tests), len(others)}, []int{len(c.want), 0})
	}
}

func TestEachReasonToSkipHasARemedyAndAWaiver(t *testing.T) {
	for _, reason := range []triage.SkipReason{triage.NeedsUnavailable, triage.FailsOnlyInGyre, triage.Inconclusive,
		triage.NeedsRealMachine} {
		if o := skipObstacles[reason]; o.kind == "" || o.reason == "" || !strings.HasSuffix(o.remedy, orWaive) {
			t.Errorf("reason %d has %+v", reason, o)
		}
	}
}

func TestWaiverHoldsForOneKindOfObstacle(t *testing.T) {
	f := fakerun.New(t, needsHost)
	check.Equal(t, "with --accept", searchBriefly(t, f, Config{Accept: "no host in CI"}).Outcome(), cli.Holds)
	text, _ := os.ReadFile("testdata/gyre/waivers")
	check.Equal(t, string(text), strings.HasSuffix(string(text),
		"\nTestA environment: no host in CI\nTestA fails: failure in m.TestA: first()\n"), true)
	check.Equal(t, "later", searchBriefly(t, f, Config{}).Outcome(), cli.Holds)
	f.Set(only(fakebin.FailsAt(4), "simulated real"))
	check.Equal(t, "with another obstacle", searchBriefly(t, f, Config{}).Outcome(), cli.Inconclusive)
	f.Set(only(fakebin.FailsAt(4), "simulated real native"))
	check.Equal(t, "with a failure", searchBriefly(t, f, Config{}).Outcome(), cli.Violated)
}

func TestWaiverHidesNoFailureThatItsObstacleCannotHaveCaused(t *testing.T) {
	longtest.BeforeMerge(t, "it runs twenty searches")
	obstacle := func(test string) string { return "\x00gyre: obstacle\t" + test + "\n" }
	fails := func(test string, line int) string { return fakebin.FailsIn(test, line).Output }
	database := obstacle("TestA/db") + fails("TestA/db", 4)
	f := fakerun.New(t, fakebin.Passes)
	for name, c := range map[string]struct {
		always, withSeed string
		want, wantOld    cli.Outcome // with a waiver of today, and with one that lists no checks
	}{
		"the same":             {database, "", cli.Holds, cli.Holds},
		"before it":            {fails("TestA/db", 5) + database, "", cli.Violated, cli.Violated},
		"in a later sibling":   {database + fails("TestA/sum", 5), "", cli.Violated, cli.Violated},
		"only with a seed":     {database, fails("TestA/sum", 5), cli.Violated, cli.Violated},
		"after it":             {database + fails("TestA/db", 5), "", cli.Inconclusive, cli.Holds},
		"later in the parent":  {database + fails("TestA", 5), "", cli.Inconclusive, cli.Holds},
		"after one in a setup": {obstacle("") + fails("TestA/sum", 5), "", cli.Inconclusive, cli.Holds},
	} {
		behave := func(always, withSeed string) {
			f.Set(func(r fakebin.Run) fakebin.Result {
				result := fakebin.FailsWith(always + fakebin.ReportResult("TestA", "fail"))
				if r.Seed == 1 {
					result.Output = withSeed + result.Output
				}
				result.Unsupported = []string{"the service 127.0.0.1:5432"}
				return only(result, "simulated real native")(r)
			})
		}
		forgetSchedules(t)
		behave(database, "")
		check.Equal(t, name+": with --accept", searchBriefly(t, f, Config{Accept: "later"}).Outcome(), cli.Holds)
		behave(c.always, c.withSeed)
		s := searchBriefly(t, f, Config{})
		check.Equal(t, name, []any{s.Outcome(), len(s.Passed), len(s.Problems)}, []any{c.want, 0, 1})
		check.Must(t, os.WriteFile("testdata/gyre/waivers", []byte("gyre.waivers/1\nTestA environment: later\n"), 0o666))
		check.Equal(t, name+": with a waiver of f58e5726", searchBriefly(t, f, Config{}).Outcome(), c.wantOld)
	}
}

func TestWhatTheSearchHasNotReachedCannotBeWaived(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for ready, want := range map[bool]string{false: "TestA : ", true: "the tests of m in one process : "} {
		s, _ := subjectOn(f, Config{Accept: "later"}, "TestA")
		if ready {
			s.skipFirstRuns()
		}
		s.drive(t, func(context.Context) {})
		check.Equal(t, "problems", listProblems(s), []string{want})
		check.Equal(t, "outcome", s.Outcome(), cli.Inconclusive)
	}
}

func TestSearchThatRanNoneOfItsSeedsIsNotGreen(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	check.Equal(t, "without time", searchBriefly(t, f, Config{For: 1, Accept: "later"}).Outcome(), cli.Inconclusive)
	check.Equal(t, "with time", searchBriefly(t, f, Config{For: time.Hour}).Outcome(), cli.Holds)
}

func TestBrokenPackageOutranksTheFindingsOfOthers(t *testing.T) {
	f := fakerun.New(t, fakebin.Needs())
	s, _ := subjectOn(f, Config{First: 1, Count: 1}, "TestA")
	s.listed = append(s.listed, &build.Package{Tree: source.Tree{Path: "broken"}, Err: errors.New("no")})
	s.drive(t, nil)
	check.Equal(t, "findings", listFindings(s), []string{"new: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "outcome", s.Outcome(), cli.BadUsage)
}

func TestCheckWithEndlessMessagesStaysAProblemOnceAccepted(t *testing.T) {
	longtest.BeforeMerge(t, "it starts a process for each of many runs")
	var output string
	for i := range maxMessages + 5 {
		output += fakebin.ReportFailure("TestA", "a_test.go:4: "+strings.Repeat("x", 1+i), fakebin.LineAt(4))
	}
	f := fakerun.New(t, only(fakebin.FailsWith(output+fakebin.ReportResult("TestA", "fail")), "simulated real native"))
	s := searchBriefly(t, f, Config{Accept: "later"})
	check.Equal(t, "findings", len(s.Findings), maxMessages)
	check.Equal(t, "problems", listProblems(s), []string{"TestA : a_test.go:4"})
	check.Equal(t, "outcome", s.Outcome(), cli.Inconclusive)
}

func TestConstantFailureIsSavedOnlyToBeAccepted(t *testing.T) {
	f := fakerun.New(t, only(fakebin.FailsAt(4), "simulated real native"))
	for _, c := range []struct {
		accept, state string
		files         int
	}{{"", "new", 0}, {"", "new", 0}, {"later", "known", 1}, {"", "known", 1}} {
		s := searchBriefly(t, f, Config{Accept: c.accept})
		files, _ := schedulesBelow("testdata/gyre")
		check.Equal(t, "findings", listFindings(s), []string{c.state + ": " + fakebin.FirstCause + ", TestA"})
		check.Equal(t, "files, is green", []any{len(files), s.Outcome() == cli.Holds}, []any{c.files, c.files > 0})
	}
}

func TestTestThatMissesAValueOfCPUIsNotGreen(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	f.Worker.Flags.CPU = []int{1, 4}
	check.Equal(t, "a quick test", listProblems(searchBriefly(t, f, Config{})), nil)
	// The plain run leaves out a test that waits so long.
	f.Set(fakebin.Always(fakebin.Result{Output: fmt.Sprintf("\x00gyre: result\tTestA\tpass\t%d\n", time.Minute)}))
	check.Equal(t, "a slow test", listProblems(searchBriefly(t, f, Config{})), []string{"TestA cpu: "})
	f.Worker.Flags.CPU = []int{4}
	check.Equal(t, "a slow test with one value", listProblems(searchBriefly(t, f, Config{})), nil)
}
