package gotest

import (
	"os"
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
