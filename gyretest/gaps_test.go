package gyretest_test

import (
	"os"
	"testing"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

func TestWhatNoSeedDoesFailsTheTest(t *testing.T) {
	const cluster, service = "cluster controllers=3 routers=1\n", "service web on rtr1\n"
	t.Chdir(t.TempDir())
	empty := gyretest.Scenario{Text: cluster + "1m restart rtr1\nsettle 45m", Seeds: 2}
	run(t, empty).expect(true, "there is nothing to check")
	empty.Checks = []checker.Check{keepsRows}
	run(t, empty).expect(false)

	adding := func(fault string) gyretest.Scenario {
		return gyretest.Scenario{Text: cluster + service + fault + "\n10m5s host db on rtr1\nsettle 45m", Seeds: 2}
	}
	run(t, adding("10m crash ctl1,ctl2 for=8s")).expect(false)
	run(t, adding("10m crash ctl1,ctl2 for=6m")).expect(true, `no seed has carried out the step "10m5s host db on rtr1"`)
}

func TestSettingOfTheScenarioWinsOverThatOfTheVersion(t *testing.T) {
	longtest.BeforeMerge(t, "its cluster elects leaders for an hour")
	t.Chdir(t.TempDir())
	const slow = "cluster controllers=3 routers=1\nservice web on rtr1\nset latency=400ms\n"
	const steps = "10m restart rtr1\nsettle 45m"
	run(t, gyretest.Scenario{Text: slow + steps, Version: "1.3.2", Seeds: 1}).expect(false)
	run(t, gyretest.Scenario{Text: slow + "set raft-lease=500ms\n" + steps, Version: "1.3.2", Seeds: 1}).expect(true, "new: ")
}

func TestWaiverOfACheckCoversItsLongHistory(t *testing.T) {
	longtest.AtNight(t, "it makes a history of two million entries")
	t.Chdir(t.TempDir())
	const text = "cluster controllers=3 routers=4\nservices 5 on routers\nseed 1\n10m cut ctl1 | ctl2,ctl3 for=4h\n" +
		"10m cut ctl2<->ctl3 for=4h\n10m20s restart routers\nsettle 45m"
	passes := func(*checker.History) error { return nil }
	s := gyretest.Scenario{Text: text, Seeds: 1, Checks: []checker.Check{{Name: "mine", Func: passes}}}
	check.Must(t, os.MkdirAll("testdata/simtest/TestX", 0o777))
	check.Must(t, os.WriteFile("testdata/simtest/TestX/gyre.waivers", []byte("gyre.waivers/1\nscenario mine: long\n"), 0o666))
	run(t, s).expect(false)
	s.Checks = append(s.Checks, checker.Check{Name: "another", Func: passes})
	run(t, s).expect(true, "too long for a check")
}

func TestWaiverOfADoubtOutlivesItsWording(t *testing.T) {
	t.Chdir(t.TempDir())
	check.Must(t, os.MkdirAll("testdata/simtest/TestX", 0o777))
	of := func(version string) gyretest.Scenario {
		const text = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 45m"
		return gyretest.Scenario{Text: text, Version: version, Seeds: 1}
	}
	run(t, of("9.9.9")).expect(true, "scenario doubt-unknown@v9.9.9: REASON")
	// 35a06d94 has advised the second, and 40176e63 the third.
	for _, kind := range []string{"doubt-unknown@v9.9.9", "doubt-704f7b89", "doubt-639b1ac1"} {
		waivers := "gyre.waivers/1\nscenario " + kind + ": not released yet\n"
		check.Must(t, os.WriteFile("testdata/simtest/TestX/gyre.waivers", []byte(waivers), 0o666))
		run(t, of("9.9.9")).expect(false)
		run(t, of("9.9.8")).expect(true, "v9.9.8")
	}
}
