package openziti

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/golden"
	"gyre/internal/testkit/longtest"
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
		mismatches := runScript(t, file, plan)
		if *golden.Update {
			mismatches = updateSeed(t, os.Stdout, file, plan, mismatches)
		}
		for _, m := range mismatches {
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
		mismatches = append(mismatches, play.Mismatches(out)...)
	}
	return mismatches
}

func isOtherVerdict(m play.Mismatch) bool {
	return strings.Fields(m.Want)[0] != strings.Fields(m.Got)[0]
}

// isLostViolation reports whether a run passes where the script expects a violation.
func isLostViolation(m play.Mismatch) bool {
	return isOtherVerdict(m) && strings.Fields(m.Want)[0] == verdict.Violated.String()
}

// updateSeed gives a script that has lost a violation the next seed with which it has its verdicts, since an edit
// changes which seeds meet a race. It prints that seed, and returns the mismatches with it. If there is none, or if any
// other verdict has changed, which another seed would only hide, it returns the present mismatches.
func updateSeed(t *testing.T, w io.Writer, file string, p *plan.Plan, present []play.Mismatch) []play.Mismatch {
	isOtherChange := func(m play.Mismatch) bool { return isOtherVerdict(m) && !isLostViolation(m) }
	if !slices.ContainsFunc(present, isLostViolation) || slices.ContainsFunc(present, isOtherChange) {
		return present
	}
	was := p.Seed
	const seeds = 30 // The rarest of these races needs one in ten.
	text, err := os.ReadFile(file)
	check.Must(t, err)
	line := regexp.MustCompile(`(?m)^seed \S+`)
	for n := 0; n < seeds && line.Match(text); n++ {
		p.Seed++
		if mismatches := runScript(t, file, p); !slices.ContainsFunc(mismatches, isOtherVerdict) {
			check.Must(t, os.WriteFile(file, line.ReplaceAll(text, []byte("seed "+p.Seed.String())), 0o644))
			fmt.Fprintf(w, "The seed has changed in %s: %s, was %s, which has lost a violation\n",
				strings.TrimLeft(file, "./"), p.Seed, was)
			return mismatches
		}
	}
	return present
}

// updateExpectation rewrites an expectation in a script, and reports whether it has. It prints a verdict that has
// changed, because the manual may rely on that.
func updateExpectation(t *testing.T, file string, m play.Mismatch) bool {
	want, _, _ := strings.Cut(m.Want, " ")
	if got, _, _ := strings.Cut(m.Got, " "); got != want {
		fmt.Printf("The verdict has changed in %s:%d: %s, was %s\n", strings.TrimLeft(file, "./"), m.Line, got, want)
	}
	text, err := os.ReadFile(file)
	check.Must(t, err)
	lines := strings.Split(string(text), "\n")
	before, _, found := strings.Cut(lines[m.Line-1], " "+want)
	if found {
		lines[m.Line-1] = before + " " + m.Got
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

// A script whose seed no longer meets its race gets the next seed that does. One whose verdict no seed gives stays as
// it is, and so does one with a new violation.
func TestUpdateSeedKeepsOnlyAViolation(t *testing.T) {
	const script = `# A slow cluster starts. About one seed in four spins for long enough before the end.
cluster controllers=3 routers=1
service web on rtr1
seed %d
set latency=200ms
settle 30s

expect no-spin
----
%s
`
	load := func(seed int, want string) (string, *plan.Plan, []play.Mismatch) {
		file := filepath.Join(t.TempDir(), "script.txt")
		check.Must(t, os.WriteFile(file, fmt.Appendf(nil, script, seed, want), 0o644))
		p, err := loadScenario(file)
		check.Must(t, err)
		return file, p, runScript(t, file, p)
	}
	for want, isKept := range map[string]bool{
		"ziti-1.0.0 violated": true, "ziti-2.1.0 violated": false, "ziti-1.0.0 holds": false,
	} {
		seed := 1
		file, p, mismatches := load(seed, want)
		for ; !slices.ContainsFunc(mismatches, isOtherVerdict); file, p, mismatches = load(seed, want) {
			if seed++; seed > 30 {
				t.Fatalf("%s with every seed", want)
			}
		}
		var printed strings.Builder
		mismatches = updateSeed(t, &printed, file, p, mismatches)
		check.Equal(t, want+": the verdict is kept", !slices.ContainsFunc(mismatches, isOtherVerdict), isKept)
		saved, err := loadScenario(file)
		check.Must(t, err)
		check.Equal(t, want+": the file has another seed", saved.Seed != sim.Seed(seed), isKept)
		check.Equal(t, want+": it is printed", strings.Contains(printed.String(), ": "+saved.Seed.String()+", was"), isKept)
		check.Equal(t, want+": the file has its verdict",
			!slices.ContainsFunc(runScript(t, file, saved), isOtherVerdict), isKept)
	}
}
