package plan_test

import (
	"slices"
	"strings"
	"testing"

	"gyre/internal/testkit/check"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/plan"
)

const threeControllers = "cluster controllers=3 routers=1\nservice web on rtr1\n"

func stepsOf(p *plan.Plan) (steps []string) {
	for i := range p.Steps {
		steps = append(steps, p.Steps[i].At.String()+" "+plan.Text(&p.Steps[i]))
	}
	return steps
}

func TestRepeatedStepIsWrittenOut(t *testing.T) {
	p := plantest.Parse(t, threeControllers+"1m crash leader every=1m for=5s until=3m30s\n2m touch web\nsettle 1m\n")
	want := []string{"1m crash leader for=5s", "2m crash leader for=5s", "2m touch web", "3m crash leader for=5s"}
	check.Equal(t, "steps", stepsOf(p), want)
	check.Equal(t, "steps of the printed scenario", stepsOf(plantest.Parse(t, p.String())), want)

	rarer, err := p.With("every", "2m")
	check.Must(t, err)
	check.Equal(t, "with every=2m", stepsOf(rarer), []string{want[0], want[2], want[3]})

	p.Steps[1].Nodes[0] = "ctl1"
	check.Equal(t, "the other steps after an edit", stepsOf(p)[2:], want[2:])
	check.Equal(t, "every= is an option after an edit", slices.Contains(p.Options(), "every"), false)
}

func TestBadRepetitionsAndRolesAreRefused(t *testing.T) {
	for lines, want := range map[string]string{
		"1m transfer every=1m\n":              "until= is missing",
		"1m transfer until=2m\n":              "every= is missing",
		"1m transfer every=0s until=2m\n":     "longer than 0s",
		"2m transfer every=1s until=1m\n":     "is earlier than 2m",
		"1m transfer every=1ms until=24h\n":   "too many (at most 10000)",
		"1m transfer every=24h until=9999h\n": "ends too late",
		"1m transfer every=1m until=5m\n2m ":  "2m is earlier",
		"1m elect followers\n":                "takes one name",
		"1m host web on follower\n":           "cannot host",
		"version follower 1.6.8\n":            "no leader at the start",
		"link followers<->rtr1 latency=1ms\n": "no leader at the start",
	} {
		if _, err := plan.Parse("bad.txt", threeControllers+lines+"settle 1m\n"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: have %v, want %q", lines, err, want)
		}
	}
}

func TestLacksSeed(t *testing.T) {
	for line, want := range map[string]bool{"": true, "# seed 1\n": true, "seed 0\n": false, "> seed 7\r\n": false} {
		check.Equal(t, line, plan.LacksSeed(threeControllers+line+"settle 1m\n"), want)
	}
}
