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
	"gyre/internal/gosim/overlay"
)

// listProblems describes each problem of a search by its name, its kind of waiver and its detail.
func listProblems(s *search) (list []string) {
	for _, p := range s.Problems {
		list = append(list, fmt.Sprintf("%s %s: %s", p.Name, p.Waiver.Kind, p.Detail))
	}
	return list
}

// searchBriefly runs all stages of a search of TestA, with one seed.
func searchBriefly(t *testing.T, f *fakeBinary, c Config) *search {
	t.Helper()
	c.First, c.Count = 1, 1
	s, _ := f.search(c, "TestA")
	s.drive(t, s.runStages)
	return s
}

// only returns a behavior that has the given result if TestA is selected and the run is of one of the kinds.
func only(result fakeResult, kinds string) behavior {
	return func(r fakeRun) fakeResult {
		return map[bool]fakeResult{true: result}[strings.Contains(r.args, "TestA") && strings.Contains(kinds, r.kind)]
	}
}

// needsHost is the behavior of a test that addresses another host.
var needsHost = only(fakeResult{
	failed: true, output: failsAt(4).output, Record: overlay.Record{Unsupported: []string{"the host h"}},
}, "simulated real native")

func TestTestWithoutAVerdictIsNotGreen(t *testing.T) {
	f := newFake(t, passes)
	waitsAnHour := fakeResult{output: fmt.Sprintf("\x00gyre: result\tTestA\tpass\t%d\n", time.Hour)}
	for name, c := range map[string]struct {
		behavior behavior
		config   Config
		offline  bool
		want     []string
	}{
		"skips itself":     {behavior: always(fakeResult{output: reportResult("TestA", "skip")})},
		"needs a host":     {behavior: needsHost, want: []string{"TestA environment: it needs the host h"}},
		"the same offline": {behavior: needsHost, offline: true, want: []string{"TestA environment: it needs the host h"}},
		"fails only here":  {behavior: only(failsAt(4), "simulated real"), want: []string{"TestA simulation: " + wrongInFirst}},
		"waits long":       {behavior: always(waitsAnHour), config: Config{Timeout: time.Minute}},
		"waits too long": {
			behavior: always(waitsAnHour), config: Config{Timeout: time.Minute, TimeoutGiven: true},
			want: []string{"TestA unfinished: it takes 1h0m0s"},
		},
	} {
		f.set(c.behavior)
		setOffline(t, c.offline)
		s := searchBriefly(t, f, c.config)
		expect(t, name, listProblems(s), c.want)
		expect(t, name+": outcome", s.Outcome(), map[bool]cli.Outcome{true: cli.Holds, false: cli.Inconclusive}[c.want == nil])
		_, tests := s.ProblemsOf(f.test.Package)
		others, _ := s.ProblemsOf(&Package{Dir: "other"})
		expect(t, name+": in its package and in another", []int{len(tests), len(others)}, []int{len(c.want), 0})
	}
}

func TestEachReasonToSkipHasARemedyAndAWaiver(t *testing.T) {
	for _, reason := range []SkipReason{NeedsUnavailable, FailsOnlyInGyre, Inconclusive, NeedsRealMachine} {
		if o := skipObstacles[reason]; o.kind == "" || o.reason == "" || !strings.HasSuffix(o.remedy, orWaive) {
			t.Errorf("reason %d has %+v", reason, o)
		}
	}
}

func TestWaiverHoldsForOneKindOfObstacle(t *testing.T) {
	f := newFake(t, needsHost)
	expect(t, "with --accept", searchBriefly(t, f, Config{Accept: "no host in CI"}).Outcome(), cli.Holds)
	text, _ := os.ReadFile("testdata/gyre/waivers")
	expect(t, string(text), strings.HasSuffix(string(text), "\nTestA environment: no host in CI\n"), true)
	expect(t, "later", searchBriefly(t, f, Config{}).Outcome(), cli.Holds)
	f.set(only(failsAt(4), "simulated real"))
	expect(t, "with another obstacle", searchBriefly(t, f, Config{}).Outcome(), cli.Inconclusive)
	f.set(only(failsAt(4), "simulated real native"))
	expect(t, "with a failure", searchBriefly(t, f, Config{}).Outcome(), cli.Violated)
}

func TestWhatTheSearchHasNotReachedCannotBeWaived(t *testing.T) {
	f := newFake(t, passes)
	for ready, want := range map[bool]string{false: "TestA : ", true: "(together) : "} {
		s, _ := f.search(Config{Accept: "later"}, "TestA")
		s.tests[0].ready = ready
		s.drive(t, func(context.Context) {})
		expect(t, "problems", listProblems(s), []string{want})
		expect(t, "outcome", s.Outcome(), cli.Inconclusive)
	}
}

func TestBrokenPackageOutranksTheFindingsOfOthers(t *testing.T) {
	f := newFake(t, needs())
	s, _ := f.search(Config{First: 1, Count: 1}, "TestA")
	s.listed = append(s.listed, &Package{Path: "broken", buildErr: errors.New("no")})
	s.drive(t, s.runStages)
	expect(t, "findings", listFindings(s), []string{"new: " + firstCause + ", TestA"})
	expect(t, "outcome", s.Outcome(), cli.BadUsage)
}

func TestCheckWithEndlessMessagesStaysAProblemOnceAccepted(t *testing.T) {
	var output string
	for i := range maxMessages + 5 {
		output += reportFailure("TestA", "a_test.go:4: "+strings.Repeat("x", 1+i), lineAt(4))
	}
	f := newFake(t, only(failsWith(output+reportResult("TestA", "fail")), "simulated real native"))
	s := searchBriefly(t, f, Config{Accept: "later"})
	expect(t, "findings", len(s.Findings), maxMessages)
	expect(t, "problems", listProblems(s), []string{"TestA : a_test.go:4"})
	expect(t, "outcome", s.Outcome(), cli.Inconclusive)
}

func TestConstantFailureIsSavedOnlyToBeAccepted(t *testing.T) {
	f := newFake(t, only(failsAt(4), "simulated real native"))
	for _, c := range []struct {
		accept, state string
		files         int
	}{{"", "new", 0}, {"", "new", 0}, {"later", "known", 1}, {"", "known", 1}} {
		s := searchBriefly(t, f, Config{Accept: c.accept})
		files, _ := schedulesBelow("testdata/gyre")
		expect(t, "findings", listFindings(s), []string{c.state + ": " + firstCause + ", TestA"})
		expect(t, "files, is green", []any{len(files), s.Outcome() == cli.Holds}, []any{c.files, c.files > 0})
	}
}
