package gotest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"gyre/internal/cli"
	"gyre/internal/finding"
)

func TestScheduleAppliesUnlessTheSearchExcludesWhatItNeeds(t *testing.T) {
	const race = kindRace + " in m.F"
	for name, c := range map[string]struct {
		cause, savedSub, sub, flag string
		together                   []string
		want                       bool
	}{
		"plain":                       {want: true},
		"race without the detector":   {cause: race},
		"race with the detector":      {cause: race, flag: "-race", want: true},
		"all subtests are selected":   {savedSub: "x", want: true},
		"its subtests are selected":   {savedSub: "x", sub: "x", want: true},
		"other subtests are selected": {savedSub: "x", sub: "y"},
		"it needs all subtests":       {sub: "y"},
		"its companion runs":          {together: []string{"TestA", "TestB"}, want: true},
		"its companion is skipped":    {together: []string{"TestA", "TestSkipped"}},
	} {
		file := &scheduleFile{}
		file.Cause, file.schedule.Sub, file.schedule.together = legacyCause(c.cause), c.savedSub, c.together
		test := Test{Package: &Package{Flags: []string{c.flag}, skipped: []string{"TestSkipped"}}, Sub: c.sub}
		expect(t, name, file.appliesTo(test), c.want)
	}
}

func TestBadScheduleDoesNotHideTheOthers(t *testing.T) {
	f := newFake(t, racing(atSend))
	bad := saveSchedule(t, "TestA", finding.Record{}, "x")
	good := saveSchedule(t, "TestA", finding.Record{Cause: checkAt(4)}, racingSchedule)
	must(t, os.WriteFile("testdata/gyre/README", nil, 0o666))
	expect(t, "schedule files", []bool{IsScheduleFile(good), IsScheduleFile(bad), IsScheduleFile("testdata")},
		[]bool{true, false, false})

	s, _ := f.search(Config{}, "TestA")
	f.test.Package.ranPlainly = true
	s.replayOnly(t)
	expect(t, "findings", listFindings(s), []string{"still failing: " + firstCause + ", TestA"})
	if p := s.Problems; len(p) != 1 || p[0].Outcome != cli.BadUsage || !strings.HasPrefix(p[0].Detail, bad+":1: ") {
		t.Errorf("problems: %+v", p)
	}
}

func TestOnlyTheTitleBecomesComments(t *testing.T) {
	expect(t, "comments", titleAsComments(" One \n\n# note\nTwo\n"+emptySchedule), "# One\n# Two\n")
}

// saveIn saves a schedule of TestA for the package in a directory.
func saveIn(t *testing.T, dir string, record finding.Record) {
	_, err := finding.Save(filepath.Join(dir, "testdata", "gyre", "TestA", "saved"), record.Insert(emptySchedule))
	must(t, err)
}

func TestOnlyAnAcceptanceOfAnEarlierReleaseCountsInOtherPackages(t *testing.T) {
	legacy := accepting(legacyCause("failure in m.TestA: first()"), "later")
	for name, c := range map[string]struct {
		dir    string
		record finding.Record
		want   finding.State
	}{
		"its own package":     {".", legacy, finding.Known},
		"another package":     {"a/b", legacy, finding.Known},
		"not accepted":        {"a", finding.Record{Cause: legacy.Cause}, finding.New},
		"of this release":     {"a", accepting(checkAt(4), "later", "TestA"), finding.New},
		"another import path": {"a", accepting(legacyCause("failure in m/a.TestA: first()"), "later"), finding.New},
		"another module":      {"nested/a", legacy, finding.New},
		"vendored":            {"vendor/a", legacy, finding.New},
		"ignored by Go":       {"_old", legacy, finding.New},
		"data of a test":      {"a/testdata/b", legacy, finding.New},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFake(t, needs())
			must(t, errors.Join(os.Mkdir("nested", 0o777), os.WriteFile("nested/go.mod", nil, 0o666)))
			saveIn(t, c.dir, c.record)
			s, _ := f.search(Config{}, "TestA")
			s.recordOnly(t, failsAt(4))
			expect(t, "findings, state", []any{len(s.Findings), s.Findings[0].State}, []any{1, c.want})
		})
	}
}

func TestAcceptanceOfAnEarlierReleaseDoesNotCoverAConstantFailure(t *testing.T) {
	f := newFake(t, only(failsAt(4), "simulated real native"))
	saveIn(t, ".", accepting(legacyCause("failure in m.TestA: first()"), "later"))
	expect(t, "outcome", searchBriefly(t, f, Config{}).Outcome(), cli.Violated)
}

func TestAcceptanceCoversOnlyItsTests(t *testing.T) {
	f := newFake(t, passes)
	for test, want := range map[string]finding.State{"TestA/x": finding.Known, "TestA/y": finding.New, "TestA": finding.New} {
		forgetSchedules(t)
		saveIn(t, ".", accepting(checkAt(4), "later", "TestA/x"))
		result := failsWith(failsIn(test, 4).output + reportResult("TestA", "fail"))
		f.set(always(result))
		s, _ := f.search(Config{}, "TestA")
		s.recordOnly(t, result)
		expect(t, test, s.Findings[0].State, want)
	}
}

func TestScheduleOfATestThatIsGoneIsAProblem(t *testing.T) {
	f := newFake(t, passes)
	must(t, os.WriteFile("b_test.go", []byte("package m\nfunc TestTagged(t *testing.T) {}\n"), 0o666))
	f.test.Package.excludedTestFiles = []string{"b_test.go"}
	for name, c := range map[string]struct {
		test, accepted, run string
		stale, problems     int
	}{
		"gone":                  {"TestGone", "", "", 1, 1},
		"gone and accepted":     {"TestGone", "later", "", 1, 0},
		"gone, with -run":       {"TestGone", "", "TestA", 0, 0},
		"not selected":          {"TestB", "", "", 0, 0},
		"excluded by build tag": {"TestTagged", "", "", 0, 0},
		"of TestMain":           {mainTest, "later", "", 0, 0},
	} {
		forgetSchedules(t)
		path := saveSchedule(t, c.test, accepting(checkAt(4), c.accepted, c.test), emptySchedule)
		s := searchBriefly(t, f, Config{Run: c.run})
		expect(t, name, listFindings(s), []string{"stale: " + firstCause + ", TestGone"}[:c.stale])
		expect(t, name+": problems", listProblems(s), []string{"TestGone missing: " + path}[:c.problems])
	}
}

func TestReplayReportsEveryFailureOfItsRun(t *testing.T) {
	f := newFake(t, always(failsWith(failsAt(5).output+failsAt(4).output)))
	saveIn(t, ".", accepting(checkAt(4), "later", "TestA"))
	s, _ := f.search(Config{}, "TestA")
	s.replayOnly(t)
	expect(t, "findings", listFindings(s), []string{"new: " + secondCause + ", TestA", "known: " + firstCause + ", TestA"})
	expect(t, "replayed", []bool{s.Details[0].Failure.Replayed, s.Details[1].Failure.Replayed}, []bool{false, true})
}

func TestScheduleOfASkippedTestHasNoState(t *testing.T) {
	f := newFake(t, needsHost)
	saveIn(t, ".", finding.Record{Cause: checkAt(5)})
	s := searchBriefly(t, f, Config{})
	expect(t, "findings", listFindings(s), nil)
	expect(t, "outcome", s.Outcome(), cli.Inconclusive)
}
