package openziti_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/gyretest"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/campaign/compare"
	"gyre/internal/ziti/campaign/judge"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

const clockSteps = "../../../../scenarios/first/clock-steps.txt"

// Package gyretest has the same test for gyre fuzz.
func TestGivenScenarioHasTheVerdictOfGyreRun(t *testing.T) {
	hidden, err := os.ReadFile(clockSteps)
	check.Must(t, err)
	const undecided = "cluster controllers=1 routers=1\nservice web on rtr1\nseed 1\n1m delete web on rtr1\nsettle 10s"
	scenarios := []*plan.Plan{plantest.Parse(t, string(hidden)), plantest.Parse(t, undecided)}
	for seed := range longtest.Or[sim.Seed](2, 25) {
		p := generate.Plan(seed+1, generate.Config{Controllers: 3, Routers: 2, Services: 3, Cards: 4, OneRelease: true})
		if seed%4 == 3 {
			p.Settle = sim.Millisecond
		}
		scenarios = append(scenarios, p)
	}
	codes, file := map[int]int{}, filepath.Join(t.TempDir(), "case.txt")
	for _, p := range scenarios {
		check.Must(t, os.WriteFile(file, []byte(p.String()), 0o666))
		for _, version := range []string{"ziti-2.1.0", "1.6.9", "reference"} {
			name := fmt.Sprintf("%s in %s", p.Name, version)
			_, _, code := cmdtest.Run(t, "run", file, "-a", version, "--seed", p.Seed.String())
			codes[code]++
			check.Equal(t, name+", in gyretest", exitCodeOf(gyretest.Scenario{File: file, Version: version}), code)
			if code == command.ExitViolated {
				check.Equal(t, name+" fails in gyre compare", failsInComparison(t, p, version), true)
			}
		}
	}
	if codes[command.ExitOK] == 0 || codes[command.ExitViolated] == 0 || codes[command.ExitInconclusive] == 0 {
		t.Errorf("the scenarios lack one of the three verdicts: %v", codes)
	}
}

func failsInComparison(t *testing.T, p *plan.Plan, version string) bool {
	side := judge.InProcess(plantest.Algorithm(t, version), play.Run)
	observed, err := side(t.Context(), []compare.Case{compare.NewCase(p.Name, compare.Fixed, p)})
	check.Must(t, err)
	delete(observed[0].Failures, compare.Undecided)
	return len(observed[0].Failures) > 0
}

// exitCodeOf returns the exit code that corresponds to the result of TestScenario with the scenario's own seed.
func exitCodeOf(s gyretest.Scenario) int { return runAsProperty(s).code }

func runAsProperty(s gyretest.Scenario) *property {
	p := &property{done: make(chan struct{})}
	go func() {
		defer close(p.done)
		gyretest.TestScenario(p, s)
	}()
	<-p.done
	return p
}

// A property is a gyretest.TB like that of rapid, for which a scenario without a verdict is skipped.
type property struct {
	code int
	text string // of Fatal
	done chan struct{}
}

func (*property) Helper()      {}
func (*property) Name() string { return "TestX" }
func (p *property) Fatal(args ...any) {
	p.text = fmt.Sprint(args...)
	p.end(command.ExitViolated)
}
func (p *property) Skip(...any) { p.end(command.ExitInconclusive) }

func (p *property) end(code int) {
	p.code = code
	runtime.Goexit()
}

func TestSearchFindsTheOutageThatAStepHides(t *testing.T) {
	t.Setenv("GYRE_BASE", "none")
	search := func(version string) (string, int) {
		stdout, _, code := cmdtest.Run(t, "fuzz", "--scenario", clockSteps, "-a", version, "--seeds", "1..1", "--corpus",
			t.TempDir(), "--baseline", "none")
		return strings.Join(strings.Fields(stdout), " "), code
	}
	if text, code := search("ziti-2.1.0"); code != command.ExitOK || !strings.Contains(text, "S33") {
		t.Errorf("exit code %d, want 0 and the documented bug: %s", code, text)
	}
	text, code := search("ziti-1.8.0")
	if code != command.ExitViolated || !strings.Contains(text, "with ziti-fixed, the same steps cause") {
		t.Errorf("exit code %d, want 1 and the comparison: %s", code, text)
	}
}
