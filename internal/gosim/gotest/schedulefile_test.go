package gotest

import (
	"os"
	"strings"
	"testing"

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
		file.Cause, file.schedule.Sub, file.schedule.together = c.cause, c.savedSub, c.together
		test := Test{Package: &Package{Flags: []string{c.flag}, skipped: []string{"TestSkipped"}}, Sub: c.sub}
		expect(t, name, file.appliesTo(test), c.want)
		if !c.want {
			expect(t, name+": replays", new(worker).replayFiles(test, []*scheduleFile{file}), nil)
		}
	}
}

func TestBadScheduleDoesNotHideTheOthers(t *testing.T) {
	p := fakePackage(t)
	good, bad := saveSchedule(t, "TestA", finding.Record{}, emptySchedule), saveSchedule(t, "TestA", finding.Record{}, "x")
	must(t, os.WriteFile("testdata/gyre/README", nil, 0o666))
	files, err := Test{Package: p, Name: "TestA"}.loadSchedules()
	if len(files) != 1 || files[0].Path != good || err == nil || !strings.HasPrefix(err.Error(), bad+":1: ") {
		t.Errorf("got %v, %v", files, err)
	}
	expect(t, "tests", p.testsWithSchedules(), []string{"TestA"})
	expect(t, "schedule files", []bool{IsScheduleFile(good), IsScheduleFile(bad), IsScheduleFile("testdata")},
		[]bool{true, false, false})

	s, _ := newSearch(Config{}, p, "TestA")
	s.startTests(t.Context())
	expect(t, "skipped as a bad file", s.CountSkipped(BadScheduleFile), 1)
}

func TestOnlyTheTitleBecomesComments(t *testing.T) {
	expect(t, "comments", titleAsComments(" One \n\n# note\nTwo\n"+emptySchedule), "# One\n# Two\n")
}
