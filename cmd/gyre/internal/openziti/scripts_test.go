package openziti

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/drift"
	"gyre/model"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// skipUnderRaceDetector skips a test that runs in one goroutine, which the detector would only make slow.
// Importing cmdtest for its OneGoroutine would make a cycle.
func skipUnderRaceDetector(t *testing.T) {
	t.Helper()
	info, ok := debug.ReadBuildInfo()
	if ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("the race detector sees nothing new: it runs one scenario after the other")
	}
}

// TestScripts runs the scripts of the manual with the algorithms they are about: those for the suspects, and those for
// OpenZiti's own tests.
func TestScripts(t *testing.T) {
	longtest.BeforeMerge(t, "it runs long scenarios in several releases")
	t.Parallel()
	skipUnderRaceDetector(t)
	files, err := filepath.Glob("../../../../scenarios/*/*.txt")
	files = slices.DeleteFunc(files, func(path string) bool { // Package scenarios tests these.
		return slices.Contains([]string{"bugs", "reports", "stories", "testdata"}, filepath.Base(filepath.Dir(path)))
	})
	if err != nil || len(files) < 10 {
		t.Fatalf("%d scripts, %v", len(files), err)
	}
	for i, file := range files {
		if i%longtest.OrAtNight(12, 1) != 0 {
			continue
		}
		plan, err := loadScenario(file)
		if err != nil {
			t.Error(err)
			continue
		}
		if !longtest.IsNight() && (plan.Routers > 100 || len(plan.SDKs) > 0) {
			continue
		}
		for _, m := range runScript(t, file, plan) {
			if !*golden.Update || !updateExpectation(t, file, m) {
				t.Error(m)
			}
		}
	}
}

// runScript returns the expectations of a script that its runs do not meet.
func runScript(t *testing.T, file string, p *plan.Plan) (mismatches []play.Mismatch) {
	for name := range strings.SplitSeq(defaultAlgorithms(p, "ziti-2.1.0"), ",") {
		a, _, ok := model.RunAs(name)
		if !ok {
			t.Fatalf("%s: %s is neither an algorithm nor a version", file, name)
		}
		out, err := play.Run(p, play.Options{Algorithm: a, Set: model.SettingsOf(a.Version), Reconfirm: true})
		check.Must(t, err)
		// In the real cluster ctl3 joins once more, with another address. The model has no addresses.
		joins := filepath.Base(file) == "moved-controller.txt"
		skipped := out.Skipped
		if filepath.Base(file) == "S63-closing-terminator.txt" { // Its calls are meant to fail.
			skipped = out.NotCarriedOut()
		}
		if len(out.Idle) > 0 && !joins || len(skipped) > 0 {
			t.Errorf("%s, %s: idle %q, skipped %q", file, name, out.Idle, skipped)
		}
		unmet, _, err := drift.Expected(out, func(seed sim.Seed) (*play.Outcome, error) {
			return play.Run(p, play.Options{Algorithm: a, Set: model.SettingsOf(a.Version), Seed: &seed, Lean: true, Hush: true})
		})
		check.Must(t, err)
		mismatches = append(mismatches, unmet...)
	}
	return mismatches
}

// updateExpectation rewrites an expectation in a script, and reports whether it has. It prints the change, because the
// manual may rely on that verdict.
func updateExpectation(t *testing.T, file string, m play.Mismatch) bool {
	want, got := plan.Line{Text: m.Want}.Verdict(), plan.Line{Text: m.Got}.Verdict()
	fmt.Printf("The verdict has changed in %s:%d: %s, was %s\n", strings.TrimLeft(file, "./"), m.Line, got, want)
	text, err := os.ReadFile(file)
	check.Must(t, err)
	lines := strings.Split(string(text), "\n")
	before, _, found := strings.Cut(lines[m.Line-1], " "+want)
	if found {
		lines[m.Line-1] = before + " " + got
		check.Must(t, os.WriteFile(file, []byte(strings.Join(lines, "\n")), 0o644))
	}
	return found
}

// TestScenes runs the scenarios of the suspects that could not be reproduced. All directives must be carried out, and
// nothing may be violated. The documents describe variations of these scenarios.
func TestScenes(t *testing.T) {
	t.Parallel()
	skipUnderRaceDetector(t)
	files, err := filepath.Glob("../../../../scenarios/suspects/scenes/*.txt")
	if err != nil || len(files) < 10 {
		t.Fatalf("%d scenes, %v", len(files), err)
	}
	today, _ := model.LookupAlgorithm("ziti-2.1.0")
	for _, file := range longtest.Every(4, files) {
		plan, err := loadScenario(file)
		if err != nil {
			t.Error(err)
			continue
		}
		out, err := play.Run(plan, play.Options{Algorithm: today})
		if err != nil {
			t.Fatal(err)
		}
		if len(out.Idle) > 0 || len(out.Skipped) > 0 || len(out.Explain().Buckets) > 0 {
			t.Errorf("%s: idle %q, skipped %q, violated %v", file, out.Idle, out.Skipped, out.Explain().Buckets)
		}
	}
}
