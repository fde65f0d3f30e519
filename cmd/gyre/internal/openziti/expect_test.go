package openziti_test

import (
	"fmt"
	"strings"
	"testing"

	"gyre/checker/verdict"
	"gyre/cmd/gyre/internal/cmdtest"
	"gyre/cmd/gyre/internal/command"
	"gyre/internal/testkit/check"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
)

// expectBlock returns the block in which a scenario expects one verdict of an algorithm.
func expectBlock(property, algorithm, verdict string) string {
	return fmt.Sprintf("\nexpect %s\n----\n%s %s\n", property, algorithm, verdict)
}

// Each scenario gets the blocks that say of some property that it holds, which is true.
func TestUnrelatedBlockChangesNoExitCode(t *testing.T) {
	t.Parallel()
	const (
		release = "ziti-2.1.0-pre4"
		cluster = "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\n"
		settle  = "settle 45m\n"
	)
	for name, c := range map[string]struct {
		scenario string
		code     int
	}{
		"a pass":       {cluster + "1m restart rtr1\n" + settle, command.ExitOK},
		"an outage":    {cluster + "1m bind db on rtr1\n1m10s allow db on rtr1\n" + settle, command.ExitViolated},
		"an early end": {cluster + "1m crash leader for=30s\n1m restart rtr1\nsettle 1s\n", command.ExitInconclusive},
		"an early end of ten seeds": {
			strings.Replace(cluster, "seed 1\n", "", 1) + "1m restart rtr1\nsettle 1s\n", command.ExitInconclusive,
		},
		"a step that fails":       {cluster + "1m crash ctl1,ctl2 for=5m\n2m touch web\n" + settle, command.ExitInconclusive},
		"a step that is left out": {cluster + "1m drain web on rtr1\n" + settle, command.ExitInconclusive},
	} {
		stdout, _, code := cmdtest.PipedRun(t, c.scenario, "run", "-", "-a", release, "--json")
		check.Equal(t, name, code, c.code)
		for _, property := range longtest.Every(5, holdingProperties(t, stdout)) {
			scenario := c.scenario + expectBlock(property, release, "holds")
			if stdout, stderr, code := cmdtest.PipedRun(t, scenario, "run", "-", "--json"); code != c.code {
				t.Errorf("%s: exit code %d, and %d without the block\n%s%s%s", name, code, c.code, scenario, stdout, stderr)
			}
		}
	}
}

func TestExpectedViolationCoversOnlyItsWeakerForms(t *testing.T) {
	const (
		cluster = "cluster controllers=3 routers=1\nservice web on rtr1\nservice db on rtr1\nseed 1\n"
		lost    = "30m delete web on rtr1\nsettle 45m\n"
		spins   = "cluster controllers=2 routers=1\nservice web on rtr1\nseed 1\nconnect manual\n0s connect rtr1->ctl2\n" +
			"0s elect ctl1\n5s connect rtr1->ctl1\n"
	)
	for _, c := range []struct{ name, scenario, algorithm, expected, unexpected string }{
		{"an outage covers its missing row", cluster + lost, "ziti-2.1.0", "reachable", ""},
		{"a missing row covers no outage", cluster + lost, "ziti-2.1.0", "no-missing", "reachable"},
		{"an outage covers no spin", spins + lost, "ziti-1.1.8", "reachable", "no-spin"},
		{"a spin covers no later outage", spins + lost, "ziti-1.1.8", "no-spin", "reachable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inDirWithScenario(t, c.scenario+expectBlock(c.expected, c.algorithm, "violated"))
			if c.unexpected == "" {
				mustPrint(t, "run s.txt", command.ExitOK, "as expected")
				return
			}
			printed := mustPrint(t, "run s.txt", command.ExitViolated)
			_, unexpected, _ := strings.Cut(printed, "violated, and not expected:")
			check.Equal(t, printed, strings.Contains(unexpected, c.unexpected+" in "), true)
		})
	}
}

func TestRunMayLackAVerdictIfThatIsExpected(t *testing.T) {
	p := plantest.Parse(t, "cluster controllers=3 routers=1\nservice web on rtr1\nseed 1\nsettle 15s\n")
	p = plantest.FindSeed(t, p, func(p *plan.Plan) bool {
		return plantest.Play(t, p, "ziti-2.1.0", play.Options{}).Report.Verdict("no-stuck").Status == verdict.Unknown
	})
	inDirWithScenario(t, p.String()+expectBlock("no-stuck", "ziti-2.1.0", "unknown"))
	mustPrint(t, "run s.txt", command.ExitOK, "as expected")
}

func TestExpectedViolationMayNeedANearbySeed(t *testing.T) {
	// Whether this spins depends on the controllers that the router reaches first.
	const scenario = "cluster controllers=3 routers=1\nservice web on rtr1\nseed %d\nset latency=200ms\nsettle 45m\n"
	const figures = "violated  closure  period 1ms, ends after 1s, 7 lifecycle operations"
	seed := 1
	for ; plantest.Play(t, plantest.Parse(t, fmt.Sprintf(scenario, seed)), "ziti-1.0.0",
		play.Options{Lean: true, Hush: true}).Violated() != nil; seed++ {
		if seed == 100 {
			t.Fatal("every seed fails")
		}
	}
	inDirWithScenario(t, fmt.Sprintf(scenario, seed)+expectBlock("no-spin", "ziti-1.0.0", figures))
	mustPrint(t, "run s.txt", command.ExitOK, fmt.Sprintf("violates no-spin, and seed %d does not", seed))
	mustPrint(t, "run s.txt --update", command.ExitOK)
	check.Equal(t, "--update keeps the violation, without figures",
		strings.Contains(cmdtest.ContentOf(t, "s.txt"), "ziti-1.0.0   violated\n"), true)

	inDirWithScenario(t, fmt.Sprintf(scenario, 1)+expectBlock("no-spin", "ziti-2.1.0", "violated"))
	mustPrint(t, "run s.txt", command.ExitViolated, "not as expected")
}
