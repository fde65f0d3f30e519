package gotest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
	"gyre/internal/gosim/gotest/schedule"
	"gyre/internal/gosim/gotest/search"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/fakebin"
	"gyre/internal/testkit/fakerun"
)

func TestBadScheduleDoesNotHideTheOthers(t *testing.T) {
	f := fakerun.New(t, fakebin.Racing(fakebin.AtSend))
	bad := saveSchedule(t, "TestA", finding.Record{}, "x")
	good := saveSchedule(t, "TestA", finding.Record{Cause: fakerun.CheckAt(4)}, fakebin.RacingSchedule)
	check.Must(t, os.WriteFile("testdata/gyre/README", nil, 0o666))
	check.Equal(t, "schedule files", []bool{schedule.IsFile(good), schedule.IsFile(bad), schedule.IsFile("testdata")},
		[]bool{true, false, false})

	s, _ := subjectOn(f, Config{}, "TestA")
	s.search.Omit(f.Test.Package)
	s.replayOnly(t)
	check.Equal(t, "findings", listFindings(s), []string{"still failing: " + fakebin.FirstCause + ", TestA"})
	if p := s.Problems; len(p) != 1 || p[0].Outcome != cli.BadUsage || !strings.HasPrefix(p[0].Detail, bad+":1: ") {
		t.Errorf("problems: %+v", p)
	}
}

// saveIn saves a schedule of TestA for the package in a directory.
func saveIn(t *testing.T, dir string, record finding.Record) {
	_, err := finding.Save(filepath.Join(dir, "testdata", "gyre", "TestA", "saved"), record.Insert(fakebin.EmptySchedule))
	check.Must(t, err)
}

func TestOnlyAnAcceptanceOfAnEarlierReleaseCountsInOtherPackages(t *testing.T) {
	legacy := accepting(fakebin.LegacyCause("failure in m.TestA: first()"), "later")
	for name, c := range map[string]struct {
		dir    string
		record finding.Record
		want   finding.State
	}{
		"its own package":     {".", legacy, finding.Known},
		"another package":     {"a/b", legacy, finding.Known},
		"not accepted":        {"a", finding.Record{Cause: legacy.Cause}, finding.New},
		"of this release":     {"a", accepting(fakerun.CheckAt(4), "later", "TestA"), finding.New},
		"another import path": {"a", accepting(fakebin.LegacyCause("failure in m/a.TestA: first()"), "later"), finding.New},
		"another module":      {"nested/a", legacy, finding.New},
		"vendored":            {"vendor/a", legacy, finding.New},
		"ignored by Go":       {"_old", legacy, finding.New},
		"data of a test":      {"a/testdata/b", legacy, finding.New},
	} {
		t.Run(name, func(t *testing.T) {
			f := fakerun.New(t, fakebin.Needs())
			check.Must(t, errors.Join(os.Mkdir("nested", 0o777), os.WriteFile("nested/go.mod", nil, 0o666)))
			saveIn(t, c.dir, c.record)
			s, _ := subjectOn(f, Config{}, "TestA")
			s.recordOnly(t, fakebin.FailsAt(4))
			check.Equal(t, "findings, state", []any{len(s.Findings), s.Findings[0].State}, []any{1, c.want})
		})
	}
}

func TestAcceptanceOfAnEarlierReleaseDoesNotCoverAConstantFailure(t *testing.T) {
	f := fakerun.New(t, only(fakebin.FailsAt(4), "simulated real native"))
	saveIn(t, ".", accepting(fakebin.LegacyCause("failure in m.TestA: first()"), "later"))
	check.Equal(t, "outcome", searchBriefly(t, f, Config{}).Outcome(), cli.Violated)
}

func TestAcceptanceCoversOnlyItsTests(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	for test, want := range map[string]finding.State{"TestA/x": finding.Known, "TestA/y": finding.New, "TestA": finding.New} {
		forgetSchedules(t)
		saveIn(t, ".", accepting(fakerun.CheckAt(4), "later", "TestA/x"))
		result := fakebin.FailsWith(fakebin.FailsIn(test, 4).Output + fakebin.ReportResult("TestA", "fail"))
		f.Set(fakebin.Always(result))
		s, _ := subjectOn(f, Config{}, "TestA")
		s.recordOnly(t, result)
		check.Equal(t, test, s.Findings[0].State, want)
	}
}

func TestScheduleOfATestThatIsGoneIsAProblem(t *testing.T) {
	f := fakerun.New(t, fakebin.Passes)
	check.Must(t, os.WriteFile("b_test.go", []byte("package m\nfunc TestTagged(t *testing.T) {}\n"), 0o666))
	f.Test.Package.ExcludedTestFiles = []string{"b_test.go"}
	for name, c := range map[string]struct {
		test, accepted, run string
		stale, problems     int
	}{
		"gone":                  {"TestGone", "", "", 1, 1},
		"gone and accepted":     {"TestGone", "later", "", 1, 0},
		"gone, with -run":       {"TestGone", "", "TestA", 0, 0},
		"not selected":          {"TestB", "", "", 0, 0},
		"excluded by build tag": {"TestTagged", "", "", 0, 0},
		"of TestMain":           {search.MainTest, "later", "", 0, 0},
	} {
		forgetSchedules(t)
		path := saveSchedule(t, c.test, accepting(fakerun.CheckAt(4), c.accepted, c.test), fakebin.EmptySchedule)
		s := searchBriefly(t, f, Config{Run: c.run})
		check.Equal(t, name, listFindings(s), []string{"stale: " + fakebin.FirstCause + ", TestGone"}[:c.stale])
		check.Equal(t, name+": problems", listProblems(s), []string{"TestGone missing: " + path}[:c.problems])
	}
}

func TestReplayReportsEveryFailureOfItsRun(t *testing.T) {
	f := fakerun.New(t, fakebin.Always(fakebin.FailsWith(fakebin.FailsAt(5).Output+fakebin.FailsAt(4).Output)))
	saveIn(t, ".", accepting(fakerun.CheckAt(4), "later", "TestA"))
	s, _ := subjectOn(f, Config{}, "TestA")
	s.replayOnly(t)
	check.Equal(t, "findings", listFindings(s),
		[]string{"new: " + fakebin.SecondCause + ", TestA", "known: " + fakebin.FirstCause + ", TestA"})
	check.Equal(t, "replayed", []bool{s.Details[0].Failure.Replayed, s.Details[1].Failure.Replayed}, []bool{false, true})
}

func TestScheduleOfASkippedTestHasNoState(t *testing.T) {
	f := fakerun.New(t, needsHost)
	saveIn(t, ".", finding.Record{Cause: fakerun.CheckAt(5)})
	s := searchBriefly(t, f, Config{})
	check.Equal(t, "findings", listFindings(s), nil)
	check.Equal(t, "outcome", s.Outcome(), cli.Inconclusive)
}
