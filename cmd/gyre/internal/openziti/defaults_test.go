package openziti_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
)

// expectExit runs a command line, which must exit with a code and print a text.
func expectExit(t *testing.T, want int, text, line string) {
	t.Helper()
	stdout, stderr, code := cmdtest.Run(t, strings.Fields(line)...)
	if said := strings.Join(strings.Fields(stdout+stderr), " "); code != want || !strings.Contains(said, text) {
		t.Errorf("gyre %s: exit code %d, want %d and %q:\n%s%s", line, code, want, text, stdout, stderr)
	}
}

// enterWithScenario enters an empty directory, and saves the lines there as s.txt.
func enterWithScenario(t *testing.T, lines ...string) {
	t.Chdir(t.TempDir())
	check.Must(t, os.WriteFile("s.txt", []byte(strings.Join(lines, "\n")+"\nsettle 45m\n"), 0o666))
}

func TestSettingOfTheScenarioWinsOverThatOfTheVersion(t *testing.T) {
	longtest.BeforeMerge(t, "its cluster elects leaders for an hour")
	enterWithScenario(t, "cluster controllers=3 routers=1", "service web on rtr1", "set latency=400ms",
		"set raft-lease=500ms", "10m restart rtr1")
	expectExit(t, command.ExitViolated, "", "run s.txt -a 1.3.2 --seed 1")
	expectExit(t, 0, "1/1", "matrix s.txt -a 1.3.2 --seeds 1")
	expectExit(t, 0, "", "run s.txt -a 1.3.2 --seed 1 --set raft-lease=3s")
}

func TestEverySeedThatRunShowsCounts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs spins")
	enterWithScenario(t, "cluster controllers=5 routers=1", "service web on rtr1", "set latency=200ms",
		"10m crash leader for=30s")
	expectExit(t, 0, "", "run s.txt -a 1.2.2 --seed 0")
	expectExit(t, command.ExitViolated, "spins", "run s.txt -a 1.2.2 --junit junit.xml")
	expectFileHas(t, "junit.xml", "<failure")
}

func TestWhatNoRunDoesLeavesNoVerdict(t *testing.T) {
	const cluster, service = "cluster controllers=3 routers=1", "service web on rtr1"
	for why, lines := range map[string][]string{
		"there is nothing to check":     {cluster, "1m restart rtr1"},
		"no seed has carried out":       {cluster, service, "10m crash ctl1,ctl2 for=6m", "10m5s host db on rtr1"},
		"forward-workers has no effect": {cluster, service, "set forward-workers=2"},
		"no node runs":                  {cluster, service, "version all 1.3.2"},
	} {
		enterWithScenario(t, lines...)
		expectExit(t, command.ExitInconclusive, why, "run s.txt -a ziti-2.1.0 --seeds 1..2")
	}
	enterWithScenario(t, cluster, service, "10m crash ctl1,ctl2 for=8s", "10m5s host db on rtr1")
	expectExit(t, 0, "", "run s.txt -a ziti-2.1.0 --seeds 1..2")
	enterWithScenario(t, cluster)
	expectExit(t, command.ExitInconclusive, "there is nothing to check", "fuzz s.txt -a reference --seeds 1..1")
}

func TestRepeatedSearchIsRedUntilItsFindingIsExcused(t *testing.T) {
	longtest.BeforeMerge(t, "it runs spins")
	t.Chdir(t.TempDir())
	const search = "fuzz -a 1.2.2 -j 1 --no-shrink --corpus found --seeds "
	expectExit(t, command.ExitViolated, "new", search+"3..3")
	expectExit(t, command.ExitViolated, "still failing", search+"3..3")
	expectExit(t, command.ExitViolated, "still failing", search+"1..1")
	expectExit(t, 0, "known", search+"3..3 --known found")
	expectExit(t, 0, "", search+"3..3 --accept old")
	expectExit(t, 0, "known", search+"3..3")
}

func TestResumeAcceptsAnyOfTheOldFlags(t *testing.T) {
	longtest.BeforeMerge(t, "it resumes sixteen campaigns")
	enterWithScenario(t, "cluster controllers=1 routers=1", "service web on rtr1")
	flags := []string{"-a 1.3.2", "--set latency=5ms", "--scenario s.txt", "--no-shrink"}
	expectExit(t, 0, "", "fuzz -j 1 --seeds 1..1 --corpus first "+strings.Join(flags, " "))
	for subset := range 1 << len(flags) {
		repeated := slices.DeleteFunc(slices.Clone(flags), func(flag string) bool {
			return subset>>slices.Index(flags, flag)&1 == 0
		})
		dir := filepath.Join(t.TempDir(), "copy")
		check.Must(t, os.CopyFS(dir, os.DirFS("first")))
		expectExit(t, 0, "", "fuzz -j 1 --resume --seeds 1..1 --corpus "+dir+" "+strings.Join(repeated, " "))
	}
	expectExit(t, command.ExitBadUsage, "", "fuzz -j 1 --resume --corpus first -a 1.2.2")
	expectExit(t, command.ExitBadUsage, "", "fuzz -j 1 --resume --corpus first --set latency=6ms")
}

func TestResumeNeverPassesOnAnOlderScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(text string) {
		if err := os.WriteFile("s.txt", []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	const text = "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 45m\n"
	write(text)
	expectExit(t, 0, "", "fuzz s.txt -a reference -j 1 --seeds 1..1")
	write(strings.Replace(text, "routers=1", "routers=2", 1))
	for _, line := range []string{"fuzz --resume", "fuzz s.txt --resume"} {
		if _, stderr, code := cmdtest.Run(t, strings.Fields(line)...); code != command.ExitBadUsage ||
			!strings.Contains(stderr, "has changed since the campaign began") {
			t.Errorf("gyre %s: exit code %d\n%s", line, code, stderr)
		}
	}
	write(text)
	expectExit(t, 0, "", "fuzz --resume")
	if err := os.Rename("s.txt", "s"); err != nil {
		t.Fatal(err)
	}
	expectExit(t, command.ExitBadUsage, "", "fuzz --resume")
	expectExit(t, 0, "", "fuzz --resume --scenario s")
}
