package scenario

import (
	"fmt"
	"math"
	"testing"

	"github.com/anishathalye/porcupine"

	"gyre/checker"
	"gyre/gyretest"
	"gyre/internal/testkit/longtest"
	"gyre/internal/ziti/testkit/plantest"
	"gyre/scenarios/generate"
	"gyre/scenarios/plan"
	"gyre/scenarios/play"
	"gyre/sim"
)

// This file shows that each check of the page can fail.

func TestTerminatorsDoNotLast(t *testing.T) {
	gyretest.TestScenario(t, gyretest.Scenario{
		File: "testdata/restart.txt", Version: "1.2.2", Seeds: 5,
		Checks: []checker.Check{{Name: "lasts-a-second", Func: lastsASecond}}, Violates: []string{"lasts-a-second", "no-spin"},
	})
}

// The service is retired before its create is sent, and the router deletes the terminator all the same.
const retiredAtOnce = `
	cluster controllers=3 routers=1
	service web on rtr1
	10m host db on rtr1
	10m1s retire db on rtr1
	settle 45m`

func TestOwnModelSaysNo(t *testing.T) {
	gyretest.TestScenario(t, gyretest.Scenario{
		Text: retiredAtOnce, Seeds: 1,
		Checks: []checker.Check{{Name: "created-first", Func: deletesFollowCreates}}, Violates: []string{"created-first"},
	})
}

// mostSteps is what porcupine does in well under a second.
const mostSteps = 200_000

func TestOwnModelDecidesInFewSteps(t *testing.T) {
	plans := []*plan.Plan{plantest.Parse(t, retiredAtOnce), plantest.Parse(t, `
		cluster controllers=3 routers=10
		services 10 on routers
		1m lag controllers by=6s
		1m1s restart routers
		2m crash leader for=30s
		3m lag controllers by=0s
		settle 3m`)}
	for seed := range sim.Seed(longtest.OrAtNight(longtest.Or(3, 20), 200)) {
		plans = append(plans, generate.Plan(seed, generate.Config{Routers: 10, Services: 10, OneRelease: true}))
	}
	verdicts := map[bool]int{}
	for _, algorithm := range []string{"ziti-1.4.0", "ziti-2.1.0", "reference", "ziti-gossip"} {
		for _, p := range plans {
			p.Settle = 3 * sim.Minute
			check := checker.Check{Name: "steps", Func: func(h *checker.History) error {
				isLegal, err := decide(h.Operations(), false)
				verdicts[isLegal]++
				if err != nil {
					return err
				}
				_, err = decide(h.Operations(), true)
				return err
			}}
			o := play.Options{NoDigest: true, Lean: true, Checks: []checker.Check{check}}
			if v := plantest.Play(t, p, algorithm, o).Report.Verdict("steps"); v.Text != "" {
				t.Errorf("%s, %s: %s", algorithm, p.Name, v.Text)
			}
		}
	}
	if verdicts[true] == 0 || verdicts[false] == 0 {
		t.Errorf("the rule should both hold and be broken: %v", verdicts)
	}
}

// decide returns the verdict of createdFirst, or an error if that takes too many steps. It checks the parts one by one,
// so that the count does not depend on the schedule of goroutines. With failsLast, each part ends with an illegal
// operation. That is the worst case, because porcupine must then try every order of the others.
func decide(operations []porcupine.Operation, failsLast bool) (isLegal bool, err error) {
	steps, counted := 0, porcupine.Model{Init: createdFirst.Init}
	counted.Step = func(state, input, output any) (bool, any) {
		steps++
		if steps > mostSteps || input == nil {
			return false, state
		}
		return createdFirst.Step(state, input, output)
	}
	isLegal = true
	for _, part := range createdFirst.Partition(operations) {
		// Ten successful requests at once are a storm. They have all happened, so no history can spare porcupine those.
		if failsLast && mostAtOnce(part) < 10 {
			part = append(part, porcupine.Operation{Call: math.MaxInt64 - 1, Return: math.MaxInt64 - 1})
		}
		isLegal = porcupine.CheckOperations(counted, part) && isLegal
	}
	if steps > mostSteps {
		return false, fmt.Errorf("no verdict on %d operations within %d steps", len(operations), mostSteps)
	}
	return isLegal, nil
}

// mostAtOnce returns how many of the operations that have succeeded overlap, at most.
func mostAtOnce(operations []porcupine.Operation) (most int) {
	for _, a := range operations {
		overlapping := 0
		for _, b := range operations {
			if b.Output == checker.ResultOK && b.Call <= a.Call && a.Call <= b.Return {
				overlapping++
			}
		}
		most = max(most, overlapping)
	}
	return most
}
