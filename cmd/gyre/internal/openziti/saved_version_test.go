package openziti_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/corpus"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// mustPrint runs a command, which must have an exit code and print some texts, however they are wrapped.
func mustPrint(t *testing.T, line string, wantCode int, texts ...string) string {
	t.Helper()
	stdout, stderr, code := cmdtest.Run(t, strings.Fields(line)...)
	printed := strings.Join(strings.Fields(stderr+stdout), " ")
	lacks := func(text string) bool { return !strings.Contains(printed, text) }
	if code != wantCode || slices.ContainsFunc(texts, lacks) {
		t.Errorf("gyre %s: exit code %d, want %d and %q:\n%s%s", line, code, wantCode, texts, stderr, stdout)
	}
	return printed
}

func inDirWithScenario(t *testing.T, text string) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("s.txt", []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestWhatIsSavedForAVersionFailsInIt(t *testing.T) {
	// The hash of this run depends on raft's timeouts, which differ between the versions of one model.
	inDirWithScenario(t, "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\nset reachable-within=1s\n"+
		"20s crash leader\n20s restart rtr1\nsettle 20s\n")
	for _, versions := range longtest.Every(7, model.AllVersions()) {
		version := versions.Last[1:]
		file := version + ".trace"
		printed := mustPrint(t, "shrink s.txt -p reachable -a "+version+" -o "+file, 0)
		e, err := corpus.Read(file)
		if err != nil {
			t.Fatal(err)
		}
		if e.IsTest() {
			printed += mustPrint(t, "replay "+file, 1, "still failing", "(reachable in "+version+")")
		} else {
			printed += mustPrint(t, "replay "+file, 0, "1 as recorded", "(reachable in "+version+")")
		}
		if strings.Contains(printed, versions.Algorithm().Name) {
			t.Errorf("%s is called by the name of its model: %s", version, printed)
		}
		a, _, _ := model.ForVersion(version)
		o, err := play.Run(e.Plan, play.Options{Algorithm: a, Set: versions.Set})
		if err != nil || !o.Breaks("reachable") || o.Digest != e.Digest {
			t.Errorf("%s does not have the saved failure (%v):\n%s", version, err, e)
		}
	}
}

func TestSearchOfAVersionNamesItsSpinAndTheFix(t *testing.T) {
	longtest.BeforeMerge(t, "it shrinks a spin, and simulates an upgrade")
	t.Chdir(t.TempDir())
	printed := mustPrint(t, "fuzz -a 1.2.2 --seeds 1..1 --summary s.md --junit j.xml", 1, "(no-spin in 1.2.2)",
		"the history not linearizable", "bugs B01: 1 finding", "ziti#2121", "spins in 1 of 1 seed")
	if strings.Contains(printed, "ziti-1.1.8") {
		t.Errorf("1.2.2 is called by the name of its model: %s", printed)
	}
	files, _ := filepath.Glob("corpus/1.2.2-no-spin-*.trace")
	if len(files) != 1 {
		t.Fatalf("saved %q", files)
	}
	mustPrint(t, "run "+files[0]+" -a 1.2.2", 1, "spins 1.2.2", "upgrade to 1.3.2")
	mustPrint(t, "run "+files[0]+" -a 1.3.2", 0, "converges 1.3.2", "in 1 create")
	mustPrint(t, "fuzz --resume", 1, "OpenZiti: 1.2.2", "B01: 1 finding")
	mustPrint(t, "fuzz -a 1.3.2 --seeds 1..1 --corpus fixed", 0, "no spin in 1 seed")
}

func TestResumedSearchOfAVersionKeepsItsSettings(t *testing.T) {
	eventCounts := func(corpus string) []string {
		journal, err := os.ReadFile(filepath.Join(corpus, "campaign.journal"))
		check.Must(t, err)
		return regexp.MustCompile(`"seed":\d+,"plays":\d+,"events":\d+`).FindAllString(string(journal), -1)
	}
	for _, setting := range []string{"latency=5ms", "raft-lease=2s", "ha=0"} {
		inDirWithScenario(t, "cluster controllers=1 routers=1\nservice web on rtr1\nsettle 3m\n")
		search := "fuzz -a 1.3.2 --scenario s.txt --set " + setting
		mustPrint(t, search+" --seeds 1..3 --corpus whole", 0)
		mustPrint(t, search+" --seeds 1..1 --corpus parts", 0)
		mustPrint(t, "fuzz --resume --seeds 1..3 --corpus parts", 0, "1 of them done before")
		if have, want := eventCounts("parts"), eventCounts("whole"); len(want) != 3 || !slices.Equal(have, want) {
			t.Errorf("with %s, the resumed search has the seeds\n%q, want three:\n%q", setting, have, want)
		}
	}
}

func TestShrinkingKeepsTheSettingsThatWereChosenForAVersion(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n1m delete web on rtr1\nsettle 3m\n")
	mustPrint(t, "shrink s.txt -a 1.2.2 --set ha=1 --set raft-lease=2s -o s.trace", 0, "set ha=1", "set raft-lease=2s")
	mustPrint(t, "trace s.trace --to 1ms", 0, "1.2.2")
	mustPrint(t, "shrink s.trace -o again.trace", 0, "set ha=1")
	mustPrint(t, "replay again.trace", 0)
}

func TestShortTraceGetsAVerdictInAnotherVersion(t *testing.T) {
	longtest.BeforeMerge(t, "it simulates an upgrade")
	for _, settle := range []string{"45m", "11s"} {
		inDirWithScenario(t, "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\nsettle "+settle)
		mustPrint(t, "run s.txt -a 1.2.0", 1, "upgrade to 1.3.2")
	}
	for _, file := range []string{"s.trace", "s.shrunk.txt"} {
		mustPrint(t, "shrink s.txt -a 1.2.0 -o "+file, 0)
		mustPrint(t, "run "+file+" -a 1.3.2", 0, "converges 1.3.2")
	}
}

func TestManyMistakesGetTheFirstFewAndAnExample(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=3 routers=1\n"+strings.Repeat("10s kill leader\n", 20))
	_, stderr, _ := cmdtest.Run(t, "run", "s.txt")
	mistakes, example, _ := strings.Cut(stderr, "looks like this:\n")
	if !strings.Contains(mistakes, "s.txt:2: kill") || strings.Count(mistakes, "s.txt:") != 5 {
		t.Errorf("want five mistakes:\n%s", stderr)
	}
	if _, err := plan.Parse("example", example); err != nil {
		t.Errorf("the example cannot be pasted: %v\n%s", err, stderr)
	}
}

func TestSummaryOfAnExpectedSpinHasNoGreenMark(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\nsettle 12s\n\n"+
		"expect no-spin\n----\nziti-1.1.8 violated\n")
	mustPrint(t, "run s.txt --summary s.md", 0)
	if text, err := os.ReadFile("s.md"); err != nil || !strings.HasPrefix(string(text), "## ⚠️") {
		t.Errorf("%v:\n%s", err, text)
	}
}

