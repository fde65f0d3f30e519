package gyretest_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/testkit/planted"
	"gyre/internal/ziti/testkit/plantest"
)

var alwaysPasses = []checker.Check{{Name: "quota", Func: func(*checker.History) error { return nil }}}

// savedDir has the files of the test that run makes.
const savedDir = "testdata/simtest/TestX"

func waive(t *testing.T, kinds ...string) {
	text := "gyre.waivers/1\n"
	for _, kind := range kinds {
		text += "scenario " + kind + ": it is known\n"
	}
	check.Must(t, os.MkdirAll(savedDir, 0o777))
	check.Must(t, os.WriteFile(filepath.Join(savedDir, "gyre.waivers"), []byte(text), 0o666))
}

// removeLabels gives the saved files the causes of the releases that named no bug.
func removeLabels(t *testing.T) {
	files, err := filepath.Glob(savedDir + "/*.txt")
	check.Must(t, err)
	for _, file := range files {
		data, err := os.ReadFile(file)
		check.Must(t, err)
		text := regexp.MustCompile(`(?m)^identity: .*"message":"\(.*\n`).ReplaceAllString(string(data), "")
		text = regexp.MustCompile(`(?m):? \([^()]+\)("}|)$`).ReplaceAllString(text, "$1")
		check.Equal(t, "a label is gone from "+file, text != string(data), true)
		check.Must(t, os.WriteFile(file, []byte(text), 0o666))
	}
}

// Package openziti has the same test for expectations and limits.
func TestRapidAcceptanceOrWaiverAboutSomethingElseExcusesNothing(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks and explains several failures")
	plantest.Few(t, longtest.OrAtNight(4, 60))
	planted.FixSeed(t)
	rapid.Check(t, func(rt *rapid.T) {
		t.Chdir(t.TempDir())
		accepted := plantest.DrawFailing(rt)
		other := rapid.Custom(plantest.DrawFailing).Filter(func(f plantest.Failing) bool { return f.Bug != accepted.Bug }).
			Draw(rt, "other")
		test := func(f plantest.Failing, flags ...string) *recorder {
			return run(t, gyretest.Scenario{Text: f.Text, Seeds: 1, Checks: alwaysPasses}, flags...)
		}
		test(accepted, "gyre.accept", "later").expect(false)
		if rapid.Bool().Draw(rt, "is of an earlier release") {
			removeLabels(t)
		}
		waive(t, rapid.SliceOfDistinct(rapid.SampledFrom([]string{"quota", "history", "limit", "experiment", "no-spin"}),
			rapid.ID).Draw(rt, "waivers")...)
		test(accepted).expect(false, "known")
		renamed := accepted
		renamed.Text = strings.ReplaceAll(accepted.Text, "service db", "service till")
		test(renamed).expect(false, "known")
		test(other).expect(true, "1 new", other.Bug)
	})
}

func TestAcceptedOutageWithoutABugCoversOnlyItsSymptom(t *testing.T) {
	t.Chdir(t.TempDir())
	const head = "cluster controllers=3 routers=1\nservice db on rtr1\nseed 1\n"
	s := gyretest.Scenario{Version: "ziti-1.8.0", Seeds: 1}
	s.Text = head + "10m bind web on rtr1\n10m10s allow web on rtr1\nsettle 45m"
	run(t, s, "gyre.accept", "later").expect(false)
	run(t, s).expect(false, "1 known")
	s.Text = head + "10m delete db on rtr1\n20m touch db\nsettle 45m"
	run(t, s).expect(true, "1 new")
}

func TestWaivedCheckLeavesTheBuiltInPropertiesRunning(t *testing.T) {
	longtest.AtNight(t, "it makes histories of two million entries")
	const text = "cluster controllers=1 routers=1\nservices 10 on rtr1 terminators=20\n" +
		"set reachable-within=10m\n1m toggle services on rtr1 every=10s until=20h\n" +
		"20h30m host shop on rtr1\n21h cut rtr1<->ctl1 for=30m\nsettle 1m"
	t.Chdir(t.TempDir())
	waive(t, "history")
	s := gyretest.Scenario{Text: text, Version: "reference", Seeds: 1, Checks: alwaysPasses}
	run(t, s).expect(true, "1 new", "reachable", "waived: scenario")
}