func TestFindingsOfEveryVersionFailInTheCommandsOfTheNight(t *testing.T) {
	longtest.BeforeMerge(t, "it searches versions")
	versions := []string{"1.3.2"}
	if longtest.IsNight() {
		for _, v := range longtest.Tonight(7, model.AllVersions()) {
			versions = append(versions, v.Last[1:])
		}
	}
	for _, version := range versions {
		t.Run(version, func(t *testing.T) {
			t.Chdir(t.TempDir())
			check.Must(t, os.Mkdir("known", 0o777))
			cmdtest.Run(t, "fuzz", "-a", version, "--seeds", "1..10", "--corpus", "shard/found")
			cmdtest.Run(t, "corpus", "merge", "--out", "night", "--known", "known", "shard")
			var night struct {
				Findings []struct{ File, Command string }
			}
			check.Must(t, json.Unmarshal([]byte(cmdtest.ContentOf(t, "night/night.json")), &night))
			if version == "1.3.2" && len(night.Findings) == 0 {
				t.Error("the search has found nothing")
			}
			for _, f := range night.Findings {
				path := filepath.Join("night", "found", f.File)
				e, err := corpus.Read(path)
				check.Must(t, err)
				digest := fmt.Sprintf("%016x", e.Digest)
				mustPrint(t, strings.TrimPrefix(f.Command, "gyre ")+" --json", 1, digest)
			}
		})
	}
}

func TestSearchOfAVersionSavesNothingThatDependsOnAGap(t *testing.T) {
	inDirWithScenario(t, "cluster controllers=3 routers=1\nservice web on rtr1\nversion rtr1 1.3.3\nseed 1\nsettle 25m\n")
	mustPrint(t, "run s.txt -a 1.6.9", 3, "data model")
	mustPrint(t, "fuzz --scenario s.txt -a 1.6.9 --seeds 1..1 --no-shrink", 3, "unknown")
}

func TestFileOfAGoTestRunsInTheVersionThatIsAskedFor(t *testing.T) {
	const header = "# TestOwn replays this scenario before it tries seeds.\n"
	p := plantest.Parse(t, "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\nlink rtr1->ctl1 latency=8ms\n"+
		"5s disconnect rtr1->ctl2\n10s connect rtr1->ctl2\n20s settle 1s\n")
	spin := plantest.Violating(t, p, "1.2.2", "no-spin").String()
	inDirWithScenario(t, header+"cause: no-spin\n"+spin)
	mustPrint(t, "run s.txt -a 1.2.2", 1, "(no-spin in 1.2.2)")
	mustPrint(t, "run s.txt -a 2.0.3", 0, "converges")
	inDirWithScenario(t, header+"cause: keeps-rows\n"+spin)
	mustPrint(t, "run s.txt -a 2.0.3", command.ExitInconclusive, "the check keeps-rows is not built in")
}
